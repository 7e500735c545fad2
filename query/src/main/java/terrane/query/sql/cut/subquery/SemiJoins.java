package terrane.query.sql.cut.subquery;

import terrane.core.table.Column;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.cut.join.JoinFilter;
import terrane.query.sql.cut.relation.Comparison;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.JoinTree;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Turns conditions with a subquery that uses columns of its SELECT into joins with a subquery that
/// does not. Both tables can then have groups and [JoinFilter]s.
///
/// | condition of WHERE | is joined with |
/// | --- | --- |
/// | `[NOT] EXISTS (SELECT …)` | the distinct values that the subquery compares, or their extreme |
/// | `x > (SELECT max(y) … WHERE tag = outer.tag)` | that aggregate for each value of the tag |
///
/// Arithmetic may stand around the aggregates, and around the subquery.
public final class SemiJoins {
    /// They are null without rows, which meets no comparison.
    private static final Pattern AGGREGATES =
            Pattern.compile(
                    "min|max|avg|mean|sum|median|mad|variance|stddev|(var|stddev)_(pop|samp)"
                            + "|(approx_)?quantile(_cont|_disc)?|arg_(min|max)(_null)?|first|last");

    /// They are null if an operand is.
    private static final Set<String> ARITHMETIC = Set.of("+", "-", "*", "/", "//", "abs", "round");

    private final QueryNode select;
    private final Map<String, TableScan> scans;
    private final Binder binder;
    private final ScanAbility ability;

    /// A subquery of one table.
    ///
    /// @param own the conditions that name only this table
    /// @param correlated the others
    private record Inner(
            QueryNode query, FlatRelation table, List<Expr> own, List<Expr> correlated) {}

    public SemiJoins(
            QueryNode select, Map<String, TableScan> scans, Binder binder, ScanAbility ability) {
        this.ability = ability;
        this.select = select;
        this.scans = scans;
        this.binder = binder;
    }

    /// Whether a statement may have a condition for [#withExtremes].
    public static boolean hasExists(QueryNode statement) {
        return statement.node().findValuesAsString("subquery_type").contains("EXISTS");
    }

    /// For a statement that DuckDB runs alone. It would join each row with all greater ones before
    /// it asks whether any exists.
    ///
    /// @param statement is not changed
    /// @return empty if no extreme takes the place of a subquery
    public static Optional<QueryNode> withExtremes(
            QueryNode statement, Map<String, TableScan> scans, Binder binder) {
        var root = statement.copy();
        var queries = QueryNode.within(root.node());
        queries.forEach(query -> Trees.keepHeadings(query, Kind.SUBQUERY, binder));
        boolean isChanged = false;
        for (var query : queries.reversed()) {
            if (query.kind() == QueryNode.Kind.SELECT_NODE) {
                isChanged |= new SemiJoins(query, scans, binder, ScanAbility.BASIC).rewrite(true);
            }
        }
        return isChanged ? Optional.of(root) : Optional.empty();
    }

    public void rewrite() {
        var _ = rewrite(false);
    }

    /// A sample would be taken behind these joins, instead of before the conditions.
    ///
    /// @return whether the SELECT has changed
    private boolean rewrite(boolean needsExtreme) {
        if (select.node().has("sample") || select.from().kind() == RelationNode.Kind.EMPTY) {
            return false;
        }
        boolean isChanged = false;
        for (var condition : Trees.conjuncts(select)) {
            boolean isNegated = condition.isForm("OPERATOR_NOT");
            var test = isNegated ? condition.operands().getFirst() : condition;
            boolean isJoined =
                    test.node().path("subquery_type").asString("").equals("EXISTS")
                            ? joinExisting(
                                    test.subquery(), isNegated ? "ANTI" : "SEMI", needsExtreme)
                            : !needsExtreme && joinAggregate(condition);
            if (isJoined) {
                condition.become(binder.parse("true"));
                isChanged = true;
            }
        }
        return isChanged;
    }

    private boolean joinExisting(QueryNode subquery, String type, boolean needsExtreme) {
        var inner = inner(subquery).filter(_ -> FlatRelation.isPlain(subquery, binder.functions()));
        if (inner.isEmpty()) {
            return false;
        }
        var keys = new ArrayList<Expr>();
        var conditions = onKeys(inner.get(), keys);
        if (keys.isEmpty()) {
            return false;
        }
        boolean hasExtreme = takeExtreme(inner.get(), conditions, keys);
        if (needsExtreme && !hasExtreme) {
            return false;
        }
        var values = Trees.select(keys, subquery.from(), inner.get().own());
        if (hasExtreme) {
            values.node().put("aggregate_handling", "FORCE_AGGREGATES"); // GROUP BY ALL
        }
        boolean keepsRows = ability == ScanAbility.UNGROUPED && hasTime(keys, inner.get().table());
        join(type, hasExtreme || keepsRows ? values : Trees.distinct(values), conditions);
        return true;
    }

    private static boolean hasTime(List<Expr> keys, FlatRelation table) {
        var time = Optional.of(table.scan().table().schema().timeIndex());
        return keys.stream()
                .anyMatch(key -> table.resolveColumns(key).flatMap(table::stored).equals(time));
    }

    /// If one column of numbers or times is in an inequality and all others are in equalities, its
    /// greatest or least value decides.
    ///
    /// @param keys that item is changed
    private boolean takeExtreme(Inner inner, List<Expr> conditions, List<Expr> keys) {
        var others = conditions.stream().filter(each -> !each.isForm("COMPARE_EQUAL")).toList();
        if (others.size() != 1 || !others.getFirst().is(Kind.COMPARISON)) {
            return false;
        }
        var named = Trees.parts(others.getFirst()).filter(this::isKey).toList();
        var comparison =
                Comparison.within(others.getFirst()).stream()
                        .filter(each -> named.size() == 1 && each.subject().isAt(named.getFirst()))
                        .findFirst();
        for (var key : keys) {
            var type = inner.table().storedAt(key).map(column -> SqlType.of(column.type()));
            if (comparison.isPresent()
                    && key.alias().orElseThrow().equals(named.getFirst().path().getLast())
                    && type.filter(SemiJoins::isOrderedAlike).isPresent()) {
                var extreme =
                        Expr.call(comparison.get().isLower() ? "max" : "min", Trees.copy(key));
                extreme.nameAs(key.alias().orElseThrow());
                keys.set(keys.indexOf(key), extreme);
                return true;
            }
        }
        return false;
    }

    /// Whether its values have one order in each type in which they may be compared.
    private static boolean isOrderedAlike(SqlType type) {
        return type.isTimestamp() || type.isInteger() || type.isFractional();
    }

    private boolean isKey(Expr part) {
        return part.is(Kind.COLUMN_REF) && part.path().getFirst().equals(nextName());
    }

    private boolean joinAggregate(Expr condition) {
        if (Comparison.within(condition).isEmpty() || !condition.is(Kind.COMPARISON)) {
            return false;
        }
        var compared = Trees.copy(condition);
        var subqueries = Trees.parts(compared).filter(part -> part.is(Kind.SUBQUERY)).toList();
        var scalar =
                compared.operands().stream()
                        .flatMap(SemiJoins::decisive)
                        .filter(part -> subqueries.size() == 1 && part.isScalarSubquery())
                        .findFirst();
        var inner =
                scalar.flatMap(side -> inner(side.subquery()))
                        .filter(this::isNullWithoutRows)
                        .filter(found ->
                                found.correlated().stream()
                                        .allMatch(each -> isEqualKey(each, found.table())));
        if (inner.isEmpty()) {
            return false;
        }
        var query = inner.get().query();
        var items = new ArrayList<Expr>();
        var conditions = new ArrayList<>(onKeys(inner.get(), items));
        var value = Trees.copy(query.items().getFirst());
        for (var aggregate : Trees.parts(value).filter(this::isAggregate).toList()) {
            aggregate.become(key(aggregate, items));
        }
        scalar.orElseThrow().become(value);
        if (!canMove(compared)) {
            return false;
        }
        conditions.add(compared);
        var grouped = Trees.select(items, query.from(), inner.get().own());
        grouped.node().put("aggregate_handling", "FORCE_AGGREGATES"); // GROUP BY ALL
        join("SEMI", grouped, conditions);
        return true;
    }

    /// @return empty unless it uses a column of a query around it, and only in WHERE
    private Optional<Inner> inner(QueryNode query) {
        boolean isSimple =
                query.kind() == QueryNode.Kind.SELECT_NODE
                        && query.commonTables().isEmpty()
                        && !query.hasGroups()
                        && Stream.of("modifiers", "qualify", "sample", "having")
                                .noneMatch(query.node()::has);
        var table =
                Optional.of(query)
                        .filter(_ -> isSimple)
                        .flatMap(_ -> FlatRelation.of(query.from(), scans, binder))
                        .filter(FlatRelation::isClosed);
        if (table.isEmpty()) {
            return Optional.empty();
        }
        var inner = new Inner(query, table.get(), new ArrayList<>(), new ArrayList<>());
        for (var condition : Trees.conjuncts(query)) {
            var resolved = table.get().resolveColumns(condition);
            if (resolved.isEmpty()
                    || !canMove(resolved.get())
                    || Trees.hasAlias(resolved.get(), query)) {
                return Optional.empty();
            }
            (table.get().hasForeignName(resolved.get()) ? inner.correlated() : inner.own())
                    .add(condition);
        }
        return Optional.of(inner).filter(_ -> !inner.correlated().isEmpty());
    }

    /// Whether an expression means the same in the condition of a join.
    private boolean canMove(Expr expression) {
        return Trees.parts(expression).allMatch(part -> Trees.isPure(part, binder.functions()))
                && !expression.has(Kind.LAMBDA)
                && !Trees.hasAlias(expression, select);
    }

    /// The parts of an expression that make it null if they are.
    private static Stream<Expr> decisive(Expr expression) {
        boolean isStrict =
                expression.is(Kind.CAST)
                        || (expression.is(Kind.FUNCTION)
                                && ARITHMETIC.contains(expression.function()));
        return isStrict
                ? expression.operands().stream().flatMap(SemiJoins::decisive)
                : Stream.of(expression);
    }

    private boolean isAggregate(Expr part) {
        return Trees.isAggregate(part, binder.functions());
    }

    /// An aggregate of other columns would belong to the query around it.
    private boolean isNullWithoutRows(Inner inner) {
        var item = inner.query().items().getFirst();
        return inner.query().items().size() == 1
                && decisive(item).allMatch(part -> isAggregate(part) || part.is(Kind.CONSTANT))
                && decisive(item).anyMatch(part -> AGGREGATES.matcher(part.function()).matches())
                && decisive(item)
                        .flatMap(part -> part.operands().stream())
                        .allMatch(each -> Trees.isStable(each, binder.functions()))
                && inner.table()
                        .resolveColumns(item)
                        .filter(each -> !inner.table().hasForeignName(each))
                        .isPresent();
    }

    /// Whether a column of the table equals one of the SELECT. With another type, one value could
    /// equal those of several groups.
    private boolean isEqualKey(Expr condition, FlatRelation table) {
        return condition.isForm("COMPARE_EQUAL")
                && Comparison.within(condition).stream()
                        .anyMatch(each -> isEqualKey(each.subject(), each.value(), table));
    }

    private boolean isEqualKey(Expr own, Expr other, FlatRelation table) {
        var type = table.storedAt(own).map(Column::type);
        return own.is(Kind.COLUMN_REF)
                && type.isPresent()
                && table.storedAt(other).isEmpty()
                && JoinTree.kept(select.from()).stream()
                        .flatMap(leaf -> FlatRelation.within(select, leaf, scans, binder).stream())
                        .anyMatch(outer -> outer.storedAt(other).map(Column::type).equals(type));
    }

    /// The correlated conditions, with keys of the joined subquery for the table's columns.
    ///
    /// @param keys gets the items of that subquery
    private List<Expr> onKeys(Inner inner, List<Expr> keys) {
        var conditions = inner.correlated().stream().map(Trees::copy).toList();
        // Two bounds of one column make a band.
        var bounded = new HashMap<Expr, Expr>();
        for (var condition : conditions) {
            for (var part : Trees.parts(condition).filter(Trees::isName).toList()) {
                var column = inner.table().column(part);
                if (column.isPresent()) {
                    part.become(
                            condition.isForm("COMPARE_EQUAL")
                                    ? key(part, keys)
                                    : Trees.copy(
                                            bounded.computeIfAbsent(
                                                    column.get(), _ -> key(part, keys))));
                }
            }
        }
        return conditions;
    }

    /// Adds an item, and returns its name.
    private Expr key(Expr value, List<Expr> items) {
        var item = Trees.copy(value);
        String name = "__key_" + items.size();
        item.nameAs(name);
        items.add(item);
        return Expr.column(List.of(nextName(), name));
    }

    private String nextName() {
        return "__semi_" + select.from().withParts().count();
    }

    private void join(String type, QueryNode subquery, List<Expr> conditions) {
        var join = RelationNode.product(select.from(), RelationNode.subquery(subquery, nextName()));
        join.node().put("join_type", type).put("ref_type", "REGULAR");
        join.joinOn(Expr.of(SqlNodes.and(conditions.stream().map(Expr::node).toList())));
        select.node().set("from_table", join.node());
    }
}
