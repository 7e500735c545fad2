package terrane.query.sql.cut.pivot;

import terrane.query.plan.TableScan;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.ScopedQueries;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Rewrites the PIVOTs and UNPIVOTs of one statement.
public final class Pivots {
    private final QueryNode root;
    private final Map<String, TableScan> scans;
    private final int mentionsMax;

    private Pivots(QueryNode root, Map<String, TableScan> scans, int mentionsMax) {
        this.root = root;
        this.scans = scans;
        this.mentionsMax = mentionsMax;
    }

    /// @param mentionsMax how often the statement may then mention tables
    public static void rewriteAll(
            QueryNode root, Map<String, TableScan> scans, CutScope scope, int mentionsMax) {
        if (root.node().findValue("pivots") != null) {
            var pivots = new Pivots(root, scans, mentionsMax);
            ScopedQueries.visit(
                    root.node(), scope, (query, _, inner) -> pivots.rewrite(query, inner));
        }
    }

    private void rewrite(QueryNode select, CutScope scope) {
        if (select.kind() != QueryNode.Kind.SELECT_NODE) {
            return;
        }
        for (var leaf : select.from().withParts().toList()) {
            if (leaf.kind() == RelationNode.Kind.PIVOT) {
                var bare = RelationNode.of(leaf.node().deepCopy());
                bare.node().remove(List.of("alias", "column_name_alias", "sample"));
                var columns = scope.columnsAlone(QueryNode.allOf(bare));
                Optional.of(bare)
                        .filter(_ -> !columns.isEmpty())
                        .flatMap(_ -> rewritten(bare, columns, scope))
                        .filter(query -> scope.columnsAlone(query).equals(columns))
                        .ifPresent(leaf::become);
            }
        }
    }

    private Optional<QueryNode> rewritten(
            RelationNode pivot, List<ResultColumn> columns, CutScope scope) {
        if (pivot.unpivoted().isEmpty()) {
            return grouped(pivot, columns, scope);
        }
        int branchesMax = 1 + mentionsMax - RelationNode.tablesWithin(root.node()).size();
        return FlatRelation.of(pivot.pivotSource(), scans, scope.binder())
                .filter(_ -> needsFewRows(scope))
                .flatMap(_ -> new UnpivotUnion(pivot, scope).union(columns, branchesMax));
    }

    /// In the way of DuckDB, because both differ in what an expression gives for a cell without
    /// rows.
    private static Optional<QueryNode> grouped(
            RelationNode pivot, List<ResultColumn> columns, CutScope scope) {
        long cells = pivot.pivotValueCount() * pivot.pivotAggregates().size();
        if (cells == 0 || cells > columns.size() || scope.hasCollation(QueryNode.allOf(pivot))) {
            return Optional.empty();
        }
        var keys =
                columns.stream()
                        .limit(columns.size() - cells)
                        .map(each -> Expr.column(List.of(each.name())))
                        .toList();
        return pivot.isPivotByFilters()
                ? new PivotFilters(pivot, keys, scope).select(columns)
                : new PivotGroups(pivot, keys, scope).select(columns);
    }

    /// Otherwise a union gains nothing, and its rows would come in a surprising order.
    private boolean needsFewRows(CutScope scope) {
        return QueryNode.within(root.node()).stream()
                .filter(query -> query.kind() == QueryNode.Kind.SELECT_NODE)
                .anyMatch(select ->
                        Trees.isGrouping(select, scope.functions())
                                || (select.isOrdered() && Trees.rowLimit(select).isPresent()));
    }
}
