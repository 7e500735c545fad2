package terrane.query.promql.window;

import static terrane.core.scan.SampleSink.ABSENT;

import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;

/// Counts changes or resets, or computes the increase of a counter that has resets. It keeps the
/// samples that such an event follows.
final class SlidingChanges implements SlidingFunction {
    private final Rollup rollup;
    private final PlaceQueue events;
    private long[] times = new long[0];
    private double[] values = new double[0];

    /// The last sample of the last window.
    private int last;

    SlidingChanges(Rollup rollup, QueryMemory memory) {
        this.rollup = rollup;
        this.events = new PlaceQueue(memory);
    }

    @Override
    public void begin(long[] times, double[] values, int windowMax) {
        this.times = times;
        this.values = values;
        events.clear(windowMax);
        last = 0;
    }

    @Override
    public double value(int from, int to, int step) {
        var function = rollup.function();
        events.removeBefore(from);
        for (int i = Math.max(from, last); i < to - 1; i++) {
            if (function == RollupFunction.CHANGES
                    ? Statistics.differ(values[i], values[i + 1])
                    : values[i + 1] < values[i]) {
                events.add(i);
            }
        }
        last = to - 1;
        return function == RollupFunction.CHANGES || function == RollupFunction.RESETS
                ? events.size()
                : increase(from, step);
    }

    private double increase(int from, int step) {
        if (times[last] == times[from]) {
            return ABSENT;
        }
        double lost = 0;
        for (int i = 0; i < events.size(); i++) {
            lost += values[events.get(i)];
        }
        double change = values[last] - values[from] + lost;
        double factor = rollup.function() == RollupFunction.RATE ? 1e3 / rollup.range() : 1;
        long end = rollup.ends().time(step);
        double extension =
                rollup.extrapolation(
                        times[from], times[last], last + 1 - from, end, values[from], change);
        return change * (extension * factor);
    }

    @Override
    public void release() {
        events.release();
        begin(new long[0], new double[0], 0);
    }
}
