package terrane.query.promql.window;

import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;

import java.util.Optional;

/// Computes a [Rollup] over windows that overlap. Each value builds on the work for the window
/// before it, so a step costs the samples that enter and leave, however long its window is. For one
/// thread.
public interface SlidingFunction {
    /// Forgets all windows.
    ///
    /// @param values have no absent ones
    /// @param windowMax the samples of the longest window that follows
    void begin(long[] times, double[] values, int windowMax);

    /// The value for at least one sample. Neither `from` nor `to` is less than in the call before.
    double value(int from, int to, int step);

    /// Frees its memory. It may begin again.
    void release();

    /// Whether so many windows take less time this way than each by itself.
    ///
    /// @param total the sum of their samples
    /// @param distinct the samples from the first window to the last
    default boolean isWorthwhile(int windows, long total, int distinct) {
        return total > 3L * (distinct + windows);
    }

    /// @param plain reads a whole window; decides wherever a result is not finite
    /// @return empty if the function reads few samples of a window, or needs them all
    static Optional<SlidingFunction> of(Rollup rollup, QueryMemory memory, PlainFunction plain) {
        SlidingFunction function =
                switch (rollup.function()) {
                    case SUM_OVER_TIME, AVG_OVER_TIME -> new SlidingSum(rollup, memory, plain);
                    case STDDEV_OVER_TIME, STDVAR_OVER_TIME ->
                            new SlidingVariance(rollup, memory, plain);
                    case DERIV, PREDICT_LINEAR -> new SlidingTrend(rollup, memory, plain);
                    case MIN_OVER_TIME, MAX_OVER_TIME, TS_OF_MIN_OVER_TIME, TS_OF_MAX_OVER_TIME ->
                            new SlidingExtreme(rollup, memory, plain);
                    case RATE, INCREASE, RESETS, CHANGES ->
                            new SlidingChanges(rollup, memory, plain);
                    case QUANTILE_OVER_TIME, MAD_OVER_TIME ->
                            new SlidingRanks(rollup, memory, plain);
                    default -> null;
                };
        return rollup.edges() == Edges.PLAIN ? Optional.ofNullable(function) : Optional.empty();
    }
}
