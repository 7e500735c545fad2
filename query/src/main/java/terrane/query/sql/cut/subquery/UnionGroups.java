package terrane.query.sql.cut.subquery;

import static terrane.query.plan.OtherQueryException.unless;
import static terrane.query.sql.cut.relation.GroupedSelect.KEY;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.GroupedSelect;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.RemainingNames;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Groups each branch of a UNION ALL by itself, if the SELECT above it aggregates. That SELECT then
/// combines the partial aggregates, and the scans of the branches can compute these.
public final class UnionGroups {
    private static final String PART = "__part_";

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
                || !Trees.isAggregating(select, scope.functions())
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

    private void rewrite(QueryNode original) {
        var types = types();
        var conditions = Trees.conjuncts(select).stream().map(grouped::overRows).toList();
        grouped.readGroups(this::combined);
        unless(!grouped.keys().isEmpty() || !partials.isEmpty(), "it reads nothing");
        var own = Projection.branches(select.from().query());
        for (int i = 0; i < own.size(); i++) {
            own.get(i).become(grouped(own.get(i), branches.get(i), types, conditions));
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
        unless(
                !call.isOrdered()
                        && !call.node().has("export_state")
                        && call.arguments().size() <= 1,
                "an aggregate needs all rows");
        var whole = grouped.callOverRows(call);
        var type = type(whole);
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
                    case "avg", "mean" -> {
                        var operand = type(whole.argument(0));
                        unless(
                                operand.isInteger() || operand.isFractional(),
                                "it averages no number");
                        yield "sum(%s)::DOUBLE / sum(%s)"
                                .formatted(part(whole, "sum"), part(whole, "count"));
                    }
                    default -> throw new OtherQueryException(name + " needs all rows");
                };
        return Trees.copy(scope.binder().parse("CAST(%s AS %s)".formatted(sql, type.name())));
    }

    /// @return the name of its column
    private String part(Expr call, String function) {
        var partial = Trees.copy(call).withCall(function, call.arguments());
        if (!partials.contains(partial)) {
            partials.add(partial);
        }
        return PART + partials.indexOf(partial);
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
                var value = own.equals(types.get(i)) ? column : cast(column, types.get(i).get());
                value.nameAs(names.get(i));
                typed.add(value);
            }
        }
        var rows =
                typed.isEmpty()
                        ? branch.copy()
                        : QueryNode.select(typed, RelationNode.subquery(branch.copy(), "__branch"));
        var items =
                Stream.concat(Trees.named(grouped.keys(), KEY), Trees.named(partials, PART))
                        .toList();
        var groups =
                Trees.select(items, RelationNode.subquery(rows, select.from().name()), conditions);
        groups.node().put("aggregate_handling", "FORCE_AGGREGATES");
        return groups;
    }

    private Expr cast(Expr value, SqlType type) {
        return Trees.copy(scope.binder().parse("CAST(x AS %s)".formatted(type.name())))
                .withChild(value);
    }
}
