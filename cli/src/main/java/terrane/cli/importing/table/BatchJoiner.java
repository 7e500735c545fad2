package terrane.cli.importing.table;

import terrane.core.rows.ColumnBuilder;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchBuilder;

import java.util.List;

/// Makes one batch of several. A batch that is sent again must have the same rows, also if the file
/// was saved again and its reader now cuts it elsewhere.
final class BatchJoiner {
    private BatchJoiner() {}

    static RowBatch join(List<RowBatch> batches) {
        if (batches.size() == 1) {
            return batches.getFirst();
        }
        var joined = new RowBatchBuilder(batches.getFirst().schemaVersion());
        for (var batch : batches) {
            for (int row = 0; row < batch.rowCount(); row++) {
                joined.addRow();
                for (var values : batch.columns()) {
                    copy(values, row, joined.column(values.columnId(), values.type()));
                }
            }
        }
        return joined.build();
    }

    private static void copy(ColumnValues values, int row, ColumnBuilder to) {
        if (values.isNull(row)) {
            to.putNull();
            return;
        }
        switch (values) {
            case ColumnValues.Longs longs -> to.put(longs.values()[row]);
            case ColumnValues.Doubles doubles -> to.put(doubles.values()[row]);
            case ColumnValues.Bytes texts -> {
                byte[] text = texts.dictionary()[texts.codes()[row]];
                to.put(text, 0, text.length);
            }
        }
    }
}
