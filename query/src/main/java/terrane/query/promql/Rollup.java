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
    long before() {
        return range + (range == 0 || edges != Edges.PLAIN ? lookback : 0);
    }

    /// How long after its end a window needs samples.
    long after() {
        return edges == Edges.SMOOTHED ? lookback : 0;
    }

    TimeRange times() {
        return new TimeRange(ends.start() - before() + 1, ends.end() + after());
    }

    boolean needsStaleMarkers() {
        return function.isInstant() && edges != Edges.SMOOTHED;
    }
}
