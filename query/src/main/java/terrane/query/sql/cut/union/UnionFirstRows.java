package terrane.query.sql.cut.union;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.RowNumbers;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.subquery.InnerConditions;
import terrane.query.sql.cut.subquery.InnerOrder;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Lets each branch of a UNION ALL keep only its first rows, if the SELECT above it does so: by
/// LIMIT, by DISTINCT ON, or by a row number. The first rows of the union are among these.
public final class UnionFirstRows {
    private final QueryNode select;
    private final CutScope scope;
    private final InnerConditions inner;
    private final List<Projection> branches;

    private UnionFirstRows(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        this.select = select;
        this.scope = scope;
        this.inner = new InnerConditions(select, scans, scope);
        this.branches = inner.branches(select.from());
    }

    /// Call this after the conditions have moved into the branches.
    public static void apply(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        if (select.from().kind() != RelationNode.Kind.SUBQUERY
                || !InnerOrder.isUnionOfAll(select.from().query())
                || select.node().has("sample")
                || Trees.isAggregating(select, scope.functions())
                || !Trees.conjuncts(select).stream().allMatch(Trees::isTrue)) {
            return;
        }
        var rows = new UnionFirstRows(select, scans, scope);
        for (var branch : rows.branches) {
            try {
                rows.narrow(branch);
            } catch (OtherQueryException e) {
                // It sends its rows.
            }
        }
    }

    private void narrow(Projection branch) {
        unless(!branch.select().node().has("modifiers"), "it has an order or limit of its own");
        var window = RowNumbers.onlyWindow(select);
        unless(
                Trees.results(select).stream()
                        .flatMap(Trees::parts)
                        .allMatch(part ->
                                part.isPlainStar()
                                        || window.filter(part::isAt).isPresent()
                                        || Trees.isPure(part, scope.functions())),
                "it needs all rows");
        var distinct = Trees.modifier(select, "DISTINCT_MODIFIER");
        if (window.isPresent()) {
            number(branch, window.get());
            return;
        }
        unless(!select.node().has("qualify"), "it needs all rows");
        if (distinct.isPresent()) {
            distinctOn(branch, distinct.get());
        } else {
            Trees.rowLimit(select).ifPresent(count -> limit(branch, count));
        }
    }

    private void limit(Projection branch, long count) {
        order(branch).ifPresent(order -> branch.select().node().putArray("modifiers").add(order));
        Trees.limit(branch.select(), count);
    }

    private void distinctOn(Projection branch, JsonNode distinct) {
        unless(distinct.has("distinct_on_targets") && isPlain(branch), "it needs all rows");
        var keys =
                distinct.path("distinct_on_targets")
                        .valueStream()
                        .flatMap(key -> below(item(Expr.of(key)), branch).stream())
                        .toList();
        if (keys.isEmpty()) {
            limit(branch, 1);
            return;
        }
        var order = order(branch);
        var modifiers = branch.select().node().putArray("modifiers");
        var targets =
                modifiers
                        .addObject()
                        .put("type", "DISTINCT_MODIFIER")
                        .putArray("distinct_on_targets");
        keys.forEach(key -> targets.add(key.node()));
        order.ifPresent(modifiers::add);
    }

    private void number(Projection branch, Expr window) {
        var bound =
                RowNumbers.bound(window, select)
                        .filter(_ -> window.alias().flatMap(branches.getFirst()::place).isEmpty());
        unless(bound.isPresent() && isPlain(branch), "it needs all rows");
        unless(Stream.of("start_expr", "end_expr").noneMatch(window.node()::has), "it has a frame");
        var own = Trees.copy(window);
        var partitions = own.node().putArray("partitions");
        window.node()
                .path("partitions")
                .valueStream()
                .flatMap(key -> below(Expr.of(key), branch).stream())
                .forEach(key -> partitions.add(key.node()));
        var orders = own.node().putArray("orders");
        for (var each : window.node().path("orders")) {
            below(Expr.of(each.path("expression")), branch)
                    .ifPresent(key -> orders.add(withKey(each, key)));
        }
        var test = scope.binder().parse("n <= " + bound.orElseThrow());
        var qualifier = Trees.replaceNames(test, _ -> Optional.of(own)).orElseThrow();
        branch.select().node().set("qualify", qualifier.node());
    }

    /// Whether it has one row for each that its WHERE keeps.
    private boolean isPlain(Projection branch) {
        return !branch.select().hasGroups()
                && !branch.select().node().has("qualify")
                && branch.values().stream()
                        .allMatch(each -> Trees.isStable(each, scope.functions()));
    }

    /// The ORDER BY of the SELECT for a branch; empty if its rows are all equal in it.
    private Optional<JsonNode> order(Projection branch) {
        var order = select.node().objectNode().put("type", "ORDER_MODIFIER");
        var orders = order.putArray("orders");
        Trees.modifier(select, "ORDER_MODIFIER").stream()
                .flatMap(all -> all.path("orders").valueStream())
                .forEach(each ->
                        below(item(Expr.of(each.path("expression"))), branch)
                                .ifPresent(key -> orders.add(withKey(each, key))));
        return orders.isEmpty() ? Optional.empty() : Optional.of(order);
    }

    private static JsonNode withKey(JsonNode order, Expr key) {
        return ((ObjectNode) order.deepCopy()).set("expression", key.node());
    }

    /// What a key of ORDER BY or DISTINCT ON stands for.
    private Expr item(Expr key) {
        var item = Trees.itemAt(select, key).or(() -> Trees.itemCalled(select, key));
        unless(item.isPresent() || !Trees.hasAlias(key, select), "a name means two things");
        return item.orElse(key);
    }

    /// @return empty if all rows of the branch have one value
    private Optional<Expr> below(Expr key, Projection branch) {
        var value =
                Optional.of(key)
                        .filter(_ ->
                                key.has(Kind.COLUMN_REF) && Trees.isStable(key, scope.functions()))
                        .flatMap(_ -> inner.below(key, select.from(), branch, branches))
                        .filter(found -> !Trees.hasAlias(found, branch.select()))
                        .orElseThrow(() -> new OtherQueryException("a key is of no column"));
        return Optional.of(value).filter(_ -> value.has(Kind.COLUMN_REF));
    }
}
