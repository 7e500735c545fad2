package terrane.query.sql.cut;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.ScanRequest;
import terrane.query.plan.CutSelect;
import terrane.query.sql.analyze.TableReference;

import tools.jackson.databind.JsonNode;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The names that are left for DuckDB after the cut. A column that only the scan's conditions read
/// is not among them, and need not be sent.
final class RemainingNames {
    /// Every text of the trees, which is more than their names.
    private final Set<String> names = new HashSet<>();

    /// @param tree is cut already
    void add(JsonNode tree) {
        if (tree.isString()) {
            names.add(TableReference.lower(tree.stringValue()));
        }
        tree.forEach(this::add);
    }

    /// The same piece without the columns that nothing names.
    CutSelect.Piece narrow(CutSelect.Piece piece) {
        var schema = piece.table().schema();
        var request = piece.request();
        // A star or a position reads columns without naming them, and makes the planner ask for
        // all.
        if (!(request.shape() instanceof PieceRequest.Shape.Filtered)
                || piece.namedIds().size() == schema.columns().size()) {
            return piece;
        }
        var rows = request.rows();
        var ids =
                rows.columnIds().stream()
                        .filter(id ->
                                names.contains(
                                        TableReference.lower(
                                                schema.column(id).orElseThrow().name())))
                        .toList();
        var narrow =
                new ScanRequest(
                        ids.isEmpty() ? List.of(schema.timeIndex().id()) : ids,
                        rows.times(),
                        rows.predicates(),
                        rows.limit());
        return piece.with(
                new PieceRequest(narrow, request.filters(), request.shape()), piece.givens());
    }
}
