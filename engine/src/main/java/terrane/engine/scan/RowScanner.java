package terrane.engine.scan;

import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.memory.WorkerMemory;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowWriter;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowRequest;
import terrane.core.scan.RowRequest.Selection;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Column;
import terrane.core.table.TableSchema;
import terrane.core.time.Threads;
import terrane.duckdb.DuckDatabase;
import terrane.engine.index.SeriesFilter;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.region.ParquetColumns;
import terrane.engine.region.RegionEngine;
import terrane.engine.series.FileCaches;
import terrane.engine.series.LastRowCache;
import terrane.engine.series.LastRows;
import terrane.engine.series.RowCollector;
import terrane.engine.series.RowsByTime;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/// Answers [RowRequest]s straight from files and memtables.
public final class RowScanner implements AutoCloseable {
    /// Scans that run or wait for their reader: as many as DuckDB may have. Each keeps a part of a
    /// megabyte and decoded pages.
    private static final int SCANS_MAX = DuckDatabase.SESSIONS_MAX;

    /// How many rows of memtables are sorted at a time: some ten megabytes with ten columns.
    static final int MEMTABLE_ROWS = 131_072;

    /// A sample takes about 48 bytes while it is sorted.
    private static final int SLICE_SERIES_MAX = (int) (HeapLimit.of(192L << 20, 32) / 48);

    /// Most of the last rows are in the newest records.
    private static final int MEMTABLE_ROWS_OF_LAST = 16_384;

    private static final int GROUPS_MAX = FlatPlanner.LAST_SERIES_MAX;

    private static final int PART_ROWS = 8_192;

    private final Semaphore places = new Semaphore(SCANS_MAX);
    private final BufferAllocator allocator;
    private final FileCaches files;
    private final ScanPools<ExecutorService> pools;

    public RowScanner(BufferAllocator allocator, FileCaches files) {
        this.allocator = allocator;
        this.files = files;
        this.pools =
                ScanPools.of(prefix -> Threads.nativePool(prefix + "rows", WorkerMemory.THREADS));
    }

    public RegionEngine.Rows scan(RowRequest request, RegionEngine.RegionSources region) {
        var columns = columns(request.rows(), region.schema());
        RowScan<ScanPart> scan =
                open(request, region, columns, (values, count) -> arrow(columns, values, count));
        return new RegionEngine.Rows() {
            @Override
            public Optional<ScanPart> next() throws InterruptedException {
                return scan.next();
            }

            @Override
            public void close() {
                scan.close();
            }
        };
    }

    /// Whether [#text] is faster than [TextScanner], which goes series by series and keeps no
    /// order.
    public boolean isForText(RowRequest request, RegionEngine.RegionSources region) {
        var _ = columns(request.rows(), region.schema());
        try {
            return !(request.selection() instanceof Selection.All)
                    || FlatPlanner.choice(request.rows(), region, files).hasShortSeries();
        } catch (IOException e) {
            throw AggregateScanner.failure(e);
        }
    }

    /// As [#scan], with the rows as text.
    public RegionEngine.TextRows text(
            RowRequest request,
            RegionEngine.RegionSources region,
            Function<List<Column>, RowWriter> newWriter) {
        var columns = columns(request.rows(), region.schema());
        RowScan<LastRowCache.Rows> scan =
                open(
                        request,
                        region,
                        columns,
                        (values, count) -> List.of(new LastRowCache.Rows(count, values)));
        return new OrderedText(scan, newWriter.apply(columns));
    }

    /// Writes the rows of a scan, about a megabyte at a time.
    private static final class OrderedText implements RegionEngine.TextRows {
        private final RowScan<LastRowCache.Rows> scan;
        private final RowWriter writer;
        private LastRowCache.Rows rows = new LastRowCache.Rows(0, List.of());
        private int next;

        OrderedText(RowScan<LastRowCache.Rows> scan, RowWriter writer) {
            this.scan = scan;
            this.writer = writer;
        }

        @Override
        public Optional<RegionEngine.TextPart> next() throws InterruptedException {
            while (next == rows.count()) {
                var more = scan.next();
                if (more.isEmpty()) {
                    return Optional.empty();
                }
                rows = more.get();
                next = 0;
            }
            int from = next;
            var columns = rows.columns().toArray(ColumnValues[]::new);
            writer.clear();
            while (next < rows.count() && writer.sizeBytes() < ScanParts.PART_BYTES_MAX) {
                writer.addRow(columns, next++);
            }
            return Optional.of(new RegionEngine.TextPart(next - from, writer.text()));
        }

        @Override
        public void close() {
            scan.close();
        }
    }

    /// Makes parts of a result.
    private interface Encoder<P> {
        List<P> encode(List<ColumnValues> values, int rowCount) throws IOException;
    }

    private List<ScanPart> arrow(List<Column> columns, List<ColumnValues> values, int count)
            throws IOException {
        if (count == 0) {
            return List.of(new ScanPart(0, ArrowRows.encode(allocator, columns, values, 0, 0)));
        }
        var parts = new ArrayList<ScanPart>();
        int partRows = ArrowRows.partRows(PART_ROWS, columns.size());
        for (int from = 0; from < count; from += partRows) {
            int rowCount = Math.min(partRows, count - from);
            byte[] arrow = ArrowRows.encode(allocator, columns, values, from, rowCount);
            if (arrow.length > 2 * ScanParts.PART_BYTES_MAX && rowCount > 1) {
                partRows = rowCount / 2; // long texts
                from -= partRows;
            } else {
                parts.add(new ScanPart(rowCount, arrow));
            }
        }
        return Collections.unmodifiableList(parts);
    }

    private <P> RowScan<P> open(
            RowRequest request,
            RegionEngine.RegionSources region,
            List<Column> columns,
            Encoder<P> encoder) {
        if (!places.tryAcquire()) {
            throw TerraneException.unavailable(
                    ErrorCode.OVERLOADED,
                    "too many queries at once on this datanode, try again in a moment: max=%d",
                    SCANS_MAX);
        }
        return new RowScan<>(request, region, columns, encoder);
    }

    /// The columns of a request.
    ///
    /// @throws TerraneException.Rejected if it names columns that are not there, or compares one
    ///   with a constant of another kind
    public static List<Column> columns(ScanRequest rows, TableSchema schema) {
        for (var predicate : rows.predicates()) {
            var type = ParquetColumns.known(schema, predicate.columnId()).type();
            if (!(predicate instanceof Predicate.InShare)) {
                var _ = Sql.predicate("", type, predicate); // refuses constants of another kind
            }
        }
        return rows.columnIds().stream().map(id -> ParquetColumns.known(schema, id)).toList();
    }

    private static List<SeriesSlice> slices(
            RowRequest request, RegionEngine.RegionSources region, int memtableRows) {
        var slices = new ArrayList<SeriesSlice>();
        for (var group :
                Overlap.groups(request.rows().times(), region.files(), region.memtables())) {
            var slice = slice(group, region.memtables());
            boolean hasBlocks = request.selection() instanceof Selection.All && slice.hasBlocks();
            // Records with late rows reach into many slices, each of which would read them all.
            boolean isInOrder = slice.memtables().stream().allMatch(MemtableSnapshot::needsNoMerge);
            var divisible = isInOrder ? slice.withoutBlocks() : slice;
            slices.addAll(hasBlocks ? List.of(slice) : divisible.divide(memtableRows));
        }
        return slices;
    }

    /// Divides a part of a region so that the rows of its memtables can be sorted in memory.
    static List<SeriesSlice> slices(
            Overlap.Group part, List<MemtableSnapshot> memtables, int memtableRows) {
        var slice = slice(part, memtables);
        // Each slice matches all series of its sources, so it should have a row of each.
        int rows =
                slice.memtables().stream()
                        .mapToInt(each -> Math.min(SLICE_SERIES_MAX, each.series().count()))
                        .reduce(memtableRows, Math::max);
        return slice.hasBlocks() ? List.of(slice) : slice.divide(rows);
    }

    /// As above, for a scan of few columns. The fewer series it wants, the longer the slices are.
    static List<SeriesSlice> slices(
            Overlap.Group part, List<MemtableSnapshot> memtables, SeriesSelector selector) {
        int rows = Integer.MAX_VALUE;
        for (int number : part.memtables()) {
            rows = Math.min(rows, selector.rowsThatHold(memtables.get(number), MEMTABLE_ROWS));
        }
        return slices(part, memtables, rows);
    }

    static SeriesSlice slice(Overlap.Group part, List<MemtableSnapshot> all) {
        var files =
                part.files().stream()
                        .map(file -> new SeriesSlice.LocalFile(file.path(), file.file()))
                        .toList();
        var memtables = part.memtables().stream().sorted().map(all::get).toList();
        // The blocks of metrics would take ten times the memory of their records.
        boolean hasBlocks =
                memtables.stream().allMatch(rows -> !SeriesFilter.hasLabels(rows.schema()));
        return new SeriesSlice(part.times(), files, memtables, hasBlocks);
    }

    /// One scan. Each part is computed when it is asked for: on a thread of the pool, because
    /// unpacking pages is native, unless the scan is small.
    private final class RowScan<P> {
        private final RowRequest request;
        private final RegionEngine.RegionSources region;
        private final List<Column> columns;
        private final SeriesRequest series;
        private final Encoder<P> encoder;
        private final Deque<P> ready = new ArrayDeque<>();
        private final RowCollector rows;
        private final boolean isSmall;
        private @Nullable UnorderedScan scan;
        private @Nullable RowsByTime byTime;
        private long left;
        private boolean hasParts;
        private boolean isEnded;
        private boolean isClosed;
        private volatile boolean isCancelled;

        RowScan(
                RowRequest request,
                RegionEngine.RegionSources region,
                List<Column> columns,
                Encoder<P> encoder) {
            this.encoder = encoder;
            this.request = request;
            this.region = region;
            this.columns = columns;
            this.series = SeriesRequest.of(request.rows(), region.schema());
            this.rows = new RowCollector(series, columns);
            this.left = request.rows().limit();
            this.isSmall = SmallScan.isSmall(series.tagConditions(), region, files);
        }

        Optional<P> next() throws InterruptedException {
            if (!hasParts && !isEnded && request.selection() instanceof Selection.Last last) {
                var cache = known(last);
                if (cache.isPresent()) {
                    var _ = SmallScan.run(() -> readKnown(cache.get()));
                }
            }
            while (ready.isEmpty() && !isEnded) {
                if (isSmall) {
                    var _ = SmallScan.run(this::step);
                } else {
                    await(pools.choose(region.files()).submit(this::step));
                }
                hasParts |= !ready.isEmpty();
            }
            return Optional.ofNullable(ready.poll());
        }

        /// Returns only when the step has ended, because the caller may then close the files.
        private void await(Future<?> step) throws InterruptedException {
            while (true) {
                try {
                    step.get();
                    if (!isCancelled) {
                        return;
                    }
                    break;
                } catch (InterruptedException e) {
                    isCancelled = true;
                } catch (ExecutionException e) {
                    if (!isCancelled) {
                        throw AggregateScanner.failure(e.getCause());
                    }
                    break;
                }
            }
            throw new InterruptedException("the query was cancelled");
        }

        private @Nullable Void step() throws IOException {
            switch (request.selection()) {
                case Selection.All _ -> readOn();
                case Selection.Last last -> readLast(last);
                case Selection.ByTime(boolean isDescending) -> readByTime(isDescending);
            }
            return null;
        }

        private void readOn() throws IOException {
            rows.clear(); // only now, because a part of text shares its arrays until it is written
            var open = scan;
            if (open == null) {
                open =
                        new UnorderedScan(
                                series,
                                columns,
                                slices(request, region, MEMTABLE_ROWS),
                                files,
                                () -> isCancelled);
                scan = open;
            }
            while (rows.count() < Math.min(left, ArrowRows.partRows(PART_ROWS, columns.size()))
                    && !rows.hasMuchText()
                    && !isCancelled) {
                int read = open.addNext(rows);
                if (read < 0) {
                    isEnded = true;
                    break;
                }
                region.rowsRead().add(read);
            }
            int count = (int) Math.min(left, rows.count());
            left -= count;
            isEnded |= left == 0;
            if (count > 0 || (isEnded && !hasParts)) {
                add(rows.values(), count);
            }
        }

        private void readByTime(boolean isDescending) throws IOException {
            var open = byTime;
            if (open == null) {
                refuseIfFlat();
                var slices = slices(request, region, MEMTABLE_ROWS);
                open =
                        new RowsByTime(
                                series,
                                columns,
                                isDescending ? slices.reversed() : slices,
                                isDescending,
                                left,
                                files);
                byTime = open;
            }
            isEnded = open.isAtEnd();
            if (!isEnded) {
                var part = open.next();
                region.rowsRead().add(part.rowsRead());
                isEnded = open.isAtEnd();
                if (part.rowCount() > 0) {
                    add(part.columns(), part.rowCount());
                }
            }
            if (isEnded && !hasParts && ready.isEmpty()) {
                add(rows.values(), 0);
            }
        }

        /// Empty if the query has conditions: then it mostly is about few series.
        private Optional<LastRowCache> known(Selection.Last last) {
            var asked = request.rows();
            if (!series.wantsAllSeries()
                    || !series.rowConditions().isEmpty()
                    || asked.times().to() < Long.MAX_VALUE) {
                return Optional.empty();
            }
            return Optional.of(
                    new LastRowCache(
                            series,
                            last.tagIds(),
                            columns,
                            asked.times(),
                            region.files().stream().map(source -> source.file().name()).toList(),
                            region.memtables(),
                            files.pages()));
        }

        /// Takes the last rows that an earlier query has found.
        private @Nullable Void readKnown(LastRowCache cache) throws IOException {
            var found = cache.find();
            if (found.isPresent()) {
                int count = found.get().count();
                region.rowsRead().add(count);
                add(found.get().columns(), (int) Math.min(left, count));
                isEnded = true;
            }
            return null;
        }

        private void refuseIfFlat() throws IOException {
            if (FlatPlanner.prefersPiece(request, region, files)) {
                throw FlatPlanner.refusal();
            }
        }

        private void readLast(Selection.Last last) throws IOException {
            refuseIfFlat();
            var tags =
                    last.tagIds().stream()
                            .map(id -> ParquetColumns.known(region.schema(), id))
                            .toList();
            var found = new LastRows(series, tags, columns, files);
            for (var slice : slices(request, region, MEMTABLE_ROWS_OF_LAST).reversed()) {
                if (isCancelled) {
                    return;
                }
                found.add(slice);
                if (found.count() > GROUPS_MAX) {
                    throw TerraneException.rejected(
                            ErrorCode.UNSUPPORTED, "too many groups: max=%d", GROUPS_MAX);
                }
            }
            region.rowsRead().add(found.count());
            var values = found.values();
            known(last).ifPresent(cache -> found.remember(cache, values, newestMemtable()));
            add(values, (int) Math.min(left, found.count()));
            isEnded = true;
        }

        private Optional<MemtableSnapshot> newestMemtable() {
            var memtables = region.memtables();
            return memtables.isEmpty() ? Optional.empty() : Optional.of(memtables.getLast());
        }

        private void add(List<ColumnValues> values, int count) throws IOException {
            ready.addAll(encoder.encode(values, count));
        }

        void close() {
            if (isClosed) {
                return;
            }
            isClosed = true;
            isEnded = true;
            ready.clear();
            places.release();
            var open = scan;
            if (open != null) {
                try {
                    open.close();
                } catch (IOException e) {
                    throw new java.io.UncheckedIOException("a data file cannot be closed", e);
                }
            }
        }
    }

    @Override
    public void close() {
        pools.forEach(ExecutorService::shutdownNow);
    }
}
