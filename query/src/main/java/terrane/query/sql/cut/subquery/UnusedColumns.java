package terrane.query.sql.cut.subquery;

import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.RemainingNames;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/// Writes the stars of subqueries and views out, without the columns that nothing names. The
/// branches of a UNION ALL lose these also if they list them.
public final class UnusedColumns {
    private UnusedColumns() {}

    /// For the subqueries in the FROM clause of a SELECT.
    public static void remove(QueryNode select, Map<String, TableScan> scans, Binder binder) {
        for (var leaf : select.from().withParts().toList()) {
            if (leaf.kind() == RelationNode.Kind.SUBQUERY
                    && InnerOrder.isUnionOfAll(leaf.query())) {
                removeFromUnion(leaf, select, scans, binder);
            }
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

    private static void removeFromUnion(
            RelationNode leaf, QueryNode select, Map<String, TableScan> scans, Binder binder) {
        var selects = Projection.branches(leaf.query());
        var branches =
                selects.stream()
                        .filter(each -> !each.hasGroups() && !each.node().has("modifiers"))
                        .flatMap(each -> Projection.of(each, scans, binder).stream())
                        .toList();
        // Only the names outside of the union count.
        var names = new RemainingNames();
        var union = leaf.node().remove("subquery");
        names.add(select.node());
        leaf.node().set("subquery", union);
        if (branches.size() == selects.size()
                && branches.stream().map(each -> each.names().size()).distinct().count() == 1
                && !names.readsAllOf(leaf)) {
            var all = branches.getFirst().names();
            var kept =
                    IntStream.range(0, all.size())
                            .filter(i ->
                                    names.has(all.get(i))
                                            || branches.stream()
                                                    .anyMatch(each -> needs(each, i, binder)))
                            .boxed()
                            .toList();
            var places = kept.isEmpty() ? List.of(0) : kept;
            branches.forEach(each ->
                    each.select().replaceItems(places.stream().map(each.values()::get).toList()));
        }
        selects.forEach(each -> remove(each, scans, binder));
    }

    /// Whether an item may change the number of a branch's rows, or the branch may read its alias.
    private static boolean needs(Projection branch, int place, Binder binder) {
        var item = branch.values().get(place);
        var alias = item.alias().filter(name -> !branch.from().has(name));
        return !Trees.isStable(item, binder.functions())
                || branch.select().node().findValues("column_names").stream()
                        .map(path -> path.path(0).asString(""))
                        .anyMatch(name -> alias.filter(name::equalsIgnoreCase).isPresent())
                || branch.select().node().has("qualify");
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
