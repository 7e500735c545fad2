package terrane.engine.group;

import java.util.Arrays;

/// Collects values of many groups that come in any order, and passes them on group by group. So the
/// state of a group is fetched from memory once for many values. Not thread-safe.
public final class PendingValues {
    /// A value with its group, and its place in the other order.
    public static final int VALUE_BYTES = 20;

    private static final int FIRST_CAPACITY = 1 << 15;

    private final int capacityMax;
    private int[] groups = new int[0];
    private double[] values = new double[0];
    private double[] ordered = new double[0];
    private int count;

    public interface Taker {
        void take(int group, double[] values, int from, int to);
    }

    public PendingValues(int capacityMax) {
        this.capacityMax = Math.max(1, capacityMax);
    }

    public long sizeBytes() {
        return (long) VALUE_BYTES * groups.length;
    }

    /// Whether [#passTo] must come before the next value.
    public boolean isFull() {
        return count == capacityMax;
    }

    public void add(int group, double value) {
        if (count == groups.length) {
            int capacity = Math.min(capacityMax, Math.max(FIRST_CAPACITY, 4 * count));
            groups = Arrays.copyOf(groups, capacity);
            values = Arrays.copyOf(values, capacity);
        }
        groups[count] = group;
        values[count++] = value;
    }

    /// Passes all values on, and forgets them.
    ///
    /// @param groupCount above each group
    public void passTo(int groupCount, Taker taker) {
        if (count == 0) {
            return;
        }
        int[] ends = order(groupCount);
        count = 0;
        for (int group = 0, from = 0; group < groupCount; from = ends[group++]) {
            if (from < ends[group]) {
                taker.take(group, ordered, from, ends[group]);
            }
        }
    }

    /// @return for each group the place behind its values
    private int[] order(int groupCount) {
        ordered = ordered.length < count ? new double[values.length] : ordered;
        int[] next = new int[groupCount + 1];
        for (int i = 0; i < count; i++) {
            next[groups[i] + 1]++;
        }
        for (int group = 0; group < groupCount; group++) {
            next[group + 1] += next[group];
        }
        for (int i = 0; i < count; i++) {
            ordered[next[groups[i]]++] = values[i];
        }
        return next;
    }
}
