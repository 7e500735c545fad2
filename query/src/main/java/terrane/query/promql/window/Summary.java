package terrane.query.promql.window;

import static terrane.core.scan.SampleSink.ABSENT;

import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;

/// Stands for some neighbouring samples of a series, at least one.
record Summary(
        long count, long firstTime, double first, long lastTime, double last, Measure measure) {
    static final int SIZE_BYTES = 112;

    static Summary of(Measure.Kind kind, long[] times, double[] values, int from, int to) {
        return new Summary(
                to - from,
                times[from],
                values[from],
                times[to - 1],
                values[to - 1],
                kind.of(times, values, from, to));
    }

    Summary join(Summary later) {
        return new Summary(
                count + later.count,
                firstTime,
                first,
                later.lastTime,
                later.last,
                measure.join(this, later));
    }

    /// The function's value, if these are the samples of a step's window.
    double value(Rollup rollup, int step) {
        long end = rollup.ends().time(step);
        var function = rollup.function();
        return switch (measure) {
            case Measure.Resets resets ->
                    function == RollupFunction.RESETS
                            ? (double) resets.count()
                            : extrapolated(rollup, end, first, last - first + resets.lost());
            case Measure.Changes changes -> (double) changes.count();
            case Measure.Sum sum ->
                    function == RollupFunction.SUM_OVER_TIME ? sum.total() : sum.mean(count);
            case Measure.Spread spread ->
                    function == RollupFunction.STDVAR_OVER_TIME
                            ? spread.squares() / count
                            : Math.sqrt(spread.squares() / count);
            case Measure.Extreme extreme -> extreme.value();
            case Measure.Trend trend ->
                    count < 2
                            ? ABSENT
                            : function == RollupFunction.DERIV
                                    ? trend.slope()
                                    : first
                                            + trend.at(
                                                    (end - firstTime) / 1e3
                                                            + rollup.parameters().getFirst()[step]);
            case Measure.Nothing _ -> valueOfEnds(rollup, end);
        };
    }

    private double valueOfEnds(Rollup rollup, long end) {
        return switch (rollup.function()) {
            case COUNT_OVER_TIME -> (double) count;
            case DELTA -> extrapolated(rollup, end, -1, last - first);
            case FIRST_OVER_TIME -> first;
            case TS_OF_FIRST_OVER_TIME -> firstTime / 1e3;
            case TS_OF_LAST_OVER_TIME -> lastTime / 1e3;
            default -> throw new IllegalArgumentException("needs a measure: " + rollup.function());
        };
    }

    /// @param start see [Rollup#extrapolation]
    private double extrapolated(Rollup rollup, long end, double start, double change) {
        double factor = rollup.function() == RollupFunction.RATE ? 1e3 / rollup.range() : 1;
        return firstTime == lastTime
                ? ABSENT
                : change
                        * (rollup.extrapolation(firstTime, lastTime, count, end, start, change)
                                * factor);
    }
}
