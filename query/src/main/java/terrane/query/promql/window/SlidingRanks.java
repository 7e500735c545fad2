package terrane.query.promql.window;

import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;

import java.util.Arrays;

/// Quantiles and the median deviation, from the window's values in sorted order. A step moves them
/// in a few large copies, which is many times as fast as to select a rank among them.
final class SlidingRanks implements SlidingFunction {
    /// To sort a sample in and out takes about as long as so many selections look at it.
    private static final int SORTING_COST = 8;

    private final Rollup rollup;
    private final QueryMemory memory;
    private final PlainFunction plain;
    private final WindowScratch forSorted;
    private final WindowScratch forMoving;
    private double[] values = new double[0];

    /// The first [#size] are the window's values but NaN.
    private double[] sorted = new double[0];

    private int size;

    /// The values that enter or leave, sorted.
    private double[] moving = new double[0];

    /// Of the last window.
    private int start;

    private int end;

    SlidingRanks(Rollup rollup, QueryMemory memory, PlainFunction plain) {
        this.rollup = rollup;
        this.memory = memory;
        this.plain = plain;
        this.forSorted = new WindowScratch(memory);
        this.forMoving = new WindowScratch(memory);
    }

    @Override
    public boolean isWorthwhile(int windows, long total, int distinct) {
        return total > (long) SORTING_COST * distinct;
    }

    @Override
    public void begin(long[] times, double[] values, int windowMax) {
        this.values = values;
        sorted = forSorted.take(windowMax);
        moving = forMoving.take(windowMax);
        end = 0;
    }

    @Override
    public double value(int from, int to, int step) {
        if (to - from > Statistics.LONG_WINDOW) {
            memory.checkpoint();
        }
        if (from >= end) {
            size = 0;
        } else {
            remove(sortMoving(start, from));
        }
        insert(sortMoving(Math.max(from, end), to));
        start = from;
        end = to;
        if (rollup.function() == RollupFunction.QUANTILE_OVER_TIME) {
            return quantile(rollup.parameters().getFirst()[step], to - from);
        }
        if (size < to - from) {
            return Double.NaN;
        }
        return Double.isFinite(sorted[size - 1] - sorted[0])
                ? medianDeviation()
                : plain.value(from, to, rollup.ends().time(step), step);
    }

    /// @return how many are not NaN
    private int sortMoving(int from, int to) {
        int count = 0;
        for (int i = from; i < to; i++) {
            moving[count] = values[i];
            count += Double.isNaN(values[i]) ? 0 : 1;
        }
        if (count > 1) {
            Arrays.sort(moving, 0, count);
        }
        return count;
    }

    private void remove(int count) {
        int read = 0;
        for (int i = 0; i < count; i++) {
            int place = firstNotLess(read, size, moving[i]);
            if (i > 0) {
                System.arraycopy(sorted, read, sorted, read - i, place - read);
            }
            read = place + 1;
        }
        if (count > 0) {
            System.arraycopy(sorted, read, sorted, read - count, size - read);
            size -= count;
        }
    }

    private void insert(int count) {
        int unmoved = size;
        for (int i = count - 1; i >= 0; i--) {
            int place = firstNotLess(0, unmoved, moving[i]);
            System.arraycopy(sorted, place, sorted, place + i + 1, unmoved - place);
            sorted[place + i] = moving[i];
            unmoved = place;
        }
        size += count;
    }

    /// As in [Arrays#sort], -0 is less than 0.
    private int firstNotLess(int from, int to, double value) {
        int low = from;
        for (int high = to; low < high; ) {
            int middle = (low + high) >>> 1;
            if (Double.compare(sorted[middle], value) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /// As [Statistics#quantile].
    private double quantile(double quantile, int count) {
        if (!(quantile >= 0 && quantile <= 1)) {
            return Statistics.outside(quantile);
        }
        double rank = quantile * (count - 1);
        int lower = (int) rank - (count - size);
        return lower < 0
                ? Double.NaN
                : Statistics.between(sorted[lower], sorted[Math.min(lower + 1, size - 1)], rank);
    }

    /// The values that lie nearest to the median are neighbours in [#sorted].
    private double medianDeviation() {
        double median = quantile(0.5, size);
        int nearest = (size + 1) / 2;
        int first = 0;
        for (int high = size - nearest; first < high; ) {
            int middle = (first + high) >>> 1;
            if (median - sorted[middle] > sorted[middle + nearest] - median) {
                first = middle + 1;
            } else {
                high = middle;
            }
        }
        int behind = first + nearest;
        double lower =
                Math.max(Math.abs(sorted[first] - median), Math.abs(sorted[behind - 1] - median));
        if (size % 2 == 1) {
            return lower;
        }
        double upper =
                Math.min(
                        first > 0 ? Math.abs(sorted[first - 1] - median) : Double.MAX_VALUE,
                        behind < size ? Math.abs(sorted[behind] - median) : Double.MAX_VALUE);
        return Statistics.between(lower, upper, 0.5);
    }

    @Override
    public void release() {
        forSorted.release();
        forMoving.release();
        begin(new long[0], new double[0], 0);
    }
}
