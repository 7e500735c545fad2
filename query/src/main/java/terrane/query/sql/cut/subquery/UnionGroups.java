package terrane.query.sql.cut.subquery;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.RemainingNames;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SelectNames;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Groups each branch of a UNION ALL by itself, if the SELECT above it aggregates. That SELECT then
/// combines the partial aggregates, and the scans of the branches can compute these.
public final class UnionGroups {
    private static final String KEY = "__key_";
    private static final String PART = "__part_";

    private final QueryNode select;
    private final CutScope scope;
    private final List<Projection> branches;
    private final FromColumns columns;

    /// Over the columns of the union, with their fullest names.
    private final List<Expr> keys = new ArrayList<>();

    private final List<Expr> partials = new ArrayList<>();

    private UnionGroups(QueryNode select, CutScope scope, List<Projection> branches) {
        this.select = select;
        this.scope = scope;
        this.branches = branches;
        this.columns =
                FromColumns.of(select.from(), _ -> Optional.of(branches.getFirst().names()))
                        .orElseThrow();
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
                var copy = select.copy();
                new UnionGroups(copy, scope, branches).rewrite();
                // A name that is left could be neither that of a key nor an alias.
                unless(scope.typeAlone(copy).isPresent(), "DuckDB refuses it");
                // Parts of the tree that others hold stay in it.
                copy.node().properties().stream()
                        .filter(field -> !field.getKey().equals("cte_map"))
                        .forEach(field -> select.node().set(field.getKey(), field.getValue()));
                select.node().remove("where_clause");
            }
        } catch (OtherQueryException e) {
            // The branches send their rows.
        }
    }

    private void rewrite() {
        var types = types();
        var conditions = Trees.conjuncts(select).stream().map(this::overRows).toList();
        for (var item : select.items()) {
            unless(!item.has(Expr.Kind.STAR), "it selects columns by a star");
            item.nameAs(Trees.heading(item, scope.binder()));
        }
        checkAliases();
        addKeys();
        var aggregates =
                Trees.results(select).stream()
                        .flatMap(Trees::parts)
                        .filter(part -> Trees.isAggregate(part, scope.functions()))
                        .toList();
        var combined = aggregates.stream().map(this::combined).toList();
        Stream.concat(select.groups().stream(), Trees.results(select).stream())
                .filter(each -> !SelectNames.isAll(each.node()) && !isItemName(each))
                .forEach(this::nameKeys);
        for (int i = 0; i < aggregates.size(); i++) {
            aggregates.get(i).become(combined.get(i));
        }
        unless(!keys.isEmpty() || !partials.isEmpty(), "it reads nothing");
        select.node().remove("where_clause");
        var own = Projection.branches(select.from().query());
        for (int i = 0; i < own.size(); i++) {
            own.get(i).become(grouped(own.get(i), branches.get(i), types, conditions));
        }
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

    /// An expression that reads nothing but a row of the union, with the fullest names.
    private Expr overRows(Expr written) {
        return columns.qualify(written)
                .filter(value ->
                        Trees.parts(value).allMatch(part -> Trees.isPure(part, scope.functions())))
                .orElseThrow(() -> new OtherQueryException("it needs the rows of the union"));
    }

    /// Behind the groups, a name that is both may mean the column or the alias.
    private void checkAliases() {
        var later =
                Trees.results(select).stream()
                        .filter(each ->
                                select.items().stream().noneMatch(each::isAt) && !isItemName(each));
        boolean isClear =
                later.flatMap(Trees::parts)
                        .filter(name -> Trees.isName(name) && columns.has(name.path().getLast()))
                        .flatMap(name -> Trees.itemCalled(select, name).stream())
                        .allMatch(item ->
                                item.is(Expr.Kind.COLUMN_REF)
                                        && item.alias()
                                                .orElseThrow()
                                                .equalsIgnoreCase(item.path().getLast()));
        unless(isClear, "a name means two things");
    }

    private void addKeys() {
        if (select.isGroupedByAll()) {
            select.items().stream()
                    .filter(item -> !Trees.hasAggregate(item, scope.functions()))
                    .forEach(this::addKey);
        }
        for (var group : select.groups()) {
            int known = keys.size();
            boolean isColumn =
                    group.is(Expr.Kind.COLUMN_REF) && columns.find(group.path()).isPresent();
            addKey(
                    Trees.itemAt(select, group)
                            .or(() -> Trees.itemCalled(select, group).filter(_ -> !isColumn))
                            .orElse(group));
            // Without rows, a constant makes no group, but a branch without keys has one.
            unless(keys.size() > known, "a key is constant or repeated");
        }
    }

    private void addKey(Expr written) {
        var key = overRows(written);
        if (Trees.parts(key).anyMatch(Trees::isName) && !keys.contains(key)) {
            keys.add(key);
        }
    }

    /// Whether it is a key of ORDER BY or DISTINCT ON that names an item.
    private boolean isItemName(Expr key) {
        return select.modifiers().stream().anyMatch(key::isAt)
                && Trees.itemCalled(select, key).isPresent();
    }

    /// Puts the columns of the groups in the places of their expressions.
    private void nameKeys(Expr part) {
        if (Trees.isAggregate(part, scope.functions())) {
            return;
        }
        unless(
                !part.is(Expr.Kind.SUBQUERY)
                        && !part.is(Expr.Kind.LAMBDA)
                        && !part.is(Expr.Kind.POSITIONAL_REFERENCE),
                "it has names of its own");
        unless(
                !part.is(Expr.Kind.FUNCTION) || Trees.isPure(part, scope.functions()),
                "a macro may hide an aggregate");
        int place = columns.qualify(part).map(keys::indexOf).orElse(-1);
        if (place >= 0) {
            part.become(Expr.column(List.of(KEY + place)));
        } else if (Trees.isName(part)) {
            // Only an alias may stay, and it must not have been hidden by a column.
            unless(
                    !columns.has(part.path().getLast())
                            && Trees.itemCalled(select, part).isPresent(),
                    "a name is no key");
        } else {
            part.operands().forEach(this::nameKeys);
        }
    }

    /// What takes the place of an aggregate.
    private Expr combined(Expr call) {
        unless(
                !call.isOrdered()
                        && !call.node().has("export_state")
                        && call.arguments().size() <= 1,
                "an aggregate needs all rows");
        var whole = callOverRows(call);
        var type = type(whole);
        if (call.isDistinct()) {
            unless(
                    !call.node().has("filter") && call.arguments().size() == 1,
                    "an aggregate needs all rows");
            addKey(call.argument(0));
            var key = keys.indexOf(whole.argument(0));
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

    /// As [#overRows], for the operands of an aggregate.
    private Expr callOverRows(Expr call) {
        var copy = Trees.copy(call);
        copy.operands().forEach(operand -> operand.become(overRows(operand)));
        return copy;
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
        var items = Stream.concat(Trees.named(keys, KEY), Trees.named(partials, PART)).toList();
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
