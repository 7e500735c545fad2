package terrane.query.promql.window;

import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;

/// Divides a window at a *pivot*. It keeps some sums from each earlier sample up to the pivot, and
/// one set of sums for the later samples. When the pivot leaves the window, the last sample becomes
/// the next one. So each sample is read twice, and nothing is subtracted: a value that has left has
/// no effect on the rounding.
abstract class PivotWindow implements SlidingFunction {
    final Rollup rollup;
    long[] times = new long[0];
    double[] values = new double[0];

    /// The sums for the sample `pivot - i` begin at `width * i`.
    double[] earlier = new double[0];

    /// Lies in the current window, so differences from it are small if that window's are.
    int pivot;

    private final int width;
    private final WindowScratch scratch;
    private final PlainFunction plain;

    /// Of the last window.
    private int end;

    PivotWindow(Rollup rollup, int width, QueryMemory memory, PlainFunction plain) {
        this.rollup = rollup;
        this.width = width;
        this.scratch = new WindowScratch(memory);
        this.plain = plain;
    }

    /// Fills [#earlier] from the pivot back to a sample, and empties the later sums.
    abstract void sumEarlier(int from);

    abstract void addLater(int from, int to);

    /// @param at where the sums for the window's first sample begin
    abstract double result(int at, int count, int step);

    @Override
    public final void begin(long[] times, double[] values, int windowMax) {
        this.times = times;
        this.values = values;
        earlier = scratch.take(width * windowMax);
        pivot = -1;
    }

    @Override
    public final double value(int from, int to, int step) {
        if (from > pivot) {
            pivot = to - 1;
            sumEarlier(from);
        } else {
            addLater(end, to);
        }
        end = to;
        double result = result(width * (pivot - from), to - from, step);
        return Double.isFinite(result)
                ? result
                : plain.value(from, to, rollup.ends().time(step), step);
    }

    @Override
    public final void release() {
        scratch.release();
        begin(new long[0], new double[0], 0);
    }
}
