package terrane.engine.fetch;

import terrane.core.TerraneException;
import terrane.core.scan.AggregateRequest;
import terrane.core.scan.LastRowPiece;
import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.RowRequest;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.SeriesChoice;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.engine.filter.LabelChoice;
import terrane.engine.scan.RowScanner;

import java.util.List;
import java.util.stream.Stream;

/// What a scan will read of its files, as far as that is known before it begins.
///
/// @param choice narrows the series further than the predicates of `rows`, as `filters` do
/// @param firstRowsMax the scan ends after so many rows of a file; [ScanRequest#NO_LIMIT] if it
///   does not, and 0 if it only lists series
public record WantedRows(
        ScanRequest rows, SeriesChoice choice, List<RowExpr> filters, long firstRowsMax, Use use) {
    /// With more, a result has rows of most pages.
    private static final int FEW_ROWS = 1 << 14;

    /// For which rows a scan reads the columns that no condition names.
    public sealed interface Use {
        /// Those that meet the conditions, and these are probably in all pages.
        record Bulk() implements Use {}

        /// Those that meet the conditions, which may be few.
        record Matches() implements Use {}

        /// Those that come first by some columns.
        record Best(List<Integer> columnIds) implements Use {}

        /// The first or last so many of each series, or fewer.
        record Ends(long count, boolean isLast) implements Use {}
    }

    /// For a scan that may read all rows that match.
    public static WantedRows of(ScanRequest rows) {
        return of(rows, new Use.Bulk());
    }

    private static WantedRows of(ScanRequest rows, Use use) {
        return new WantedRows(rows, SeriesChoice.ALL, List.of(), ScanRequest.NO_LIMIT, use);
    }

    public static WantedRows of(RowRequest request) {
        var rows = request.rows();
        return switch (request.selection()) {
            case RowRequest.Selection.All _ -> unordered(rows);
            case RowRequest.Selection.ByTime(boolean isDescending) ->
                    of(
                            rows,
                            rows.limit() <= FEW_ROWS
                                    ? new Use.Ends(rows.limit(), isDescending)
                                    : new Use.Matches());
            case RowRequest.Selection.Last _ -> of(rows, new Use.Ends(1, true));
        };
    }

    public static WantedRows of(AggregateRequest request, TableSchema schema) {
        var ids =
                Stream.concat(
                        request.tagIds().stream(),
                        request.aggregates().stream().map(AggregateRequest.Aggregate::columnId));
        return of(
                new ScanRequest(
                        ids.distinct().toList(),
                        request.times(),
                        request.conditions(),
                        ScanRequest.NO_LIMIT),
                request.needsOnlyLastValues() ? new Use.Ends(1, true) : new Use.Bulk());
    }

    public static WantedRows of(PieceRequest piece, TableSchema schema) {
        boolean endsEarly =
                piece.shape() instanceof PieceRequest.Shape.Filtered && piece.windows().isEmpty();
        return new WantedRows(
                piece.columns(),
                LabelChoice.of(piece),
                piece.firstFilters(),
                endsEarly ? piece.rows().limit() : ScanRequest.NO_LIMIT,
                use(piece, schema));
    }

    /// For a scan that takes rows as they come, up to its limit.
    public static WantedRows unordered(ScanRequest rows) {
        return new WantedRows(rows, SeriesChoice.ALL, List.of(), rows.limit(), new Use.Matches());
    }

    private static Use use(PieceRequest piece, TableSchema schema) {
        if (LastRowPiece.of(piece, schema).isPresent()) {
            return new Use.Ends(1, true);
        }
        if (piece.windows().isPresent() || piece.hasGroups()) {
            return new Use.Bulk();
        }
        if (!(piece.shape() instanceof PieceRequest.Shape.Top(var keys, int count, _))
                || keys.isEmpty()
                || count > FEW_ROWS) {
            return new Use.Matches();
        }
        var ids = keys.getFirst().value().columnIds().toList();
        return ids.equals(List.of(schema.timeIndex().id()))
                ? new Use.Ends(count, keys.getFirst().isDescending())
                : new Use.Best(ids);
    }

    /// The same without the times that a file lacks anyway.
    WantedRows within(TimeRange times) {
        var own =
                new ScanRequest(
                        rows.columnIds(),
                        rows.times().intersection(times),
                        rows.predicates(),
                        rows.limit());
        return new WantedRows(own, choice, filters, firstRowsMax, use);
    }

    /// The columns of all conditions.
    Stream<Integer> testedIds() {
        return Stream.concat(
                rows.predicates().stream()
                        .filter(each -> !(each instanceof Predicate.InShare))
                        .map(Predicate::columnId),
                filters.stream().flatMap(RowExpr::columnIds));
    }

    /// Whether the schema has all columns, with the types of their conditions.
    boolean fits(TableSchema schema) {
        try {
            var _ = RowScanner.columns(rows, schema);
            return true;
        } catch (TerraneException.Rejected e) {
            return false;
        }
    }
}
