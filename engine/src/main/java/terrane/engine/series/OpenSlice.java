package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.rows.Validity;
import terrane.core.scan.Cells;
import terrane.core.scan.TimeRange;
import terrane.core.table.Column;
import terrane.core.table.ColumnType.Physical;
import terrane.core.table.MergeMode;
import terrane.engine.index.SeriesFilter;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesSet;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.ScanCache;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;
import terrane.engine.text.MemtableWords;
import terrane.engine.text.WordSearch;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/// The rows of a [SeriesSlice], by series. Only the rows of one series are compared, and only if
/// several sources have some.
final class OpenSlice implements Closeable {
    /// With a smaller part of a file's series or times it is faster to read just these.
    private static final int SERIES_SHARE = 16;

    /// Each block of a memtable has a number for each series. With fewer rows of each, a selection
    /// is read from the records.
    private static final long BLOCK_ROWS_MIN = 4;

    /// For the tags of the files of one slice. To match their series takes as much again.
    private static final long TAG_BYTES_MAX = HeapLimit.of(Long.MAX_VALUE, 4);

    /// A scan holds a page of each column of each file. Only a [FileSource] counts their memory.
    private static final int SHARED_PAGES_MAX = 128;

    private final SeriesRequest request;
    private final List<WordSearch> searches;

    /// From the oldest to the newest.
    private final List<SeriesSource> sources = new ArrayList<>();

    private final List<BitSet> wanted = new ArrayList<>();

    /// Of the files, if there are searches.
    private final Map<SeriesSource, FileWords> words = new HashMap<>();

    /// By source: for each series of the slice its number in the source, or -1. Empty if there is
    /// one source, whose numbers count.
    private int[][] numbers = new int[0][];

    private int seriesCount;

    /// The series of the files that have many; some files share theirs.
    private final Set<SeriesTable.View> large = new HashSet<>();

    /// Those that records are tested for before their rows are sorted; null if none.
    private final @Nullable RowConditions early;

    private final boolean hasFewPages;
    private final boolean hasTexts;

    private OpenSlice(SeriesRequest request, SeriesSlice slice) {
        this.hasFewPages = slice.files().size() * request.columns().size() <= SHARED_PAGES_MAX;
        this.hasTexts = SeriesRequest.textIds(request.columns()).length > 0;
        this.request = request;
        this.early =
                !request.rowConditions().isEmpty() && hidesNoRows(request, slice)
                        ? new RowConditions(request)
                        : null;
        this.searches = WordSearch.ofAll(request.rowConditions(), request.schema());
    }

    /// Whether no row of a memtable replaces or deletes another one.
    private static boolean hidesNoRows(SeriesRequest request, SeriesSlice slice) {
        var memtables = slice.memtables();
        return request.schema().mergeMode() == MergeMode.APPEND
                ? memtables.stream().noneMatch(MemtableSnapshot::hasDeletes)
                : slice.files().isEmpty()
                        && memtables.size() == 1
                        && memtables.getFirst().isUnique();
    }

    private MemtableSource.Wanted wanted(TimeRange times, SeriesSet series) {
        return new MemtableSource.Wanted(times, series, early);
    }

    /// @param files what is known of data files
    static OpenSlice open(
            SeriesRequest request, SeriesSlice slice, WantedSeries series, FileCaches files)
            throws IOException {
        var opened = new OpenSlice(request, slice);
        try {
            for (var file : slice.filesByAge()) {
                opened.add(file, slice.times(), series, files);
            }
            for (var memtable : slice.memtables()) {
                opened.add(memtable, slice, series, files.pages());
            }
            opened.match(series);
            return opened;
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
    }

    private void add(
            MemtableSnapshot memtable, SeriesSlice slice, WantedSeries series, ScanCache pages) {
        var selection =
                searches.isEmpty()
                        ? series.selector().select(memtable.series())
                        : Optional.<SeriesSelector.Selection>empty();
        var chosen = series.of(selection.map(some -> some.series()).orElse(memtable.series()));
        if (chosen.isEmpty()) {
            return;
        }
        if (selection.isEmpty()) {
            add(memtable, slice, chosen, pages);
            return;
        }
        var times = slice.times();
        boolean hasBlocks =
                slice.hasBlocks()
                        && memtable.rowCount() >= BLOCK_ROWS_MIN * memtable.series().count();
        if (!hasBlocks) {
            add(memtable, times, selection.get(), chosen);
            return;
        }
        for (var part : MemtableRows.parts(memtable, times)) {
            if (part.isBlock()) {
                var rows = new MemtableRows(part, request.schema(), pages, selection.get());
                wanted.add(chosen);
                sources.add(
                        new SharedPageSource(
                                rows, request.columns(), narrowing(times, part.records().times())));
            } else {
                add(part.records(), times, selection.get(), chosen);
            }
        }
    }

    private void add(
            MemtableSnapshot records,
            TimeRange times,
            SeriesSelector.Selection selection,
            BitSet chosen) {
        int[] numbers = chosen.stream().map(series -> selection.numbers()[series]).toArray();
        var set = SeriesSet.of(numbers);
        var found = records.batches(times, set);
        if (found.isEmpty()) {
            return;
        }
        wanted.add(chosen);
        sources.add(
                new MemtableSource(
                        selection.series(),
                        found,
                        request.columns(),
                        wanted(times, set),
                        selection.places()::placeOf));
    }

    private void add(MemtableSnapshot memtable, SeriesSlice slice, BitSet chosen, ScanCache pages) {
        var times = slice.times();
        // In other modes a row that does not match may hide an older version that does.
        if (!searches.isEmpty() && request.schema().mergeMode() == MergeMode.APPEND) {
            var found =
                    new MemtableWords(searches, request.schema(), pages)
                            .find(memtable, times, chosen);
            if (found.isPresent()) {
                wanted.add(chosen);
                sources.add(
                        new MemtableSource(
                                memtable.series(),
                                found.get(),
                                request.columns(),
                                wanted(times, SeriesSet.of(chosen))));
                return;
            }
        }
        if (!slice.hasBlocks()) {
            wanted.add(chosen);
            sources.add(
                    new MemtableSource(
                            memtable, request.columns(), wanted(times, SeriesSet.of(chosen))));
            return;
        }
        for (var part : MemtableRows.parts(memtable, times)) {
            wanted.add(chosen);
            sources.add(
                    part.isBlock()
                            ? new SharedPageSource(
                                    part.rows(request.schema(), pages),
                                    request.columns(),
                                    narrowing(times, part.records().times()))
                            : new MemtableSource(
                                    part.records(),
                                    request.columns(),
                                    wanted(times, SeriesSet.of(chosen))));
        }
    }

    private void add(
            SeriesSlice.LocalFile local, TimeRange times, WantedSeries series, FileCaches files)
            throws IOException {
        var name = local.file().name();
        var range = narrowing(times, local.file().times());
        var index = series.selector().index(name, local.path());
        var chosen = series.of(index.series());
        if (chosen.isEmpty()) {
            return;
        }
        checkMemory(index.series());
        int timeId = request.columns().get(SeriesRequest.TIME).id();
        var rows = new DataFileRows(name, local.path(), index, timeId, files.pages());
        // A scan that returns most rows of a file adds no pages to the cache.
        boolean isSelective =
                series.areReduced()
                        || hasFewTimes(local.file().times(), times)
                        || !request.rowConditions().isEmpty();
        boolean isSparse = isSparse(index.footer());
        boolean isShared =
                isSparse
                        || series.isReadAgain()
                        || hasFewSeries(index, chosen)
                        || (isSelective && hasFewPages);
        var source =
                isShared && hasSharedPages(index.footer(), isSparse)
                        ? new SharedPageSource(rows, request.columns(), range)
                        : new FileSource(
                                name,
                                RangeReader.open(local.path()),
                                index,
                                request.columns(),
                                range,
                                files.openFiles());
        wanted.add(chosen);
        sources.add(source);
        if (!searches.isEmpty()) {
            words.put(
                    source,
                    new FileWords(
                            searches,
                            index.footer(),
                            source instanceof FileSource own ? own::file : rows::file));
        }
    }

    /// Without the ends that leave out no row of a source, and so need no search in each series.
    private static TimeRange narrowing(TimeRange times, TimeRange own) {
        return new TimeRange(
                own.from() >= times.from() ? Long.MIN_VALUE : times.from(),
                own.to() <= times.to() ? Long.MAX_VALUE : times.to());
    }

    /// @throws TerraneException.Rejected before the tags of several files would exhaust the heap
    private void checkMemory(SeriesTable.View series) {
        if (series.count() < DataFileIndexCache.MANY_SERIES
                || !large.add(series)
                || large.size() == 1) {
            return;
        }
        long bytes = large.stream().mapToLong(SeriesTable.View::tagBytes).sum();
        if (bytes > TAG_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the query merges more series than fit into the heap of the datanode; add a"
                            + " condition on a metric or a tag, or give the datanode more heap:"
                            + " series=%d bytes=%d limit_bytes=%d",
                    large.stream().mapToLong(SeriesTable.View::count).sum(),
                    bytes,
                    TAG_BYTES_MAX);
        }
    }

    /// Whether the columns are many, and mostly null. A [FileSource] would hold a place for each
    /// cell of their pages.
    private boolean isSparse(ParquetFooter footer) {
        var columns = request.columns();
        return Cells.areMany(columns.size())
                && Validity.isSparse(
                        (long)
                                columns.stream()
                                        .mapToDouble(column -> footer.density(column.id()))
                                        .sum(),
                        columns.size());
    }

    /// These few rows may still lie in all pages.
    private static boolean hasFewTimes(TimeRange own, TimeRange wanted) {
        return SERIES_SHARE * own.shareIn(wanted) < 1;
    }

    private static boolean hasFewSeries(DataFileIndex index, BitSet chosen) {
        if (!index.series().isSelection()) {
            return SERIES_SHARE * chosen.cardinality() < index.series().count();
        }
        var places = index.index();
        long rows = chosen.stream().map(at -> places.endRow(at) - places.firstRow(at)).sum();
        return SERIES_SHARE * rows < index.footer().rowCount();
    }

    /// Whether [DataFileRows] can read all columns as they are now.
    private boolean hasSharedPages(ParquetFooter footer, boolean isSparse) {

        for (var column : request.columns()) {
            boolean hasTexts =
                    column.type().physical() == Physical.BYTES && footer.hasColumn(column.id());
            if ((hasTexts && !isSparse && !canShareTexts(footer, column))
                    || !DataFileRows.hasAsItIs(footer, column)) {
                return false;
            }
        }
        return true;
    }

    /// Only a [FileSource] counts the memory of native histograms and long texts, which matters
    /// with many files.
    private boolean canShareTexts(ParquetFooter footer, Column column) {
        return hasFewPages
                || (!SeriesFilter.hasLabels(request.schema())
                        && footer.haveSamePages(column.id(), request.schema().timeIndex().id()));
    }

    /// Leaves only the last row of each series, if one whole file has all rows and enough series
    /// are wanted.
    void keepLastRows(ScanCache cache) {
        if (sources.size() == 1
                && sources.getFirst() instanceof FileSource file
                && file.isWhole()
                && !file.series().isSelection()
                && SERIES_SHARE * wanted.getFirst().cardinality() >= file.series().count()) {
            sources.set(0, new LastRowSource(file, request.columns(), cache));
        }
    }

    private void match(WantedSeries all) {
        if (sources.size() <= 1) {
            seriesCount = sources.isEmpty() ? 0 : sources.getFirst().series().count();
            return;
        }
        var first = sources.getFirst().series();
        if (sources.stream().allMatch(source -> source.series().equals(first))) {
            var chosen = wanted.getFirst();
            int[] same = chosen.stream().toArray();
            seriesCount = same.length;
            numbers = new int[sources.size()][];
            Arrays.fill(numbers, same);
            return;
        }
        var matcher = all.commonNumbers(request.schema().tags());
        record Matched(int[] own, int[] common) {}
        var matched = new IdentityHashMap<SeriesTable.View, Matched>();
        for (int i = 0; i < sources.size(); i++) {
            var series = sources.get(i).series();
            if (!matched.containsKey(series)) {
                int[] own = wanted.get(i).stream().toArray();
                matched.put(series, new Matched(own, matcher.numbers(series, own)));
            }
        }
        seriesCount = matcher.count();
        numbers = new int[sources.size()][seriesCount];
        for (int i = 0; i < numbers.length; i++) {
            Arrays.fill(numbers[i], -1);
            var some = Objects.requireNonNull(matched.get(sources.get(i).series()));
            for (int at = 0; at < some.own().length; at++) {
                numbers[i][some.common()[at]] = some.own()[at];
            }
        }
    }

    /// An upper bound of the numbers of series.
    int seriesCount() {
        return seriesCount;
    }

    /// The first series from `series` on that may have rows; [#seriesCount] if there is none.
    int nextSeries(int series) {
        if (numbers.length > 0 || sources.isEmpty()) {
            return series;
        }
        int next = wanted.getFirst().nextSetBit(series);
        return next < 0 ? seriesCount : next;
    }

    /// About how many rows a series has.
    int rowCount(int series) throws IOException {
        int rows = 0;
        for (int i = 0; i < sources.size(); i++) {
            int own = numbers.length == 0 ? series : numbers[i][series];
            rows += own >= 0 && wanted.get(i).get(own) ? sources.get(i).rowCount(own) : 0;
        }
        return rows;
    }

    /// Whether a series is the first in its page of the oldest source, which mostly is the only
    /// one.
    boolean beginsPage(int series) {
        int own = numbers.length == 0 ? series : numbers[0][series];
        return own >= 0 && sources.getFirst().beginsPage(own);
    }

    /// The rows of a series in each source that has some, from the oldest to the newest source.
    List<SourceRows> rows(int series) throws IOException {
        if (numbers.length == 0) {
            return wanted.getFirst().get(series) ? rows(sources.getFirst(), series) : List.of();
        }
        var rows = new ArrayList<SourceRows>(2);
        for (int i = 0; i < numbers.length; i++) {
            if (numbers[i][series] >= 0) {
                rows.addAll(rows(sources.get(i), numbers[i][series]));
            }
        }
        return rows;
    }

    private List<SourceRows> rows(SeriesSource source, int series) throws IOException {
        int from = source.firstRow(series);
        int to = source.endRow(series);
        if (from >= to) {
            return List.of();
        }
        var rows = new SourceRows(source, series, from, to);
        // A row that does not match may still hide an older version of itself that does.
        boolean hasVersions =
                sources.size() > 1 && request.schema().mergeMode() != MergeMode.APPEND;
        var filters = searches.isEmpty() || hasVersions ? null : words.get(source);
        return filters == null ? List.of(rows) : filters.narrow(rows);
    }

    /// Puts the rows of one series into the order of time, if each source ends before the next one
    /// begins.
    ///
    /// @return empty if they must be merged
    List<SourceRows> consecutive(List<SourceRows> rows) throws IOException {
        boolean isAppend = request.schema().mergeMode() == MergeMode.APPEND;
        boolean isInOrder = true;
        for (int i = 0; i < rows.size(); i++) {
            if (!isAppend && !rows.get(i).isPlain()) {
                return List.of();
            }
            isInOrder =
                    isInOrder && (i == 0 || rows.get(i - 1).lastTime() < rows.get(i).firstTime());
        }
        if (isInOrder) {
            return rows;
        }
        record Span(SourceRows rows, long first, long last) {}
        var spans = new ArrayList<Span>();
        for (var each : rows) {
            spans.add(new Span(each, each.firstTime(), each.lastTime()));
        }
        spans.sort(Comparator.comparingLong(Span::first));
        for (int i = 1; i < spans.size(); i++) {
            if (spans.get(i - 1).last() >= spans.get(i).first()) {
                return List.of();
            }
        }
        return spans.stream().map(Span::rows).toList();
    }

    int columnCount() {
        return request.columns().size();
    }

    boolean hasTexts() {
        return hasTexts;
    }

    MergedRun merged(List<SourceRows> rows) throws IOException {
        return new MergedRun(rows, request.columns(), request.schema().mergeMode());
    }

    @Override
    public void close() throws IOException {
        for (var source : sources) {
            source.close();
        }
    }
}
