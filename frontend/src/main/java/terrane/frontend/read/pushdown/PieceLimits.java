package terrane.frontend.read.pushdown;

import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.ScanRequest;
import terrane.query.plan.CutSelect;
import terrane.query.plan.PieceRefusal;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Says when a piece is so large that the datanodes should run the statement in DuckDB instead. If
/// they cannot, there is no limit: the last method would fetch even more.
///
/// @param rowsMax filtered rows of one piece in one region
/// @param takesPeriods see [terrane.core.FormatLevel#PERIODS]
/// @param tagLists see [CutSelect#tagLists]; they may have any number of groups
public record PieceLimits(
        long rowsMax, Set<Limit> limits, boolean takesPeriods, Set<String> tagLists) {

    public enum Limit {
        /// The most rows hold for pieces with windows too. To send their rows takes half as long as
        /// DuckDB needs for a window.
        WINDOW_ROWS,
        /// Regions give up at many small groups of series.
        GROUPS,
        /// See [LastRowPiece#FEW].
        LAST_ROWS,
        /// See [PieceRequest#mayBeCutAgain].
        BUCKETS,
        /// The same for the pieces that say so; see [CutSelect#mayHaveClasses].
        CLASSES,
        /// The same for filtered rows: regions know which part of their rows these are.
        ROW_SHARE
    }

    public static final PieceLimits NONE =
            new PieceLimits(Long.MAX_VALUE, Set.of(), false, Set.of());

    /// For [Limit#ROW_SHARE]. More datanodes run DuckDB faster than one frontend takes their rows.
    public static final int ROW_SHARE_READERS_MAX = 4;

    /// The most rows if DuckDB would read some that a join, a subquery or a window spares the
    /// piece.
    private static final int NARROWED_ROWS_MAX = 1 << 21;

    private static final int TAG_GROUPS_MAX = 1 << 15;

    /// Of all uses of lookups in one request. They take 6 MiB of its message.
    private static final int MESSAGE_ENTRIES_MAX = 3 << 17;

    /// A lookup with so many entries goes to any number of regions.
    private static final int SMALL_LOOKUP_MAX = 1 << 15;

    /// Of all regions. A datanode needs about 100 bytes for each, and may have this process' heap.
    private static final long LOOKUP_ENTRIES_MAX = HeapLimit.of(160L << 20, 8) / 100;

    /// @param hasOneReader whether one datanode has all regions
    /// @param hasOneMention whether the statement names one table once
    public static PieceLimits of(CutSelect select, boolean hasOneReader, boolean hasOneMention) {
        // A datanode's DuckDB would take the labels of each row apart.
        if ((!hasOneReader && !hasOneMention) || select.hasOnlyLabeledRows()) {
            return new PieceLimits(Long.MAX_VALUE, Set.of(), false, select.tagLists());
        }
        // Several datanodes cannot compute every aggregate. A second piece of one mention lists the
        // values of a tag.
        long rowsMax =
                select.isNarrowedLate() || select.hasWindows()
                        ? NARROWED_ROWS_MAX
                        : PieceRequest.FEW_ROWS;
        // For `ASOF`, the frontend merges the rows faster than a datanode sorts them.
        return new PieceLimits(
                        select.hasNearestRows() ? Long.MAX_VALUE : rowsMax,
                        Set.of(),
                        false,
                        select.tagLists())
                .with(Limit.WINDOW_ROWS, select.leavesWindows())
                .with(Limit.GROUPS, hasOneReader || select.pieces().size() > 1);
    }

    public PieceLimits with(Limit limit, boolean holds) {
        if (!holds) {
            return this;
        }
        var more = EnumSet.of(limit);
        more.addAll(limits);
        return new PieceLimits(rowsMax, more, takesPeriods, tagLists);
    }

    public PieceLimits withPeriods(boolean areTaken) {
        return new PieceLimits(rowsMax, limits, areTaken, tagLists);
    }

    PieceLimits withAllRows() {
        return new PieceLimits(Long.MAX_VALUE, limits, takesPeriods, tagLists);
    }

    /// What a region is asked.
    PieceRequest apply(CutSelect.Piece piece) {
        var request =
                piece.request()
                        .refusable(
                                (limits.contains(Limit.BUCKETS) && mayRefuse(piece))
                                        || (limits.contains(Limit.CLASSES)
                                                && piece.request().mayBeCutAgain())
                                        || isLeftToRegions(piece.request()));
        if (tagLists.contains(piece.relation())) {
            return request;
        }
        if (limits.contains(Limit.LAST_ROWS)
                && request.windows().isEmpty()
                && LastRowPiece.of(request, piece.table().schema()).isPresent()) {
            return limited(request, LastRowPiece.FEW);
        }
        return limits.contains(Limit.GROUPS) && request.shape() instanceof Shape.Grouped
                ? limited(request, TAG_GROUPS_MAX)
                : request;
    }

    /// Whether the regions decide how many rows are too many.
    private boolean isLeftToRegions(PieceRequest request) {
        return limits.contains(Limit.ROW_SHARE)
                && rowsMax == PieceRequest.FEW_ROWS
                && request.shape() instanceof Shape.Filtered
                && !(request.filters().isEmpty() && request.rows().predicates().isEmpty());
    }

    /// Regions refuse percentiles long before they must, so only if buckets will do.
    private static boolean mayRefuse(CutSelect.Piece piece) {
        var request = piece.request();
        var schema = piece.table().schema();
        if (request.bucketTags(schema).isEmpty() || request.hasPeriodGroups()) {
            return false;
        }
        if (!request.hasRanks()) {
            return true;
        }
        return piece.table().keepsTogether(request.bucketTags(schema)::contains)
                && schema.fields().stream()
                        .noneMatch(field -> request.rows().columnIds().contains(field.id()));
    }

    private static PieceRequest limited(PieceRequest request, long limit) {
        var rows = request.rows();
        return request.withRows(
                new ScanRequest(rows.columnIds(), rows.times(), rows.predicates(), limit));
    }

    /// @throws TerraneException.Rejected with code UNSUPPORTED if the lookups of some pieces take
    ///   too much of a message, or of the heaps
    static void checkLookups(List<CutSelect.Piece> pieces, int regionCount) {
        var sizes =
                pieces.stream()
                        .flatMapToInt(piece -> piece.request().lookupSizes())
                        .summaryStatistics();
        if (sizes.getSum() > MESSAGE_ENTRIES_MAX
                || (sizes.getMax() > SMALL_LOOKUP_MAX
                        && sizes.getSum() * regionCount > LOOKUP_ENTRIES_MAX)) {
            throw PieceRefusal.UNFIT_LOOKUP.exception(null);
        }
    }

    /// @param rowCount that one region has sent so far
    /// @throws TerraneException.Rejected with code UNSUPPORTED if the next method should answer
    void check(PieceRequest request, long rowCount) {
        if (rowCount > rowsMax
                && request.shape() instanceof Shape.Filtered
                && !isLeftToRegions(request)
                && request.windows().stream()
                        .allMatch(
                                each -> limits.contains(Limit.WINDOW_ROWS) && !each.dropsRows())) {
            throw PieceRefusal.MANY_ROWS.exception(null);
        }
    }
}
