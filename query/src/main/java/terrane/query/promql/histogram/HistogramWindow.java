package terrane.query.promql.histogram;

import static terrane.core.scan.SampleSink.ABSENT;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.ThinnedTimes;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;
import terrane.query.promql.RollupFunction;
import terrane.query.promql.thinning.ThinnedEdges;
import terrane.query.promql.thinning.ThinnedEdges.Change;
import terrane.query.promql.thinning.ThinnedEdges.Fixed;
import terrane.query.promql.thinning.ThinnedEdges.Samples;

import java.util.NavigableSet;

/// Computes a [Rollup] for the windows of one series that have histograms. The results over its
/// floats are computed first, as if it had no histograms; this corrects them.
public final class HistogramWindow {
    /// So many samples arrive between two computations, at least.
    private static final int BATCH_SAMPLES = 256;

    private final Rollup rollup;
    private final String metric;
    private final StepSink output;
    private final QueryMemory memory;
    private final PromAnnotations annotations;
    private final HistogramSamples samples;
    private final HistogramChange change;
    private int dueSize = BATCH_SAMPLES;
    private long lastTime = Long.MIN_VALUE;

    /// The floats of the series, maybe with stale markers.
    ///
    /// @param firsts and `ends`: for each step, where its floats begin and end
    /// @param results for each step
    public record Floats(
            long[] times, double[] values, int[] firsts, int[] ends, double[] results) {
        private int count(int step) {
            return ends[step] - firsts[step];
        }

        private long firstTime(int step) {
            return count(step) > 0 ? times[firsts[step]] : Long.MAX_VALUE;
        }

        /// @param back 1 for the last float of the step, 2 for the one before it
        private long lastTime(int step, int back) {
            return count(step) >= back ? times[ends[step] - back] : Long.MIN_VALUE;
        }
    }

    public HistogramWindow(
            Rollup rollup,
            String metric,
            StepSink output,
            QueryMemory memory,
            PromAnnotations annotations) {
        this.rollup = rollup;
        this.metric = metric;
        this.output = output;
        this.memory = memory;
        this.annotations = annotations;
        this.samples = new HistogramSamples(rollup, output.needsBuckets(), memory);
        this.change = new HistogramChange(rollup, samples, metric, annotations);
    }

    /// About what a series holds between its pieces, if a window has so many samples.
    public static long heldBytes(Rollup rollup, long samples) {
        return HistogramSamples.heldBytes(rollup, samples);
    }

    public void add(long time, NativeHistogram histogram) {
        samples.add(time, histogram);
        lastTime = time;
    }

    public long lastTime() {
        return lastTime;
    }

    /// Whether so many histograms wait that the complete windows should be computed.
    public boolean isDue() {
        return samples.size() >= dueSize;
    }

    /// Computes some steps, and forgets the samples that later ones do not need.
    ///
    /// @param thinned where histograms have been removed
    /// @param breaks see [ThinnedEdges]
    public void compute(
            int firstStep,
            int endStep,
            Floats floats,
            ThinnedTimes thinned,
            NavigableSet<Long> breaks) {
        var ends = rollup.ends();
        long margin = thinned.margin(ends.time(firstStep) - rollup.before(), ends.end());
        var edges =
                margin == 0 || firstStep == endStep
                        ? null
                        : new ThinnedEdges(
                                thinned,
                                rollup,
                                samples.times(),
                                samples.size(),
                                _ -> false,
                                breaks);
        int from = 0;
        int to = 0;
        for (int step = firstStep; step < endStep; step++) {
            from = samples.behind(from, ends.time(step) - rollup.before());
            to = samples.behind(to, ends.time(step) + rollup.after());
            if (edges != null) {
                memory.checkpoint();
                floats.results()[step] = thinnedValue(edges, from, to, step, floats);
            } else if (from < to) {
                memory.checkpoint();
                floats.results()[step] = value(from, to, step, floats);
            }
        }
        samples.dropUntil(
                endStep == ends.count()
                        ? Long.MAX_VALUE
                        : ends.time(endStep) - rollup.before() - margin);
        dueSize = 2 * samples.size() + BATCH_SAMPLES;
    }

    /// For a function that looks only at the last sample of a window.
    public void keepLast() {
        samples.dropUntil(lastTime - 1);
    }

    /// As [#value], for a window that may lack histograms, or have none left.
    private double thinnedValue(ThinnedEdges edges, int from, int to, int step, Floats floats) {
        return switch (edges.reading(step, from, to)) {
            case Fixed.ZERO -> 0;
            case Samples wider -> value(wider.from(), wider.to(), step, floats);
            case Change window when floats.count(step) == 0 ->
                    put(step, change.overThinned(edges, window));
            case Change _, Fixed _ ->
                    from < to ? value(from, to, step, floats) : floats.results()[step];
        };
    }

    /// @return the float of the step; absent if it has a histogram or nothing
    private double value(int from, int to, int step, Floats floats) {
        long end = rollup.ends().time(step);
        double ofFloats = floats.results()[step];
        boolean isFirst = samples.time(from) < floats.firstTime(step);
        boolean isLast = samples.time(to - 1) > floats.lastTime(step, 1);
        boolean isMixed = floats.count(step) > 0;
        return switch (rollup.function()) {
            case SAMPLE, SAMPLE_TIME ->
                    rollup.edges() == Edges.SMOOTHED && isMixed
                            ? mixed()
                            : isLast ? sample(from, to, step) : ofFloats;
            case RATE, INCREASE, DELTA ->
                    isMixed ? mixed() : put(step, change.overWindow(from, to, end));
            case IRATE, IDELTA -> lastChange(from, to, step, floats);
            case CHANGES, RESETS -> countChanges(from, to, step, floats);
            case SUM_OVER_TIME, AVG_OVER_TIME -> isMixed ? mixed() : put(step, sum(from, to));
            case COUNT_OVER_TIME -> to - from + floats.count(step);
            case PRESENT_OVER_TIME -> 1;
            case FIRST_OVER_TIME -> isFirst ? put(step, samples.get(from)) : ofFloats;
            case LAST_OVER_TIME -> isLast ? put(step, samples.get(to - 1)) : ofFloats;
            case TS_OF_FIRST_OVER_TIME -> isFirst ? samples.time(from) / 1e3 : ofFloats;
            case TS_OF_LAST_OVER_TIME -> isLast ? samples.time(to - 1) / 1e3 : ofFloats;
            case DERIV,
                    PREDICT_LINEAR,
                    DOUBLE_EXPONENTIAL_SMOOTHING,
                    MIN_OVER_TIME,
                    MAX_OVER_TIME,
                    STDDEV_OVER_TIME,
                    STDVAR_OVER_TIME,
                    QUANTILE_OVER_TIME,
                    MAD_OVER_TIME,
                    TS_OF_MIN_OVER_TIME,
                    TS_OF_MAX_OVER_TIME ->
                    isMixed ? withoutHistograms(ofFloats) : ABSENT;
        };
    }

    private double put(int step, @Nullable NativeHistogram histogram) {
        long bytes = histogram == null ? 0 : output.add(step, histogram);
        if (bytes != 0) {
            memory.add(bytes);
        }
        return ABSENT;
    }

    private double mixed() {
        annotations.warnOfMixedSamples(PromAnnotations.forMetric(metric));
        return ABSENT;
    }

    private double withoutHistograms(double ofFloats) {
        annotations.inform(
                "ignored histograms in a range containing both floats and histograms"
                        + PromAnnotations.forMetric(metric));
        return ofFloats;
    }

    private double sample(int from, int to, int step) {
        long end = rollup.ends().time(step);
        if (samples.time(from) > end) {
            return ABSENT;
        }
        if (rollup.function() == RollupFunction.SAMPLE_TIME) {
            return Math.min(end, samples.time(to - 1)) / 1e3;
        }
        return put(step, change.edge(from, to, end));
    }

    private double lastChange(int from, int to, int step, Floats floats) {
        if (floats.lastTime(step, 2) > samples.time(to - 1)) {
            return floats.results()[step];
        }
        if (to - from >= 2 && samples.time(to - 2) > floats.lastTime(step, 1)) {
            return put(step, change.last(to));
        }
        return floats.count(step) > 0 ? mixed() : ABSENT;
    }

    private @Nullable NativeHistogram sum(int from, int to) {
        var sum = new HistogramSum(samples.get(from));
        for (int i = from + 1; i < to; i++) {
            sum.add(samples.get(i), annotations);
        }
        var result = sum.result(rollup.function() == RollupFunction.AVG_OVER_TIME);
        if (result == null) {
            annotations.warnOfMixedSchemas(PromAnnotations.forMetric(metric));
        }
        return result;
    }

    /// A float after a histogram, and a histogram after a float, is a change and a reset.
    private double countChanges(int from, int to, int step, Floats floats) {
        long start = rollup.ends().time(step) - rollup.range();
        int histogram = from;
        int number = floats.firsts()[step];
        int numbersEnd = floats.ends()[step];
        int changes = 0;
        boolean wasHistogram = false;
        long time = Long.MIN_VALUE;
        while (histogram < to || number < numbersEnd) {
            boolean isHistogram =
                    number >= numbersEnd
                            || (histogram < to && samples.time(histogram) < floats.times()[number]);
            boolean hasPrevious = time > Long.MIN_VALUE;
            int place = isHistogram ? histogram++ : number++;
            time = isHistogram ? samples.time(place) : floats.times()[place];
            if (hasPrevious
                    && time > start
                    && (isHistogram != wasHistogram
                            || (isHistogram ? differs(place) : differs(floats.values(), place)))) {
                changes++;
            }
            wasHistogram = isHistogram;
        }
        return time > start ? changes : ABSENT;
    }

    private boolean differs(int place) {
        return rollup.function() == RollupFunction.RESETS
                ? samples.isReset(place)
                : !samples.get(place).hasSameValue(samples.get(place - 1));
    }

    private boolean differs(double[] values, int place) {
        return rollup.function() == RollupFunction.RESETS
                ? values[place] < values[place - 1]
                : Double.compare(values[place] + 0.0, values[place - 1] + 0.0) != 0;
    }
}
