package terrane.query.sql.limit;

import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Writes `DISTINCT ON … ORDER BY` as a bound on `row_number()`. With a million groups and 256 MiB,
/// DuckDB answers only the second.
public final class DistinctOn {
    private DistinctOn() {}

    public static boolean isIn(QueryNode statement) {
        return QueryNode.within(statement.node()).stream()
                .anyMatch(query -> !targets(query).isEmpty());
    }

    /// @param statement is not changed
    /// @return empty if no SELECT that only filters and projects a table has one
    public static Optional<QueryNode> rewrite(
            QueryNode statement, Map<String, TableScan> scans, Binder binder) {
        var root = statement.copy();
        return apply(root, scans, binder) ? Optional.of(root) : Optional.empty();
    }

    /// The same in place.
    ///
    /// @return whether it has changed
    public static boolean apply(QueryNode root, Map<String, TableScan> scans, Binder binder) {
        boolean isChanged = false;
        for (var select : QueryNode.within(root.node())) {
            if (!targets(select).isEmpty() && onlyProjects(select, binder.functions())) {
                var relation = FlatRelation.of(select.from(), scans, binder);
                isChanged |= relation.isPresent() && replace(select, relation.get(), binder);
            }
        }
        return isChanged;
    }

    private static List<Expr> targets(QueryNode select) {
        return Trees.modifier(select, "DISTINCT_MODIFIER").stream()
                .flatMap(each -> each.path("distinct_on_targets").valueStream())
                .map(Expr::of)
                .toList();
    }

    private static boolean onlyProjects(QueryNode select, FunctionKinds functions) {
        return select.kind() == QueryNode.Kind.SELECT_NODE
                && !select.isGroupedByAll()
                && Stream.of("group_expressions", "group_sets", "having", "qualify")
                        .noneMatch(select.node()::has)
                && select.items().stream()
                        .filter(item -> !item.isPlainStar())
                        .flatMap(Trees::parts)
                        .allMatch(part -> Trees.isPure(part, functions));
    }

    private static boolean replace(QueryNode select, FlatRelation relation, Binder binder) {
        var partitions = new ArrayList<JsonNode>();
        for (var target : targets(select)) {
            key(select, target, relation, binder).ifPresent(partitions::add);
        }
        var orders = new ArrayList<JsonNode>();
        for (var order : LimitedSelects.orders(select)) {
            var key = key(select, Expr.of(order.path("expression")), relation, binder);
            if (key.isEmpty()) {
                return false;
            }
            if (!partitions.contains(key.get())) {
                orders.add(((ObjectNode) order.deepCopy()).set("expression", key.get()));
            }
        }
        if (orders.isEmpty() || partitions.size() < targets(select).size()) {
            return false;
        }
        var isFirst = Trees.copy(binder.parse("row_number() OVER () = 1"));
        var window = isFirst.operands().getFirst().node();
        window.putArray("partitions").addAll(partitions);
        window.putArray("orders").addAll(orders);
        select.node().set("qualify", isFirst.node());
        select.node().withArray("modifiers").removeIf(each -> each.has("distinct_on_targets"));
        return true;
    }

    /// A copy as it stands in a window, where neither positions nor aliases count.
    private static Optional<JsonNode> key(
            QueryNode select, Expr written, FlatRelation relation, Binder binder) {
        return Trees.itemAt(select, written)
                .or(() -> Trees.itemCalled(select, written))
                .or(() -> Optional.of(written))
                .filter(key ->
                        !Trees.hasAlias(key, select)
                                && LimitedSelects.isKey(key, relation, binder.functions()))
                .map(LimitedSelects::bare);
    }
}
