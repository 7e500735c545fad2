package terrane.engine.scan;

import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.memory.WorkerMemory;
import terrane.core.repartition.CutChooser;
import terrane.core.scan.AggregateGroups;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.SampleSink;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.SeriesChoice;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.duckdb.DuckDatabase;
import terrane.engine.aggregate.RegionAggregation;
import terrane.engine.last.LastRowSearch;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesSelector;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/// Computes aggregates of a region: straight from files and memtables where each row has one
/// version, and from merged rows elsewhere.
public final class AggregateScanner implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AggregateScanner.class.getName());

    /// Queries that run or wait for a thread: as many as there may be scans. Further ones wait in
    /// their order, which is safe because none keeps its place while it waits for a reader.
    private static final int QUERIES_MAX = DuckDatabase.SESSIONS_MAX;

    /// If the newest spans of time have too few groups, so many times more are read next.
    private static final int SPANS_FACTOR = 8;

    private static final int SPANS_MAX = 1 << 17;

    /// For a query that is small enough for one thread.
    private static final Executor NO_THREADS = _ -> {};

    private final Semaphore places = new Semaphore(QUERIES_MAX, true);
    private final FileCaches files;
    private final ScanPools<ScanThreads> threads;

    public AggregateScanner(FileCaches files) {
        this.files = files;
        this.threads = ScanPools.of(prefix -> new ScanThreads(prefix, WorkerMemory.THREADS));
    }

    /// Blocks until the groups are computed: on a thread of its own, because unpacking pages is
    /// native, unless there is little to read.
    public List<AggregateGroups> aggregate(
            AggregateRequest request, RegionEngine.RegionSources region)
            throws InterruptedException {
        var isCancelled = new AtomicBoolean();
        if (SmallScan.isSmall(onTags(request, region.schema()), region, files)) {
            return SmallScan.run(() -> compute(request, region, isCancelled, NO_THREADS));
        }
        var pools = threads.choose(region.files());
        places.acquire();
        try {
            var known = SmallScan.run(() -> known(request, region));
            return known.isPresent()
                    ? known.get()
                    : pools.run(
                            () -> isShort(request, region),
                            pool ->
                                    await(
                                            pool.submit(() ->
                                                    computeLarge(
                                                            request, region, isCancelled, pool)),
                                            isCancelled));
        } finally {
            places.release();
        }
    }

    private boolean isShort(AggregateRequest request, RegionEngine.RegionSources region)
            throws IOException {
        if (isFasterFlat(request, region)) {
            return true; // it will be refused
        }
        var selector =
                new SeriesSelector(
                        region.schema(), onTags(request, region.schema()), SeriesChoice.ALL, files);
        return ScanThreads.isShort(request.times(), region, selector);
    }

    /// See [RegionEngine#samples].
    public void samples(
            ScanRequest request, RegionEngine.RegionSources region, Supplier<SampleSink> sinks)
            throws InterruptedException {
        var _ = RowScanner.columns(request, region.schema());
        var pools = threads.choose(region.files());
        places.acquire();
        try (var query = new SampleQuery(request, region, sinks.get(), files)) {
            var shares =
                    query.readsAllSeries()
                            ? pools.runLong(query::begin)
                            : pools.runShort(query::begin);
            if (shares.isEmpty()) {
                awaitMemory(query);
                shares = pools.runLong(query::begin);
            }
            var workers = query.workers(shares.orElseThrow(), sinks);
            if (!workers.isEmpty()) {
                var _ = pools.run(query::isShort, pool -> ScanThreads.runAll(pool, workers));
            }
        } finally {
            places.release();
        }
    }

    /// Leaves the scan's place to small ones meanwhile.
    private void awaitMemory(SampleQuery query) throws InterruptedException {
        places.release();
        try {
            query.awaitMemory();
        } finally {
            places.acquireUninterruptibly();
        }
    }

    /// See [RegionEngine#piece].
    public RegionEngine.PieceParts piece(
            PieceRequest request, RegionEngine.RegionSources region, BufferAllocator allocator) {
        var scan = new PieceScan(request, region, files, allocator);
        var pools = threads.choose(region.files());
        var scans = new ArrayList<PieceScan>();
        return () -> {
            if (scans.isEmpty()) {
                scans.add(scan);
                findLastRows(scan, pools).flatMap(scan::readOnly).ifPresent(scans::add);
            }
            List<ScanPart> parts = List.of();
            for (var each : scans) {
                while (parts.isEmpty() && !each.isOver()) {
                    parts = nextRound(each, pools);
                }
            }
            return parts;
        };
    }

    private Optional<LastRowSearch.Found> findLastRows(PieceScan scan, ScanThreads pools)
            throws InterruptedException {
        var search = scan.lastRowSearch().orElse(null);
        if (search == null) {
            return Optional.empty();
        }
        places.acquire();
        try {
            if (!pools.runShort(search::isWorthwhile)) {
                return Optional.empty();
            }
            return search.isShort() ? pools.runShort(search::find) : pools.runLong(search::find);
        } finally {
            places.release();
        }
    }

    /// Holds no place while the reader takes the parts.
    private List<ScanPart> nextRound(PieceScan scan, ScanThreads pools)
            throws InterruptedException {
        places.acquire();
        try {
            Callable<Optional<List<ScanPart>>> begin =
                    // To wake another thread would take as long as many a query.
                    () ->
                            scan.plan() > 1
                                    ? Optional.empty()
                                    : Optional.of(scan.work(pools.shortMemory()));
            var small = pools.runShort(begin);
            if (small.isPresent()) {
                return small.get();
            }
            var parts =
                    pools.run(
                            scan::isShort,
                            pool -> {
                                Callable<List<ScanPart>> work =
                                        () -> scan.work(pools.memoryOf(pool));
                                return ScanThreads.runAll(
                                        pool, Collections.nCopies(scan.threadCount(), work));
                            });
            return parts.stream().flatMap(List::stream).toList();
        } finally {
            places.release();
        }
    }

    private static List<Predicate> onTags(AggregateRequest request, TableSchema schema) {
        return request.conditions().stream()
                .filter(condition ->
                        schema.column(condition.columnId())
                                .filter(column -> column.semantic() == Column.Semantic.TAG)
                                .isPresent())
                .toList();
    }

    /// Counts rows if no row must be read for it.
    private Optional<List<AggregateGroups>> known(
            AggregateRequest request, RegionEngine.RegionSources region)
            throws IOException, InterruptedException {
        boolean isCount =
                RegionAggregation.isCount(request, region.schema())
                        && region.memtables().stream().allMatch(MemtableSnapshot::needsNoMerge)
                        && region.files().stream()
                                .allMatch(source ->
                                        files.indexes().known(source.file().name()).isPresent());
        var parts =
                isCount
                        ? Overlap.groups(request.times(), region.files(), region.memtables())
                        : List.<Overlap.Group>of();
        if (parts.isEmpty()) {
            return Optional.empty();
        }
        var aggregation = prepare(request, region, new AtomicBoolean(), parts, times(parts));
        return aggregation.needsRows()
                ? Optional.empty()
                : Optional.of(result(aggregation, region, NO_THREADS));
    }

    /// See [RegionEngine#prepare].
    public void prepare(SourceFile file, TableSchema schema) throws InterruptedException {
        try {
            threads.local()
                    .submit(() -> files.prepare(file.file().name(), file.path(), schema))
                    .get();
        } catch (ExecutionException e) {
            throw failure(e.getCause());
        }
    }

    /// See [RegionEngine#series].
    public CutChooser.Source series(SourceFile file, TableSchema schema)
            throws InterruptedException {
        try {
            var found =
                    threads.choose(List.of(file))
                            .submit(() -> files.index(file.file().name(), file.path(), schema))
                            .get();
            long[] rows = new long[found.series().count()];
            Arrays.setAll(
                    rows, series -> found.index().endRow(series) - found.index().firstRow(series));
            return new CutChooser.Source(found.series().tags(), rows);
        } catch (ExecutionException e) {
            throw failure(e.getCause());
        }
    }

    /// See [RegionEngine#preload].
    public void preload(SourceFile file, TableSchema schema) throws InterruptedException {
        long rows = file.file().rowCount();
        if (rows <= SmallScan.ROWS_MAX || !files.pages().hasRoom(rows)) {
            return;
        }
        try {
            threads.local()
                    .submit(() -> {
                        files.preload(file.file().name(), file.path(), schema);
                        return null;
                    })
                    .get();
        } catch (ExecutionException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot preload a data file: path=" + file.path(),
                    e.getCause());
        }
    }

    /// Returns only when the query has ended, because the caller then gives back the files that it
    /// reads.
    private static List<AggregateGroups> await(
            Future<List<AggregateGroups>> query, AtomicBoolean isCancelled)
            throws InterruptedException {
        while (true) {
            try {
                var groups = query.get();
                if (!isCancelled.get()) {
                    return groups;
                }
                break;
            } catch (InterruptedException e) {
                isCancelled.set(true);
            } catch (ExecutionException e) {
                if (!isCancelled.get()) {
                    throw failure(e.getCause());
                }
                break;
            }
        }
        throw new InterruptedException("the query was cancelled");
    }

    static RuntimeException failure(@Nullable Throwable cause) {
        return switch (cause) {
            case ArithmeticException e ->
                    new TerraneException.Rejected(
                            ErrorCode.UNSUPPORTED, "a sum does not fit into 64 bits", e);
            case FileNotFoundException e ->
                    new TerraneException.Unavailable(
                            ErrorCode.FOLDER_FAILED,
                            "the local copy of a data file cannot be opened; repeat the query: "
                                    + e.getMessage(),
                            Duration.ZERO,
                            e);
            case RuntimeException e -> e;
            case Error e -> throw e;
            case null, default ->
                    new TerraneException.Corrupt(
                            ErrorCode.CORRUPT_FILE, "a data file cannot be read", cause);
        };
    }

    private boolean isFasterFlat(AggregateRequest request, RegionEngine.RegionSources region)
            throws IOException {
        var choice = FlatPlanner.choice(request.columns(region.schema()), region, files);
        return choice.isFaster()
                || (request.needsOnlyLastValues()
                        && choice.wantsMoreSeries(FlatPlanner.LAST_SERIES_MAX));
    }

    private List<AggregateGroups> computeLarge(
            AggregateRequest request,
            RegionEngine.RegionSources region,
            AtomicBoolean isCancelled,
            Executor threads)
            throws IOException, InterruptedException {
        if (isFasterFlat(request, region)) {
            throw FlatPlanner.refusal();
        }
        return compute(request, region, isCancelled, threads);
    }

    private List<AggregateGroups> compute(
            AggregateRequest request,
            RegionEngine.RegionSources region,
            AtomicBoolean isCancelled,
            Executor threads)
            throws IOException, InterruptedException {
        var parts = Overlap.groups(request.times(), region.files(), region.memtables());
        if (parts.isEmpty()) {
            return List.of();
        }

        if (request.newestGroups() == 0 || request.bucketLength() == 0) {
            var aggregation = prepare(request, region, isCancelled, parts, times(parts));
            return result(aggregation, region, threads);
        }
        return newest(request, region, isCancelled, parts, threads);
    }

    private static TimeRange times(List<Overlap.Group> parts) {
        return new TimeRange(parts.getFirst().times().from(), parts.getLast().times().to());
    }

    /// Reads spans of time from the newest back until there are enough groups.
    private List<AggregateGroups> newest(
            AggregateRequest request,
            RegionEngine.RegionSources region,
            AtomicBoolean isCancelled,
            List<Overlap.Group> parts,
            Executor threads)
            throws IOException, InterruptedException {
        var found = new ArrayList<AggregateGroups>();
        long count = 0;
        long spans = request.newestGroups();
        var next = Optional.of(parts.getLast().times().to());
        while (next.isPresent() && count < request.newestGroups()) {
            long to = next.get();
            long least = parts.getFirst().times().from();
            long from = beginOfSpans(request.bucketLength(), least, to, spans);
            var times = new TimeRange(from, to);
            var some = Overlap.groups(times, region.files(), region.memtables());
            var aggregation = prepare(request.during(times), region, isCancelled, some, times);
            var groups = result(aggregation, region, threads);
            count += groups.stream().mapToLong(AggregateGroups::size).sum();
            found.addAll(groups);
            spans = Math.min(SPANS_MAX, spans * SPANS_FACTOR);
            next =
                    parts.reversed().stream()
                            .filter(part -> part.times().from() < from)
                            .findFirst()
                            .map(part -> Math.min(from - 1, part.times().to()));
        }
        return found;
    }

    /// @return where so many spans of time begin that end with the one of `to`; not before `least`
    private static long beginOfSpans(long length, long least, long to, long spans) {
        long last = Math.floorDiv(to, length);
        long before = last - Math.floorDiv(least, length);
        return before >= 0 && before < spans ? least : (last - spans + 1) * length;
    }

    private RegionAggregation prepare(
            AggregateRequest request,
            RegionEngine.RegionSources region,
            AtomicBoolean isCancelled,
            List<Overlap.Group> parts,
            TimeRange times)
            throws IOException {
        var aggregation =
                new RegionAggregation(request, region.schema(), times, files, isCancelled::get);
        var direct = new DirectParts(reader(aggregation, region));
        boolean mustMerge = aggregation.mustMerge();
        for (var part : parts) {
            if (mustMerge || !isDirect(aggregation, region, part)) {
                aggregation.addMerged(
                        RowScanner.slices(part, region.memtables(), RowScanner.MEMTABLE_ROWS));
            } else {
                direct.add(part);
            }
        }
        direct.end();
        return aggregation;
    }

    private static List<AggregateGroups> result(
            RegionAggregation aggregation, RegionEngine.RegionSources region, Executor threads)
            throws IOException, InterruptedException {
        var groups = aggregation.result(threads);
        region.rowsRead().add(aggregation.rowsRead());
        return groups;
    }

    private static DirectParts.Reader reader(
            RegionAggregation aggregation, RegionEngine.RegionSources region) {
        return (source, times) -> {
            if (source instanceof SourceFile file) {
                aggregation.addFile(local(file), times, file.file().rowCount());
            } else {
                aggregation.addMemtable(region.memtables().get((int) source), times);
            }
        };
    }

    private static boolean canRead(RegionAggregation aggregation, Overlap.Group part)
            throws IOException {
        for (var file : part.files()) {
            if (!aggregation.canRead(local(file))) {
                return false;
            }
        }
        return true;
    }

    static RegionAggregation.LocalFile local(SourceFile file) {
        return new RegionAggregation.LocalFile(
                file.file().name(), file.path(), file.file().times());
    }

    private static boolean isDirect(
            RegionAggregation aggregation, RegionEngine.RegionSources region, Overlap.Group part)
            throws IOException {
        return canRead(aggregation, part)
                && ((aggregation.isBlindToVersions() && !part.hasDeletes(region.memtables()))
                        || DirectParts.hasNoVersions(part, region, aggregation.separation())
                        || aggregation.findHidden(RowScanner.slice(part, region.memtables())));
    }

    @Override
    public void close() {
        threads.forEach(ScanThreads::close);
    }
}
