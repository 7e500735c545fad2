package terrane.query.execute.merge;

import org.jspecify.annotations.Nullable;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// The buffers of one column in a batch of Arrow.
///
/// @param validity null if no row is null
/// @param offsets null unless the values differ in length
/// @param bits of each value, if they do not
record MappedColumn(
        @Nullable MemorySegment validity,
        @Nullable MemorySegment offsets,
        MemorySegment data,
        int bits) {

    boolean isNull(int row) {
        return validity != null && !bit(validity, row);
    }

    /// For booleans.
    boolean isTrue(int row) {
        return bit(data, row);
    }

    private static boolean bit(MemorySegment bits, int row) {
        return (bits.get(ValueLayout.JAVA_BYTE, row >> 3) >> (row & 7) & 1) != 0;
    }

    /// For timestamps.
    long time(int row) {
        return data.getAtIndex(ValueLayout.JAVA_LONG_UNALIGNED, row);
    }

    /// Where a value begins in the data, and the one before it ends. Not for booleans.
    long start(int row) {
        return offsets == null
                ? (long) row * (bits / Byte.SIZE)
                : offsets.getAtIndex(ValueLayout.JAVA_INT_UNALIGNED, row);
    }

    /// In bytes. Not for booleans.
    int length(int row) {
        return (int) (start(row + 1) - start(row));
    }

    /// A row behind this one, at most `end`, before which all have its value. Not for booleans.
    int endOfEqual(int row, int end) {
        int length = length(row);
        int until = end;
        if (length > 0) {
            // Equal values make data that is the same when it is shifted by one of them.
            long from = start(row);
            long to = start(end);
            long differs = MemorySegment.mismatch(data, from, to - length, data, from + length, to);
            long equalBytes = differs < 0 ? to - length - from : differs;
            until = (int) Math.min(end, row + 1 + equalBytes / length);
        }
        if (offsets != null || validity != null) {
            for (int other = row + 1; other < until; other++) {
                if (length(other) != length || isNull(other) != isNull(row)) {
                    return other;
                }
            }
        }
        return until;
    }
}
