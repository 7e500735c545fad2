package terrane.query.execute.merge;

import org.jspecify.annotations.Nullable;

import terrane.query.execute.merge.MappedRows.Batch;
import terrane.query.plan.MergeJoin;

import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.ToIntFunction;

/// Divides a batch into spans of neighbouring rows with the same keys.
final class KeySpans {
    /// Bounds what is compared in vain, if texts of different lengths repeat the same bytes.
    private static final int ROWS_MAX = 4_096;

    private static final int NULL_LENGTH = -1;

    private final List<MergeJoin.Key> keys;
    private final int rowCount;
    private final MappedColumn[] columns;

    /// For each key, a row up to which it keeps the value of the last span.
    private final int[] ends;

    /// @param place gives that of a key in the batch
    KeySpans(Batch batch, List<MergeJoin.Key> keys, ToIntFunction<MergeJoin.Key> place) {
        this.keys = keys;
        this.rowCount = batch.rowCount();
        this.columns =
                keys.stream().mapToInt(place).mapToObj(batch::column).toArray(MappedColumn[]::new);
        this.ends = new int[columns.length];
    }

    /// @param row begins a span: 0, and then each result in turn
    int end(int row) {
        int end = rowCount;
        for (int i = 0; i < columns.length; i++) {
            if (ends[i] <= row) {
                ends[i] = columns[i].endOfEqual(row, Math.min(rowCount, row + ROWS_MAX));
            }
            end = Math.min(end, ends[i]);
        }
        return end;
    }

    /// @return equal for rows that may be partners; null if this one has none
    @Nullable ByteBuffer key(int row) {
        int size = 0;
        for (int i = 0; i < columns.length; i++) {
            if (columns[i].isNull(row) && !keys.get(i).matchesNull()) {
                return null;
            }
            size += Integer.BYTES + (columns[i].isNull(row) ? 0 : columns[i].length(row));
        }
        var key = ByteBuffer.allocate(size);
        for (var column : columns) {
            if (column.isNull(row)) {
                key.putInt(NULL_LENGTH);
                continue;
            }
            int length = column.length(row);
            key.putInt(length);
            MemorySegment.copy(
                    column.data(), column.start(row), MemorySegment.ofBuffer(key), 0, length);
            key.position(key.position() + length);
        }
        return key.flip();
    }
}
