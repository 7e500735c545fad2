package terrane.query.sql.cut.subquery;

import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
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
import java.util.stream.Stream;

/// Merges a SELECT with the one subquery or view that it reads, if that only filters and projects a
/// join. The groups or first rows of the SELECT can then be cut below the join.
public final class SubqueryMerge {
    private final QueryNode select;
    private final Projection inner;
    private final CutScope scope;

    private SubqueryMerge(QueryNode select, Projection inner, CutScope scope) {
        this.select = select;
        this.inner = inner;
        this.scope = scope;
    }

    public static void apply(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        while (mayGain(select, scans, scope)) {
            var merged =
                    Projection.of(select.from().query(), scans, scope.binder())
                            .flatMap(inner ->
                                    new SubqueryMerge(select.copy(), inner, scope).merge());
            if (merged.isEmpty()) {
                return;
            }
            // Its common table expressions must stay the same nodes.
            select.node().retain("cte_map");
            merged.get().node().remove("cte_map");
            select.node().setAll(merged.get().node());
        }
    }

    private static boolean mayGain(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        var from = select.from();
        return from.kind() == RelationNode.Kind.SUBQUERY
                && from.columnNames().isEmpty()
                && !from.node().has("sample")
                && !select.node().has("sample")
                && FlatRelation.isPlain(from.query(), scope.functions())
                && hasJoin(from.query(), scope)
                && Projection.names(from, scans, scope.binder()).isPresent();
    }

    private static boolean hasJoin(QueryNode plain, CutScope scope) {
        var from = plain.from();
        return from.kind() == RelationNode.Kind.JOIN
                || (from.kind() == RelationNode.Kind.SUBQUERY
                        && FlatRelation.isPlain(from.query(), scope.functions())
                        && hasJoin(from.query(), scope));
    }

    /// Changes the SELECT, which is a copy.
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
                Stream.of(Trees.results(select), select.groups(), Trees.conjuncts(select))
                        .flatMap(List::stream)
                        .toList();
        var values = new ArrayList<Expr>();
        for (var expression : expressions) {
            boolean isOpen =
                    Stream.of(Kind.SUBQUERY, Kind.STAR, Kind.POSITIONAL_REFERENCE)
                            .noneMatch(expression::has);
            Trees.replaceNames(expression, this::value).filter(_ -> isOpen).ifPresent(values::add);
        }
        var own = Trees.conjuncts(inner.select());
        var conditions = own.stream().flatMap(each -> inner.from().qualify(each).stream()).toList();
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
        select.node().set("from_table", inner.select().from().node());
        return Optional.of(select);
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
        return relation.equalsIgnoreCase(select.from().name());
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
        var value = place(name.path()).flatMap(place -> inner.valueAt(place, scope));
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
