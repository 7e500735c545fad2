package terrane.engine.tags;

import terrane.core.rows.ColumnValues;
import terrane.core.scan.PieceRequest;
import terrane.core.table.MetricTables;
import terrane.engine.index.LabelText;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Gives the result of a piece its [PieceRequest#labels]. It reads the labels of a series once,
/// however many rows that has.
public record LabelColumns(PieceRequest request) {
    private static final byte[] NONE = {};

    /// @param found the columns of [PieceRequest#withLabelText], and any partial aggregates
    public List<ColumnValues> addTo(List<ColumnValues> found, int rowCount) {
        if (request.labels().isEmpty() || rowCount == 0) {
            return found;
        }
        int place = request.withLabelText().rows().columnIds().indexOf(MetricTables.LABELS_COLUMN);
        var columns = new ArrayList<>(found);
        boolean isWanted = place < request.rows().columnIds().size();
        var texts = (ColumnValues.Bytes) (isWanted ? columns.get(place) : columns.remove(place));
        for (var name : request.labels()) {
            columns.add(label(texts, rowCount, name));
        }
        return List.copyOf(columns);
    }

    private static ColumnValues label(ColumnValues.Bytes texts, int rowCount, String name) {
        var reader = LabelText.valueOf(name);
        byte[][] values = new byte[texts.dictionary().length][];
        long[] validity = new long[(rowCount + 63) >> 6];
        boolean hasNulls = false;
        for (int row = 0; row < rowCount; row++) {
            int code = texts.codes()[row];
            if (values[code] == null) {
                byte[] value = reader.apply(texts.dictionary()[code]);
                values[code] = value == null ? NONE : value;
            }
            if (values[code].length == 0 || texts.isNull(row)) {
                hasNulls = true;
            } else {
                validity[row >> 6] |= 1L << row;
            }
        }
        Arrays.setAll(values, code -> values[code] == null ? NONE : values[code]);
        return new ColumnValues.Bytes(
                texts.columnId(),
                texts.type(),
                hasNulls ? Optional.of(validity) : Optional.empty(),
                values,
                texts.codes());
    }
}
