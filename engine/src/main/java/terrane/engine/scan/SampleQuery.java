package terrane.engine.scan;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.Predicate;
import terrane.core.scan.PresenceSink;
import terrane.core.scan.SampleSink;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.SeriesChoice;
import terrane.engine.index.SeriesFilter;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SampleScan;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesShare;
import terrane.engine.series.SeriesSlice;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/// Plans one scan of a region's samples: its slices of time, and the shares of its series that
/// threads read in turns.
final class SampleQuery {
    /// Each needs memory for all groups.
    private static final int THREADS_MAX = 4;

    private final ScanRequest request;
    private final RegionEngine.RegionSources region;
    private final SampleSink first;
    private final FileCaches files;
    private final List<Overlap.Group> groups;
    private final SeriesRequest series;
    private final boolean hasDeletes;
    private final SeriesChoice choice;
    private final int threads = Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors());

    /// What all shares read; null if each searches the indexes for its own series.
    private @Nullable Plan shared;

    private record Plan(SeriesSelector selector, List<SeriesSlice> slices) {}

    private record Turn(SeriesShare share, SampleSink sink) {}

    /// @param first gets the first share
    SampleQuery(
            ScanRequest request,
            RegionEngine.RegionSources region,
            SampleSink first,
            FileCaches files) {
        this.request = request;
        this.region = region;
        this.first = first;
        this.files = files;
        this.groups = Overlap.groups(request.times(), region.files(), region.memtables());
        this.series = SeriesRequest.of(request, region.schema());
        this.hasDeletes = groups.stream().anyMatch(group -> group.hasDeletes(region.memtables()));
        // The one series that stands for a value in a listing could be a deleted one.
        this.choice =
                hasDeletes
                        ? new SeriesChoice(first.choice().conditions(), Optional.empty())
                        : first.choice();
    }

    /// Carries the scan out if one thread is enough: to wake another would take as long as many a
    /// query.
    ///
    /// @return the shares that are left to [#workers]
    List<SeriesShare> begin() throws IOException {
        var selector = new SeriesSelector(region.schema(), series.tagConditions(), choice, files);
        if (first instanceof PresenceSink presence && !hasDeletes) {
            region.rowsRead()
                    .add(
                            new PresenceScan(request.times(), region, selector, presence, files)
                                    .run());
            return List.of();
        }
        long filesMax = filesThatFit(selector);
        var plan = new Plan(selector, slices(selector, filesMax));
        boolean canNarrow = SeriesShare.canNarrow(region.schema().tags(), series.tagConditions());
        if (!canNarrow || filesMax == Long.MAX_VALUE) {
            selector.keep(plan.slices());
        }
        var shares =
                SeriesShare.divide(
                        series, judged(plan.slices()), threads, first.openSeriesMax(), selector);
        if (!canNarrow || shares.size() <= threads) {
            selector.keep(plan.slices());
            shared = plan;
        }
        if (shares.size() > 1) {
            return shares;
        }
        read(new Turn(shares.getFirst(), first));
        return List.of();
    }

    /// The slices by whose series the scan is divided. A listing needs no turns, and may reach its
    /// limit in the first file.
    private List<SeriesSlice> judged(List<SeriesSlice> slices) {
        if (series.columns().size() > 1
                || slices.isEmpty()
                || slices.getFirst().files().isEmpty()) {
            return slices;
        }
        var slice = slices.getFirst();
        return List.of(
                new SeriesSlice(slice.times(), slice.files().subList(0, 1), List.of(), false));
    }

    /// @param sinks for all shares but the first; called by this thread
    /// @return a task for each thread
    List<Callable<Boolean>> workers(List<SeriesShare> shares, Supplier<SampleSink> sinks) {
        var turns = new ConcurrentLinkedQueue<Turn>();
        shares.forEach(share -> turns.add(new Turn(share, turns.isEmpty() ? first : sinks.get())));
        Callable<Boolean> work =
                () -> {
                    for (var turn = turns.poll(); turn != null; turn = turns.poll()) {
                        read(turn);
                    }
                    return true;
                };
        return Collections.nCopies(Math.min(threads, shares.size()), work);
    }

    private void read(Turn turn) throws IOException {
        var plan = shared == null ? plan(turn.share().narrow(series.tagConditions())) : shared;
        var scan =
                new SampleScan(
                        request,
                        region.schema(),
                        turn.share(),
                        plan.selector(),
                        turn.sink(),
                        files);
        region.rowsRead().add(scan.run(plan.slices()));
    }

    private Plan plan(List<Predicate> conditions) throws IOException {
        var selector = new SeriesSelector(region.schema(), conditions, choice, files);
        var slices = slices(selector, filesThatFit(selector) / threads);
        selector.keep(slices);
        return new Plan(selector, slices);
    }

    private long filesThatFit(SeriesSelector selector) throws IOException {
        SourceFile largest = null;
        for (var group : groups) {
            for (var source : group.files()) {
                if (largest == null || source.file().sizeBytes() > largest.file().sizeBytes()) {
                    largest = source;
                }
            }
        }
        return largest == null
                ? Long.MAX_VALUE
                : selector.filesThatFit(largest.file().name(), largest.path());
    }

    private List<SeriesSlice> slices(SeriesSelector selector, long filesMax) {
        var slices = new ArrayList<SeriesSlice>();
        for (var part : Overlap.join(groups, SeriesFilter.hasLabels(region.schema()), filesMax)) {

            slices.addAll(RowScanner.slices(part, region.memtables(), selector));
        }
        return slices;
    }
}
