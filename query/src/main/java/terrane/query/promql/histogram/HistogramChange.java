package terrane.query.promql.histogram;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.core.histogram.NativeHistogram.ResetHint;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;
import terrane.query.promql.thinning.ThinnedEdges;

/// Computes `rate` and its kin over a window that has only histograms. A method returns null if the
/// window has no result.
record HistogramChange(
        Rollup rollup, HistogramSamples samples, String metric, PromAnnotations annotations) {
    private boolean isCounter() {
        return rollup.function() == RollupFunction.RATE
                || rollup.function() == RollupFunction.INCREASE
                || rollup.function() == RollupFunction.IRATE;
    }

    /// For `irate` and `idelta`.
    @Nullable NativeHistogram last(int to) {
        var change = between(to - 2, to);
        double seconds = (samples.time(to - 1) - samples.time(to - 2)) / 1e3;
        return change == null || !isCounter() ? change : change.dividedBy(seconds);
    }

    /// For `rate`, `increase` and `delta`.
    @Nullable NativeHistogram overWindow(int from, int to, long end) {
        double factor = rollup.function() == RollupFunction.RATE ? 1e3 / rollup.range() : 1;
        if (rollup.edges() != Edges.PLAIN) {
            var change = betweenEdges(from, to, end);
            return change == null ? null : change.times(factor);
        }
        if (to - from < 2) {
            return null;
        }
        if (samples.hasReset(from + 1, to)) {
            var change = between(from, to);
            return change == null
                    ? null
                    : change.times(factor * extrapolation(from, to, end, change.count()));
        }
        checkKind(from, to);
        var first = samples.get(from);
        var last = samples.get(to - 1);
        return areCompatible(last, first, "subtraction")
                ? last.changeSince(
                        first, factor * extrapolation(from, to, end, last.count() - first.count()))
                : null;
    }

    /// For `rate`, `increase` and `delta` in thinned times.
    @Nullable NativeHistogram overThinned(ThinnedEdges edges, ThinnedEdges.Change window) {
        int from = window.from();
        int to = window.to();
        int behind = window.isEndOpen() ? to + 1 : to;
        checkKind(window.isStartOpen() ? from - 1 : from, behind);
        var first =
                window.isStartOpen()
                        ? before(from, edges.share(from, window.firstTime()))
                        : samples.get(from);
        var last =
                window.isEndOpen()
                        ? before(to, edges.share(to, window.lastTime()))
                        : samples.get(to - 1);
        if (first == null || last == null) {
            return null;
        }
        // As in other times, what was counted before an early reset has no part in the result.
        var change =
                !window.isStartOpen() && samples.isReset(from + 1)
                        ? plusResets(last, from + 2, behind)
                        : plusResets(subtract(last, first), from + 1, behind);
        return change == null
                ? null
                : change.times(edges.factor(window, first.count(), change.count()));
    }

    private double extrapolation(int from, int to, long end, double change) {
        return rollup.extrapolation(
                samples.time(from),
                samples.time(to - 1),
                to - from,
                end,
                isCounter() ? samples.get(from).count() : -1,
                change);
    }

    /// From the first of two or more samples to the last.
    private @Nullable NativeHistogram between(int from, int to) {
        checkKind(from, to);
        // What was counted before an early reset has no part in the result, nor have its buckets.
        boolean isFromZero = samples.isReset(from + 1);
        var last = samples.get(to - 1);
        var change = isFromZero ? last : subtract(last, samples.get(from));
        return plusResets(change, from + 2, to);
    }

    private @Nullable NativeHistogram betweenEdges(int from, int to, long end) {
        long start = end - rollup.range();
        if (samples.time(to - 1) <= start || samples.time(from) > end) {
            return null;
        }
        checkKind(from, to);
        var left = edge(from, to, start);
        var right = edge(from, to, end);
        if (left == null || right == null) {
            return null;
        }
        int first = Math.max(from + 1, samples.behind(from, start));
        int behind = Math.min(to, samples.behind(from, end - 1) + 1);
        boolean isSmoothed = rollup.edges() == Edges.SMOOTHED;
        // A smoothed edge before a reset is counted from zero already.
        boolean isPastReset = isSmoothed && samples.time(first - 1) < start;
        return plusResets(
                subtract(right, left),
                isPastReset ? first + 1 : first,
                isSmoothed ? behind : Math.min(behind, samples.behind(from, end)));
    }

    /// The value at a time: the last one, or if the selector is smoothed, one between that and the
    /// next.
    @Nullable NativeHistogram edge(int from, int to, long time) {
        int next = samples.behind(from, time);
        int last = Math.max(from, next - 1);
        if (rollup.edges() != Edges.SMOOTHED || next >= to || samples.time(last) >= time) {
            return samples.get(last);
        }
        return before(
                next,
                (double) (time - samples.time(last)) / (samples.time(next) - samples.time(last)));
    }

    /// The value after a share of the way to the sample `next` from the one before it.
    private @Nullable NativeHistogram before(int next, double share) {
        if (samples.isReset(next)) {
            return samples.get(next).times(share);
        }
        return areCompatible(samples.get(next - 1), samples.get(next), "addition")
                ? samples.get(next - 1).combine(samples.get(next), (a, b) -> a + (b - a) * share)
                : null;
    }

    /// Adds what the counter has lost before each of some samples.
    private @Nullable NativeHistogram plusResets(
            @Nullable NativeHistogram change, int from, int to) {
        var total = change;
        for (int i = from; i < to && total != null; i++) {
            if (samples.isReset(i)) {
                var lost = samples.get(i - 1);
                total = areCompatible(total, lost, "addition") ? total.plus(lost) : null;
            }
        }
        return total == null ? null : total.withHint(ResetHint.GAUGE);
    }

    private @Nullable NativeHistogram subtract(NativeHistogram later, NativeHistogram earlier) {
        return areCompatible(later, earlier, "subtraction") ? later.changeSince(earlier, 1) : null;
    }

    private boolean areCompatible(NativeHistogram one, NativeHistogram other, String operation) {
        if (one.isCustom() != other.isCustom()) {
            annotations.warnOfMixedSchemas(PromAnnotations.forMetric(metric));
            return false;
        }
        annotations.checkBounds(one, other, operation);
        return true;
    }

    private void checkKind(int from, int to) {
        if (isCounter()
                ? samples.hasGauge(from, to)
                : !samples.get(from).isGauge() || !samples.get(to - 1).isGauge()) {
            annotations.warn(
                    "this native histogram metric is not a "
                            + (isCounter() ? "counter: \"" : "gauge: \"")
                            + metric
                            + '"');
        }
    }
}
