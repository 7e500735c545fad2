package terrane.query.promql;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.promql.histogram.PromAnnotations;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Computes a function over a subquery from the subquery's [StepSpans].
///
/// Series that differ only in a name that is dropped take turns in one window, as the two sides of
/// `rate(old[5m]) or rate(new[5m])` do. They stay apart if they have samples at the same step, or
/// if the query reads their names. If that step is in a later span than the one in which they were
/// joined, the subquery [is evaluated again][#isStale].
final class SubqueryRollup implements StepSpans.Receiver {
    /// Of a [Track] and its entries in the maps.
    private static final int TRACK_BYTES = 320;

    private final Rollup rollup;
    private final QueryMemory memory;
    private final SampleWindow window;
    private final Map<StepSeries.Identity, Track> tracks = new HashMap<>();
    private final Map<Labels, Track> nameless = new HashMap<>();
    private final List<SampleWindow.Progress> open = new ArrayList<>();
    private final List<StepSeries> results = new ArrayList<>();
    private final Steps inner;

    private final boolean isNameRead;
    private final Set<StepSeries.Identity> apart;
    private boolean isStale;

    /// The series of the subquery that make one series of the result.
    private static final class Track {
        private SampleWindow.@Nullable Progress progress;
    }

    /// @param inner all steps of the subquery
    /// @param isNameRead whether an expression around the subquery [reads
    ///   names][PromExpr#readsName]
    /// @param apart series that join no other; gets those that should not have
    SubqueryRollup(
            Rollup rollup,
            Steps inner,
            boolean isNameRead,
            Set<StepSeries.Identity> apart,
            QueryMemory memory,
            PromAnnotations annotations) {
        this.apart = apart;
        this.isNameRead = isNameRead;
        this.rollup = rollup;
        this.inner = inner;
        this.memory = memory;
        this.window = new SampleWindow(rollup, memory, annotations, inner.interval());
    }

    @Override
    public void accept(Steps span, int from, List<StepSeries> all) {
        long[] times = span.times();
        boolean isWhole = span.equals(inner);
        byTrack(all)
                .forEach((track, series) -> {
                    var progress = track.progress == null ? begin(series) : track.progress;
                    pass(series, times, progress);
                    if (isWhole) {
                        window.end(progress);
                    } else if (track.progress == null) {
                        memory.add(TRACK_BYTES);
                        track.progress = progress;
                        open.add(progress);
                    }
                });
    }

    private Map<Track, StepSeries> byTrack(List<StepSeries> all) {
        var known = new LinkedHashMap<StepSeries.Identity, StepSeries>();
        var fresh = new LinkedHashMap<StepSeries.Identity, StepSeries>();
        for (var series : all) {
            var identity =
                    new StepSeries.Identity(
                            series.labels(),
                            series.isNameDropped() || rollup.function().isNameDropped());
            (tracks.containsKey(identity) ? known : fresh)
                    .merge(identity, series, StepSeries::join);
        }
        var joined = new LinkedHashMap<Track, StepSeries>();
        known.forEach((identity, series) -> {
            var track = Objects.requireNonNull(tracks.get(identity));
            var others = joined.get(track);
            if (others != null && others.overlaps(series)) {
                apart.add(identity);
                isStale = true;
            } else {
                joined.merge(track, series, StepSeries::join);
            }
        });
        fresh.forEach((identity, series) -> {
            var labels = series.finalLabels();
            var track =
                    isNameRead || labels.hasName() || apart.contains(identity)
                            ? new Track()
                            : nameless.computeIfAbsent(labels, _ -> new Track());
            var others = joined.get(track);
            if (others != null && others.overlaps(series)) {
                track = new Track();
            }
            tracks.put(identity, track);
            joined.merge(track, series, StepSeries::join);
        });
        return joined;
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

    /// Whether it has joined series that must stay apart, so that its results are of no use.
    boolean isStale() {
        return isStale;
    }

    /// Call this once, after the last span.
    List<StepSeries> end() {
        open.forEach(window::end);
        return results;
    }
}
