package terrane.query.promql;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.promql.histogram.PromAnnotations;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Computes a function over a subquery from the subquery's [StepSpans].
final class SubqueryRollup implements StepSpans.Receiver {
    /// Of an entry in [#open].
    private static final int OPEN_BYTES = 192;

    private final Rollup rollup;
    private final QueryMemory memory;
    private final SampleWindow window;
    private final Map<Labels, SampleWindow.Progress> open = new LinkedHashMap<>();
    private final List<StepSeries> results = new ArrayList<>();
    private final Steps inner;

    /// @param inner all steps of the subquery
    SubqueryRollup(Rollup rollup, Steps inner, QueryMemory memory, PromAnnotations annotations) {
        this.rollup = rollup;
        this.inner = inner;
        this.memory = memory;
        this.window = new SampleWindow(rollup, memory, annotations);
    }

    @Override
    public void accept(Steps span, int from, List<StepSeries> all) {
        long[] times = span.times();
        if (span.equals(inner)) {
            for (var series : all) {
                var progress = begin(series);
                pass(series, times, progress);
                window.end(progress);
            }
            return;
        }
        for (var series : StepSeries.merge(all.stream())) {
            var progress =
                    open.computeIfAbsent(
                            series.labels(),
                            _ -> {
                                memory.add(OPEN_BYTES);
                                return begin(series);
                            });
            pass(series, times, progress);
        }
    }

    private SampleWindow.Progress begin(StepSeries series) {
        boolean isNameDropped = series.isNameDropped() || rollup.function().isNameDropped();
        var result = memory.series(series.labels(), isNameDropped, rollup.ends().count());
        results.add(result);
        return window.begin(series.labels().value(Labels.NAME), result, series.hasHistograms());
    }

    private void pass(StepSeries series, long[] times, SampleWindow.Progress progress) {
        if (series.hasHistograms() && !progress.takesHistograms()) {
            throw TerraneException.rejected(
                    ErrorCode.OUT_OF_MEMORY,
                    "a subquery whose series turn from floats into histograms must fit into memory"
                            + " whole; select fewer series or a longer step: series=%s",
                    series.labels());
        }
        int from = 0;
        for (int step = 0; series.hasHistograms() && step < times.length; step++) {
            var histogram = series.histogram(step);
            if (histogram != null) {
                window.add(progress, times, series.values(), from, step, false);
                window.add(progress, times[step], histogram.withoutResetHint());
                from = step + 1;
            }
        }
        window.add(progress, times, series.values(), from, times.length, false);
    }

    /// Call this once, after the last span.
    List<StepSeries> end() {
        open.values().forEach(window::end);
        return results;
    }
}
