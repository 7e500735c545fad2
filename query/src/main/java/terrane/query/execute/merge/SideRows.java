package terrane.query.execute.merge;

import org.apache.arrow.memory.ArrowBuf;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.ipc.message.ArrowFieldNode;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.jspecify.annotations.Nullable;

import terrane.query.execute.merge.MappedRows.Batch;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.util.List;

/// The rows that one side of a join has in a batch of the result. Neighbours are copied together.
final class SideRows {
    /// Of each stretch of neighbours; null for rows of nulls.
    private final @Nullable Batch[] batches;

    private final int[] firsts;
    private final int[] counts;
    private int stretches;
    private int rowCount;

    SideRows(int rowsMax) {
        this.batches = new Batch[rowsMax];
        this.firsts = new int[rowsMax];
        this.counts = new int[rowsMax];
    }

    int rowCount() {
        return rowCount;
    }

    boolean isFull() {
        return rowCount == batches.length;
    }

    void clear() {
        stretches = 0;
        rowCount = 0;
    }

    /// @param batch null for a row of nulls
    @SuppressWarnings("ReferenceEquality") // batches with equal columns are different rows
    void add(@Nullable Batch batch, int row) {
        rowCount++;
        int last = stretches - 1;
        if (last >= 0
                && batches[last] == batch
                && (batch == null || firsts[last] + counts[last] == row)) {
            counts[last]++;
            return;
        }
        batches[stretches] = batch;
        firsts[stretches] = row;
        counts[stretches++] = 1;
    }

    /// Copies one column.
    ///
    /// @param buffers gets those of Arrow, which the caller must close
    ArrowFieldNode copy(
            int place, ArrowType type, BufferAllocator allocator, List<ArrowBuf> buffers) {
        var target = new Target(allocator, buffers);
        long bitmapBytes = Math.ceilDiv(rowCount, Byte.SIZE);
        int nullCount = copyValidity(place, target.next(bitmapBytes));
        if (MappedRows.isVariable(type)) {
            int bytes = copyOffsets(place, target.next((rowCount + 1L) * Integer.BYTES));
            copyData(place, 0, target.next(bytes));
        } else if (MappedRows.bits(type) == 1) {
            copyBooleans(place, target.next(bitmapBytes));
        } else {
            int length = MappedRows.bits(type) / Byte.SIZE;
            copyData(place, length, target.next((long) rowCount * length));
        }
        return new ArrowFieldNode(rowCount, nullCount);
    }

    private record Target(BufferAllocator allocator, List<ArrowBuf> buffers) {
        MemorySegment next(long bytes) {
            var buffer = allocator.buffer(bytes);
            buffers.add(buffer);
            buffer.writerIndex(bytes);
            return MemorySegment.ofBuffer(buffer.nioBuffer(0, Math.toIntExact(bytes)));
        }
    }

    private @Nullable MappedColumn column(int stretch, int place) {
        var batch = batches[stretch];
        return batch == null ? null : batch.column(place);
    }

    /// @return how many rows are null
    private int copyValidity(int place, MemorySegment into) {
        into.fill((byte) -1);
        int nullCount = 0;
        int at = 0;
        for (int stretch = 0; stretch < stretches; at += counts[stretch++]) {
            var column = column(stretch, place);
            if (column != null && column.validity() == null) {
                continue;
            }
            for (int i = 0; i < counts[stretch]; i++) {
                if (column == null || column.isNull(firsts[stretch] + i)) {
                    flip(into, at + i);
                    nullCount++;
                }
            }
        }
        return nullCount;
    }

    private void copyBooleans(int place, MemorySegment into) {
        into.fill((byte) 0);
        int at = 0;
        for (int stretch = 0; stretch < stretches; at += counts[stretch++]) {
            var column = column(stretch, place);
            for (int i = 0; column != null && i < counts[stretch]; i++) {
                if (column.isTrue(firsts[stretch] + i)) {
                    flip(into, at + i);
                }
            }
        }
    }

    private static void flip(MemorySegment bits, int row) {
        byte old = bits.get(ValueLayout.JAVA_BYTE, row >> 3);
        bits.set(ValueLayout.JAVA_BYTE, row >> 3, (byte) (old ^ (1 << (row & 7))));
    }

    /// @return the bytes of all values
    private int copyOffsets(int place, MemorySegment into) {
        into.setAtIndex(ValueLayout.JAVA_INT_UNALIGNED, 0, 0);
        int bytes = 0;
        int at = 0;
        for (int stretch = 0; stretch < stretches; stretch++) {
            var column = column(stretch, place);
            for (int i = 0; i < counts[stretch]; i++) {
                bytes += column == null ? 0 : column.length(firsts[stretch] + i);
                into.setAtIndex(ValueLayout.JAVA_INT_UNALIGNED, ++at, bytes);
            }
        }
        return bytes;
    }

    /// @param nullBytes what a row of nulls takes
    private void copyData(int place, int nullBytes, MemorySegment into) {
        long at = 0;
        for (int stretch = 0; stretch < stretches; stretch++) {
            var column = column(stretch, place);
            long bytes = (long) counts[stretch] * nullBytes;
            if (column == null) {
                into.asSlice(at, bytes).fill((byte) 0);
            } else {
                long from = column.start(firsts[stretch]);
                bytes = column.start(firsts[stretch] + counts[stretch]) - from;
                MemorySegment.copy(column.data(), from, into, at, bytes);
            }
            at += bytes;
        }
    }
}
