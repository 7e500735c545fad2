package terrane.engine.fetch;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.SeriesChoice;
import terrane.core.table.TableSchema;
import terrane.engine.filter.LabelChoice;

import java.util.List;
import java.util.stream.Stream;

/// What a scan will read of its files, as far as that is known before it begins.
///
/// @param choice narrows the series further than the predicates of `rows`, as `filters` do
/// @param firstRowsMax the scan ends after so many rows of a file; [ScanRequest#NO_LIMIT] if it
///   does not, and 0 if it only lists series
public record WantedRows(
        ScanRequest rows, SeriesChoice choice, List<RowExpr> filters, long firstRowsMax) {
    /// For a scan that may read all rows that match.
    public static WantedRows of(ScanRequest rows) {
        return new WantedRows(rows, SeriesChoice.ALL, List.of(), ScanRequest.NO_LIMIT);
    }

    /// For a scan that takes rows as they come, up to its limit.
    public static WantedRows unordered(ScanRequest rows) {
        return new WantedRows(rows, SeriesChoice.ALL, List.of(), rows.limit());
    }

    /// For the scan of a piece.
    public static WantedRows of(PieceRequest piece) {
        boolean endsEarly = piece.shape() instanceof PieceRequest.Shape.Filtered;
        return new WantedRows(
                piece.columns(),
                LabelChoice.of(piece),
                piece.firstFilters(),
                endsEarly ? piece.rows().limit() : ScanRequest.NO_LIMIT);
    }

    /// Whether the schema has all columns.
    boolean fits(TableSchema schema) {
        return Stream.concat(
                        rows.columnIds().stream(),
                        rows.predicates().stream().map(Predicate::columnId))
                .allMatch(id -> schema.column(id).isPresent());
    }
}
