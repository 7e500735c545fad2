package terrane.query.sql.cut.subquery;

import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.relation.CommonTables;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Turns the names in `(…) AS t(a, b)` and `WITH t(a, b) AS (…)` into aliases, through which a cut
/// can see.
public final class ColumnLists {
    private ColumnLists() {}

    /// Whether a query has such a list, apart from the queries within it.
    public static boolean areIn(QueryNode query) {
        return !subqueries(query).isEmpty()
                || query.commonTables().stream().anyMatch(each -> !each.columnNames().isEmpty());
    }

    private static List<RelationNode> subqueries(QueryNode query) {
        return query.kind() != QueryNode.Kind.SELECT_NODE
                ? List.of()
                : query.from()
                        .withParts()
                        .filter(leaf ->
                                leaf.kind() == RelationNode.Kind.SUBQUERY
                                        && !leaf.columnNames().isEmpty())
                        .toList();
    }

    /// @return whether it has removed one
    public static boolean remove(QueryNode query, Map<String, TableScan> scans, Binder binder) {
        boolean isChanged = false;
        for (var leaf : subqueries(query)) {
            if (rename(leaf.query(), leaf.columnNames(), scans, binder)) {
                leaf.node().remove("column_name_alias");
                isChanged = true;
            }
        }
        for (var entry : CommonTables.of(query)) {
            var names =
                    entry.path("value")
                            .path("aliases")
                            .valueStream()
                            .map(JsonNode::asString)
                            .toList();
            if (!names.isEmpty() && rename(CommonTables.query(entry), names, scans, binder)) {
                entry.withObject("value").remove("aliases");
                isChanged = true;
            }
        }
        return isChanged;
    }

    /// By a SELECT around the query, which may use its own aliases.
    private static boolean rename(
            QueryNode query, List<String> names, Map<String, TableScan> scans, Binder binder) {
        var old = Projection.of(query, scans, binder).map(Projection::names).orElse(List.of());
        var all = Stream.concat(names.stream(), old.stream().skip(names.size())).toList();
        if (all.size() != old.size()
                || all.stream().map(TableReference::lower).distinct().count() < all.size()) {
            return false;
        }
        var items = old.stream().map(name -> Expr.column(List.of("__listed", name))).toList();
        for (int i = 0; i < items.size(); i++) {
            items.get(i).nameAs(all.get(i));
        }
        query.become(QueryNode.select(items, RelationNode.subquery(query, "__listed")));
        return true;
    }
}
