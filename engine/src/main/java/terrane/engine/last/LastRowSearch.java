package terrane.engine.last;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.Cells;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.Windows;
import terrane.engine.flat.FlatRequest;
import terrane.engine.page.ScanCache;
import terrane.engine.series.FileCaches;
import terrane.engine.series.SeriesRequest;
import terrane.engine.series.SeriesSlice;
import terrane.engine.window.WindowStage;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/// Finds the rows of a [LastRowPiece] in one region, by a [LastRowTable] that queries share.
public final class LastRowSearch {
    /// An ordinary scan of fewer series takes a few milliseconds.
    public static final long SERIES_MIN = LastRowPiece.FEW;

    /// A thread gives up at more groups of one row.
    private static final int GROUPS_MAX = 1 << 15;

    private static final int TASK_ROWS = 1 << 15;

    /// To count the series of a query takes a search of an index.
    private static final int ASKED_BETWEEN_CHECKS = 16;

    /// The numbers of the two tables that a choice may have.
    private static final int PRESENT = 0;

    private static final int PAST = 1;

    private final PieceRequest request;
    private final LastRowPiece piece;
    private final LastRowQuery query;
    private final PickedRows.Layout layout;
    private final ScanCache cache;
    private final ScanCache answers;
    private final ScanCache.Key key;

    /// @param request what is left to compute of the rows, without windows
    /// @param runs the columns in which they are passed on
    /// @param others the partitions that an ordinary scan must read
    /// @param hashes of all partitions, if the region reports them
    public record Found(
            PieceRequest request,
            SeriesRequest runs,
            List<PickedRows> rows,
            Optional<Predicate> others,
            long[] hashes) {}

    private record Listed(List<LastRowTable.Rows> rows, long[] hashes) {}

    private record Asked(AtomicLong times) implements ScanCache.Entry {
        @Override
        public long sizeBytes() {
            return 48;
        }
    }

    private static final class Shared implements ScanCache.Entry {
        final ReentrantLock lock = new ReentrantLock();
        volatile LastRowTable table;

        /// Sources with so many rows are likely to have too many partitions.
        long rowsMax = Long.MAX_VALUE;

        /// A choice may list thousands of values.
        final long keyBytes;

        Shared(LastRowTable table, LastRowQuery.Choice choice) {
            this.keyBytes = 8L * choice.toString().length();
            this.table = table;
        }

        @Override
        public long sizeBytes() {
            return keyBytes + table.sizeBytes();
        }
    }

    /// @param region names the region for the cache
    /// @param slice all its sources with rows of the request's times
    public LastRowSearch(
            PieceRequest request,
            LastRowPiece piece,
            Object region,
            SeriesRequest series,
            SeriesSlice slice,
            FileCaches files) {
        this.request = request;
        this.piece = piece;
        this.query = new LastRowQuery(piece, series, slice, files);
        var flat = new FlatRequest(series, request.columns().columnIds()).series();
        var schema = series.schema();
        this.layout =
                new PickedRows.Layout(
                        request.windows().map(each -> WindowStage.extend(flat, each)).orElse(flat),
                        flat.columns().stream()
                                .map(each -> schema.column(each.id()).orElse(schema.timeIndex()))
                                .toList(),
                        piece.presentIds().stream().map(flat::place).toList());
        this.cache = files.lastRows();
        this.answers = files.answers();
        // Queries of the past leave the table of the present alone.
        var present = new ScanCache.Key(region, query.choice(), PRESENT);
        boolean isPast =
                cache.find(present) instanceof Shared known
                        && !known.table.endsBy(slice.times().to());
        this.key = isPast ? new ScanCache.Key(region, query.choice(), PAST) : present;
    }

    /// A new table takes longer than most ordinary scans. So one for some series, or for the past,
    /// waits until its query comes again, or until such a scan has given up.
    public boolean isWorthwhile() throws IOException {
        long to = query.slice().times().to();
        if (request.windows().isPresent()
                || (cache.find(key) instanceof Shared known && known.table.endsBy(to))) {
            return true;
        }
        var choice = query.choice();
        boolean isGeneral = key.number() == PRESENT && query.wantsAllSeries();
        return (isGeneral || comesAgain(Objects.hash(choice, key.number() == PAST ? to : 0)))
                && !query.hasSelectiveRanges(request.filters())
                && query.hasSeries(SERIES_MIN);
    }

    private boolean comesAgain(int queryHash) {
        var asked =
                (Asked)
                        answers.findOrPut(
                                new ScanCache.Key(key.source(), Asked.class, queryHash),
                                () -> new Asked(new AtomicLong()));
        return asked.times().getAndIncrement() % ASKED_BETWEEN_CHECKS == 1;
    }

    /// Whether [#find] is likely to read no file, and to wait for no query that does.
    public boolean isShort() {
        if (!(cache.find(key) instanceof Shared shared) || !shared.lock.tryLock()) {
            return false;
        }
        try {
            return shared.table.knowsFiles(query.slice());
        } finally {
            shared.lock.unlock();
        }
    }

    /// @return empty if an ordinary scan must compute the whole piece
    /// @throws TerraneException.Rejected with the text [LastRowPiece#MANY]
    public Optional<Found> find() throws IOException, InterruptedException {
        var listed = listShared().orElse(null);
        if (listed == null) {
            return Optional.empty();
        }
        var doubts =
                new DoubtfulRows(
                        layout,
                        piece.conditions().stream()
                                .filter(each -> !query.choice().filters().contains(each))
                                .toList(),
                        listed.rows().stream().mapToLong(each -> each.rows().length).sum());
        try {
            for (var rows : listed.rows()) {
                if (!doubts.add(rows)) {
                    return Optional.empty();
                }
            }
        } catch (ArithmeticException e) {
            return Optional.empty(); // the ordinary scan says why
        }
        return doubts.divide(piece.tags()).map(division -> found(division, listed.hashes()));
    }

    private Found found(DoubtfulRows.Division division, long[] hashes) {
        var rows = request.rows();
        long limit = request.windows().isPresent() ? rows.limit() : ScanRequest.NO_LIMIT;
        return new Found(
                new PieceRequest(
                        new ScanRequest(rows.columnIds(), rows.times(), List.of(), limit),
                        piece.filters(),
                        piece.shape()),
                layout.runs(),
                division.sure().stream()
                        .flatMap(each ->
                                each.divide(Cells.rows(TASK_ROWS, layout.stored().size())).stream())
                        .toList(),
                division.others(),
                hashes);
    }

    private LastRowTable newTable() {
        return new LastRowTable(piece.tags(), cache.bytesMax());
    }

    private Optional<Listed> listShared() throws IOException, InterruptedException {
        var shared = (Shared) cache.findOrPut(key, () -> new Shared(newTable(), query.choice()));
        shared.lock.lockInterruptibly();
        try {
            return query.slice().rowCount() < shared.rowsMax ? list(shared) : Optional.empty();
        } catch (LastRowTable.FullException | ArithmeticException e) {
            shared.table = newTable();
            shared.rowsMax = query.slice().rowCount() / 2;
            return Optional.empty();
        } finally {
            cache.put(key, shared);
            shared.lock.unlock();
        }
    }

    /// A new table has no other files than the query, so the second attempt is the last.
    private Optional<Listed> list(Shared shared) throws IOException {
        for (; ; shared.table = newTable()) {
            var table = shared.table;
            if (!table.update(query)) {
                continue;
            }
            if (request.windows().isEmpty() && hasTooMany(table)) {
                return Optional.empty();
            }
            var rows = table.rows(query);
            if (rows.isPresent()) {
                boolean isReported = request.windows().filter(Windows::isReported).isPresent();
                return Optional.of(
                        new Listed(rows.get(), isReported ? table.hashes() : new long[0]));
            }
        }
    }

    private boolean hasTooMany(LastRowTable table) {
        if (request.rows().limit() == LastRowPiece.FEW && table.hasMoreThan(LastRowPiece.FEW)) {
            throw TerraneException.rejected(ErrorCode.UNSUPPORTED, LastRowPiece.MANY);
        }
        return piece.shape() instanceof PieceRequest.Shape.Grouped && table.hasMoreThan(GROUPS_MAX);
    }
}
