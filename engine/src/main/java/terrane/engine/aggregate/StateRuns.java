package terrane.engine.aggregate;

import terrane.engine.mask.Masks;

import java.util.Arrays;

/// Runs of neighbouring rows that belong to one state each, in ascending order.
final class StateRuns {
    private int[] begins = new int[64];
    private int[] ends = new int[64];
    private int[] states = new int[64];
    private int count;

    int count() {
        return count;
    }

    int begin(int run) {
        return begins[run];
    }

    /// The row behind a run.
    int end(int run) {
        return ends[run];
    }

    int state(int run) {
        return states[run];
    }

    void clear() {
        count = 0;
    }

    void add(int begin, int end, int state) {
        if (count == ends.length) {
            begins = Arrays.copyOf(begins, 2 * count);
            ends = Arrays.copyOf(ends, 2 * count);
            states = Arrays.copyOf(states, 2 * count);
        }
        begins[count] = begin;
        ends[count] = end;
        states[count++] = state;
    }

    /// Makes them the runs of another series with the same times.
    void move(int byRows, int byStates) {
        for (int run = 0; run < count; run++) {
            begins[run] += byRows;
            ends[run] += byRows;
            states[run] += byStates;
        }
    }

    /// Becomes the parts of other runs that have their bits set.
    ///
    /// @param firstRow that of the first bit
    void select(StateRuns all, long[] mask, int firstRow) {
        clear();
        for (int run = 0; run < all.count; run++) {
            int to = all.ends[run] - firstRow;
            int begin = Masks.firstSet(mask, all.begins[run] - firstRow, to);
            while (begin < to) {
                int end = Masks.firstClear(mask, begin, to);
                add(firstRow + begin, firstRow + end, all.states[run]);
                begin = Masks.firstSet(mask, end, to);
            }
        }
    }
}
