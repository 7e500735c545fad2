package terrane.core.rank;

import java.util.Arrays;

/// Quickselect, without branches that depend on single values: the processor would guess half of
/// them wrong.
public final class RankSelection {
    private RankSelection() {}

    /// Reorders a range so that one place has the key that a sort would put there, with no greater
    /// one before it and no less one behind it.
    public static void select(long[] keys, int first, int end, int place) {
        int from = first;
        int to = end;
        // Bad pivots would otherwise take a time that grows with the square.
        for (int left = 2 * (Integer.SIZE - Integer.numberOfLeadingZeros(to - from));
                left > 0;
                left--) {
            if (place == to - 1) {
                moveGreatest(keys, from, place);
                return;
            }
            long pivot = middle(keys[from], keys[(from + to) >>> 1], keys[to - 1]);
            int cut = moveBelow(keys, from, to, pivot);
            if (place < cut) {
                to = cut;
            } else if (cut > from) {
                from = cut;
            } else {
                from = pivot == Long.MAX_VALUE ? to : moveBelow(keys, from, to, pivot + 1);
            }
            if (place < from) {
                return;
            }
        }
        Arrays.sort(keys, from, to);
    }

    /// 1 if the first is less than the second, and else 0.
    public static int less(long one, long other) {
        long difference = one - other;
        return (int) ((difference ^ ((one ^ other) & (difference ^ one))) >>> 63);
    }

    private static long middle(long a, long b, long c) {
        return Math.max(Math.min(a, b), Math.min(Math.max(a, b), c));
    }

    /// @return the place behind the keys below the bound
    private static int moveBelow(long[] keys, int from, int to, long bound) {
        int cut = from;
        for (int at = from; at < to; at++) {
            long key = keys[at];
            keys[at] = keys[cut];
            keys[cut] = key;
            cut += less(key, bound);
        }
        return cut;
    }

    private static void moveGreatest(long[] keys, int from, int last) {
        long greatest = keys[last];
        for (int at = from; at < last; at++) {
            long swapped = (greatest ^ keys[at]) & -less(greatest, keys[at]);
            keys[at] ^= swapped;
            greatest ^= swapped;
        }
        keys[last] = greatest;
    }
}
