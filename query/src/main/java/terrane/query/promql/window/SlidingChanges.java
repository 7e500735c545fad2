package terrane.query.promql.window;

import static terrane.core.scan.SampleSink.ABSENT;

import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;

/// Counts changes or resets, or sums what a counter has lost by its resets for `rate` and
/// `increase`.
final class SlidingChanges extends PivotWindow {
    private double later;

    SlidingChanges(Rollup rollup, QueryMemory memory, PlainFunction plain) {
        super(rollup, 1, memory, plain);
    }

    /// What the step from a sample to the next adds.
    private double after(int sample) {
        double value = values[sample];
        return switch (rollup.function()) {
            case CHANGES -> Statistics.differ(value, values[sample + 1]) ? 1 : 0;
            case RESETS -> values[sample + 1] < value ? 1 : 0;
            default -> values[sample + 1] < value ? value : 0;
        };
    }

    @Override
    void sumEarlier(int from) {
        earlier[0] = 0;
        for (int at = 1; at <= pivot - from; at++) {
            earlier[at] = earlier[at - 1] + after(pivot - at);
        }
        later = 0;
    }

    @Override
    void addLater(int from, int to) {
        for (int i = from; i < to; i++) {
            later += after(i - 1);
        }
    }

    @Override
    double result(int at, int count, int step) {
        double sum = earlier[at] + later;
        var function = rollup.function();
        if (function == RollupFunction.CHANGES || function == RollupFunction.RESETS) {
            return sum;
        }
        int first = pivot - at;
        int last = first + count - 1;
        if (times[last] == times[first]) {
            return ABSENT;
        }
        double change = values[last] - values[first] + sum;
        double factor = function == RollupFunction.RATE ? 1e3 / rollup.range() : 1;
        long end = rollup.ends().time(step);
        double extension =
                rollup.extrapolation(times[first], times[last], count, end, values[first], change);
        return change * (extension * factor);
    }
}
