package terrane.query.sql.cut.union;

import static terrane.query.plan.OtherQueryException.unless;
import static terrane.query.sql.cut.relation.GroupedSelect.KEY;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.BranchRanks;
import terrane.query.sql.cut.relation.CountedQuantiles;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.GroupedSelect;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.RemainingNames;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.subquery.InnerConditions;
import terrane.query.sql.cut.subquery.InnerOrder;
import terrane.query.sql.narrow.Nulls;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;

import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Groups each branch of a UNION ALL by itself, if the SELECT above it aggregates or has DISTINCT.
/// That SELECT then combines the partial aggregates, and the scans of the branches can compute
/// these.
public final class UnionGroups {
    private static final String PART = "__part_";
    private static final String PERCENTILES = "median|approx_quantile|quantile(_cont|_disc)?";

    private final QueryNode select;
    private final CutScope scope;
    private final List<Projection> branches;
    private final GroupedSelect grouped;
    private final List<Expr> partials = new ArrayList<>();

    private UnionGroups(QueryNode select, CutScope scope, List<Projection> branches) {
        this.select = select;
        this.scope = scope;
        this.branches = branches;
        var columns =
                FromColumns.of(select.from(), _ -> Optional.of(branches.getFirst().names()))
                        .orElseThrow();
        this.grouped = GroupedSelect.of(select, columns, scope);
    }

    /// Call this after the conditions have moved into the branches.
    public static void apply(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        var from = select.from();
        if (from.kind() != RelationNode.Kind.SUBQUERY
                || !InnerOrder.isUnionOfAll(from.query())
                || !(Trees.isAggregating(select, scope.functions()) || isDistinct(select))
                || select.node().has("sample")) {
            return;
        }
        var branches = new InnerConditions(select, scans, scope).branches(from);
        try {
            // A second call finds the branches grouped.
            if (branches.stream()
                    .anyMatch(each -> !Trees.isGrouping(each.select(), scope.functions()))) {
                new UnionGroups(select.copy(), scope, branches).rewrite(select);
            }
        } catch (OtherQueryException e) {
            // The branches send their rows.
        }
    }

    private static boolean isDistinct(QueryNode select) {
        return Trees.modifier(select, "DISTINCT_MODIFIER")
                .filter(distinct -> !distinct.has("distinct_on_targets"))
                .filter(_ -> !select.node().has("qualify"))
                .isPresent();
    }

    private void rewrite(QueryNode original) {
        if (!Trees.isAggregating(select, scope.functions())) {
            unless(
                    Trees.results(select).stream()
                            .allMatch(each ->
                                    Trees.isStable(each, scope.functions())
                                            || SelectNames.isAll(each.node())),
                    "it needs all rows");
            select.items().forEach(grouped::addKey);
        }
        var types = types();
        var conditions = Trees.conjuncts(select).stream().map(grouped::overRows).toList();
        grouped.readGroups(this::combined);
        unless(!grouped.keys().isEmpty() || !partials.isEmpty(), "it reads nothing");
        var own = Projection.branches(select.from().query());
        var groups =
                IntStream.range(0, own.size())
                        .mapToObj(i -> grouped(own.get(i), branches.get(i), types, conditions))
                        .toList();
        for (int i = 0; i < own.size(); i++) {
            own.get(i).become(groups.get(i));
        }
        grouped.replace(original);
    }

    /// Of the union's columns that the SELECT may read; empty for the others.
    private List<Optional<SqlType>> types() {
        var clauses = select.copy();
        clauses.node().remove(List.of("from_table", "cte_map"));
        var names = new RemainingNames();
        names.add(clauses.node());
        return branches.getFirst().names().stream()
                .map(name ->
                        Optional.of(name)
                                .filter(names::has)
                                .map(_ -> type(Expr.column(List.of(name)))))
                .toList();
    }

    /// @param value over the union
    private SqlType type(Expr value) {
        var query = QueryNode.select(List.of(Trees.copy(value)), select.from());
        unless(!scope.hasCollation(query), "a text has a collation");
        return scope.typeAlone(query)
                .orElseThrow(() -> new OtherQueryException("DuckDB refuses it"));
    }

    /// What takes the place of an aggregate.
    private Expr combined(Expr call) {
        unless(!call.node().has("export_state"), "an aggregate needs all rows");
        var whole = grouped.callOverRows(call);
        var type = type(whole);
        if (!call.isDistinct() && takesOneRow(call)) {
            return scope.cast(call.isOrdered() ? firstPart(whole) : bestPart(whole), type.name());
        }
        if (!call.isDistinct() && call.function().matches(PERCENTILES)) {
            return scope.cast(percentile(whole), type.name());
        }
        unless(!call.isOrdered() && call.arguments().size() <= 1, "an aggregate needs all rows");
        if (call.isDistinct()) {
            unless(
                    !call.node().has("filter") && call.arguments().size() == 1,
                    "an aggregate needs all rows");
            grouped.addKey(call.argument(0));
            var key = grouped.keys().indexOf(whole.argument(0));
            return key < 0
                    ? Trees.copy(call)
                    : Trees.copy(call).withArguments(List.of(Expr.column(List.of(KEY + key))));
        }
        String name = call.function();
        String sql =
                switch (name) {
                    case "count", "count_star" ->
                            "coalesce(sum(%s), 0)".formatted(part(whole, name));
                    case "sum", "min", "max", "bool_and", "bool_or" ->
                            "%s(%s)".formatted(name, part(whole, name));
                    case "avg", "mean" ->
                            "sum(%s)::DOUBLE / sum(%s)"
                                    .formatted(part(ofNumber(whole), "sum"), part(whole, "count"));
                    case "var_samp", "variance" -> variance(whole, 1);
                    case "var_pop" -> variance(whole, 0);
                    case "stddev", "stddev_samp" -> "sqrt(%s)".formatted(variance(whole, 1));
                    case "stddev_pop" -> "sqrt(%s)".formatted(variance(whole, 0));
                    default -> throw new OtherQueryException(name + " needs all rows");
                };
        return Trees.copy(scope.binder().parse("CAST(%s AS %s)".formatted(sql, type.name())));
    }

    /// The buckets of all branches are searched together.
    private Expr percentile(Expr whole) {
        var orders = whole.node().path("order_bys").path("orders");
        var operands = new ArrayList<>(whole.arguments());
        orders.forEach(order -> operands.addFirst(Expr.of(order.path("expression"))));
        if (whole.function().equals("median")) {
            operands.add(Expr.ofNumber("0.5"));
        }
        unless(
                scope.ability().dividesAggregates()
                        && operands.size() == 2
                        && !whole.hasNamedArgument(),
                "a percentile needs all rows");
        var value = operands.getFirst();
        var fraction = operands.getLast();
        var quantiles =
                CountedQuantiles.of(
                                whole.function(),
                                type(value),
                                fraction,
                                type(fraction),
                                scope.binder())
                        .map(each -> Trees.isDescending(orders.path(0)) ? each.descending() : each)
                        .orElseThrow(() -> new OtherQueryException("a percentile needs all rows"));
        var ranks = new BranchRanks(value, quantiles.centered().isPresent());
        return Trees.copy(scope.binder().parse(quantiles.sql(part(ranks.insteadOf(whole)))));
    }

    private Expr ofNumber(Expr whole) {
        var operand = type(whole.argument(0));
        unless(operand.isInteger() || operand.isFractional(), "it averages no number");
        return whole;
    }

    /// @param less than the number of rows, by which the squares of deviations are divided
    private String variance(Expr whole, int less) {
        return "__covariance(list([%1$s, %2$s, %2$s, %1$s * %3$s]) FILTER (%1$s > 0), %4$d)"
                .formatted(
                        part(ofNumber(whole), "count"),
                        part(whole, "avg"),
                        part(whole, "var_pop"),
                        less);
    }

    private static boolean takesOneRow(Expr call) {
        return call.isOrdered()
                ? call.function().matches("first|last") && call.arguments().size() == 1
                : call.function().matches("arg_?(min|max)|(min|max)_by")
                        && call.arguments().size() == 2;
    }

    /// For `first` and `last`: each branch gives the keys of its row too. Without groups, one that
    /// has no rows gives nulls.
    private Expr firstPart(Expr whole) {
        var combined = whole.withArguments(List.of(column(part(whole))));
        var orders = whole.node().path("order_bys").deepCopy();
        for (var order : orders.path("orders")) {
            var key = whole.withArguments(List.of(Expr.of(order.path("expression"))));
            ((ObjectNode) order).set("expression", column(part(key)).node());
        }
        var count = Expr.call("count_star");
        if (whole.node().has("filter")) {
            count.node().set("filter", whole.node().path("filter"));
        }
        combined.node().set("order_bys", orders);
        combined.node().set("filter", scope.binder().parse(part(count) + " > 0").node());
        return Trees.copy(combined);
    }

    /// For `arg_min` and `arg_max`, which skip the rows without a value.
    private Expr bestPart(Expr whole) {
        var key =
                Trees.replaceNames(
                                scope.binder().parse("CASE WHEN v IS NOT NULL THEN k END"),
                                name ->
                                        Optional.of(
                                                whole.argument(name.path().contains("v") ? 0 : 1)))
                        .orElseThrow();
        var best = whole.withCall(whole.function().contains("min") ? "min" : "max", List.of(key));
        return Expr.call(whole.function(), column(part(whole)), column(part(best)));
    }

    private static Expr column(String name) {
        return Expr.column(List.of(name));
    }

    private String part(Expr call, String function) {
        return part(call.withCall(function, call.arguments()));
    }

    /// @return the name of its column
    private String part(Expr call) {
        var partial = Trees.copy(call);
        if (!partials.contains(partial)) {
            partials.add(partial);
        }
        return PART + partials.indexOf(partial);
    }

    /// Where a branch lacks a column, it has `NULL`. A scan computes few aggregates of that.
    private Expr within(Projection branch, Expr partial) {
        var nulls =
                new Nulls(name ->
                        branches.getFirst()
                                .place(name.path().getLast())
                                .filter(place -> branch.values().get(place).isNull())
                                .isPresent());
        if (partial.function().startsWith("count")
                || partial.arguments().stream().noneMatch(nulls::isNull)) {
            return partial;
        }
        // It stays an aggregate, so that the branch has groups.
        return scope.binder()
                .parse(
                        "CASE WHEN count(*) < 0 THEN CAST(NULL AS %s) END"
                                .formatted(type(partial).name()));
    }

    /// @param branch a copy of that of the projection
    private QueryNode grouped(
            QueryNode branch,
            Projection projection,
            List<Optional<SqlType>> types,
            List<Expr> conditions) {
        var names = branches.getFirst().names();
        var typed = new ArrayList<Expr>();
        for (int i = 0; i < names.size(); i++) {
            if (types.get(i).isPresent()) {
                var column = Expr.column(List.of(projection.names().get(i)));
                var own =
                        scope.typeAlone(
                                QueryNode.select(
                                        List.of(column),
                                        RelationNode.subquery(branch.copy(), "__branch")));
                var value =
                        own.equals(types.get(i))
                                ? column
                                : scope.cast(column, types.get(i).get().name());
                value.nameAs(names.get(i));
                typed.add(value);
            }
        }
        var rows =
                typed.isEmpty()
                        ? branch.copy()
                        : QueryNode.select(typed, RelationNode.subquery(branch.copy(), "__branch"));
        var parts = partials.stream().map(each -> within(projection, each)).toList();
        var items =
                Stream.concat(Trees.named(grouped.keys(), KEY), Trees.named(parts, PART)).toList();
        var groups =
                Trees.select(items, RelationNode.subquery(rows, select.from().name()), conditions);
        groups.node().put("aggregate_handling", "FORCE_AGGREGATES");
        return groups;
    }
}
