package terrane.query.promql.thinning;

import terrane.core.scan.ThinnedTimes;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;

import java.util.NavigableSet;
import java.util.function.IntPredicate;

/// Decides how a function reads a window of one series in thinned times. It sees either the floats
/// of the series or its histograms.
///
/// An edge of a window is *open* if it lies between two samples between which downsampling may have
/// removed others. A selector looks back across an open edge, and a counter is interpolated there.
/// Across other edges nothing changes, so a series still begins and ends when it did.
///
/// @param times has the samples of each window and of its [ThinnedTimes#margin], up to `count`
/// @param isMarker whether a sample is a stale marker
/// @param breaks the times at which stale markers begin, or histograms follow floats
public record ThinnedEdges(
        ThinnedTimes thinned,
        Rollup rollup,
        long[] times,
        int count,
        IntPredicate isMarker,
        NavigableSet<Long> breaks) {
    public sealed interface Reading {}

    public enum Fixed implements Reading {
        /// As in other times.
        USUAL,
        /// The series has neither changed nor been reset.
        ZERO,
        NO_RESULT
    }

    /// As if the window had these samples.
    public record Samples(int from, int to) implements Reading {}

    /// As the change from `firstTime` to `lastTime`, times [ThinnedEdges#factor]. At an open edge
    /// the value lies on the line between the samples beside it.
    ///
    /// @param from the first sample behind the start of the window
    /// @param to the first sample behind its `end`
    public record Change(
            int from,
            int to,
            boolean isStartOpen,
            boolean isEndOpen,
            long firstTime,
            long lastTime,
            long end)
            implements Reading {}

    /// @param near and `nearEnd`: where the samples of the window probably begin and end
    public Reading reading(int step, int near, int nearEnd) {
        long end = rollup.ends().time(step);
        long start = end - (rollup.range() == 0 ? rollup.lookback() : rollup.range());
        if (thinned.margin(start, end) == 0) {
            return Fixed.USUAL;
        }
        int from = behind(start, near);
        int to = behind(end, nearEnd);
        boolean isStartOpen = isGap(from);
        boolean isEndOpen = isGap(to) && times[to - 1] < end;
        return switch (rollup.function()) {
            case SAMPLE, SAMPLE_TIME -> {
                boolean isSmoothed = rollup.edges() == Edges.SMOOTHED;
                yield isEndOpen ? new Samples(to - 1, isSmoothed ? to + 1 : to) : Fixed.USUAL;
            }
            case RATE, INCREASE, DELTA ->
                    rollup.edges() == Edges.PLAIN || isStartOpen || isEndOpen
                            ? change(from, to, isStartOpen, isEndOpen, end)
                            : Fixed.USUAL;
            case IRATE, IDELTA, DERIV, PREDICT_LINEAR, DOUBLE_EXPONENTIAL_SMOOTHING ->
                    to - from < 2 && (isStartOpen || isEndOpen)
                            ? new Samples(isStartOpen ? from - 1 : from, isEndOpen ? to + 1 : to)
                            : Fixed.USUAL;
            case CHANGES, RESETS -> from == to && isEndOpen ? Fixed.ZERO : Fixed.USUAL;
            default -> from == to && isEndOpen ? new Samples(to - 1, to) : Fixed.USUAL;
        };
    }

    private Reading change(int from, int to, boolean isStartOpen, boolean isEndOpen, long end) {
        if (from == to && !isEndOpen) {
            return Fixed.NO_RESULT;
        }
        long firstTime = isStartOpen ? end - rollup.range() : times[from];
        long lastTime = isEndOpen ? end : times[to - 1];
        return firstTime == lastTime
                ? Fixed.NO_RESULT
                : new Change(from, to, isStartOpen, isEndOpen, firstTime, lastTime, end);
    }

    /// How much of the way to the sample `next` is done at a time since the sample before.
    public double share(int next, long time) {
        return (double) (time - times[next - 1]) / (times[next] - times[next - 1]);
    }

    /// As Prometheus extends a change to the edges, but the average distance of the samples says
    /// nothing here about whether the series goes on behind an edge.
    ///
    /// @param first the value at the first time, and `rise` from there; of histograms the counts
    public double factor(Change change, double first, double rise) {
        long start = change.end - rollup.range();
        double sampled = (double) (change.lastTime - change.firstTime);
        double toStart = extension(change.firstTime - start, change.from, change.end);
        if (rollup.function() != RollupFunction.DELTA && rise > 0 && first >= 0) {
            toStart = Math.min(toStart, sampled * first / rise); // it was never below zero
        }
        double toEnd = extension(change.end - change.lastTime, change.to, change.end);
        double unit = rollup.function() == RollupFunction.RATE ? 1e3 / rollup.range() : 1;
        return (sampled + toStart + toEnd) / sampled * unit;
    }

    /// How far a change is extended towards an edge.
    ///
    /// @param next the first sample behind the edge
    private double extension(long distance, int next, long windowEnd) {
        boolean goesOn =
                isUnbroken(next) && times[next] - times[next - 1] <= ThinnedTimes.SCRAPE_MILLIS_MAX;
        if (distance == 0 || goesOn) {
            return (double) distance;
        }
        // Samples on both sides of the end of an interval were scraped one after the other.
        long start = windowEnd - rollup.range();
        long margin = thinned.margin(start, windowEnd);
        long scrape = Long.MAX_VALUE;
        int end = behind(windowEnd + margin);
        for (int i = behind(start - margin) + 1; i < end; i++) {
            scrape = times[i] > times[i - 1] ? Math.min(scrape, times[i] - times[i - 1]) : scrape;
        }
        return distance < 1.1 * scrape ? (double) distance : scrape / 2.0;
    }

    /// Whether samples may have been removed before this one.
    private boolean isGap(int next) {
        return isUnbroken(next) && thinned.mayLackBetween(times[next - 1], times[next]);
    }

    /// Whether there are this sample and one before it, with nothing else in between.
    private boolean isUnbroken(int next) {
        if (next == 0 || next == count || isMarker.test(next - 1) || isMarker.test(next)) {
            return false;
        }
        var marker = breaks.isEmpty() ? null : breaks.higher(times[next - 1]);
        return marker == null || marker > times[next];
    }

    private int behind(long time, int guess) {
        boolean isRight =
                (guess == 0 || times[guess - 1] <= time) && (guess == count || times[guess] > time);
        return isRight ? guess : behind(time);
    }

    /// The first sample that is later than a time.
    private int behind(long time) {
        int low = 0;
        for (int high = count; low < high; ) {
            int middle = (low + high) >>> 1;
            low = times[middle] <= time ? middle + 1 : low;
            high = times[middle] <= time ? high : middle;
        }
        return low;
    }
}
