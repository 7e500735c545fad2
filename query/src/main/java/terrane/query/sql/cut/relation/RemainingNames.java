package terrane.query.sql.cut.relation;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.ScanRequest;
import terrane.query.plan.CutSelect;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The names that are left for DuckDB after the cut. A column that only the scan's conditions read
/// is not among them, and need not be sent.
public final class RemainingNames {
    /// Every text of the trees, which is more than their names.
    private final Set<String> names = new HashSet<>();

    /// Those that stand alone for a column, which may also be a relation's whole row.
    private final Set<String> bareNames = new HashSet<>();

    /// The relations in the FROM clauses of SELECTs with a star, and those below a pivot or a join
    /// that is natural or has a name.
    private final List<RelationNode> starred = new ArrayList<>();

    private final List<RelationNode> tables = new ArrayList<>();

    /// Whether something reads columns of unknown relations without naming them.
    private boolean readsAll;

    public void add(JsonNode tree) {
        if (tree.isString()) {
            names.add(TableReference.lower(tree.stringValue()));
        } else if (tree.path("column_names").size() == 1) {
            bareNames.add(TableReference.lower(tree.path("column_names").path(0).asString("")));
        } else if (tree.has("from_table") && hasStar(tree, true)) {
            QueryNode.of(tree).from().withParts().forEach(starred::add);
        } else if (is(tree, "type", "PIVOT")) {
            RelationNode.of(tree).pivotSource().withParts().forEach(starred::add);
        } else if (is(tree, "type", "JOIN")
                && (is(tree, "ref_type", "NATURAL") || tree.has("alias"))) {
            RelationNode.of(tree).withParts().forEach(starred::add);
        } else if (tree.has("table_name") && tree.has("qualified_name")) {
            tables.add(RelationNode.of(tree));
        }
        readsAll |= is(tree, "class", "POSITIONAL_REFERENCE");
        tree.forEach(this::add);
    }

    private static boolean is(JsonNode node, String field, String text) {
        return node.path(field).isString() && node.path(field).stringValue().equals(text);
    }

    /// Those of subqueries are of their own relations.
    private static boolean hasStar(JsonNode part, boolean isSelect) {
        return is(part, "class", "STAR")
                || ((isSelect || !part.has("cte_map"))
                        && part.valueStream().anyMatch(child -> hasStar(child, false)));
    }

    public boolean has(String name) {
        return names.contains(TableReference.lower(name));
    }

    /// Whether columns of a relation may be read without their names.
    public boolean readsAllOf(RelationNode relation) {
        return readsAll
                || !relation.columnNames().isEmpty()
                || bareNames.contains(TableReference.lower(relation.name()))
                || starred.stream().anyMatch(relation::isAt);
    }

    /// The same piece without the columns that nothing names.
    public CutSelect.Piece narrow(CutSelect.Piece piece) {
        var request = piece.request();
        if (request.shape() instanceof PieceRequest.Shape.Grouped) {
            return piece;
        }
        var scan = narrow(new TableScan(piece.table(), request.rows(), piece.relation()));
        return piece.with(request.withRows(scan.spec()), piece.givens());
    }

    public TableScan narrow(TableScan scan) {
        if (tables.stream()
                .filter(table -> table.path().getLast().equals(scan.relation()))
                .anyMatch(this::readsAllOf)) {
            return scan;
        }
        var schema = scan.table().schema();
        var rows = scan.spec();
        var ids =
                rows.columnIds().stream()
                        .filter(id -> has(schema.column(id).orElseThrow().name()))
                        .toList();
        var narrow =
                new ScanRequest(
                        ids.isEmpty() ? List.of(schema.timeIndex().id()) : ids,
                        rows.times(),
                        rows.predicates(),
                        rows.limit());
        return new TableScan(scan.table(), narrow, scan.relation());
    }
}
