package terrane.frontend.read.pushdown;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.PieceRequest.Shape;
import terrane.core.scan.ScanRequest;
import terrane.query.plan.CutSelect;

/// Says when a piece is so large that the datanodes should run the statement in DuckDB instead. If
/// they cannot, there is no limit: the last method would fetch even more.
///
/// @param rowsMax filtered rows of one piece in one region
/// @param limitsWindows whether that holds for pieces with windows too. To send their rows takes
///   half as long as DuckDB needs for a window
/// @param limitsGroups whether regions are asked to give up at many small groups of series
/// @param limitsLastRows see [LastRowPiece#FEW]
/// @param limitsBuckets see [PieceRequest#mayBeCutAgain]
/// @param takesPeriods see [terrane.core.FormatLevel#PERIODS]
public record PieceLimits(
        long rowsMax,
        boolean limitsWindows,
        boolean limitsGroups,
        boolean limitsLastRows,
        boolean limitsBuckets,
        boolean takesPeriods) {
    public static final PieceLimits NONE =
            new PieceLimits(Long.MAX_VALUE, false, false, false, false, false);

    /// Why a query ends at [#rowsMax].
    public static final String EXCEEDED =
            "a piece has so many rows that DuckDB is faster on the datanodes";

    /// From about so many rows on, DuckDB reads a region faster than the frontend gets them.
    private static final int ROWS_MAX = 1 << 18;

    /// The same if DuckDB would read rows that a join, a subquery or a window spares the piece.
    private static final int NARROWED_ROWS_MAX = 1 << 21;

    private static final int TAG_GROUPS_MAX = 1 << 15;

    /// @param hasOneReader whether one datanode has all regions
    /// @param hasOneMention whether the statement names one table once
    public static PieceLimits of(CutSelect select, boolean hasOneReader, boolean hasOneMention) {
        if (!hasOneReader && !hasOneMention) {
            return NONE;
        }
        // Several datanodes cannot compute every aggregate. A second piece of one mention lists the
        // values of a tag.
        return new PieceLimits(
                select.isNarrowedLate() || select.hasWindows() ? NARROWED_ROWS_MAX : ROWS_MAX,
                select.leavesWindows(),
                hasOneReader || select.pieces().size() > 1,
                false,
                false,
                false);
    }

    /// For a statement that may be cut again.
    public PieceLimits ofFirstCut(boolean mayHaveLastRows, boolean mayHaveBuckets) {
        return new PieceLimits(
                rowsMax,
                limitsWindows,
                limitsGroups,
                mayHaveLastRows,
                mayHaveBuckets,
                takesPeriods);
    }

    public PieceLimits withPeriods(boolean areTaken) {
        return new PieceLimits(
                rowsMax, limitsWindows, limitsGroups, limitsLastRows, limitsBuckets, areTaken);
    }

    /// What a region is asked.
    PieceRequest apply(CutSelect.Piece piece) {
        var request =
                limitsBuckets && mayRefuse(piece) ? piece.request().refusable() : piece.request();
        if (limitsLastRows
                && request.windows().isEmpty()
                && LastRowPiece.of(request, piece.table().schema()).isPresent()) {
            return limited(request, LastRowPiece.FEW);
        }
        return limitsGroups && request.shape() instanceof Shape.Grouped
                ? limited(request, TAG_GROUPS_MAX)
                : request;
    }

    /// Regions refuse percentiles long before they must, so only if buckets will do.
    private static boolean mayRefuse(CutSelect.Piece piece) {
        var request = piece.request();
        if (request.hasPeriodGroups()) {
            return false;
        }
        if (!request.hasRanks()) {
            return true;
        }
        var schema = piece.table().schema();
        return piece.table().keepsTogether(request.bucketTags(schema)::contains)
                && schema.fields().stream()
                        .noneMatch(field -> request.rows().columnIds().contains(field.id()));
    }

    private static PieceRequest limited(PieceRequest request, long limit) {
        var rows = request.rows();
        return request.withRows(
                new ScanRequest(rows.columnIds(), rows.times(), rows.predicates(), limit));
    }

    /// @param rowCount that one region has sent so far
    /// @throws TerraneException.Rejected with code UNSUPPORTED if the next method should answer
    void check(PieceRequest request, long rowCount) {
        if (rowCount > rowsMax
                && request.shape() instanceof Shape.Filtered
                && (limitsWindows || request.windows().isEmpty())) {
            throw TerraneException.rejected(ErrorCode.UNSUPPORTED, EXCEEDED);
        }
    }
}
