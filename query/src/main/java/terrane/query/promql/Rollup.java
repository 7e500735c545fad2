package terrane.query.promql;

import terrane.core.scan.TimeRange;
import terrane.query.promql.PromExpr.Edges;

import java.util.List;

/// A function over the samples of a series, for each of some windows.
///
/// @param ends where the windows end
/// @param range their length; they are open on the left. 0 for an instant selector
/// @param lookback how far a sample outside the window may lie, for functions that use one
/// @param parameters the function's scalars, each with one value for each window
public record Rollup(
        RollupFunction function,
        Steps ends,
        long range,
        long lookback,
        Edges edges,
        List<double[]> parameters) {
    /// How long before its end a window needs samples.
    public long before() {
        return range + (range == 0 || edges != Edges.PLAIN ? lookback : 0);
    }

    /// How long after its end a window needs samples.
    public long after() {
        return edges == Edges.SMOOTHED ? lookback : 0;
    }

    TimeRange times() {
        return new TimeRange(ends.start() - before() + 1, ends.end() + after());
    }

    /// What the change between two samples is multiplied by, to extend it to the edges of their
    /// window if the series seems to go on there.
    ///
    /// @param count the samples from the first to the last
    /// @param start the first value of a counter; negative for a gauge
    public double extrapolation(
            long firstTime, long lastTime, long count, long end, double start, double change) {
        double sampled = (double) (lastTime - firstTime);
        double gaps = (double) (count - 1);
        double toStart = (double) (firstTime - (end - range));
        double toEnd = (double) (end - lastTime);
        if (toStart * gaps >= 1.1 * sampled) {
            toStart = sampled / gaps / 2;
        }
        if (change > 0 && start >= 0 && sampled * start < toStart * change) {
            toStart = sampled * start / change; // it was never below zero
        }
        if (toEnd * gaps >= 1.1 * sampled) {
            toEnd = sampled / gaps / 2;
        }
        return (sampled + toStart + toEnd) / sampled;
    }

    boolean needsStaleMarkers() {
        return function.isInstant() && edges != Edges.SMOOTHED;
    }
}
