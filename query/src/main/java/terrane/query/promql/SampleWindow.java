package terrane.query.promql;

import static terrane.core.scan.SampleSink.ABSENT;
import static terrane.core.scan.SampleSink.isAbsent;
import static terrane.query.promql.window.Statistics.LONG_WINDOW;

import org.jspecify.annotations.Nullable;

import terrane.core.Invariant;
import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.StepWindows;
import terrane.core.scan.ThinnedTimes;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.histogram.HistogramWindow;
import terrane.query.promql.histogram.PromAnnotations;
import terrane.query.promql.histogram.StepSink;
import terrane.query.promql.thinning.ThinnedEdges;
import terrane.query.promql.thinning.ThinnedWindow;
import terrane.query.promql.window.PaneWindows;
import terrane.query.promql.window.SlidingFunction;
import terrane.query.promql.window.Statistics;

import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Computes a [Rollup] while the samples of series arrive in pieces. Between its pieces, a series
/// keeps only the samples of windows that are not complete. For one thread.
final class SampleWindow {
    /// How far the samples of a scan are assumed to lie apart.
    private static final long SCRAPE_MILLIS = 15_000;

    /// Of an entry of a sorted set.
    private static final int BREAK_BYTES = 64;

    private static final Set<RollupFunction> OF_LAST =
            EnumSet.of(
                    RollupFunction.SAMPLE,
                    RollupFunction.SAMPLE_TIME,
                    RollupFunction.LAST_OVER_TIME,
                    RollupFunction.PRESENT_OVER_TIME);

    private static final long[] NO_TIMES = {};
    private static final double[] NO_VALUES = {};

    private final Rollup rollup;
    private final QueryMemory memory;
    private final PromAnnotations annotations;
    private final ThinnedTimes thinned;
    private final double[] results;

    /// Computes the series without histograms, if the windows are long.
    private final @Nullable PaneWindows panes;

    /// Computes windows that overlap much.
    private final @Nullable SlidingFunction sliding;

    /// Whether the function looks at no other sample of a window than the last.
    private final boolean needsOnlyLast;

    /// The steps from this one on lie behind all thinned times.
    private final int thinnedSteps;

    /// How far around their windows the steps before it need samples.
    private final long thinnedMargin;

    /// For each step where its samples begin and end.
    private final int[] firstSamples;

    private final int[] endSamples;

    /// The samples of the series that got some last.
    private long[] times = new long[0];

    private double[] values = new double[0];
    private int count;
    private @Nullable Progress current;

    /// Whether a value is less than the one before it.
    private boolean hasResets;

    private boolean hasLastPieces;

    /// How far one series is computed.
    static final class Progress {
        private final String metric;
        private final StepSink output;
        private @Nullable HistogramWindow histograms;
        private long[] times = NO_TIMES;
        private double[] values = NO_VALUES;
        private PaneWindows.@Nullable Series panes;
        private int nextStep;
        private boolean isEnded;

        /// In thinned times, where stale markers begin, or histograms follow floats.
        private NavigableSet<Long> breaks = Collections.emptyNavigableSet();

        boolean takesHistograms() {
            return panes == null;
        }

        private Progress(String metric, StepSink output) {
            this.metric = metric;
            this.output = output;
        }
    }

    /// @param sampleMillis how far the samples lie apart
    SampleWindow(
            Rollup rollup, QueryMemory memory, PromAnnotations annotations, long sampleMillis) {
        this(rollup, memory, annotations, ThinnedTimes.NONE, sampleMillis);
    }

    SampleWindow(
            Rollup rollup, QueryMemory memory, PromAnnotations annotations, ThinnedTimes thinned) {
        this(rollup, memory, annotations, thinned, SCRAPE_MILLIS);
    }

    private SampleWindow(
            Rollup rollup,
            QueryMemory memory,
            PromAnnotations annotations,
            ThinnedTimes thinned,
            long sampleMillis) {
        this.rollup = rollup;
        this.annotations = annotations;
        this.memory = memory;
        memory.add(16L * rollup.ends().count());
        this.results = new double[rollup.ends().count()];
        this.firstSamples = new int[results.length];
        this.endSamples = new int[results.length];
        this.thinned = thinned;
        this.needsOnlyLast = rollup.edges() == Edges.PLAIN && OF_LAST.contains(rollup.function());
        var all = rollup.times();
        this.thinnedMargin = thinned.margin(all.from() - 1, all.to());
        int steps = thinnedMargin == 0 ? 0 : results.length;
        while (steps > 0
                && thinned.margin(rollup.ends().time(steps - 1) - rollup.before(), all.to()) == 0) {
            steps--;
        }
        this.thinnedSteps = steps;
        this.panes =
                steps == 0
                        ? PaneWindows.of(rollup, sampleMillis, memory, results).orElse(null)
                        : null;
        this.sliding = SlidingFunction.of(rollup, memory, this::value).orElse(null);
    }

    /// @param metric its name, for warnings
    Progress begin(String metric, StepSink output, boolean mayHaveHistograms) {
        var series = new Progress(metric, output);
        series.panes = panes == null || mayHaveHistograms ? null : panes.begin(output);
        return series;
    }

    /// What a series with so many samples in [#heldMillis] holds between its pieces.
    long heldBytes(long samples, boolean mayHaveHistograms) {
        if (mayHaveHistograms) {
            return HistogramWindow.heldBytes(rollup, samples);
        }
        return panes == null ? 16 * samples : panes.heldBytes(samples);
    }

    /// Empty if the correction for thinned times needs the samples between the windows.
    Optional<StepWindows> windows() {
        var ends = rollup.ends();
        boolean isFixed = ends.interval() == 0;
        return thinnedMargin > 0
                ? Optional.empty()
                : Optional.of(
                        new StepWindows(
                                ends.start() + rollup.after(),
                                isFixed ? 1 : ends.interval(),
                                isFixed ? 1 : ends.count(),
                                rollup.before() + rollup.after(),
                                needsOnlyLast));
    }

    /// @param keepsStaleMarkers whether an absent value ends the series, or is skipped
    void add(
            Progress series,
            long[] moreTimes,
            double[] moreValues,
            int from,
            int to,
            boolean keepsStaleMarkers) {
        select(series);
        if (series.panes != null) {
            series.panes.add(moreTimes, moreValues, from, to);
            return;
        }
        append(moreTimes, moreValues, from, to, keepsStaleMarkers);
        for (int i = from; series.nextStep < thinnedSteps && i < to; i++) {
            if (isAbsent(moreValues[i]) && (i == from || !isAbsent(moreValues[i - 1]))) {
                addBreak(series, moreTimes[i]);
            }
        }
    }

    private void addBreak(Progress series, long time) {
        if (series.breaks.isEmpty()) {
            series.breaks = new TreeSet<>();
        }
        memory.add(BREAK_BYTES);
        series.breaks.add(time);
    }

    void add(Progress series, long time, NativeHistogram histogram) {
        Invariant.check(series.takesHistograms(), "an unexpected histogram: %s", series.metric);
        select(series);
        if (series.histograms == null) {
            series.histograms =
                    new HistogramWindow(rollup, series.metric, series.output, memory, annotations);
        }
        if (series.nextStep < thinnedSteps
                && count > 0
                && times[count - 1] > series.histograms.lastTime()) {
            addBreak(series, time);
        }
        series.histograms.add(time, histogram);
        if (series.histograms.isDue()) {
            compute(series, time);
            current = null;
        }
    }

    /// Computes the remaining steps of a series.
    void end(Progress series) {
        if (series.isEnded) {
            return;
        }
        select(series);
        series.isEnded = true;
        if (series.panes == null) {
            compute(series, Long.MAX_VALUE);
            series.histograms = null;
        } else {
            series.panes.end();
            series.panes = null;
        }
        current = null;
        memory.add(-16L * series.times.length);
        series.times = NO_TIMES;
        series.values = NO_VALUES;
    }

    /// Of how long a time a series keeps its samples between its pieces.
    long heldMillis() {
        return needsOnlyLast && thinnedMargin == 0
                ? 0
                : rollup.before() + rollup.after() + 2 * thinnedMargin;
    }

    /// From now on, a series ends when another gets samples.
    void beginLastPieces() {
        putAside();
        hasLastPieces = true;
    }

    /// Frees the room for samples, after all series have ended.
    void release() {
        memory.add(-16L * times.length);
        times = NO_TIMES;
        values = NO_VALUES;
        if (sliding != null) {
            sliding.release();
        }
    }

    private void select(Progress series) {
        if (series.equals(current)) {
            return;
        }
        Invariant.check(!series.isEnded, "samples behind the end of a series: %s", series.metric);
        putAside();
        current = series;
        count = 0;
        hasResets = false;
        append(series.times, series.values, 0, series.times.length, true);
    }

    private void putAside() {
        var before = current;
        if (before != null && hasLastPieces) {
            end(before);
        } else if (before != null && before.histograms != null) {
            long last = count > 0 ? times[count - 1] : Long.MIN_VALUE;
            compute(before, Math.max(last, before.histograms.lastTime()));
        } else if (before != null && count > 0) {
            compute(before, times[count - 1]);
        }
        current = null;
    }

    private void append(
            long[] moreTimes, double[] moreValues, int from, int to, boolean keepsStaleMarkers) {
        if (count + to - from > times.length) {
            int length = 2 * (count + to - from);
            memory.add(16L * (length - times.length));
            times = Arrays.copyOf(times, length);
            values = Arrays.copyOf(values, length);
        }
        int rising = from;
        for (double last = count == 0 ? Double.NEGATIVE_INFINITY : values[count - 1];
                rising < to && moreValues[rising] >= last; ) {
            last = moreValues[rising++];
        }
        System.arraycopy(moreTimes, from, times, count, rising - from);
        System.arraycopy(moreValues, from, values, count, rising - from);
        count += rising - from;
        hasResets |= rising < to;
        for (int i = rising; i < to; i++) {
            times[count] = moreTimes[i];
            values[count] = moreValues[i];
            count += keepsStaleMarkers || !isAbsent(moreValues[i]) ? 1 : 0;
        }
    }

    /// @param known all samples before this time have arrived
    private void compute(Progress series, long known) {
        memory.checkpoint();
        var ends = rollup.ends();
        long before = rollup.before();
        int limit = series.histograms == null ? count : count + 1;
        int step = findWindows(series.nextStep, known - margin(series), limit);
        computeFloats(series.nextStep, step);
        if (series.nextStep < thinnedSteps) {
            correctThinned(series, Math.min(step, thinnedSteps));
        }
        if (series.histograms != null) {
            var floats =
                    new HistogramWindow.Floats(times, values, firstSamples, endSamples, results);
            var ofHistograms = margin(series) > 0 ? thinned.ofHistograms() : ThinnedTimes.NONE;
            series.histograms.compute(series.nextStep, step, floats, ofHistograms, series.breaks);
            if (needsOnlyLast && margin(series) == 0) {
                series.histograms.keepLast();
            }
        }
        int from = step > series.nextStep ? firstSamples[step - 1] : 0;
        series.output.add(results, series.nextStep, step);
        series.nextStep = step;
        long needed = ends.time(step) - before - margin(series);
        int kept = step == results.length ? count : behind(margin(series) > 0 ? 0 : from, needed);
        if (needsOnlyLast && margin(series) == 0 && series.histograms == null) {
            kept = Math.max(kept, count - 1);
        }
        if (count - kept != series.times.length) {
            memory.add(16L * (count - kept - series.times.length));
            series.times = new long[count - kept];
            series.values = new double[count - kept];
        }
        System.arraycopy(times, kept, series.times, 0, count - kept);
        System.arraycopy(values, kept, series.values, 0, count - kept);
    }

    private long margin(Progress series) {
        return series.nextStep < thinnedSteps ? thinnedMargin : 0;
    }

    private void correctThinned(Progress series, int endStep) {
        var edges =
                new ThinnedEdges(
                        thinned, rollup, times, count, i -> isAbsent(values[i]), series.breaks);
        var window = new ThinnedWindow(edges, values, this::value);
        for (int step = series.nextStep; step < endStep; step++) {
            memory.checkpoint();
            results[step] =
                    window.correct(step, results[step], firstSamples[step], endSamples[step]);
        }
    }

    /// Finds the samples of each step whose window is complete.
    ///
    /// @param limit the search ends with a window that begins at this sample
    /// @return the first step that is not
    private int findWindows(int firstStep, long known, int limit) {
        var ends = rollup.ends();
        long before = rollup.before();
        long after = rollup.after();
        int from = 0;
        int to = 0;
        int stride = 0;
        int step = firstStep;
        for (; step < results.length && from < limit && ends.time(step) + after < known; step++) {
            int next = behind(from, from + stride, ends.time(step) - before);
            stride = next - from;
            from = next;
            to = behind(to, to + stride, ends.time(step) + after);
            firstSamples[step] = from;
            endSamples[step] = to;
        }
        return step;
    }

    private void computeFloats(int firstStep, int endStep) {
        var function = rollup.function();
        boolean readsOnlyEnds =
                !hasResets
                        && (function == RollupFunction.RATE || function == RollupFunction.INCREASE);
        if (sliding != null && !readsOnlyEnds && slide(sliding, firstStep, endStep)) {
            return;
        }
        if (function == RollupFunction.RATE && rollup.edges() == Edges.PLAIN) {
            computeRates(firstStep, endStep);
        } else {
            computeOthers(firstStep, endStep);
        }
    }

    /// @return false if the windows overlap too little, and are not computed
    private boolean slide(SlidingFunction function, int firstStep, int endStep) {
        long total = 0;
        int longest = 0;
        for (int step = firstStep; step < endStep; step++) {
            total += endSamples[step] - firstSamples[step];
            longest = Math.max(longest, endSamples[step] - firstSamples[step]);
        }
        int distinct = total == 0 ? 0 : endSamples[endStep - 1] - firstSamples[firstStep];
        if (!function.isWorthwhile(endStep - firstStep, total, distinct)) {
            return false;
        }
        function.begin(times, values, longest);
        for (int step = firstStep; step < endStep; step++) {
            int from = firstSamples[step];
            int to = endSamples[step];
            results[step] = from >= to ? ABSENT : function.value(from, to, step);
        }
        return true;
    }

    /// Most queries ask for this. The loop calls nothing that the compiler cannot put into it.
    private void computeRates(int firstStep, int endStep) {
        var ends = rollup.ends();
        double factor = 1e3 / rollup.range();
        for (int step = firstStep; step < endStep; step++) {
            int from = firstSamples[step];
            int to = endSamples[step];
            if (hasResets && to - from > LONG_WINDOW) {
                memory.checkpoint();
            }
            results[step] =
                    from >= to ? ABSENT : extrapolated(from, to, ends.time(step), true, factor);
        }
    }

    private void computeOthers(int firstStep, int endStep) {
        var ends = rollup.ends();
        boolean isConstant = ends.interval() == 0 && rollup.parameters().isEmpty();
        for (int step = firstStep; step < endStep; step++) {
            int from = firstSamples[step];
            int to = endSamples[step];
            results[step] =
                    from >= to
                            ? ABSENT
                            : isConstant && step > 0
                                    ? results[0]
                                    : value(from, to, ends.time(step), step);
        }
    }

    /// As [#behind(int, long)]. Samples are mostly evenly spaced, so the last step tells about
    /// where that one is.
    private int behind(int from, int guess, long time) {
        if (guess > 0 && guess < count && times[guess - 1] <= time && time < times[guess]) {
            return guess;
        }
        int before = Math.min(guess, count) - 2;
        return behind(before > from && times[before] <= time ? before + 1 : from, time);
    }

    /// The first sample from `from` on that is later than a time.
    private int behind(int from, long time) {
        int at = from;
        while (at < count && times[at] <= time) {
            at++;
        }
        return at;
    }

    private double value(int from, int to, long end, int step) {
        if (to - from > LONG_WINDOW) {
            memory.checkpoint();
        }
        return rollup.function() == RollupFunction.SAMPLE
                ? sample(from, to, end)
                : rareValue(from, to, end, step);
    }

    /// Too large for the compiler to put it into the loop over the steps.
    private double rareValue(int from, int to, long end, int step) {
        var parameters = rollup.parameters();
        return switch (rollup.function()) {
            case SAMPLE -> sample(from, to, end);
            case RATE -> change(from, to, end, true, 1e3 / rollup.range());
            case SAMPLE_TIME ->
                    isAbsent(sample(from, to, end)) ? ABSENT : Math.min(end, times[to - 1]) / 1e3;
            case INCREASE -> change(from, to, end, true, 1);
            case DELTA -> change(from, to, end, false, 1);
            case IRATE -> lastChange(from, to, true);
            case IDELTA -> lastChange(from, to, false);
            case DERIV -> to - from < 2 ? ABSENT : regression(from, to, times[from]).slope();
            case PREDICT_LINEAR ->
                    to - from < 2
                            ? ABSENT
                            : regression(from, to, end).at(parameters.getFirst()[step]);
            case DOUBLE_EXPONENTIAL_SMOOTHING ->
                    smooth(from, to, parameters.getFirst()[step], parameters.getLast()[step]);
            case CHANGES -> countChanges(from, to, end, false);
            case RESETS -> countChanges(from, to, end, true);
            case AVG_OVER_TIME -> Statistics.mean(values, from, to);
            case SUM_OVER_TIME -> Statistics.sum(values, from, to, 1);
            case COUNT_OVER_TIME -> to - from;
            case MIN_OVER_TIME -> values[Statistics.extreme(values, from, to, -1)];
            case MAX_OVER_TIME -> values[Statistics.extreme(values, from, to, 1)];
            case FIRST_OVER_TIME -> values[from];
            case LAST_OVER_TIME -> values[to - 1];
            case PRESENT_OVER_TIME -> 1;
            case STDDEV_OVER_TIME -> Math.sqrt(Statistics.variance(values, from, to));
            case STDVAR_OVER_TIME -> Statistics.variance(values, from, to);
            case QUANTILE_OVER_TIME ->
                    Statistics.quantile(
                            parameters.getFirst()[step], Arrays.copyOfRange(values, from, to));
            case MAD_OVER_TIME -> Statistics.medianDeviation(Arrays.copyOfRange(values, from, to));
            case TS_OF_FIRST_OVER_TIME -> times[from] / 1e3;
            case TS_OF_LAST_OVER_TIME -> times[to - 1] / 1e3;
            case TS_OF_MIN_OVER_TIME -> times[Statistics.extreme(values, from, to, -1)] / 1e3;
            case TS_OF_MAX_OVER_TIME -> times[Statistics.extreme(values, from, to, 1)] / 1e3;
        };
    }

    private double sample(int from, int to, long end) {
        if (rollup.edges() != Edges.SMOOTHED) {
            return values[to - 1];
        }
        return times[from] > end ? ABSENT : edge(from, to, end, false);
    }

    private double change(int from, int to, long end, boolean isCounter, double factor) {
        return rollup.edges() == Edges.PLAIN
                ? extrapolated(from, to, end, isCounter, factor)
                : changeBetweenEdges(from, to, end, isCounter, factor);
    }

    /// The change within a window, extended to its edges if the series seems to go on there.
    private double extrapolated(int from, int to, long end, boolean isCounter, double factor) {
        if (times[to - 1] == times[from]) {
            return ABSENT;
        }
        double change =
                values[to - 1]
                        - values[from]
                        + (isCounter && hasResets
                                ? resets(values[from], from, to, values[to - 1])
                                : 0);
        double start = isCounter ? values[from] : -1;
        double extension =
                rollup.extrapolation(times[from], times[to - 1], to - from, end, start, change);
        return change * (extension * factor);
    }

    /// What a counter has lost by starting again.
    private double resets(double first, int from, int to, double last) {
        double lost = 0;
        double previous = first;
        for (int i = from; i < to; i++) {
            if (values[i] < previous) {
                lost += previous;
            }
            previous = values[i];
        }
        return last < previous ? lost + previous : lost;
    }

    private double changeBetweenEdges(
            int from, int to, long end, boolean isCounter, double factor) {
        long start = end - rollup.range();
        if (times[to - 1] <= start || times[from] > end) {
            return ABSENT;
        }
        double left = edge(from, to, start, isCounter);
        double right = edge(from, to, end, isCounter);
        return (right
                        - left
                        + (isCounter
                                ? resets(left, behind(from, start), behind(from, end - 1), right)
                                : 0))
                * factor;
    }

    /// The value at a time: the last one, or if the selector is smoothed, one between that and the
    /// next.
    private double edge(int from, int to, long time, boolean isCounter) {
        int next = behind(from, time);
        int last = Math.max(from, next - 1);
        if (rollup.edges() != Edges.SMOOTHED || next >= to || times[last] >= time) {
            return values[last];
        }
        double base = isCounter && values[next] < values[last] ? 0 : values[last];
        return base + (values[next] - base) * (time - times[last]) / (times[next] - times[last]);
    }

    private double lastChange(int from, int to, boolean isRate) {
        if (to - from < 2 || times[to - 1] == times[to - 2]) {
            return ABSENT;
        }
        double change = values[to - 1] - values[to - 2];
        return isRate
                ? (change < 0 ? values[to - 1] : change) / ((times[to - 1] - times[to - 2]) / 1e3)
                : change;
    }

    private double countChanges(int from, int to, long end, boolean isResetsOnly) {
        int first = behind(from, end - rollup.range());
        int changes = 0;
        for (int i = Math.max(from + 1, first); i < to; i++) {
            boolean isChange = Statistics.differ(values[i - 1], values[i]);
            changes += (isResetsOnly ? values[i] < values[i - 1] : isChange) ? 1 : 0;
        }
        return first >= to ? ABSENT : changes;
    }

    private record Line(double slope, double intercept) {
        double at(double seconds) {
            return intercept + slope * seconds;
        }
    }

    /// Least squares. Values count from the first one, so that a constant series has no slope.
    private Line regression(int from, int to, long origin) {
        double sumX = 0;
        double sumY = 0;
        double sumXy = 0;
        double sumXx = 0;
        for (int i = from; i < to; i++) {
            double x = (times[i] - times[from]) / 1e3;
            double y = values[i] - values[from];
            sumX += x;
            sumY += y;
            sumXy += x * y;
            sumXx += x * x;
        }
        int n = to - from;
        double slope = (sumXy - sumX * sumY / n) / (sumXx - sumX * sumX / n);
        return new Line(
                slope,
                values[from] + (sumY - slope * sumX) / n + slope * (origin - times[from]) / 1e3);
    }

    private double smooth(int from, int to, double smoothing, double trendFactor) {
        if (!(smoothing > 0 && smoothing < 1 && trendFactor > 0 && trendFactor < 1)) {
            throw PromValues.failed(
                    "invalid smoothing or trend factor; both must lie between 0 and 1");
        }
        if (to - from < 2) {
            return ABSENT;
        }
        double level = values[from];
        double trend = values[from + 1] - level;
        for (int i = from + 1; i < to; i++) {
            double next = smoothing * values[i] + (1 - smoothing) * (level + trend);
            trend = trendFactor * (next - level) + (1 - trendFactor) * trend;
            level = next;
        }
        return level;
    }
}
