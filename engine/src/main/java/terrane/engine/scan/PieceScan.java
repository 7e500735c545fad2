package terrane.engine.scan;

import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.memory.WorkerMemory;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.SeriesChoice;
import terrane.core.scan.TimeRange;
import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.engine.aggregate.SourceSeparation;
import terrane.engine.compute.PieceWorker;
import terrane.engine.filter.LabelChoice;
import terrane.engine.filter.PassedRows;
import terrane.engine.flat.FlatChoice;
import terrane.engine.flat.FlatRequest;
import terrane.engine.index.LabelRange;
import terrane.engine.index.SeriesFilter;
import terrane.engine.last.LastRowSearch;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.merge.RowRanges;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.series.DataFileIndexCache;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.FileCaches;
import terrane.engine.series.MemtableRows;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SliceReader;
import terrane.engine.series.SortedSource;
import terrane.engine.series.WantedSeries;
import terrane.engine.share.FirstRowShares;
import terrane.engine.tags.LabelColumns;
import terrane.engine.top.KeyBound;
import terrane.engine.version.HiddenRows;
import terrane.engine.window.BucketChoice;
import terrane.engine.window.WindowStage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Answers one [PieceRequest]: divides the region into tasks, which several threads take one by
/// one. Sources are read from their pages, without the [HiddenRows], or else merged.
final class PieceScan {
    /// About so many rows make a task: few enough that all threads end at about the same time.
    private static final int TASK_ROWS = 1 << 17;

    /// To pick a last row takes about as long as to scan so many.
    private static final int PICKED_ROW_COST = 8;

    /// Each thread sends its own first rows, and one thread of the frontend sorts them all. Beyond
    /// two, a thread scans so many rows for each.
    private static final long FIRST_ROW_COST = 200;

    /// The last records of a memtable are sorted faster than so many of their series are merged.
    private static final int SORTED_SERIES_MIN = 4_096;

    /// With so many, a thread takes no more tasks until its parts are sent.
    private static final int ROUND_BYTES = 2 << 20;

    /// The same for groups by labels. DuckDB would take the labels of each row apart, so it is
    /// better to send a group several times than to give up.
    private static final int ROUND_GROUPS = 1 << 14;

    /// Of a [LabelRange]: their labels take about 5 MB in each file.
    private static final int RANGE_SERIES = 1 << 15;

    /// With more groups, new series have come over time, and a thread leaves the rest of its
    /// slices.
    private static final int CHAIN_GROUPS = RANGE_SERIES + ROUND_GROUPS;

    private static final int JOINED_FILES_MAX = 4;

    /// Windows read all files again for each share of a range.
    private static final int WINDOW_RANGE_SERIES = 1 << 13;

    private final PieceRequest request;
    private final LabelColumns labels;
    private final RegionEngine.RegionSources region;
    private final FileCaches files;
    private final BufferAllocator allocator;
    private final List<Column> columns;
    private final SeriesRequest series;
    private SeriesChoice choice;
    private WantedSeries wanted;
    private SourceSeparation separation;
    private HiddenRows hidden;
    private final List<Task> tasks = new ArrayList<>();
    private final AtomicInteger next = new AtomicInteger();

    /// What is left of tasks whose thread had to send its groups.
    private final Queue<Task> unfinished = new ConcurrentLinkedQueue<>();

    /// About how many rows the tasks have.
    private long rowCount;

    /// With more groups of series, a thread sends them.
    private long roundGroups = Long.MAX_VALUE;

    private final PassedRows passed = new PassedRows();
    private boolean hasRanges;
    private boolean isFlat;

    /// Whether it reads the few partitions that a [LastRowSearch] has left.
    private boolean isRest;

    private LastRowSearch.@Nullable Found lastRows;
    private volatile boolean isPlanned;

    /// The hashes of partitions that are not sent yet.
    private final Queue<ScanPart> reports = new ConcurrentLinkedQueue<>();

    private interface Reading {
        void read(PieceWorker worker) throws IOException;
    }

    private record Task(TimeRange times, KeyBound best, boolean isFlat, Reading reading) {
        Task(TimeRange times, Reading reading) {
            this(times, KeyBound.BEST, false, reading);
        }
    }

    PieceScan(
            PieceRequest asked,
            RegionEngine.RegionSources region,
            FileCaches files,
            BufferAllocator allocator) {
        this.request = asked.withLabelText();
        this.labels = new LabelColumns(asked);
        this.region = region;
        this.files = files;
        this.allocator = allocator;
        var read = request.columns();
        var _ = RowScanner.columns(read, region.schema());
        var schema =
                request.windows().map(each -> each.extend(region.schema())).orElse(region.schema());
        this.columns = RowScanner.columns(request.rows(), schema);
        this.series = SeriesRequest.of(read, region.schema());
        choose(LabelChoice.of(request));
    }

    /// Only before there are tasks.
    private void choose(SeriesChoice chosen) {
        this.choice = chosen;
        this.wanted = wanted(LabelRange.ALL);
        this.separation = new SourceSeparation(region.schema(), files, wanted.selector());
        this.hidden =
                new HiddenRows(series, wanted, files, () -> Thread.currentThread().isInterrupted());
    }

    private WantedSeries wanted(LabelRange range) {
        var conditions =
                Stream.concat(series.tagConditions().stream(), range.conditions()).toList();
        var selector = new SeriesSelector(region.schema(), conditions, choice, files);
        // The decoded pages of so many series would only push each other out of the cache.
        return hasRanges ? new WantedSeries(selector) : WantedSeries.reduced(selector);
    }

    /// @return empty if it needs more than last rows, or the region is small
    Optional<LastRowSearch> lastRowSearch() {
        return LastRowPiece.of(request, region.schema())
                .flatMap(piece ->
                        Optional.of(FlatPlanner.slice(request.rows(), region))
                                .filter(slice -> slice.rowCount() >= LastRowSearch.SERIES_MIN)
                                .map(slice ->
                                        new LastRowSearch(
                                                request,
                                                piece,
                                                region.identity(),
                                                series,
                                                slice,
                                                files)));
    }

    /// Takes the place of [#plan].
    ///
    /// @return the scan of the other partitions
    Optional<PieceScan> readOnly(LastRowSearch.Found found) {
        lastRows = found;
        for (var rows : found.rows()) {
            tasks.add(
                    new Task(
                            TimeRange.ALL, worker -> rows.pass(found.request().filters(), worker)));
            rowCount += (long) PICKED_ROW_COST * rows.count();
        }
        reports.addAll(WindowShares.parts(found.hashes()));
        isPlanned = true;
        return found.others()
                .map(others -> {
                    var rest =
                            new PieceScan(
                                    new PieceRequest(
                                            request.rows().and(others),
                                            request.filters(),
                                            request.shape(),
                                            request.windows().map(Windows::unreported)),
                                    region,
                                    files,
                                    allocator);
                    rest.isRest = true;
                    return rest;
                });
    }

    /// Makes the tasks, unless they are there.
    ///
    /// @return [#threadCount]
    int plan() throws IOException {
        if (!isPlanned) {
            var ranges = ranges();
            hasRanges = ranges.size() > 1;
            if (hasRanges) {
                roundGroups = ROUND_GROUPS;
                addRangeTasks(ranges);
            } else if (request.windows().isPresent()) {
                addWindowTasks();
            } else if (!choosesByTagRanges() && flatChoice().isFaster()) {
                addFlatTasks();
            } else if (!addShareTasks()) {
                addTasks();
            }
            isPlanned = true;
        }
        return threadCount();
    }

    boolean isShort() throws IOException {
        if (lastRows != null) {
            return rowCount <= ScanThreads.SHORT_ROWS_MAX;
        }
        if (isFlat) {
            return rowCount <= ScanThreads.SHORT_ROWS_MAX && tasks.stream().allMatch(Task::isFlat);
        }
        return !hasRanges && ScanThreads.isShort(request.rows().times(), region, wanted.selector());
    }

    /// Whether all tasks have been taken.
    boolean isOver() {
        return isPlanned && next.get() >= tasks.size() && unfinished.isEmpty() && reports.isEmpty();
    }

    /// Judges by the largest file, or else by a memtable. A partition of a window must lie in one
    /// range.
    private List<LabelRange> ranges() throws IOException {
        var ranges = List.of(LabelRange.ALL);
        if (!SeriesFilter.hasLabels(region.schema())
                || request.windows().filter(each -> each.labels().isEmpty()).isPresent()) {
            return ranges;
        }
        int seriesMax = request.windows().isPresent() ? WINDOW_RANGE_SERIES : RANGE_SERIES;
        var times = request.rows().times();
        var largest = largestFile();
        if (largest.isPresent()) {
            ranges =
                    wanted.selector()
                            .ranges(largest.get().file().name(), largest.get().path(), seriesMax);
        }
        for (var memtable : region.memtables()) {
            if (ranges.size() == 1 && request.hasGroups() && memtable.times().overlaps(times)) {
                ranges = wanted.selector().ranges(memtable, seriesMax);
            }
        }
        return ranges;
    }

    private Optional<SourceFile> largestFile() {
        return region.files().stream()
                .filter(each -> each.file().times().overlaps(request.rows().times()))
                .max(Comparator.comparingLong(each -> each.file().sizeBytes()));
    }

    private void addRangeTasks(List<LabelRange> ranges) {
        if (request.windows().isPresent()) {
            ranges.forEach(range ->
                    tasks.add(new Task(TimeRange.ALL, worker -> readWindows(range, worker))));
        } else {
            for (var chain : chains(ranges)) {
                ranges.forEach(range -> tasks.add(rangeTask(range, chain)));
            }
            sortTasks();
        }
        rowCount = (long) tasks.size() * TASK_ROWS;
    }

    /// The slices that one task reads for its range. Groups need all times, and are sent by each
    /// task that has found them. So their chains are as long as keeps the processors busy.
    private List<List<SeriesSlice>> chains(List<LabelRange> ranges) {
        var parts = Overlap.groups(request.rows().times(), region.files(), region.memtables());
        var typical = wanted(ranges.getFirst()).selector();
        var slices = new ArrayList<SeriesSlice>();
        for (var part : Overlap.join(parts, true, request.hasGroups() ? JOINED_FILES_MAX : 0)) {
            slices.addAll(RowScanner.slices(part, region.memtables(), typical));
        }
        int count = Math.ceilDiv(WorkerMemory.PLACES, ranges.size());
        int length = request.hasGroups() ? Math.ceilDiv(slices.size(), count) : 1;
        return (isNewestFirst() ? slices.reversed() : slices)
                .stream().gather(Gatherers.windowFixed(Math.max(1, length))).toList();
    }

    private Task rangeTask(LabelRange range, List<SeriesSlice> chain) {
        int groupsMax = request.hasOnlySeriesGroups(region.schema()) ? CHAIN_GROUPS : ROUND_GROUPS;
        return new Task(
                chain.size() == 1 ? chain.getFirst().times() : TimeRange.ALL,
                worker -> {
                    var own = wanted(range);
                    int read = 0;
                    do {
                        merge(chain.get(read++), own, 0, 1, worker);
                    } while (read < chain.size() && worker.seriesGroupCount() <= groupsMax);
                    if (read < chain.size()) {
                        unfinished.add(rangeTask(range, chain.subList(read, chain.size())));
                    }
                });
    }

    private void readWindows(LabelRange range, PieceWorker worker) throws IOException {
        var shares =
                new WindowShares(
                        request, region, series, wanted(range), files, WindowShares.SHARE_BYTES);
        for (int i = 0; i < shares.count(); i++) {
            reports.addAll(shares.readNext(worker));
        }
    }

    private FlatChoice flatChoice() throws IOException {
        return FlatPlanner.choice(request.columns(), region, files);
    }

    private boolean choosesByTagRanges() throws IOException {
        var chosen = flatChoice().selectiveRanges(request.firstFilters());
        if (chosen.conditions().isEmpty()) {
            return false;
        }
        choose(chosen);
        return true;
    }

    private void addFlatTasks() throws IOException {
        isFlat = true;
        var planner = new FlatPlanner(series, files, () -> Thread.currentThread().isInterrupted());
        var direct = new DirectParts((source, times) -> addFlat(planner, source, times));
        for (var part :
                Overlap.groups(request.rows().times(), region.files(), region.memtables())) {
            var slice = RowScanner.slice(part, region.memtables());
            if (planner.canRead(slice)) {
                direct.add(part);
            } else {
                addMerged(slice);
            }
        }
        direct.end();
        sortTasks();
    }

    private void addFlat(FlatPlanner planner, Object source, TimeRange times) throws IOException {
        if (source instanceof SourceFile file) {
            var footer = files.footer(file.file().name(), file.path());
            rowCount += footer.rowCount();
            for (var part : planner.parts(file.file(), file.path(), times)) {
                var best = best(footer, part.from(), part.to());
                tasks.add(new Task(times, best, true, worker -> worker.read(part)));
            }
            return;
        }
        for (var block : MemtableRows.parts(region.memtables().get((int) source), times)) {
            var part = planner.part(block, times);
            var own = times.intersection(block.records().times());
            rowCount += block.records().rowCount();
            tasks.add(new Task(own, KeyBound.BEST, true, worker -> worker.read(part)));
        }
    }

    private void addWindowTasks() throws IOException {
        if (!isRest && lastRowSearch().isPresent()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED, "a region must search its series for their last rows");
        }
        if (!isRest && !choosesByTagRanges() && flatChoice().isFaster()) {
            throw FlatPlanner.refusal();
        }
        var shares =
                new WindowShares(request, region, series, wanted, files, WindowShares.SHARE_BYTES);
        rowCount = shares.rowCount();
        for (int i = 0; i < shares.count(); i++) {
            tasks.add(new Task(TimeRange.ALL, worker -> reports.addAll(shares.readNext(worker))));
        }
    }

    /// @return whether it has added tasks for [FirstRowShares]
    private boolean addShareTasks() throws IOException {
        if (!(request.shape() instanceof PieceRequest.Shape.TopOfGroups shape)
                || LastRowPiece.of(request, region.schema()).isPresent()) {
            return false;
        }
        var shares = new FirstRowShares(shape, PieceWorker.groupsMax(shape.top(), columns));
        if (!shares.isPossible(region.schema()) || !shares.mayBeNeeded(typicalSeries())) {
            return false;
        }
        var slices = WindowShares.slices(request, region);
        var division = WindowShares.division(shape.columnIds(), request, region, slices, wanted);
        int count = shares.divide(division);
        if (count == 0) {
            return false;
        }
        wanted.selector().keep(slices);
        var chain = isNewestFirst() ? slices.reversed() : slices;
        for (int i = 0; i < count; i++) {
            int share = i;
            Reading reading =
                    worker -> {
                        var own = division.wanted(share, share + 1);
                        for (var slice : chain) {
                            merge(slice, own, 0, 1, worker);
                        }
                    };
            tasks.add(new Task(TimeRange.ALL, reading));
        }
        roundGroups = shares.roundGroups();
        rowCount = division.rowCount();
        return true;
    }

    private void addTasks() throws IOException {
        var direct = new DirectParts(this::addDirect);
        for (var part :
                Overlap.groups(request.rows().times(), region.files(), region.memtables())) {
            if (isDirect(part)) {
                direct.add(part);
            } else if (SeriesFilter.hasLabels(region.schema())) {
                RowScanner.slices(part, region.memtables(), wanted.selector())
                        .forEach(this::addMerged);
            } else {
                RowScanner.slices(part, region.memtables(), RowScanner.MEMTABLE_ROWS)
                        .forEach(this::addMerged);
            }
        }
        separation.end();
        direct.end();
        sortTasks();
    }

    private boolean isNewestFirst() {
        var shape =
                request.shape() instanceof PieceRequest.Shape.TopOfGroups each
                        ? each.top()
                        : request.shape();
        return shape instanceof PieceRequest.Shape.Top(var keys, int _, _)
                && keys.stream().findFirst().filter(key -> key.isDescending()).isPresent();
    }

    private void sortTasks() {
        if (isNewestFirst()) {
            tasks.sort(Comparator.comparingLong((Task task) -> task.times().to()).reversed());
        } else {
            tasks.sort(Comparator.comparingLong(task -> task.times().from()));
        }
        tasks.sort(Comparator.comparing(Task::best, KeyBound.BEST_FIRST));
    }

    private KeyBound best(ParquetFooter footer, int from, int to) {
        return KeyBound.of(request.shape(), region.schema(), footer, from, to);
    }

    /// How many threads should call [#work].
    int threadCount() {
        boolean holdsMuch = hasRanges || (request.windows().isPresent() && lastRows == null);
        int most = holdsMuch ? WorkerMemory.PLACES : WorkerMemory.THREADS;
        long useful = Math.min(tasks.size(), rowCount / TASK_ROWS);
        if (request.shape() instanceof PieceRequest.Shape.Top top) {
            long sent = FIRST_ROW_COST * Math.max(1, top.count());
            useful = Math.min(useful, Math.max(2, rowCount / sent));
        }
        return Math.clamp(useful, 1, most);
    }

    /// How many a thread gets if they fall into many groups, so that it needs a place.
    private long rowsOfThread() {
        return rowCount / Math.min(threadCount(), WorkerMemory.PLACES);
    }

    private boolean isDirect(Overlap.Group part) throws IOException {

        // Only a merge asks the filters of words.
        boolean hasSearch =
                !series.rowConditions().isEmpty()
                        && RowScanner.slice(part, region.memtables())
                                .isSearchedByWords(series, files);
        // Memtables of metrics are not sorted into blocks.
        boolean hasRecords = !part.memtables().isEmpty() && SeriesFilter.hasLabels(region.schema());
        if (hasSearch || (hasTexts() && SeriesFilter.hasLabels(region.schema())) || hasRecords) {
            return false;
        }
        for (var file : part.files()) {
            var footer = files.footer(file.file().name(), file.path());
            if (!series.columns().stream().allMatch(c -> DataFileRows.hasAsItIs(footer, c))) {
                return false;
            }
        }
        return DirectParts.hasNoVersions(part, region, separation)
                || hidden.find(RowScanner.slice(part, region.memtables()));
    }

    private boolean hasTexts() {
        return series.columns().stream()
                .anyMatch(c -> c.type().physical() == ColumnType.Physical.BYTES);
    }

    private DataFileIndex index(SourceFile file) throws IOException {
        return wanted.selector().index(file.file().name(), file.path());
    }

    private void addDirect(Object source, TimeRange times) throws IOException {
        if (source instanceof SourceFile file) {
            addFile(file, times);
            return;
        }
        var memtable = region.memtables().get((int) source);
        int[] numbers = wanted.of(memtable.series()).stream().toArray();
        if (numbers.length == 0) {
            return;
        }
        for (var part : MemtableRows.parts(memtable, times)) {
            var own = times.intersection(part.records().times());
            var leftOut = hidden.ofBlock(part);
            if (!part.isBlock()
                    && leftOut.isEmpty()
                    && Math.min(numbers.length, part.records().rowCount()) < SORTED_SERIES_MIN) {
                addMerged(new SeriesSlice(own, List.of(), List.of(part.records()), false));
                continue;
            }
            var range = own.equals(part.records().times()) ? TimeRange.ALL : times;
            rowCount += part.records().rowCount() * numbers.length / memtable.series().count();
            tasks.add(
                    new Task(
                            own,
                            worker ->
                                    worker.read(
                                            () -> part.rows(region.schema(), files.pages()),
                                            numbers,
                                            range,
                                            leftOut.orElse(RowRanges.NONE))));
        }
    }

    private void addFile(SourceFile file, TimeRange times) throws IOException {
        var index = index(file);
        int[] numbers = wanted.of(index.series()).stream().toArray();
        int timeId = region.schema().timeIndex().id();
        var all = file.file().times();
        var leftOut = hidden.ofFile(file.file().name());
        var range = times.intersection(all).equals(all) ? TimeRange.ALL : times;
        // The tasks of all files wait together, and must not keep the tags of millions of series.
        var kept =
                Optional.of(index)
                        .filter(_ -> index.series().count() < DataFileIndexCache.MANY_SERIES);
        SortedSource.Opening source =
                () ->
                        new DataFileRows(
                                file.file().name(),
                                file.path(),
                                kept.isPresent() ? kept.get() : index(file),
                                timeId,
                                files.pages());
        int from = 0;
        while (from < numbers.length) {
            int to = countTask(index, numbers, from);
            int[] some = Arrays.copyOfRange(numbers, from, to);
            tasks.add(
                    new Task(
                            times,
                            best(
                                    index.footer(),
                                    index.index().firstRow(some[0]),
                                    index.index().endRow(some[some.length - 1])),
                            false,
                            worker -> worker.read(source, some, range, leftOut)));
            from = to;
        }
    }

    /// Counts the rows of a task's series. The loop is a method of its own, because the JVM needs a
    /// second to compile it together with all that finds the series.
    ///
    /// @param from the place of the task's first series among the numbers
    /// @return the place behind its last
    private int countTask(DataFileIndex file, int[] numbers, int from) {
        var index = file.index();
        int to = from;
        long rows = 0;
        for (; to < numbers.length && rows < TASK_ROWS; to++) {
            rows += index.endRow(numbers[to]) - index.firstRow(numbers[to]);
        }
        rowCount += rows;
        return to;
    }

    private void addMerged(SeriesSlice slice) {
        int shares = SliceReader.shareCount(series, slice);
        rowCount += slice.rowCount();
        for (int i = 0; i < shares; i++) {
            int share = i;
            tasks.add(
                    new Task(
                            slice.times(),
                            worker -> merge(slice, wanted(LabelRange.ALL), share, shares, worker)));
        }
    }

    private void merge(
            SeriesSlice slice, WantedSeries own, int share, int shares, PieceWorker worker)
            throws IOException {

        try (var reader = SliceReader.open(series, slice, own, files)) {
            reader.selectShare(share, shares);
            reader.skipUnless(worker::wants);
            for (var run = reader.next(worker::wants);
                    run.isPresent() && worker.wants(slice.times());
                    run = reader.next(worker::wants)) {
                worker.add(run.get());
            }
        }
    }

    /// Whether rows can be sent before all are read.
    private boolean hasRounds() {
        return computed().shape() instanceof PieceRequest.Shape.Filtered
                && computed().rows().limit() == ScanRequest.NO_LIMIT;
    }

    /// See [PieceRequest#mayBeCutAgain].
    ///
    /// @param taskCount that this thread has done
    private void checkGroups(PieceWorker worker, int taskCount) throws IOException {
        if (!request.mayBeCutAgain() || isFlat) {
            return;
        }
        var buckets =
                new BucketChoice(
                        region.schema(),
                        request.bucketTags(region.schema()),
                        rowsOfThread(),
                        request.hasRanks());
        var done =
                new BucketChoice.Progress(
                        rowCount / tasks.size() * taskCount,
                        worker.groupCount(),
                        worker.seriesGroupCount());
        if (buckets.prefersClasses(done, request.hasRanks() || request.hasSketches())
                || (!SeriesFilter.hasLabels(region.schema())
                        && buckets.hasSmallGroups(done)
                        && buckets.prefersBuckets(done, typicalSeries()))) {
            throw TerraneException.rejected(ErrorCode.UNSUPPORTED, WindowBuckets.MANY);
        }
    }

    /// The same for the filtered rows of a round.
    private void checkRows(List<PieceWorker> workers, List<ScanPart> parts) {
        if (request.mayBeCutAgain()
                && request.shape() instanceof PieceRequest.Shape.Filtered
                && passed.areManyWith(
                        workers.stream().mapToLong(PieceWorker::rowsRead).sum(),
                        parts.stream().mapToLong(ScanPart::rowCount).sum())) {
            throw TerraneException.rejected(ErrorCode.UNSUPPORTED, PieceRequest.MANY_ROWS);
        }
    }

    private SeriesTable.View typicalSeries() throws IOException {
        var file = largestFile();
        return file.isPresent()
                ? wanted.selector().index(file.get().file().name(), file.get().path()).series()
                : region.memtables().stream()
                        .max(Comparator.comparingLong(MemtableSnapshot::rowCount))
                        .map(MemtableSnapshot::series)
                        .orElse(SeriesTable.View.FLAT);
    }

    /// What the workers compute.
    private PieceRequest computed() {
        return lastRows == null ? request : lastRows.request();
    }

    /// Takes tasks until none is left, or it has enough rows for a round. An interrupt ends it.
    ///
    /// @param memory of the thread's pool
    /// @return what this thread has found
    List<ScanPart> work(WorkerMemory memory) throws IOException {
        boolean hasFailed = true;
        try (var claim = memory.newClaim()) {
            var parts = new ArrayList<ScanPart>();
            PieceWorker.Spill spill =
                    found -> {
                        parts.addAll(encode(found));
                        return bytes(parts);
                    };
            var windows = computed().windows();
            var read =
                    lastRows != null
                            ? lastRows.runs()
                            : windows.map(each -> WindowStage.extend(series, each)).orElse(series);
            var host = new PieceWorker.Host(spill, claim);
            var workers =
                    new ArrayList<>(List.of(new PieceWorker(computed(), read, columns, host)));
            if (isFlat) {
                var flat = new FlatRequest(series, request.columns().columnIds());
                workers.add(new PieceWorker(request, flat, columns, host));
            }
            workers.getFirst().expect(hasRanges ? 0 : rowsOfThread());
            // Another region may have returned rows of any partition.
            boolean needsAll = windows.filter(Windows::isReported).isPresent();
            int taskCount = 0;
            for (var task = take(); task != null; task = take()) {
                var worker = task.isFlat() ? workers.getLast() : workers.getFirst();
                if (needsAll || worker.wants(task.times())) {
                    task.reading().read(worker);
                }
                checkGroups(worker, ++taskCount);
                if ((hasRounds() && bytes(parts) >= ROUND_BYTES)
                        || worker.seriesGroupCount() > roundGroups
                        || worker.isDueToSend()) {
                    break;
                }
            }
            for (var report = reports.poll(); report != null; report = reports.poll()) {
                parts.add(report);
            }
            for (var worker : workers) {
                region.rowsRead().add(windows.isPresent() ? 0 : worker.rowsRead());
                parts.addAll(encode(worker.result()));
            }
            checkRows(workers, parts);
            hasFailed = false;
            return parts;
        } catch (ArithmeticException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.UNSUPPORTED, "a value is undefined, or too large for its type", e);
        } finally {
            if (hasFailed) {
                next.set(tasks.size()); // the others stop too
                unfinished.clear();
            }
        }
    }

    private List<ScanPart> encode(PieceWorker.Found found) throws IOException {
        var all = labels.addTo(found.columns(), found.rowCount());
        return ArrowRows.parts(allocator, new PieceWorker.Found(found.rowCount(), all));
    }

    private @Nullable Task take() {
        int place = next.getAndIncrement();
        return place < tasks.size() ? tasks.get(place) : unfinished.poll();
    }

    private static long bytes(List<ScanPart> parts) {
        return parts.stream().mapToLong(part -> part.arrow().length).sum();
    }
}
