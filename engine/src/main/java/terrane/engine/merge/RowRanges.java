package terrane.engine.merge;

import java.util.Arrays;
import java.util.List;

/// Some rows of a source, as ranges that ascend and do not touch. Immutable.
public final class RowRanges {
    public static final RowRanges NONE = new RowRanges(new int[0]);

    /// The first row of each range, and the row behind it.
    private final int[] bounds;

    private RowRanges(int[] bounds) {
        this.bounds = bounds;
    }

    /// Takes rows in any order, also twice.
    public static final class Builder {
        /// The first row in the upper half, and the end in the lower one.
        private long[] ranges = new long[8];

        private int count;

        public void add(int from, int to) {
            if (count > 0 && (int) ranges[count - 1] == from) {
                ranges[count - 1] += to - from;
                return;
            }
            ranges = count < ranges.length ? ranges : Arrays.copyOf(ranges, 2 * count);
            ranges[count++] = ((long) from << Integer.SIZE) | to;
        }

        public RowRanges build() {
            Arrays.sort(ranges, 0, count);
            int[] bounds = new int[2 * count];
            int end = 0;
            for (int i = 0; i < count; i++) {
                int from = (int) (ranges[i] >> Integer.SIZE);
                if (end == 0 || from > bounds[end - 1]) {
                    bounds[end] = from;
                    end += 2;
                }
                bounds[end - 1] = Math.max(bounds[end - 1], (int) ranges[i]);
            }
            return end == 0 ? NONE : new RowRanges(Arrays.copyOf(bounds, end));
        }
    }

    public RowRanges plus(RowRanges other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        var both = new Builder();
        for (var each : List.of(this, other)) {
            for (int i = 0; i < each.count(); i++) {
                both.add(each.from(i), each.to(i));
            }
        }
        return both.build();
    }

    public boolean isEmpty() {
        return bounds.length == 0;
    }

    public int count() {
        return bounds.length / 2;
    }

    public int from(int range) {
        return bounds[2 * range];
    }

    /// The row behind a range.
    public int to(int range) {
        return bounds[2 * range + 1];
    }

    /// The first row from this one on that is in no range.
    public int skip(int row) {
        int next = boundAfter(row);
        return next % 2 == 0 ? row : bounds[next];
    }

    /// Where the next range begins, or `end` if that is earlier.
    ///
    /// @param row in no range
    public int endOfGap(int row, int end) {
        int next = boundAfter(row);
        return next < bounds.length ? Math.min(end, bounds[next]) : end;
    }

    /// Clears the bits of these rows, in a mask of some rows.
    public void clear(long[] bits, int from, int to) {
        for (int range = boundAfter(from) / 2; range < count() && from(range) < to; range++) {
            int end = Math.min(to, to(range)) - from;
            for (int at = Math.max(0, from(range) - from); at < end; at++) {
                bits[at >> 6] &= ~(1L << at);
            }
        }
    }

    private int boundAfter(int row) {
        return Math.abs(Arrays.binarySearch(bounds, row) + 1);
    }

    public long sizeBytes() {
        return 4L * bounds.length;
    }
}
