package terrane.query.sql.cut.subquery;

import terrane.query.plan.TableScan;
import terrane.query.result.QueryResult.ResultColumn;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.FromColumns;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.Projection;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.Nulls;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Moves the conditions of a SELECT into its subqueries and views: below their joins, groups,
/// windows and unions, where a scan can test them.
public final class InnerConditions {
    private final QueryNode select;
    private final Map<String, TableScan> scans;
    private final CutScope scope;

    public InnerConditions(QueryNode select, Map<String, TableScan> scans, CutScope scope) {
        this.select = select;
        this.scans = scans;
        this.scope = scope;
    }

    /// A [FlatRelation] is seen through anyway.
    public void move() {
        if (select.node().has("sample") || Trees.conjuncts(select).isEmpty()) {
            return;
        }
        for (var leaf : JoinTree.kept(select.from())) {
            if (FlatRelation.of(leaf, scans, scope.binder()).isEmpty()) {
                var branches = branches(leaf);
                Trees.conjuncts(select).forEach(condition -> move(condition, leaf, branches));
            }
        }
    }

    /// @return none unless all columns of a subquery are known
    public List<Projection> branches(RelationNode leaf) {
        if (leaf.kind() != RelationNode.Kind.SUBQUERY
                || leaf.node().has("sample")
                || !leaf.columnNames().isEmpty()) {
            return List.of();
        }
        var selects = Projection.branches(leaf.query());
        var all =
                selects.stream()
                        .flatMap(each -> Projection.of(each, scans, scope.binder()).stream())
                        .toList();
        boolean areAlike = all.stream().map(each -> each.names().size()).distinct().count() == 1;
        return all.size() == selects.size() && areAlike ? all : List.of();
    }

    private void move(Expr condition, RelationNode leaf, List<Projection> branches) {
        // Each branch would compute a subquery anew.
        if (branches.isEmpty()
                || (branches.size() > 1 && condition.has(Kind.SUBQUERY))
                || Trees.parts(condition).noneMatch(Trees::isName)) {
            return;
        }
        var moved = new ArrayList<Expr>();
        for (var branch : branches) {
            // Where a branch lacks a column, it has NULL, with which a scan does not compute.
            below(condition, leaf, branch, branches)
                    .map(each ->
                            new Nulls(_ -> false).fails(each)
                                    ? scope.binder().parse("false")
                                    : each)
                    .ifPresent(moved::add);
        }
        if (moved.size() == branches.size() && Trees.parts(condition).allMatch(scope::isPure)) {
            for (int i = 0; i < moved.size(); i++) {
                Trees.addCondition(branches.get(i).select(), moved.get(i));
            }
            condition.become(scope.binder().parse("true"));
        }
    }

    /// An expression over a subquery as one over the FROM clause of a branch.
    ///
    /// @return empty unless rows with another value there have no effect on those with this one
    public Optional<Expr> below(
            Expr expression, RelationNode leaf, Projection branch, List<Projection> branches) {
        return Trees.replaceNames(
                expression,
                name ->
                        place(name.path(), leaf, branches.getFirst())
                                .flatMap(place -> value(place, leaf, branch, branches)));
    }

    /// A union casts the values of its branches, and may tell these apart by a constant.
    private Optional<Expr> value(
            int place, RelationNode leaf, Projection branch, List<Projection> branches) {
        var column = branch.valueAt(place, scope).filter(value -> dividesRows(value, branch));
        if (branches.size() == 1) {
            return column;
        }
        var own = Optional.of(branch.values().get(place));
        var constant = own.filter(value -> isConstant(value) && needsRows(branch.select()));
        return commonType(place, leaf, branches)
                .flatMap(type ->
                        column.filter(_ -> ownType(place, branch).equals(Optional.of(type)))
                                .or(() ->
                                        column.or(() -> constant.map(Trees::copy))
                                                .filter(_ -> CutScope.isPlain(type))
                                                .map(value -> scope.cast(value, type))));
    }

    private boolean isConstant(Expr value) {
        return !value.has(Kind.COLUMN_REF) && Trees.isStable(value, scope.functions());
    }

    /// Whether a SELECT has no row if its WHERE keeps none, and a condition there comes as early as
    /// one around it.
    private boolean needsRows(QueryNode query) {
        return !Trees.isAggregating(query, scope.functions()) && takesConditions(query);
    }

    private Optional<Integer> place(List<String> name, RelationNode leaf, Projection first) {
        boolean mayBeOwn =
                name.size() == 1
                        ? !JoinTree.mayBeKeyOfOthers(name, leaf, select.from())
                        : name.size() == 2 && name.getFirst().equalsIgnoreCase(leaf.name());
        return first.place(name.getLast()).filter(_ -> mayBeOwn);
    }

    /// That of a union's column. With three types, a union within it could cast a value twice.
    private Optional<String> commonType(int place, RelationNode leaf, List<Projection> branches) {
        var columns = scope.columnsAlone(QueryNode.allOf(leaf));
        if (columns.size() <= place || scope.hasCollation(leaf.query())) {
            return Optional.empty();
        }
        var common = Optional.of(columns.get(place).type());
        var others =
                branches.stream()
                        .filter(branch -> !branch.values().get(place).isNull())
                        .map(branch -> ownType(place, branch))
                        .filter(type -> !type.equals(common))
                        .distinct()
                        .toList();
        return common.filter(
                _ -> others.size() < 2 && others.stream().allMatch(Optional::isPresent));
    }

    private Optional<String> ownType(int place, Projection branch) {
        return scope.columnsAlone(branch.select()).stream()
                .skip(place)
                .findFirst()
                .map(ResultColumn::type);
    }

    /// Whether a SELECT keeps rows with different values apart. A selected value that is no
    /// aggregate is the same in a group.
    private boolean dividesRows(Expr value, Projection branch) {
        var query = branch.select();
        boolean hasOneGrouping =
                !Trees.isAggregating(query, scope.functions())
                        || query.isGroupedByAll()
                        || (!query.groups().isEmpty()
                                && query.node().path("group_sets").size() == 1);
        var windows =
                Trees.results(query).stream()
                        .flatMap(Trees::parts)
                        .filter(part -> part.is(Kind.WINDOW))
                        .map(window ->
                                window.node()
                                        .path("partitions")
                                        .valueStream()
                                        .map(Expr::of)
                                        .toList());
        var distinctOn =
                Trees.modifier(query, "DISTINCT_MODIFIER").stream()
                        .filter(modifier -> modifier.has("distinct_on_targets"))
                        .map(modifier ->
                                modifier.path("distinct_on_targets")
                                        .valueStream()
                                        .map(Expr::of)
                                        .toList())
                        .map(keys ->
                                keys.stream().filter(key -> !Trees.hasAlias(key, query)).toList());
        return hasOneGrouping
                && takesConditions(query)
                && Stream.concat(windows, distinctOn)
                        .allMatch(keys -> isOfKeys(value, keys, branch.from()));
    }

    /// A collation joins different texts.
    private boolean takesConditions(QueryNode query) {
        return !scope.hasCollation(query)
                && !query.node().has("sample")
                && query.node()
                        .path("modifiers")
                        .valueStream()
                        .map(modifier -> modifier.path("type").asString(""))
                        .allMatch(type -> type.matches("(ORDER|DISTINCT)_MODIFIER"));
    }

    private static boolean isOfKeys(Expr value, List<Expr> keys, FromColumns from) {
        return keys.stream().flatMap(key -> from.qualify(key).stream()).anyMatch(value::equals);
    }
}
