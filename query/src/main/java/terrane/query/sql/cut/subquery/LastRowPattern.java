package terrane.query.sql.cut.subquery;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.LastRowPiece;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.analyze.TableReference;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Recognizes a SELECT that needs only the last row for each value of some tags, and what it can do
/// without if it gets no others.
public final class LastRowPattern {
    /// The types that `arg_max` returns as they are.
    private static final Set<ColumnType> KEPT_TYPES =
            Set.of(ColumnType.FLOAT64, ColumnType.INT64, ColumnType.INT32, ColumnType.STRING);

    private final QueryNode select;
    private final FlatRelation relation;
    private final CutScope scope;
    private final Set<Column> keys = new LinkedHashSet<>();
    private final List<Windows.Function> functions = new ArrayList<>(List.of(LastRowPiece.NUMBER));
    private final List<Runnable> changes = new ArrayList<>();

    /// @param keys at least one; the caller checks that they are tags
    public record Found(
            Set<Column> keys, List<Windows.Function> functions, List<Runnable> changes) {}

    /// Its methods throw [OtherQueryException] for another SELECT.
    public LastRowPattern(QueryNode select, FlatRelation relation, CutScope scope) {
        this.select = select;
        this.relation = relation;
        this.scope = scope;
    }

    /// @param window the only one, of which the statement keeps only the number 1
    public Found numbered(Expr window) {
        check(
                window.function().equals("row_number")
                        && !Trees.isAggregating(select, scope.functions()));
        window.node().path("partitions").forEach(key -> keys.add(column(Expr.of(key))));
        checkNewestFirst(window.node().path("orders"), UnaryOperator.identity());
        changes.add(() -> window.become(Expr.ofInteger(1).cast("BIGINT")));
        return found(window::isAt);
    }

    /// For `DISTINCT`, `DISTINCT ON` and aggregates.
    public Found grouped() {
        check(!select.node().has("qualify"));
        if (Trees.isAggregating(select, scope.functions())) {
            return aggregated();
        }
        var distinct = Trees.modifier(select, "DISTINCT_MODIFIER");
        check(distinct.isPresent());
        if (distinct.orElseThrow().has("distinct_on_targets")) {
            distinct.orElseThrow()
                    .path("distinct_on_targets")
                    .forEach(key -> keys.add(column(named(Expr.of(key)))));
            check(select.isOrdered());
            checkNewestFirst(
                    Trees.modifier(select, "ORDER_MODIFIER").orElseThrow().path("orders"),
                    this::named);
        } else {
            // It lists the values that meet a condition of DuckDB, and would wait for that list.
            check(!relation.name().equals(FlatRelation.OWN));
            select.items().forEach(item -> keys.add(column(item)));
        }
        changes.add(() -> Trees.removeDistinct(select));
        return found(_ -> false);
    }

    private Found aggregated() {
        check(Trees.hasPlainGroups(select));
        for (var key : select.groups()) {
            keys.add(column(Trees.itemAt(select, key).orElse(key)));
        }
        for (var item : select.items()) {
            check(!item.has(Expr.Kind.STAR));
            if (select.isGroupedByAll() && !isAggregate(item)) {
                keys.add(column(item));
            } else if (item.alias().isEmpty() && Trees.hasAggregate(item, scope.functions())) {
                String heading = scope.binder().heading(item);
                changes.add(() -> item.nameAs(heading));
            }
        }
        var calls = parts().filter(this::isAggregate).toList();
        check(
                calls.stream()
                        .noneMatch(call ->
                                call.hasNamedArgument()
                                        || call.node().has("filter")
                                        || call.node().has("export_state")));
        if (calls.stream().anyMatch(Expr::isDistinct)) {
            countOnce(calls);
        } else {
            takeLastValues(calls);
        }
        return found(this::isAggregate);
    }

    /// With one row for each group and value of a tag, these need no DISTINCT.
    private void countOnce(List<Expr> calls) {
        check(
                calls.stream()
                        .allMatch(call ->
                                call.isDistinct()
                                        && call.function().equals("count")
                                        && call.arguments().size() == 1));
        var counted = calls.stream().map(call -> column(call.argument(0))).distinct().toList();
        check(counted.size() == 1);
        keys.add(counted.getFirst());
        calls.forEach(call -> changes.add(() -> call.become(call.withoutDistinct())));
    }

    private void takeLastValues(List<Expr> calls) {
        for (var call : calls) {
            var value = takesLast(call) ? Trees.copy(call.argument(0)) : lastPresent(call);
            changes.add(() -> call.become(value));
        }
        select.items().forEach(this::checkAlias);
        changes.add(() -> Trees.removeGroups(select));
    }

    /// Whether it is its first argument in the last row. A constant would be a position in ORDER
    /// BY.
    private boolean takesLast(Expr call) {
        var orders = call.node().path("order_bys").path("orders");
        boolean isByTime =
                !orders.isEmpty()
                        && orders.valueStream()
                                .allMatch(order -> isTime(Expr.of(order.path("expression"))));
        boolean isLast =
                switch (call.function() + ":" + call.arguments().size()) {
                    case "max:1" -> isTime(call.argument(0));
                    case "arg_max_null:2" -> isTime(call.argument(1)) && orders.isEmpty();
                    case "last:1" -> isByTime && !Trees.isDescending(orders.path(0));
                    case "first:1" -> isByTime && Trees.isDescending(orders.path(0));
                    default -> false;
                };
        // DuckDB gives an aggregate of foreign names alone to the query around it.
        return isLast && !relation.storedIn(relation.resolve(call.argument(0), select)).isEmpty();
    }

    /// For `arg_max` of a field, which skips nulls.
    private Expr lastPresent(Expr call) {
        check(
                call.function().matches("arg_max|argmax|max_by")
                        && call.arguments().size() == 2
                        && isTime(call.argument(1))
                        && !call.isOrdered());
        var field = column(call.argument(0));
        check(field.semantic() == Column.Semantic.FIELD && KEPT_TYPES.contains(field.type()));
        functions.add(LastRowPiece.lastPresent(field.id(), field.type()));
        return Expr.column(List.of(Windows.columnName(functions.size() - 1)));
    }

    /// Without groups, a name that is both an alias and a column may mean the other of the two. Not
    /// so in the aggregate of an item, or as a whole key of ORDER BY.
    private void checkAlias(Expr item) {
        String alias = item.alias().orElse("");
        var column = relation.columns().get(TableReference.lower(alias));
        var value = isAggregate(item) && takesLast(item) ? item.argument(0) : item;
        if (column == null || column.unnamed().equals(relation.resolve(value, select).unnamed())) {
            return;
        }
        var clear =
                Stream.concat(
                                select.items().stream()
                                        .flatMap(Trees::parts)
                                        .filter(this::isAggregate)
                                        .flatMap(Trees::parts),
                                select.modifiers().stream())
                        .toList();
        check(
                parts().filter(part ->
                                Trees.isName(part)
                                        && part.path().getFirst().equalsIgnoreCase(alias))
                        .allMatch(name -> clear.stream().anyMatch(name::isAt)));
    }

    private void checkNewestFirst(JsonNode orders, UnaryOperator<Expr> meaning) {
        Function<JsonNode, Expr> value = order -> meaning.apply(Expr.of(order.path("expression")));
        var others =
                orders.valueStream()
                        .filter(order -> !keys.contains(column(value.apply(order))))
                        .toList();
        check(
                others.size() == 1
                        && Trees.isDescending(others.getFirst())
                        && isTime(value.apply(others.getFirst())));
    }

    /// @param isKnown for the parts that need not be pure
    private Found found(java.util.function.Predicate<Expr> isKnown) {
        check(
                !keys.isEmpty()
                        && parts().allMatch(part ->
                                isKnown.test(part)
                                        || part.isPlainStar()
                                        || Trees.isPure(part, scope.functions())));
        return new Found(keys, functions, changes);
    }

    private Stream<Expr> parts() {
        return Trees.results(select).stream().flatMap(Trees::parts);
    }

    /// In ORDER BY and DISTINCT ON, an alias hides a column.
    private Expr named(Expr written) {
        return Trees.itemAt(select, written)
                .or(() -> Trees.itemCalled(select, written))
                .orElse(written);
    }

    private Column column(Expr written) {
        var column = relation.stored(relation.resolve(written, select));
        check(column.isPresent());
        return column.orElseThrow();
    }

    private boolean isTime(Expr written) {
        return column(written).semantic() == Column.Semantic.TIMESTAMP;
    }

    private boolean isAggregate(Expr part) {
        return Trees.isAggregate(part, scope.functions());
    }

    private static void check(boolean holds) {
        unless(holds, "it needs more than last rows");
    }
}
