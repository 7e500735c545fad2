package terrane.engine.merge;

import java.util.Arrays;
// for
import java.util.stream.IntStream;

/// Sorts rows by their times, from the highest bits down. Unlike [TimeSort], that takes no longer
/// many series than for few. Rows with one time keep their order.
public final class TimeRadixSort {
    private static final int DIGIT_BITS_MAX = 16;
    private static final int INSERTED_MAX = 24;

    private final long[] times;
    private final int[] order;

    private TimeRadixSort(long[] times, int count) {
        this.times = times;
        this.order = IntStream.range(0, count).toArray();
    }

    /// @return the places of the first `count` times, the earliest first
    public static int[] order(long[] times, int count) {
        var all = new TimeRadixSort(times, count);
        all.sort(0, count);
        return all.order;
    }

    private void sort(int from, int to) {
        if (to - from <= INSERTED_MAX) {
            insert(from, to);
            return;
        }
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        for (int at = from; at < to; at++) {
            least = Math.min(least, times[order[at]]);
            most = Math.max(most, times[order[at]]);
        }
        if (least == most) {
            return;
        }
        int digitBits = Math.min(DIGIT_BITS_MAX, bits(to - from));
        int shift = Math.max(0, bits(most - least) - digitBits);
        int start = from;
        for (int end : distribute(from, to, least, shift, 1 << digitBits)) {
            if (end - start > 1) {
                sort(start, end);
            }
            start = end;
        }
    }

    private static int bits(long unsigned) {
        return Long.SIZE - Long.numberOfLeadingZeros(unsigned);
    }

    /// @return for each digit the place behind its rows
    private int[] distribute(int from, int to, long least, int shift, int digits) {
        int[] rows = Arrays.copyOfRange(order, from, to);
        int[] next = new int[digits];
        for (int row : rows) {
            next[(int) ((times[row] - least) >>> shift)]++;
        }
        for (int digit = 0, start = from; digit < digits; digit++) {
            int count = next[digit];
            next[digit] = start;
            start += count;
        }
        for (int row : rows) {
            order[next[(int) ((times[row] - least) >>> shift)]++] = row;
        }
        return next;
    }

    private void insert(int from, int to) {
        for (int next = from + 1; next < to; next++) {
            int row = order[next];
            int at = next;
            for (; at > from && times[order[at - 1]] > times[row]; at--) {
                order[at] = order[at - 1];
            }
            order[at] = row;
        }
    }
}
