package terrane.core.rows;

import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Encodes parts of a [PackedBatch] again, whatever has become of its table's columns. It decodes
/// the batch once for all of them.
public final class PackedBatchCutter {

    private final PackedBatch batch;
    private final RowBatch keys;
    private final List<Field> fields;

    /// @param values without nulls
    /// @param rowOfValue empty if each row has one
    private record Field(ColumnValues values, int count, Optional<int[]> rowOfValue) {}

    /// @param keys see [RowBatchCodec#decodeKeys]
    public PackedBatchCutter(PackedBatch batch, RowBatch keys) {
        this.batch = batch;
        this.keys = keys;
        this.fields =
                batch.fields().stream()
                        .map(field ->
                                new Field(
                                        RowBatchCodec.field(batch, field.withoutNulls()),
                                        field.storedCount(),
                                        field.validity()
                                                .map(bits ->
                                                        Validity.rows(bits, batch.rowCount()))))
                        .toList();
    }

    /// @param rows ascending
    public byte[] encode(int[] rows) {
        var some = RowBatchSplitter.select(keys, rows);
        var tags =
                some.columns().stream()
                        .filter(column -> column.columnId() != batch.timeId())
                        .toList();
        var times = (Longs) some.column(batch.timeId()).orElseThrow();
        var out = RowBatchCodec.writeKeys(some, tags, times, batch.isDelete());
        var selection = new RowSelection(rows, rows.length);
        int[] places = selection.places(batch.rowCount());
        out.fields(fields.size());
        for (var field : fields) {
            var chosen =
                    field.rowOfValue()
                            .map(each ->
                                    RowSelection.ofValues(each, field.count(), places, rows.length))
                            .orElseGet(() -> new RowSelection.OfField(selection, Optional.empty()));
            write(out, field.values(), chosen);
        }
        return out.finish();
    }

    private static void write(
            PackedBatchWriter out, ColumnValues values, RowSelection.OfField chosen) {
        int id = values.columnId();
        var type = values.type();
        int count = chosen.values().count();
        switch (RowBatchSplitter.select(values, Arrays.copyOf(chosen.values().rows(), count))) {
            case Longs longs -> out.presentLongs(id, type, chosen.validity(), longs.values());
            case Doubles doubles ->
                    out.presentDoubles(id, type, chosen.validity(), doubles.values(), count);
            case Bytes bytes ->
                    out.presentTexts(
                            id, type, chosen.validity(), bytes.dictionary(), bytes.codes());
        }
    }
}
