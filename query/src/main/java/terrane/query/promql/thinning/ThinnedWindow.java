package terrane.query.promql.thinning;

import static terrane.core.scan.SampleSink.ABSENT;
import static terrane.core.scan.SampleSink.isAbsent;

import terrane.core.scan.ThinnedTimes;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;
import terrane.query.promql.window.PlainFunction;

import java.util.NavigableSet;

/// Corrects the results of one series for windows in thinned times.
///
/// An edge of a window is *open* if it lies between two samples between which downsampling may have
/// removed others. A selector looks back across an open edge, and a counter is interpolated there.
/// Across other edges nothing changes, so a series still begins and ends when it did.
///
/// @param times has the samples of each window and of its [ThinnedTimes#margin], up to `count`
/// @param markers the times at which stale markers or histograms follow a value
/// @param plain computes the function as in other times
public record ThinnedWindow(
        ThinnedTimes thinned,
        Rollup rollup,
        long[] times,
        double[] values,
        int count,
        NavigableSet<Long> markers,
        PlainFunction plain) {
    /// @param result from the samples within the window
    /// @param near and `nearEnd`: where these samples probably begin and end
    public double correct(int step, double result, int near, int nearEnd) {
        long end = rollup.ends().time(step);
        long start = end - (rollup.range() == 0 ? rollup.lookback() : rollup.range());
        long margin = thinned.margin(start, end);
        if (margin == 0) {
            return result;
        }
        int from = behind(start, near);
        int to = behind(end, nearEnd);
        boolean isStartOpen = isGap(from);
        boolean isEndOpen = isGap(to) && times[to - 1] < end;
        return switch (rollup.function()) {
            case SAMPLE, SAMPLE_TIME -> {
                boolean isSmoothed = rollup.edges() == Edges.SMOOTHED;
                yield isEndOpen ? plain.value(to - 1, isSmoothed ? to + 1 : to, end, step) : result;
            }
            case RATE, INCREASE, DELTA ->
                    rollup.edges() == Edges.PLAIN || isStartOpen || isEndOpen
                            ? change(new Window(start, end, from, to, isStartOpen, isEndOpen))
                            : result;
            case IRATE, IDELTA, DERIV, PREDICT_LINEAR, DOUBLE_EXPONENTIAL_SMOOTHING ->
                    to - from < 2 && (isStartOpen || isEndOpen)
                            ? plain.value(
                                    isStartOpen ? from - 1 : from,
                                    isEndOpen ? to + 1 : to,
                                    end,
                                    step)
                            : result;
            case CHANGES, RESETS -> from == to && isEndOpen ? 0 : result;
            default -> from == to && isEndOpen ? plain.value(to - 1, to, end, step) : result;
        };
    }

    /// @param from the first sample behind `start`
    /// @param to the first sample behind `end`
    private record Window(
            long start, long end, int from, int to, boolean isStartOpen, boolean isEndOpen) {}

    /// As Prometheus computes it, but the average distance of the samples says nothing here about
    /// whether the series goes on behind an edge.
    private double change(Window window) {
        int from = window.from;
        int to = window.to;
        if (from == to && !window.isEndOpen) {
            return ABSENT;
        }
        boolean isCounter = rollup.function() != RollupFunction.DELTA;
        long firstTime = window.isStartOpen ? window.start : times[from];
        long lastTime = window.isEndOpen ? window.end : times[to - 1];
        double sampled = (double) (lastTime - firstTime);
        if (sampled == 0) {
            return ABSENT;
        }
        double first = window.isStartOpen ? between(from, firstTime, isCounter) : values[from];
        double last = window.isEndOpen ? between(to, lastTime, isCounter) : values[to - 1];
        double change = last - first + (isCounter ? lostByResets(first, from, to, last) : 0);
        double toStart = extension(firstTime - window.start, from, window);
        if (isCounter && change > 0 && first >= 0) {
            toStart = Math.min(toStart, sampled * first / change); // it was never below zero
        }
        double whole = sampled + toStart + extension(window.end - lastTime, to, window);
        double factor = rollup.function() == RollupFunction.RATE ? 1e3 / rollup.range() : 1;
        return change * (whole / sampled * factor);
    }

    private double lostByResets(double first, int from, int to, double last) {
        double lost = 0;
        double before = first;
        for (int i = from; i <= to; i++) {
            double value = i < to ? values[i] : last;
            lost += value < before ? before : 0;
            before = value;
        }
        return lost;
    }

    /// The value at a time before the sample `next`, on the line from the sample before.
    private double between(int next, long time, boolean isCounter) {
        double base = isCounter && values[next] < values[next - 1] ? 0 : values[next - 1];
        double part = (double) (time - times[next - 1]) / (times[next] - times[next - 1]);
        return base + (values[next] - base) * part;
    }

    /// How far a change is extended towards an edge.
    ///
    /// @param next the first sample behind the edge
    private double extension(long distance, int next, Window window) {
        boolean goesOn =
                isUnbroken(next) && times[next] - times[next - 1] <= ThinnedTimes.SCRAPE_MILLIS_MAX;
        if (distance == 0 || goesOn) {
            return (double) distance;
        }
        // Samples on both sides of the end of an interval were scraped one after the other.
        long margin = thinned.margin(window.start, window.end);
        long scrape = Long.MAX_VALUE;
        int end = behind(window.end + margin);
        for (int i = behind(window.start - margin) + 1; i < end; i++) {
            scrape = times[i] > times[i - 1] ? Math.min(scrape, times[i] - times[i - 1]) : scrape;
        }
        return distance < 1.1 * scrape ? (double) distance : scrape / 2.0;
    }

    /// Whether samples may have been removed before this one.
    private boolean isGap(int next) {
        return isUnbroken(next) && thinned.mayLackBetween(times[next - 1], times[next]);
    }

    /// Whether there are this sample and one before it, without a stale marker in between.
    private boolean isUnbroken(int next) {
        if (next == 0 || next == count || isAbsent(values[next - 1]) || isAbsent(values[next])) {
            return false;
        }
        var marker = markers.isEmpty() ? null : markers.higher(times[next - 1]);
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
