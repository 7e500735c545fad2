package terrane.engine.group;

import terrane.engine.mask.Masks;

import java.util.Arrays;
import java.util.function.LongPredicate;

/// The integers of a block as runs of rows with one value, which follow each other from row 0 on.
public final class Runs {
    private int[] ends = new int[0];
    private long[] values = new long[0];
    private int count;

    public void clear() {
        count = 0;
    }

    /// @param end the row behind the run
    public void add(int end, long value) {
        if (count == 0 || values[count - 1] != value) {
            if (count == ends.length) {
                ends = Arrays.copyOf(ends, 2 * count + 8);
                values = Arrays.copyOf(values, ends.length);
            }
            values[count++] = value;
        }
        ends[count - 1] = end;
    }

    public int count() {
        return count;
    }

    public int end(int run) {
        return ends[run];
    }

    public long value(int run) {
        return values[run];
    }

    /// The run of a row.
    public int at(int row) {
        int place = Arrays.binarySearch(ends, 0, count, row + 1);
        return place < 0 ? ~place : place;
    }

    /// Writes the value of each row.
    public void spread(long[] into) {
        for (int run = 0; run < count; run++) {
            Arrays.fill(into, begin(run), ends[run], values[run]);
        }
    }

    /// Sets the bits of the rows whose values pass, and clears the others.
    public void find(LongPredicate test, long[] bits) {
        Arrays.fill(bits, 0);
        for (int run = 0; run < count; run++) {
            if (test.test(values[run])) {
                Masks.set(bits, begin(run), ends[run]);
            }
        }
    }

    private int begin(int run) {
        return run == 0 ? 0 : ends[run - 1];
    }
}
