package terrane.query.sql.guard;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.stream.Stream;

/// In a PIVOT with few values, DuckDB puts its own FILTER in the place of that of an aggregate. So
/// the aggregate gets nulls in the rows that fail its condition.
public final class FilteredPivots {
    private final Expr condition;
    private final Site site;

    private FilteredPivots(Expr condition, Site site) {
        this.condition = condition;
        this.site = site;
    }

    public static void apply(RelationNode pivot, Site site) {
        var items = pivot.isPivotByFilters() ? pivot.pivotAggregates() : List.<Expr>of();
        for (var item : items) {
            var calls = filteredCalls(item, site).toList();
            if (!calls.isEmpty() && items.size() > 1 && item.alias().isEmpty()) {
                item.nameAs(site.binder().heading(item)); // it is a part of the columns' names
            }
            for (var call : calls) {
                var bare = Expr.of(call.unnamed().deepCopy());
                SqlNodes.removePositions(bare.node());
                var condition = Expr.of(bare.node().remove("filter"));
                site.replace(call, new FilteredPivots(condition, site).withNulls(bare));
            }
        }
    }

    private static Stream<Expr> filteredCalls(Expr part, Site site) {
        return part.is(Expr.Kind.FUNCTION)
                        && part.node().has("filter")
                        && site.binder().functions().aggregates().contains(part.function())
                ? Stream.of(part)
                : part.operands().stream().flatMap(each -> filteredCalls(each, site));
    }

    /// @param call is changed
    private Expr withNulls(Expr call) {
        var arguments = call.arguments();
        switch (call.function() + ":" + arguments.size()) {
            case "count_star:0", "count:0" -> {
                return Expr.call("count", where(Expr.ofInteger(1)));
            }
            case "list:1", "array_agg:1" -> {
                replaceValue(call, where(Expr.call("list_value", arguments.getFirst())));
                return fill("nullif(flatten(v), [])", call);
            }
            case "first:1", "arbitrary:1", "last:1" -> {
                call.node().remove("distinct"); // it has no effect, and allows no further sort key
                replaceValue(call, where(arguments.getFirst()));
                preferPassing(call);
            }
            case "arg_min_null:2", "arg_max_null:2" ->
                    arguments.getLast().become(where(arguments.getLast()));
            case "mode:0", "quantile_cont:1", "quantile_disc:1" -> // WITHIN GROUP
                    sortKeys(call).forEach(key -> key.become(where(key)));
            default ->
                    arguments.stream()
                            .findFirst()
                            .ifPresent(value -> replaceValue(call, where(value)));
        }
        return call;
    }

    /// With DISTINCT, a sort key must be an argument.
    private static void replaceValue(Expr call, Expr value) {
        var old = call.argument(0);
        sortKeys(call).stream()
                .filter(key -> call.isDistinct() && key.equals(old))
                .forEach(key -> key.become(value));
        old.become(value);
    }

    private static List<Expr> sortKeys(Expr call) {
        return call.node()
                .path("order_bys")
                .path("orders")
                .valueStream()
                .map(order -> Expr.of(order.path("expression")))
                .toList();
    }

    /// Sorts the rows that meet the condition to where `first` or `last` looks.
    private void preferPassing(Expr call) {
        String direction = call.function().equals("last") ? "ASC" : "DESC";
        var sorted = fill("first(0 ORDER BY coalesce(c, false) %s)".formatted(direction), call);
        var order = (ObjectNode) sorted.node().path("order_bys").path("orders").path(0);
        call.node().withObject("order_bys").withArray("orders").insert(0, order);
    }

    private Expr where(Expr value) {
        return fill("CASE WHEN c THEN v END", value);
    }

    /// @param sql has `c` for the condition, and `v` for the value
    private Expr fill(String sql, Expr value) {
        var whole = site.binder().parse(sql).node().deepCopy();
        for (var name : whole.findParents("column_names").stream().map(Expr::of).toList()) {
            var part = name.path().getFirst().equals("c") ? condition : value;
            name.become(Expr.of(part.node().deepCopy()));
        }
        return Expr.of(whole);
    }
}
