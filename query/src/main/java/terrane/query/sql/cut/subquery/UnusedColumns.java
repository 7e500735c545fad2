package terrane.query.sql.cut.subquery;

import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.RemainingNames;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.Map;

/// Writes the stars of subqueries and views out, without the columns that nothing names.
public final class UnusedColumns {
    private UnusedColumns() {}

    /// For the subqueries in the FROM clause of a SELECT.
    public static void remove(QueryNode select, Map<String, TableScan> scans, Binder binder) {
        for (var leaf : select.from().withParts().toList()) {
            if (leaf.kind() != RelationNode.Kind.SUBQUERY
                    || leaf.query().kind() != QueryNode.Kind.SELECT_NODE) {
                continue;
            }
            var query = leaf.query();
            if (query.items().stream().anyMatch(Expr::isPlainStar) && !needsAllItems(query)) {
                var names = new RemainingNames();
                names.add(select.node());
                Projection.of(query, scans, binder)
                        .filter(_ -> !names.readsAllOf(leaf))
                        .ifPresent(all -> keep(all, names));
            }
            remove(query, scans, binder);
        }
    }

    /// DISTINCT compares them, and GROUP BY and ORDER BY may count them.
    private static boolean needsAllItems(QueryNode query) {
        return query.hasGroups()
                || query.node().path("modifiers").findValues("expression").stream()
                        .filter(node -> node.has("class"))
                        .map(Expr::of)
                        .anyMatch(key -> key.is(Kind.CONSTANT) || key.has(Kind.STAR));
    }

    private static void keep(Projection all, RemainingNames names) {
        var items = new ArrayList<Expr>();
        for (int i = 0; i < all.names().size(); i++) {
            var value = all.values().get(i);
            boolean isWritten = all.select().items().stream().anyMatch(value::isAt);
            if (isWritten || names.has(all.names().get(i))) {
                items.add(value);
            }
        }
        all.select().replaceItems(items.isEmpty() ? all.values().subList(0, 1) : items);
    }
}
