package terrane.engine.scan;

import org.jspecify.annotations.Nullable;

import terrane.core.memory.WorkerMemory;
import terrane.core.scan.PresenceSink;
import terrane.core.scan.SampleSink;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.SeriesChoice;
import terrane.core.scan.TimeRange;
import terrane.engine.index.SelectionMemory;
import terrane.engine.index.SeriesBounds;
import terrane.engine.index.SeriesFilter;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.DataFileIndexCache;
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
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/// Plans one scan of a region's samples: its slices of time, and the shares of its series that
/// threads read in turns.
final class SampleQuery implements AutoCloseable {
    /// Each needs memory for all groups.
    private static final int THREADS = Math.min(4, WorkerMemory.THREADS);

    private final ScanRequest request;
    private final RegionEngine.RegionSources region;
    private final SampleSink first;
    private final FileCaches files;

    /// Those with a wanted time.
    private final List<SourceFile> sources = new ArrayList<>();

    private final SeriesRequest series;

    /// The series whose rows are merged; null until [#begin] has dealt with the others.
    private SeriesBounds.@Nullable Search merged;

    /// Of the [SelectionMemory].
    private long neededBytes;

    private boolean hasMemory;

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
        for (var source : region.files()) {
            if (source.file().times().overlaps(request.times())) {
                sources.add(source);
            }
        }
        this.series = SeriesRequest.of(request, region.schema());
    }

    /// Carries the scan out if one thread is enough: to wake another would take as long as many a
    /// query.
    ///
    /// @return the shares that are left to [#workers]; empty if the caller must [#awaitMemory] and
    ///   call this again
    Optional<List<SeriesShare>> begin() throws IOException {
        var search = merged == null ? readUnmerged().orElse(null) : merged;
        merged = search;
        if (search == null) {
            first.end();
            return Optional.of(List.of());
        }
        var selector = selector(search);
        long fileBytes = tagBytesOfFile(selector);
        var plan = new Plan(selector, slices(selector, SelectionMemory.BYTES_MAX / fileBytes));
        if (!hasMemory) {
            neededBytes =
                    fileBytes
                            * plan.slices().stream()
                                    .mapToInt(slice -> slice.files().size())
                                    .max()
                                    .orElse(0);
            hasMemory = files.selections().tryTake(neededBytes);
        }
        if (!hasMemory) {
            return Optional.empty();
        }
        selector.keep(plan.slices());
        // Only the first sink knows which values the series without deletes have shown.
        boolean isAlone = search.sieve().isPresent() && first.choice().distinct().isPresent();
        var shares =
                SeriesShare.divide(
                        series, judged(plan.slices()), isAlone ? 1 : THREADS, first, selector);
        if (shares.size() <= THREADS
                || !SeriesShare.canNarrow(region.schema().tags(), search.onTags())) {
            shared = plan;
        }
        if (shares.size() > 1) {
            return Optional.of(shares);
        }
        read(new Turn(shares.getFirst(), first));
        return Optional.of(List.of());
    }

    /// Whether [#begin] itself goes through every series.
    boolean readsAllSeries() {
        return first instanceof PresenceSink;
    }

    /// After [#begin].
    boolean isShort() throws IOException {
        return shared != null && ScanThreads.isShort(request.times(), region, shared.selector());
    }

    /// Blocks, without holding any series.
    void awaitMemory() throws InterruptedException {
        files.selections().take(neededBytes);
        hasMemory = true;
    }

    /// A listing and a [PresenceSink] need no merge of the series that have no deletes.
    ///
    /// @return the other series
    private Optional<SeriesBounds.Search> readUnmerged() throws IOException {
        var all = new SeriesBounds.Search(series.tagConditions(), first.choice());
        boolean listsBesideDeletes =
                series.columns().size() == 1
                        && groups().stream()
                                .anyMatch(group -> group.hasDeletes(region.memtables()));
        if (!SeriesFilter.hasLabels(region.schema()) && listsBesideDeletes) {
            // A deleted series must not stand for others.
            return Optional.of(
                    new SeriesBounds.Search(
                            all.onTags(),
                            new SeriesChoice(all.choice().conditions(), Optional.empty())));
        }
        if (!SeriesFilter.hasLabels(region.schema())
                || !(listsBesideDeletes || first instanceof PresenceSink)) {
            return Optional.of(all);
        }
        var deleted = new DeletedSeries(region, request.times(), files);
        var inside = deleted.inside(all);
        if (!(first instanceof PresenceSink presence)) {
            for (var search : deleted.outside(all)) {
                list(selector(search));
            }
        } else {
            var scan =
                    new PresenceScan(
                            request.times(),
                            region,
                            selector(all),
                            inside.map(this::selector),
                            presence,
                            files);
            region.rowsRead().add(scan.run());
        }
        return inside;
    }

    private void list(SeriesSelector selector) throws IOException {
        var whole = SeriesShare.all();
        var local =
                region.files().stream()
                        .map(source -> new SeriesSlice.LocalFile(source.path(), source.file()))
                        .toList();
        new SampleScan(request, region.schema(), whole, selector, first, files)
                .listUndeleted(
                        new SeriesSlice(TimeRange.ALL, local, region.memtables(), false)
                                .part(request.times()));
    }

    private SeriesSelector selector(SeriesBounds.Search search) {
        var filter =
                new SeriesFilter(region.schema(), search.onTags(), search.choice(), search.sieve());
        return new SeriesSelector(region.schema(), filter, files);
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
                    SampleSink ended = null;
                    for (var turn = turns.poll(); turn != null; turn = turns.poll()) {
                        if (ended != null) {
                            turn.sink().continueFrom(ended);
                        }
                        read(turn);
                        ended = turn.sink();
                    }
                    return true;
                };
        return Collections.nCopies(Math.min(THREADS, shares.size()), work);
    }

    private void read(Turn turn) throws IOException {
        var plan = shared == null ? plan(turn.share()) : shared;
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

    private Plan plan(SeriesShare share) throws IOException {
        var search = Objects.requireNonNull(merged);
        var selector =
                selector(
                        new SeriesBounds.Search(
                                share.narrow(search.onTags()), search.choice(), search.sieve()));
        var slices = slices(selector, neededBytes / THREADS / tagBytesOfFile(selector));
        selector.keep(slices);
        return new Plan(selector, slices);
    }

    /// What the wanted series of the largest file take, unless a cache holds them anyway; at least
    /// 1.
    private long tagBytesOfFile(SeriesSelector selector) throws IOException {
        SourceFile largest = null;
        for (var source : sources) {
            if (largest == null || source.file().sizeBytes() > largest.file().sizeBytes()) {
                largest = source;
            }
        }
        var found =
                largest == null
                        ? null
                        : selector.index(largest.file().name(), largest.path()).series();
        boolean isOwn =
                found != null
                        && (found.isSelection() || found.count() >= DataFileIndexCache.MANY_SERIES);
        return found != null && isOwn ? 1 + found.tagBytes() : 1;
    }

    private List<SeriesSlice> slices(SeriesSelector selector, long filesMax) {
        var slices = new ArrayList<SeriesSlice>();
        for (var part : parts(filesMax)) {

            slices.addAll(RowScanner.slices(part, region.memtables(), selector));
        }
        return slices;
    }

    private List<Overlap.Group> parts(long filesMax) {
        if (!SeriesFilter.hasLabels(region.schema())) {
            return Overlap.join(groups(), false, filesMax);
        }
        return Overlap.joinAll(request.times(), sources, region.memtables(), filesMax)
                .map(List::of)
                .orElseGet(() -> Overlap.join(groups(), true, filesMax));
    }

    private List<Overlap.Group> groups() {
        return Overlap.groups(request.times(), sources, region.memtables());
    }

    @Override
    public void close() {
        if (hasMemory) {
            files.selections().give(neededBytes);
        }
    }
}
