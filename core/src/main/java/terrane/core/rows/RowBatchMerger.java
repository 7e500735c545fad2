package terrane.core.rows;

import terrane.core.Invariant;
import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.table.ColumnType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Appends batches of the same columns to one another. The rows keep their order, so a region holds
/// the same after the merged batch as after its parts.
public final class RowBatchMerger {
    private RowBatchMerger() {}

    /// The id and the type of a column.
    public record TypedId(int id, ColumnType type) {}

    /// What batches must have in common to be merged.
    public record Shape(int schemaVersion, List<TypedId> columns) {}

    /// A batch of rows to write, not to delete, and its decoded values.
    public record Part(PackedBatch packed, RowBatch rows) {
        /// @throws terrane.core.TerraneException.Corrupt if the bytes are not a batch
        public static Part of(byte[] bytes) {
            var packed = PackedBatch.read(bytes);
            return new Part(packed, RowBatchCodec.decode(packed));
        }

        public Shape shape() {
            var columns = new ArrayList<TypedId>(rows.columns().size());
            for (var column : rows.columns()) {
                columns.add(new TypedId(column.columnId(), column.type()));
            }
            return new Shape(rows.schemaVersion(), columns);
        }
    }

    /// @param parts of one [Shape], with at most [RowBatch#ROWS_MAX] rows in all
    /// @return a [PackedBatch]
    public static byte[] merge(List<Part> parts) {
        int rowCount = 0;
        for (var part : parts) {
            Invariant.check(!part.packed().isDelete(), "deletes are not merged");
            rowCount += part.rows().rowCount();
        }
        var first = parts.getFirst().packed();
        var all = new ArrayList<ColumnValues>();
        var tags = new ArrayList<ColumnValues>();
        var fields = new ArrayList<ColumnValues>();
        for (int index = 0; index < parts.getFirst().rows().columns().size(); index++) {
            var column = column(parts, index, rowCount);
            all.add(column);
            if (column.columnId() != first.timeId()) {
                (first.field(column.columnId()).isPresent() ? fields : tags).add(column);
            }
        }
        var merged = new RowBatch(first.schemaVersion(), rowCount, all);
        var times = (Longs) merged.column(first.timeId()).orElseThrow();
        return RowBatchCodec.encode(merged, tags, times, fields, false);
    }

    private static ColumnValues column(List<Part> parts, int index, int rowCount) {
        var first = parts.getFirst().rows().columns().get(index);
        var physical = first.type().physical();
        long[] longs = new long[physical == ColumnType.Physical.LONG ? rowCount : 0];
        double[] doubles = new double[physical == ColumnType.Physical.DOUBLE ? rowCount : 0];
        int[] codes = new int[physical == ColumnType.Physical.BYTES ? rowCount : 0];
        var dictionary = new Dictionary();
        long[] words = new long[(rowCount + 63) >> 6];
        int present = 0;
        int at = 0;
        for (var part : parts) {
            var column = part.rows().columns().get(index);
            for (int row = 0; row < part.rows().rowCount(); row++, at++) {
                if (column.isNull(row)) {
                    continue;
                }
                words[at >> 6] |= 1L << at;
                present++;
                switch (column) {
                    case Longs from -> longs[at] = from.values()[row];
                    case Doubles from -> doubles[at] = from.values()[row];
                    case Bytes from -> {
                        byte[] value = from.dictionary()[from.codes()[row]];
                        codes[at] = dictionary.code(value, 0, value.length);
                    }
                }
            }
        }
        var validity = present == rowCount ? Optional.<long[]>empty() : Optional.of(words);
        return switch (first) {
            case Longs _ -> new Longs(first.columnId(), first.type(), validity, longs);
            case Doubles _ -> new Doubles(first.columnId(), first.type(), validity, doubles);
            case Bytes _ ->
                    new Bytes(
                            first.columnId(), first.type(), validity, dictionary.entries(), codes);
        };
    }
}
