package terrane.core.rows;

import java.util.ArrayList;
import java.util.List;

/// Makes one batch of several small ones.
public final class RowBatchJoiner {
    private RowBatchJoiner() {}

    /// @param batches of one schema version, with the same columns in the same order
    public static RowBatch join(List<RowBatch> batches) {
        var first = batches.getFirst();
        if (batches.size() == 1) {
            return first;
        }
        var joined = new RowBatchBuilder(first.schemaVersion());
        var columns = new ArrayList<ColumnBuilder>();
        first.columns().forEach(each -> columns.add(joined.column(each.columnId(), each.type())));
        for (var batch : batches) {
            for (int row = 0; row < batch.rowCount(); row++) {
                joined.addRow();
                for (int i = 0; i < columns.size(); i++) {
                    put(batch.columns().get(i), row, columns.get(i));
                }
            }
        }
        return joined.build();
    }

    private static void put(ColumnValues from, int row, ColumnBuilder to) {
        if (from.isNull(row)) {
            return;
        }
        switch (from) {
            case ColumnValues.Longs longs -> to.put(longs.values()[row]);
            case ColumnValues.Doubles doubles -> to.put(doubles.values()[row]);
            case ColumnValues.Bytes texts -> {
                byte[] text = texts.dictionary()[texts.codes()[row]];
                to.put(text, 0, text.length);
            }
        }
    }
}
