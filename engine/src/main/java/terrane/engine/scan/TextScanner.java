package terrane.engine.scan;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.memory.WorkerMemory;
import terrane.core.rows.RowWriter;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Column;
import terrane.core.time.Threads;
import terrane.duckdb.DuckDatabase;
import terrane.engine.region.RegionEngine;
import terrane.engine.series.FileCaches;
import terrane.engine.series.RunWriter;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.SeriesSlice;
import terrane.engine.series.SliceReader;
import terrane.engine.series.SliceReader.Part;
import terrane.engine.series.WantedSeries;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/// Writes the rows of regions as text. The threads of a scan each write a piece: some series of
/// some times. The text comes in the order of the pieces, and no more is written ahead than there
/// are writers.
public final class TextScanner implements AutoCloseable {
    /// Scans at once: as many as DuckDB may have. Each has one writer, and may have more.
    private static final int SCANS_MAX = DuckDatabase.SESSIONS_MAX;

    /// A writer stops when it has as much text, and goes on when that is taken. Its buffer is up to
    /// twice as large, so that the buffers of all scans take a quarter of the heap.
    private static final int TEXT_BYTES_MAX = (int) HeapLimit.of(3 << 20, 8 * SCANS_MAX);

    /// The rows of a piece: those of a page. With ten tags and ten numbers they are 2.6 MB of text.
    private static final int ROWS = 1 << 14;

    /// Conditions on fields mostly leave a small part of the rows, so that a piece has more.
    private static final int CONDITIONS_FACTOR = 4;

    /// For each writer of a scan.
    private static final long HEAP_BYTES = 256L << 20;

    /// So that no processor waits while a client takes the text of a piece. In a small heap there
    /// is one.
    private static final int WRITERS =
            Math.clamp(
                    Runtime.getRuntime().maxMemory() / HEAP_BYTES,
                    1,
                    Math.min(8, WorkerMemory.THREADS + 2));

    /// The readers of a scan: one for each writer, one that divides, and those that are kept.
    private static final int READERS_MAX = 2 * WRITERS + 1;

    /// What a reader keeps of a row that is in a memtable, with twenty columns.
    private static final int MEMTABLE_ROW_BYTES = 200;

    /// How many of these rows a reader sorts at a time, so that all readers of a scan take a
    /// sixteenth of the heap.
    private static final int MEMTABLE_ROWS =
            (int)
                    (HeapLimit.of(
                                    (long) MEMTABLE_ROW_BYTES * RowScanner.MEMTABLE_ROWS,
                                    16 * READERS_MAX)
                            / MEMTABLE_ROW_BYTES);

    private final Semaphore places = new Semaphore(SCANS_MAX);

    /// The writers of all scans but the first one of each.
    private final Semaphore moreWriters = new Semaphore(4 * WorkerMemory.PLACES);

    private final FileCaches files;
    private final int rowsOfPiece;
    private final int textBytesMax;
    private final ScanPools<ExecutorService> pools =
            ScanPools.of(prefix -> Threads.nativePool(prefix + "text", WorkerMemory.THREADS));

    public TextScanner(FileCaches files) {
        this(files, ROWS, TEXT_BYTES_MAX);
    }

    /// For tests with few rows.
    TextScanner(FileCaches files, int rowsOfPiece, int textBytesMax) {
        this.files = files;
        this.rowsOfPiece = rowsOfPiece;
        this.textBytesMax = textBytesMax;
    }

    public RegionEngine.TextRows scan(
            ScanRequest rows,
            RegionEngine.RegionSources region,
            Function<List<Column>, RowWriter> writer) {
        var columns = RowScanner.columns(rows, region.schema());
        if (!places.tryAcquire()) {
            throw TerraneException.unavailable(
                    ErrorCode.OVERLOADED,
                    "too many queries at once on this datanode, try again in a moment: max=%d",
                    SCANS_MAX);
        }
        return new TextScan(rows, region, columns, writer);
    }

    /// What one thread needs to write.
    private record Writer(RunWriter runs, RowWriter text) {}

    private final class TextScan implements RegionEngine.TextRows {
        private final RegionEngine.RegionSources region;
        private final List<Column> columns;
        private final Function<List<Column>, RowWriter> newText;
        private final SeriesRequest request;
        private final int pieceRows;
        private final ExecutorService pool;

        /// Those that are not divided yet. Belongs to [#dividing] while that runs.
        private final Deque<SeriesSlice> slices;

        private final Deque<Piece> divided = new ArrayDeque<>();
        private @Nullable Future<List<Piece>> dividing;

        /// The pieces that have a writer, in their order.
        private final Deque<Piece> begun = new ArrayDeque<>();

        /// The writers that no piece uses.
        private final Deque<Writer> writers = new ArrayDeque<>();

        private int writerCount;

        /// The readers that no piece uses. Guarded by itself.
        private final Deque<SliceReader> readers = new ArrayDeque<>();

        /// All readers that are not closed.
        private final Set<SliceReader> openReaders = ConcurrentHashMap.newKeySet();

        /// The piece whose text the caller has.
        private @Nullable Piece taken;

        private boolean hasBegun;
        private boolean isClosed;
        private volatile boolean isCancelled;

        TextScan(
                ScanRequest rows,
                RegionEngine.RegionSources region,
                List<Column> columns,
                Function<List<Column>, RowWriter> newText) {
            this.region = region;
            this.pool = pools.choose(region.files());
            this.columns = columns;
            this.newText = newText;
            this.request = SeriesRequest.of(rows, region.schema());
            this.pieceRows =
                    rowsOfPiece * (request.rowConditions().isEmpty() ? 1 : CONDITIONS_FACTOR);
            this.slices =
                    new ArrayDeque<>(
                            Overlap.groups(rows.times(), region.files(), region.memtables())
                                    .stream()
                                    .flatMap(part ->
                                            RowScanner.slices(
                                                    part, region.memtables(), MEMTABLE_ROWS)
                                                    .stream())
                                    .toList());
        }

        /// Some parts that one thread reads, one after the other.
        private final class Piece {
            private final Deque<Part> parts = new ArrayDeque<>();
            private @Nullable Writer writer;
            private @Nullable SliceReader reader;
            private @Nullable Future<?> task;
            private long rowCount;

            boolean isComplete() {
                return parts.isEmpty();
            }

            /// The writer, once the piece has begun.
            Writer writer() {
                return Objects.requireNonNull(writer);
            }

            void begin(Writer with) {
                writer = with;
                task = pool.submit(this::write);
            }

            /// Writes until there is enough text or no row is left.
            @Nullable Void write() throws IOException {
                var own = writer == null ? newWriter() : writer;
                writer = own;
                own.text.clear();
                rowCount = 0;
                long readBefore = own.runs.rowsRead();
                while (!parts.isEmpty() && !isCancelled) {
                    var part = parts.getFirst();
                    var open = reader;
                    if (open == null) {
                        open = takeReader(part.slice());
                        reader = open;
                        open.select(part);
                    }
                    rowCount += own.runs.write(open, textBytesMax);
                    if (own.runs.hasMore()) {
                        break;
                    }
                    parts.removeFirst();
                    reader = null;
                    giveBack(open);
                }
                region.rowsRead().add(own.runs.rowsRead() - readBefore);
                return null;
            }
        }

        private Writer newWriter() {
            writerCount++;
            var text = newText.apply(columns);
            return new Writer(new RunWriter(request, columns, text, () -> isCancelled), text);
        }

        @SuppressWarnings("ReferenceEquality") // the very slice that the reader is in
        private SliceReader takeReader(SeriesSlice slice) throws IOException {
            synchronized (readers) {
                for (var each : readers) {
                    if (each.slice() == slice) {
                        readers.remove(each);
                        return each;
                    }
                }
            }
            var wanted = new WantedSeries(SeriesSelector.of(request, files));
            var reader = SliceReader.open(request, slice, wanted, files);
            openReaders.add(reader);
            return reader;
        }

        /// Keeps the reader for other pieces of its slice.
        private void giveBack(SliceReader reader) throws IOException {
            SliceReader surplus = null;
            synchronized (readers) {
                readers.addLast(reader);
                if (readers.size() > WRITERS) {
                    surplus = readers.removeFirst();
                }
            }
            if (surplus != null) {
                openReaders.remove(surplus);
                surplus.close();
            }
        }

        @Override
        public Optional<RegionEngine.TextPart> next() throws InterruptedException {
            while (true) {
                release();
                fill();
                var first = begun.peekFirst();
                if (first == null) {
                    return Optional.empty();
                }
                if (first.task != null) {
                    var _ = await(first.task);
                }
                taken = first;
                var text = first.writer().text.text();
                if (text.hasRemaining()) {
                    return Optional.of(new RegionEngine.TextPart(first.rowCount, text));
                }
            }
        }

        /// Has the writer whose text was taken go on.
        private void release() {
            var last = taken;
            taken = null;
            if (last == null) {
                return;
            }
            if (last.isComplete()) {
                begun.removeFirst();
                writers.add(last.writer());
            } else {
                last.begin(last.writer());
            }
        }

        private void fill() throws InterruptedException {
            while (begun.size() < WRITERS && (!divided.isEmpty() || divide())) {
                var piece = divided.peek();
                if (piece != null && !begin(piece)) {
                    return;
                }
            }
            if (dividing == null && divided.size() < WRITERS && !slices.isEmpty()) {
                dividing = pool.submit(() -> nextPieces(false));
            }
        }

        /// @return false if there is no writer
        private boolean begin(Piece piece) {
            if (piece.writer == null) {
                if (writers.isEmpty() && writerCount > 0 && !moreWriters.tryAcquire()) {
                    return false;
                }
                piece.begin(writers.isEmpty() ? newWriter() : writers.removeLast());
            }
            begun.add(divided.remove());
            return true;
        }

        /// Waits for more pieces only if there is nothing else to do.
        ///
        /// @return false if there are none now
        private boolean divide() throws InterruptedException {
            var running = dividing;
            if (running == null) {
                if (slices.isEmpty()) {
                    return false;
                }
                boolean isFirst = !hasBegun;
                hasBegun = true;
                running = pool.submit(() -> nextPieces(isFirst));
                dividing = running;
            }
            if (!begun.isEmpty() && !running.isDone()) {
                return false;
            }
            divided.addAll(await(running));
            dividing = null;
            return true;
        }

        /// Divides slices until there are pieces for all writers.
        private List<Piece> nextPieces(boolean isFirst) throws IOException {
            var pieces = new ArrayList<Piece>();
            long rowsLeft = 0;
            while (!slices.isEmpty() && pieces.size() <= WRITERS && !isCancelled) {
                var reader = takeReader(slices.removeFirst());
                try {
                    var part = reader.part(0, pieceRows);
                    while (part.isPresent()) {
                        if (rowsLeft <= 0) {
                            pieces.add(new Piece());
                            rowsLeft = pieceRows;
                        }
                        pieces.getLast().parts.add(part.get());
                        rowsLeft -= Math.max(1, part.get().rowCount());
                        part = reader.part(part.get().to(), pieceRows);
                    }
                } finally {
                    giveBack(reader);
                }
            }
            if (isFirst && pieces.size() == 1 && slices.isEmpty()) {
                // The result is small: another thread would take longer to start than to write it.
                pieces.getFirst().write();
            }
            return pieces;
        }

        /// Returns only when the task has ended, because the caller may then close the files.
        private <T> T await(Future<T> task) throws InterruptedException {
            try {
                return task.get();
            } catch (InterruptedException e) {
                endTasks();
                throw e;
            } catch (ExecutionException e) {
                throw AggregateScanner.failure(e.getCause());
            }
        }

        /// Ends all threads of this scan, and waits until they have.
        private void endTasks() {
            isCancelled = true;
            var tasks = new ArrayList<Future<?>>();
            for (var piece : begun) {
                if (piece.task != null) {
                    tasks.add(piece.task);
                }
            }
            if (dividing != null) {
                tasks.add(dividing);
            }
            boolean isInterrupted = false;
            while (!tasks.isEmpty()) {
                try {
                    tasks.getLast().get();
                    tasks.removeLast();
                } catch (InterruptedException e) {
                    isInterrupted = true;
                } catch (ExecutionException e) {
                    tasks.removeLast(); // the scan ends in any case
                }
            }
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void close() {
            if (isClosed) {
                return;
            }
            isClosed = true;
            endTasks();
            places.release();
            moreWriters.release(Math.max(0, writerCount - 1));
            try {
                for (var reader : openReaders) {
                    reader.close();
                }
            } catch (IOException e) {
                throw new UncheckedIOException("a data file cannot be closed", e);
            }
        }
    }

    /// Lets the tasks run that have not begun: their scans wait for them.
    @Override
    public void close() {
        pools.forEach(ExecutorService::shutdown);
    }
}
