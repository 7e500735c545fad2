package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.HeapLimit;
import terrane.core.scan.Predicate;
import terrane.core.scan.SeriesChoice;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.engine.index.FileIndex;
import terrane.engine.index.FileIndexWriter;
import terrane.engine.index.IndexBlocks;
import terrane.engine.index.LabelRange;
import terrane.engine.index.NumberPlaces;
import terrane.engine.index.SeriesFilter;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SeriesSet;
import terrane.engine.memtable.SeriesTable;
import terrane.engine.page.ScanCache;
import terrane.engine.parquet.PageLayout;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.RangeReader;
import terrane.engine.parquet.SeriesIndex;
import terrane.engine.series.DataFileIndexCache.DataFileIndex;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.ToIntBiFunction;

/// Cuts sources with many series down to those that the conditions of one query leave. The rest of
/// the query sees such a *selection* as a source with few series. Safe for many threads.
public final class SeriesSelector {
    /// The slices and threads of a scan ask for the same sources at about the same time.
    private static final long RECENT_BYTES_MAX = HeapLimit.of(64L << 20, 64);

    /// A search that reads more blocks takes longer to go through them than to unpack them, so it
    /// leaves the cache to others.
    private static final int NEW_BLOCKS_MAX = 48;

    /// Of a larger part of the series, DuckDB reads the rows faster.
    private static final int SELECTIVE_SHARE = 4;

    /// To look up a larger part of the series takes longer than to test them all.
    private static final int FEW_SHARE = 32;

    /// Bounds the memory of a slice in which a few selected series have most of the rows.
    private static final int SLICE_ROWS_MAX = 1 << 22;

    /// A row takes about 48 bytes while it is sorted.
    private static final long SORTED_ROWS_MAX = HeapLimit.of(192L << 20, 32) / 48;

    /// With so many, a series costs a slice less than its rows do.
    private static final int ROWS_OF_SERIES = 16;

    private final TableSchema schema;
    private final SeriesFilter filter;
    private final FileCaches files;
    private final ReentrantLock lock = new ReentrantLock();

    /// By the name of a file or by all series of a source, in the order of their last use.
    private final LinkedHashMap<Object, Recent> recent = new LinkedHashMap<>(16, 0.75f, true);

    private long recentBytes;
    private volatile int recentMin = 1;

    /// Some series that are in memory.
    ///
    /// @param numbers for each of them its number among all
    record Selection(SeriesTable.View series, int[] numbers, NumberPlaces places) {}

    private record Recent(Object selection, long sizeBytes) {}

    private record Block(byte[] bytes) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return bytes.length;
        }
    }

    /// @param conditions on tags
    public SeriesSelector(
            TableSchema schema, List<Predicate> conditions, SeriesChoice choice, FileCaches files) {
        this(schema, new SeriesFilter(schema, conditions, choice), files);
    }

    public SeriesSelector(TableSchema schema, SeriesFilter filter, FileCaches files) {
        this.schema = schema;
        this.filter = filter;
        this.files = files;
    }

    public static SeriesSelector of(SeriesRequest request, FileCaches files) {
        return new SeriesSelector(
                request.schema(), request.tagConditions(), SeriesChoice.ALL, files);
    }

    /// Keeps the selections of one slice however large they are, because a scan has them open
    /// together and opens them again.
    public void keep(List<SeriesSlice> slices) {
        recentMin =
                slices.stream()
                        .mapToInt(slice -> slice.files().size() + slice.memtables().size())
                        .reduce(1, Math::max);
    }

    TableSchema schema() {
        return schema;
    }

    SeriesFilter filter() {
        return filter;
    }

    /// The series of a file: a selection if it has many, otherwise all.
    public DataFileIndex index(String name, Path path) throws IOException {
        if (filter.isEmpty()) {
            return files.index(name, path, schema);
        }
        if (recent(name) instanceof DataFileIndex known) {
            return known;
        }
        var stored = searched(name, path);
        if (stored.isPresent()) {
            return remember(name, search(name, path, stored.get()));
        }
        var all = files.index(name, path, schema);
        var selection = select(all.series());
        if (selection.isEmpty()) {
            return all;
        }
        var rows = all.index().select(selection.get().numbers());
        return new DataFileIndex(all.footer(), rows, selection.get().series());
    }

    /// Divides the selected series of a physical table by those of one file; see [FileIndex#cuts].
    public List<LabelRange> ranges(String name, Path path, int seriesMax) throws IOException {
        var head = filter.isEmpty() ? null : stored(name, path).orElse(null);
        return LabelRange.between(
                head == null
                        ? List.of()
                        : read(
                                name,
                                path,
                                head,
                                blocks ->
                                        head.index()
                                                .orElseThrow()
                                                .cuts(filter, seriesMax, blocks)));
    }

    /// The same by those of a memtable.
    public List<LabelRange> ranges(MemtableSnapshot memtable, int seriesMax) {
        return Optional.of(memtable.series())
                .filter(all -> all.count() > 2 * seriesMax)
                .flatMap(this::select)
                .map(Selection::series)
                .flatMap(some ->
                        some.tag(MetricTables.LABELS_COLUMN)
                                .map(texts -> LabelRange.divide(texts, some.count(), seriesMax)))
                .orElse(List.of(LabelRange.ALL));
    }

    /// Whether [#index] gives a selection.
    public boolean selects(String name, Path path) throws IOException {
        return !filter.isEmpty() && index(name, path).series().isSelection();
    }

    /// Whether [#index] searches the file's index of series. Otherwise it needs all tags.
    public boolean searchesIndex(String name, Path path) throws IOException {
        return !filter.isEmpty() && searched(name, path).isPresent();
    }

    /// See [FileIndex#rows]. Only if it [searches the index][#searchesIndex].
    public SeriesIndex rows(String name, Path path) throws IOException {
        var head = files.head(name, path);
        var found =
                read(name, path, head, blocks -> head.index().orElseThrow().rows(filter, blocks));
        return SeriesIndex.of(found.firstRows(), found.ends());
    }

    private Optional<FileCaches.FileHead> searched(String name, Path path) throws IOException {
        // Files of an ordinary table share the series that are in memory, and so their selection.
        boolean isLoaded =
                !SeriesFilter.hasLabels(schema) && files.indexes().known(name).isPresent();
        if (isLoaded && !filter.hasRanges()) {
            return Optional.empty();
        }
        return stored(name, path)
                .filter(head -> !isLoaded || head.index().orElseThrow().hasNarrowRanges(filter));
    }

    /// Whether the series that the conditions leave of a file are found and read faster than DuckDB
    /// would find them, which reads the tags of whole row groups.
    public boolean isSelective(String name, Path path) throws IOException {
        if (filter.hasLabelConditions()) {
            return true;
        }
        double share = estimateShare(name, path);
        return share * SELECTIVE_SHARE <= 1
                && share * files.footer(name, path).rowCount() <= PageLayout.GROUP_ROWS_MAX;
    }

    /// At most this part of a file's series meets the conditions on tags; 1 if no index tells.
    public double estimateShare(String name, Path path) throws IOException {
        return share(name, path, (index, blocks) -> index.estimate(filter, blocks));
    }

    /// The same by [FileIndex#weigh].
    public double weighShare(String name, Path path) throws IOException {
        return share(name, path, (index, blocks) -> index.weigh(filter, blocks));
    }

    private double share(String name, Path path, ToIntBiFunction<FileIndex, CachedBlocks> count)
            throws IOException {
        var head = filter.isEmpty() ? null : stored(name, path).orElse(null);
        if (head == null) {
            return 1;
        }
        var index = head.index().orElseThrow();
        double series = read(name, path, head, blocks -> count.applyAsInt(index, blocks));
        return series / index.seriesCount();
    }

    /// Whether a file's index finds few series, and looks at few values for that.
    public boolean findsFew(String name, Path path) throws IOException {
        var head = stored(name, path).orElse(null);
        if (head == null) {
            return false;
        }
        var index = head.index().orElseThrow();
        return index.searchCost(filter) * FEW_SHARE <= index.seriesCount()
                && weighShare(name, path) * SELECTIVE_SHARE <= 1;
    }

    private <T> T read(
            String name, Path path, FileCaches.FileHead head, Function<CachedBlocks, T> search)
            throws IOException {
        long start = head.footer().seriesIndex().orElseThrow().position();
        try (var blocks = new CachedBlocks(name, path, start)) {
            return search.apply(blocks);
        } catch (UncheckedIOException e) {
            throw Objects.requireNonNull(e.getCause()); // it may be an interrupt, or a deleted copy
        }
    }

    private Optional<FileCaches.FileHead> stored(String name, Path path) throws IOException {
        var known = files.indexes().known(name);
        if (known.isPresent() && known.get().footer().seriesIndex().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(files.head(name, path))
                .filter(head -> head.index().filter(index -> index.canFind(filter)).isPresent());
    }

    private DataFileIndex search(String name, Path path, FileCaches.FileHead head)
            throws IOException {
        var found =
                read(name, path, head, blocks -> head.index().orElseThrow().find(filter, blocks));
        var tags = new ArrayList<SeriesTable.TagView>();
        for (var tag : found.tags()) {
            var type = schema.column(tag.columnId()).orElseThrow().type();

            tags.add(new SeriesTable.TagView(tag.columnId(), type, tag.values(), tag.codes()));
        }
        return new DataFileIndex(
                head.footer(),
                SeriesIndex.of(found.firstRows(), found.ends()),
                SeriesTable.View.selection(found.ends().length, tags));
    }

    /// The series of a memtable: a selection if it has many, otherwise all.
    public SeriesTable.View series(MemtableSnapshot memtable) {
        return select(memtable.series()).map(Selection::series).orElse(memtable.series());
    }

    /// As [#series], for those who read no rows: a memtable also knows series of which it has none.
    SeriesTable.View seriesWithRows(MemtableSnapshot memtable) {
        var all = memtable.series();
        var selection = select(all);
        var selected = selection.isEmpty() ? every(all) : new BitSet();
        selection.ifPresent(some -> Arrays.stream(some.numbers()).forEach(selected::set));
        if (memtable.withoutRows(selected).isEmpty()) {
            return selection.map(Selection::series).orElse(all);
        }
        // The search begins again, because such a series may have stood for others.
        return all.select(all.find(filter, memtable.withoutRows(every(all))));
    }

    private static BitSet every(SeriesTable.View series) {
        var every = new BitSet();
        every.set(0, series.count());
        return every;
    }

    /// How many rows of a memtable hold about `selectedRows` of the selected series, and at least
    /// one of each. It is several of each if the heap allows: a slice opens every series of every
    /// source.
    public int rowsThatHold(MemtableSnapshot memtable, int selectedRows) {
        if (memtable.rowCount() > SLICE_ROWS_MAX && hasFewRows(memtable, selectedRows)) {
            return Integer.MAX_VALUE;
        }
        long selected = Math.max(1, series(memtable).count());
        long ample = Math.clamp(SORTED_ROWS_MAX, selected, ROWS_OF_SERIES * selected);
        long rows = Math.max(selectedRows, ample) * memtable.series().count() / selected;
        return Math.clamp(rows, selectedRows, SLICE_ROWS_MAX);
    }

    private boolean hasFewRows(MemtableSnapshot memtable, int rowsMax) {
        return select(memtable.series())
                .map(Selection::numbers)
                .filter(numbers ->
                        numbers.length == 0 || memtable.hasFewRows(SeriesSet.of(numbers), rowsMax))
                .isPresent();
    }

    /// @param all the series of a memtable, or of a file without an index
    /// @return empty if they are few, or all are wanted
    Optional<Selection> select(SeriesTable.View all) {
        // The labels of a series are long, so even few are worth leaving out.
        boolean isWorthwhile =
                SeriesFilter.hasLabels(schema) || FileIndexWriter.isWorthwhile(schema, all.count());
        if (filter.isEmpty() || !isWorthwhile) {
            return Optional.empty();
        }
        if (recent(all) instanceof Selection known) {
            return Optional.of(known);
        }
        int[] numbers = inRange(all, all.find(filter));
        var selection = new Selection(all.select(numbers), numbers, new NumberPlaces(numbers));
        remember(all, selection, selection.series());
        return Optional.of(selection);
    }

    private int[] inRange(SeriesTable.View all, int[] numbers) {
        var range = filter.range();
        var texts = all.tag(MetricTables.LABELS_COLUMN).orElse(null);
        return range.isAll() || texts == null
                ? numbers
                : Arrays.stream(numbers)
                        .filter(at ->
                                texts.codes()[at] > 0
                                        && range.has(texts.values(), texts.codes()[at] - 1))
                        .toArray();
    }

    private @Nullable Object recent(Object source) {
        lock.lock();
        try {
            var known = recent.get(source);
            return known == null ? null : known.selection();
        } finally {
            lock.unlock();
        }
    }

    private DataFileIndex remember(String name, DataFileIndex index) {
        remember(name, index, index.series());
        return index;
    }

    private void remember(Object source, Object selection, SeriesTable.View series) {
        long bytes = 500 + 8L * series.count() + series.tagBytes();
        // As a key, all series of a source stay in memory too.
        bytes += source instanceof SeriesTable.View all ? 16L * all.count() : 0;
        lock.lock();
        try {
            var before = recent.put(source, new Recent(selection, bytes));
            recentBytes += bytes - (before == null ? 0 : before.sizeBytes());
            while (recentBytes > RECENT_BYTES_MAX && recent.size() > recentMin) {
                recentBytes -= recent.pollFirstEntry().getValue().sizeBytes();
            }
        } finally {
            lock.unlock();
        }
    }

    /// Opens the file only if the cache lacks a block.
    private final class CachedBlocks implements IndexBlocks.Source, Closeable {
        private final String name;
        private final Path path;
        private final long start;
        private @Nullable RangeReader file;
        private int newBlocks;

        CachedBlocks(String name, Path path, long start) {
            this.name = name;
            this.path = path;
            this.start = start;
        }

        @Override
        public boolean isRemote() {
            return RangeReader.Served.has(path);
        }

        @Override
        public void prefetch(int[] places) {
            var extents = new ArrayList<ParquetFooter.Extent>();
            for (int i = 0; i < places.length; i += 2) {
                extents.add(new ParquetFooter.Extent(start + places[i], start + places[i + 1]));
            }
            try {
                file().prefetch(extents);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        private RangeReader file() throws IOException {
            if (file == null) {
                file = RangeReader.open(path);
            }
            return file;
        }

        @Override
        public byte[] block(int position, int length) {
            var key = new ScanCache.Key(name, "index", position);
            if (files.pages().find(key) instanceof Block known) {
                return known.bytes();
            }
            byte[] packed = new byte[length];
            try {
                file().read(start + position, packed, length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            byte[] bytes = IndexBlocks.unpack(packed, path.toString());
            if (newBlocks++ < NEW_BLOCKS_MAX) {
                files.pages().put(key, new Block(bytes));
            }
            return bytes;
        }

        @Override
        public void close() throws IOException {
            if (file != null) {
                file.close();
            }
        }
    }
}
