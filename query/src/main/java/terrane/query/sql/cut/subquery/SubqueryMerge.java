package terrane.query.sql.cut.subquery;

import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Merges a SELECT with a subquery or view that only joins, filters and projects, also with
/// subqueries of its own. The groups or first rows of the SELECT can then be cut below these.
public final class SubqueryMerge {
    private final QueryNode select;
    private final RelationNode leaf;
    private final Projection inner;
    private final CutScope scope;

    private SubqueryMerge(QueryNode select, RelationNode leaf, Projection inner, CutScope scope) {
        this.select = select;
        this.leaf = leaf;
        this.inner = inner;
        this.scope = scope;
    }

    public static void apply(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        while (true) {
            var merged =
                    new MergeChoice(select, scans, scope)
                            .place()
                            .flatMap(place -> merged(select.copy(), place, scans, scope));
            if (merged.isEmpty()) {
                return;
            }
            // Its common table expressions must stay the same nodes.
            select.node().retain("cte_map");
            merged.get().node().remove("cte_map");
            select.node().setAll(merged.get().node());
        }
    }

    /// @param select a copy, which is changed
    private static Optional<QueryNode> merged(
            QueryNode select, int place, Map<String, TableScan> scans, CutScope scope) {
        var leaf = JoinTree.kept(select.from()).get(place);
        // No name within a subquery is replaced.
        Stream.of(select, leaf.query())
                .forEach(each ->
                        new SemiJoins(each, scans, scope.binder(), scope.ability()).rewrite());
        try {
            if (!leaf.isAt(select.from())) {
                FullNames.apply(select, Set.of(), scans, scope);
                removeUnreadSubqueries(leaf.query(), select);
                var taken =
                        FullNames.leaves(select.from()).stream()
                                .map(each -> TableReference.lower(each.name()))
                                .collect(Collectors.toSet());
                FullNames.apply(leaf.query(), taken, scans, scope);
            }
        } catch (OtherQueryException e) {
            return Optional.empty(); // its own SELECT is cut instead
        }
        return Projection.of(leaf.query(), scans, scope.binder())
                .flatMap(inner -> new SubqueryMerge(select, leaf, inner, scope).merge());
    }

    /// @param outer has neither stars nor USING
    private static void removeUnreadSubqueries(QueryNode inner, QueryNode outer) {
        var named =
                outer.node().findParents("column_names").stream()
                        .flatMap(name -> Expr.of(name).path().stream())
                        .map(TableReference::lower)
                        .collect(Collectors.toSet());
        var items = new ArrayList<>(inner.items());
        items.removeIf(item ->
                item.has(Kind.SUBQUERY)
                        && item.alias()
                                .filter(name -> !named.contains(TableReference.lower(name)))
                                .isPresent());
        inner.replaceItems(items);
    }

    private Optional<QueryNode> merge() {
        var items = new ArrayList<Expr>();
        for (var item : select.items()) {
            boolean isAll =
                    item.isPlainStar()
                            && !item.isColumnsStar()
                            && item.starExclusions().isEmpty()
                            && (item.starRelation().isEmpty() || isInner(item.starRelation()));
            if (isAll) {
                inner.names().forEach(name -> items.add(Expr.column(List.of(name))));
            } else {
                items.add(item);
            }
        }
        select.replaceItems(items);
        if (select.node().path("group_sets").size() > 1 && !keepsKeysApart()) {
            return Optional.empty();
        }
        var headings = items.stream().map(this::heading).toList();
        var expressions =
                Stream.concat(
                                FullNames.expressions(select).stream(),
                                select.from()
                                        .withParts()
                                        .flatMap(join -> join.conditions().stream()))
                        .toList();
        var values = new ArrayList<Expr>();
        for (var expression : expressions) {
            Trees.replaceNames(expression, this::value)
                    .filter(_ -> FullNames.isOpen(expression, scope))
                    .ifPresent(values::add);
        }
        var own = Trees.conjuncts(inner.select());
        var conditions = own.stream().flatMap(each -> qualified(each).stream()).toList();
        if (values.size() < expressions.size() || conditions.size() < own.size()) {
            return Optional.empty();
        }
        for (int i = 0; i < values.size(); i++) {
            expressions.get(i).become(values.get(i));
        }
        for (int i = 0; i < items.size(); i++) {
            if (!Trees.heading(items.get(i), scope.binder()).equals(headings.get(i))) {
                items.get(i).nameAs(headings.get(i));
            }
        }
        conditions.forEach(condition -> Trees.addCondition(select, condition));
        var from = inner.select().from().node();
        leaf.node().removeAll().setAll(from);
        return Optional.of(select);
    }

    /// As [FromColumns#qualify], but it may have subqueries that stand alone.
    private Optional<Expr> qualified(Expr own) {
        return Trees.replaceNames(
                        own,
                        name -> inner.from().find(name.path()).map(FromColumns.Entry::reference))
                .filter(_ -> FullNames.isOpen(own, scope));
    }

    private Optional<Expr> valueAt(int place) {
        var value = inner.values().get(place);
        return value.has(Kind.SUBQUERY)
                ? qualified(value).filter(_ -> mayHaveSubquery(place))
                : inner.valueAt(place, scope);
    }

    /// Whether only WHERE and aggregates read a column. Elsewhere DuckDB may refuse a subquery.
    private boolean mayHaveSubquery(int place) {
        var conditions = select.from().withParts().flatMap(join -> join.conditions().stream());
        return Stream.of(Trees.results(select).stream(), select.groups().stream(), conditions)
                .flatMap(each -> each)
                .flatMap(this::namesBesideAggregates)
                .noneMatch(name -> place(name.path()).equals(Optional.of(place)));
    }

    /// Grouping sets make one key null and not another, and DuckDB knows a key by its text. So no
    /// two keys may be computed from one column.
    private boolean keepsKeysApart() {
        var taken = new HashSet<String>();
        return Stream.concat(Trees.results(select).stream(), select.groups().stream())
                .flatMap(this::namesBesideAggregates)
                .flatMap(name -> place(name.path()).stream())
                .distinct()
                .flatMap(place -> inner.valueAt(place, scope).stream())
                .flatMap(value ->
                        Trees.parts(value)
                                .filter(Trees::isName)
                                .map(name -> TableReference.lower(name.path().getLast()))
                                .distinct())
                .allMatch(taken::add);
    }

    private Stream<Expr> namesBesideAggregates(Expr part) {
        if (Trees.isAggregate(part, scope.functions())) {
            return Stream.empty();
        }
        return Trees.isName(part)
                ? Stream.of(part)
                : part.operands().stream().flatMap(this::namesBesideAggregates);
    }

    /// A column is headed as the subquery spells it.
    private String heading(Expr item) {
        String written = Trees.heading(item, scope.binder());
        return item.is(Kind.COLUMN_REF) && item.alias().isEmpty()
                ? place(item.path()).map(inner.names()::get).orElse(written)
                : written;
    }

    private boolean isInner(String relation) {
        return relation.equalsIgnoreCase(leaf.name());
    }

    private Optional<Integer> place(List<String> path) {
        boolean mayBeInner = path.size() == 1 || (path.size() == 2 && isInner(path.getFirst()));
        return inner.place(path.getLast()).filter(_ -> mayBeInner);
    }

    /// Whether a value has a bare name, such as the key of USING, that an item may get as its
    /// alias.
    private boolean mayBecomeAlias(Expr value, Expr name) {
        return !value.path().equals(List.of(name.path().getLast()))
                && Trees.parts(value)
                        .filter(part -> Trees.isName(part) && part.path().size() == 1)
                        .anyMatch(part -> inner.place(part.path().getFirst()).isPresent());
    }

    /// What a name of the SELECT becomes. The clause decides whether it means a column or an alias,
    /// so one that may be either must stay as it is.
    private Optional<Expr> value(Expr name) {
        if (!leaf.isAt(select.from())
                && name.path().size() == 2
                && !isInner(name.path().getFirst())) {
            return Optional.of(name);
        }
        var value = place(name.path()).flatMap(this::valueAt);
        if (!Trees.hasAlias(name, select)) {
            return value.filter(
                    each -> !Trees.hasAlias(each, select) && !mayBecomeAlias(each, name));
        }
        boolean isSame =
                place(name.path()).isEmpty()
                        ? !inner.from().has(name.path().getFirst())
                        : value.isPresent() && value.equals(inner.from().qualify(name));
        return Optional.of(name).filter(_ -> isSame);
    }
}
