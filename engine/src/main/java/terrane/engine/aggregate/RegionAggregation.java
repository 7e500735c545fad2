package terrane.engine.aggregate;

import terrane.core.scan.AggregateGroups;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.ColumnType;
import terrane.core.table.TableSchema;
import terrane.engine.aggregate.MergedRowCounter.Count;
import terrane.engine.index.SeriesFilter;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.merge.RowRanges;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.series.DataFileRows;
import terrane.engine.series.FileCaches;
import terrane.engine.series.MemtableRows;
import terrane.engine.series.RowConditions;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SliceReader;
import terrane.engine.series.WantedSeries;
import terrane.engine.version.HiddenRows;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/// Computes the aggregates of one region from its parts. Not thread-safe.
public final class RegionAggregation {
    /// With fewer series, or rows to merge, another thread takes longer to start than it saves.
    private static final int SERIES_MIN = 100;

    private static final int MERGED_ROWS_MIN = 1 << 18;

    /// So many series of one source are read by one thread: few enough that all threads end at
    /// about the same time.
    private static final int TASK_SERIES = 256;

    /// So many rows of records are tested and sorted at a time.
    private static final int TESTED_ROWS = 1 << 17;

    private final AggregateRequest request;
    private final TableSchema schema;
    private final SeriesRequest series;
    private final int timeId;
    private final GroupStates states;
    private final FileCaches files;
    private final WantedSeries wanted;
    private final Map<SeriesTable.View, SeriesGroups> groupsOfSeries = new WeakHashMap<>();
    private final AggregationTasks tasks;

    /// These find their groups as they go.
    private final AggregationTasks merges;

    private final BooleanSupplier isCancelled;

    /// Whether only the number of all rows and their first and last time are asked for.
    private final boolean isCount;

    private final MergedRowCounter counter;
    private final SourceSeparation separation;
    private final HiddenRows hidden;

    /// Rows that nobody has counted yet.
    private final List<SeriesSlice> uncounted = new ArrayList<>();

    /// How many rows were counted without reading them.
    private long knownRows;

    /// How many rows were read that did not meet the conditions.
    private final LongAdder rejectedRows = new LongAdder();

    /// @param times that cover all rows that will be added
    /// @param isCancelled asked now and then; the aggregation ends with an exception when it is
    ///   true
    /// @throws terrane.core.TerraneException.Rejected with code UNSUPPORTED if there would be too
    ///   many groups
    public RegionAggregation(
            AggregateRequest request,
            TableSchema schema,
            TimeRange times,
            FileCaches files,
            BooleanSupplier isCancelled) {
        this.request = request;
        this.schema = schema;
        this.timeId = schema.timeIndex().id();
        this.files = files;
        this.series = MergedAggregation.series(request, schema);
        this.wanted = new WantedSeries(SeriesSelector.of(series, files));
        boolean[] isDouble = new boolean[request.aggregates().size()];
        for (int i = 0; i < isDouble.length; i++) {
            var column = schema.column(request.aggregates().get(i).columnId());
            isDouble[i] = column.orElseThrow().type().physical() == ColumnType.Physical.DOUBLE;
        }
        this.isCancelled = isCancelled;
        this.states = new GroupStates(request, times, isDouble);
        this.tasks = new AggregationTasks(states, GroupStates::fork, SERIES_MIN);
        this.merges = new AggregationTasks(states, GroupStates::forkWithoutGroups, MERGED_ROWS_MIN);
        this.isCount = isCount(request, schema);
        this.separation = new SourceSeparation(schema, files, wanted.selector());
        this.hidden = new HiddenRows(series, wanted, files, isCancelled);
        this.counter = new MergedRowCounter(schema, files);
    }

    /// Whether a request is only for the number of rows and their first and last time. Then most
    /// sources need not be read.
    public static boolean isCount(AggregateRequest request, TableSchema schema) {
        int timeId = schema.timeIndex().id();
        return request.conditions().isEmpty()
                && request.tagIds().isEmpty()
                && request.bucketLength() == 0
                && request.aggregates().stream().allMatch(each -> each.columnId() == timeId);
    }

    /// A data file.
    ///
    /// @param name by which its index is remembered
    /// @param times of all its rows
    public record LocalFile(String name, Path path, TimeRange times) {}

    private DataFileIndex index(LocalFile dataFile) throws IOException {
        return wanted.selector().index(dataFile.name(), dataFile.path());
    }

    /// Whether the aggregated and tested columns stand in the file as they are now. A column may
    /// have come later, with a value for older rows, or may have changed its type.
    public boolean canRead(LocalFile dataFile) throws IOException {
        var footer = files.footer(dataFile.name(), dataFile.path());
        for (var column : series.columns()) {
            if (!DataFileRows.hasAsItIs(footer, column)) {
                return false;
            }
        }
        return true;
    }

    /// Whether the request is for the first and last times of series, which all versions of a row
    /// have in common.
    public boolean isBlindToVersions() {
        return series.rowConditions().isEmpty()
                && request.aggregates().stream()
                        .allMatch(each ->
                                each.columnId() == timeId
                                        && (each.function() == AggregateRequest.Function.MIN
                                                || each.function()
                                                        == AggregateRequest.Function.MAX));
    }

    public SourceSeparation separation() {
        return separation;
    }

    /// Lets [#addFile] and [#addMemtable] leave out the [HiddenRows] of a slice.
    ///
    /// @return false if it is for [#addMerged]
    public boolean findHidden(SeriesSlice slice) throws IOException {
        // A count is remembered, which is worth little while late rows keep coming.
        boolean isRemembered =
                isCount && slice.memtables().stream().allMatch(MemtableSnapshot::needsNoMerge);
        return !isRemembered && hidden.find(slice);
    }

    private SeriesGroups groups(SeriesTable.View view) {
        return groupsOfSeries.computeIfAbsent(
                view, _ -> SeriesGroups.of(wanted.of(view), view, request, states));
    }

    /// Adds rows of a data file. Versions of them in other parts must have been found.
    public void addFile(LocalFile dataFile, TimeRange times, long rowCount) throws IOException {
        var fileTimes = dataFile.times();
        var leftOut = hidden.ofFile(dataFile.name());
        if (leftOut.isEmpty() && addAll(times, fileTimes, rowCount)) {
            return;
        }
        var index = index(dataFile);
        if (isCount && leftOut.isEmpty() && covers(request.times(), fileTimes)) {
            // The other rows have versions elsewhere, so this will be asked again.
            addKnown(counter.count(dataFile, index, times));
            return;
        }
        var groups = groups(index.series());
        addSeries(
                groups,
                states ->
                        new SeriesAggregation(
                                new DataFileRows(
                                        dataFile.name(),
                                        dataFile.path(),
                                        index(dataFile),
                                        timeId,
                                        files.pages()),
                                series,
                                narrowing(times, fileTimes),
                                leftOut,
                                request,
                                states));
    }

    /// Adds rows of a memtable. Versions of them in other parts must have been found.
    public void addMemtable(MemtableSnapshot memtable, TimeRange times) {
        if (isCount
                && !hidden.hasBlocksOf(memtable)
                && addAll(times, memtable.times(), memtable.rowCount())) {
            return;
        }
        var groups = groups(memtable.series());
        if (!memtable.needsNoMerge() && SeriesFilter.hasLabels(schema)) {
            addUnsorted(memtable, times, groups);
            return;
        }
        for (var part : MemtableRows.parts(memtable, times)) {
            var leftOut = hidden.ofBlock(part);
            if (part.isBlock() || leftOut.isPresent()) {
                addSeries(
                        groups,
                        states ->
                                new SeriesAggregation(
                                        part.rows(schema, files.pages()),
                                        series,
                                        narrowing(times, part.records().times()),
                                        leftOut.orElse(RowRanges.NONE),
                                        request,
                                        states));
            } else {
                addUnsorted(part.records(), times, groups);
            }
        }
    }

    /// Opens a source for one thread.
    private interface Opener {
        SeriesAggregation open(GroupStates states) throws IOException;
    }

    private void addSeries(SeriesGroups groups, Opener opener) {
        int count = groups.series().length;
        for (int first = 0; first < count; first += TASK_SERIES) {
            int from = first;
            int to = Math.min(count, from + TASK_SERIES);
            tasks.add(to - from, own -> read(opener.open(own), groups, from, to));
        }
    }

    private void read(SeriesAggregation opened, SeriesGroups groups, int from, int to)
            throws IOException {
        try (opened) {
            for (int i = from; i < to; i = opened.add(groups, i, to)) {
                if (isCancelled.getAsBoolean()) {
                    throw new InterruptedIOException("the query was cancelled");
                }
            }
            rejectedRows.add(opened.rejectedRows());
        }
    }

    private void addUnsorted(MemtableSnapshot memtable, TimeRange times, SeriesGroups groups) {
        if (groups.series().length > 0 && !series.rowConditions().isEmpty()) {
            new SeriesSlice(times, List.of(), List.of(memtable), false)
                    .divide(TESTED_ROWS)
                    .forEach(this::addMerges);
        } else if (groups.series().length > 0) {
            states.ensureCapacity();
            new MemtableAggregation(memtable, schema, times, request, states)
                    .run(groups.bySeries(memtable.series().count()));
        }
    }

    /// Adds a whole source without reading it, if that is enough.
    private boolean addAll(TimeRange times, TimeRange ofSource, long rowCount) {
        boolean isKnown = isCount && covers(times, ofSource);
        if (isKnown) {
            addKnown(new Count(rowCount, ofSource));
        }
        return isKnown;
    }

    private static TimeRange narrowing(TimeRange times, TimeRange ofSource) {
        return covers(times, ofSource) ? TimeRange.ALL : times;
    }

    private static boolean covers(TimeRange times, TimeRange part) {
        return times.from() <= part.from() && times.to() >= part.to();
    }

    private void addKnown(Count count) {
        addCount(count.times(), count.rows());
        knownRows += count.rows();
    }

    private void addCount(TimeRange times, long rowCount) {
        if (rowCount == 0) {
            return;
        }
        int state = states.state(states.group(new byte[0]), 0);
        states.ensureCapacity();
        states.rows().addCount(state, rowCount);
        for (int i = 0; i < request.aggregates().size(); i++) {
            states.column(i).addTimes(state, times.from(), times.to(), rowCount);
        }
    }

    /// Whether a condition needs more than the pages of numbers. Then only [#addMerged] is
    /// possible.
    public boolean mustMerge() {
        return !series.rowConditions().isEmpty() && !new RowConditions(series).needOnlyPages();
    }

    /// Adds rows that may have several versions in these files and memtables. No other part may
    /// have some of them.
    ///
    /// @param slices whose times do not overlap
    public void addMerged(List<SeriesSlice> slices) throws IOException {
        if (!isCount) {
            slices.forEach(this::addMerges);
            return;
        }
        for (var slice : slices) {
            counter.known(slice).ifPresentOrElse(this::addKnown, () -> uncounted.add(slice));
        }
    }

    private void addMerges(SeriesSlice slice) {
        int shares = SliceReader.shareCount(series, slice);
        for (int i = 0; i < shares; i++) {
            int share = i;
            merges.add(
                    slice.rowCount() / shares,
                    own -> {
                        var merge = new MergedAggregation(request, series, own, files);
                        rejectedRows.add(merge.add(slice, share, shares, isCancelled));
                    });
        }
    }

    /// Whether [#result] must read rows.
    public boolean needsRows() {
        return !uncounted.isEmpty() || !tasks.isEmpty() || !merges.isEmpty();
    }

    /// Reads what was added, on this thread and on others if there is much.
    ///
    /// @param threads may run what it is given late or never
    /// @return the groups in parts of about a megabyte
    public List<AggregateGroups> result(Executor threads) throws IOException, InterruptedException {
        separation.end();
        for (var slice : uncounted) {
            var count = counter.count(slice, isCancelled);
            addCount(count.times(), count.rows());
        }
        tasks.run(threads);
        merges.run(threads);
        return states.parts();
    }

    /// How many rows [#result] has read.
    public long rowsRead() {
        return states.rowCount() - knownRows + rejectedRows.sum();
    }
}
