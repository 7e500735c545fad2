package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.WindowBuckets.Kept;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.SelectNames;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Recognizes a SELECT that needs one row for each value of some tags and each bucket of time, and
/// what it can do without if the scan has complete buckets.
final class BucketPattern {
    private final QueryNode select;
    private final FlatRelation relation;
    private final CutScope scope;
    private final WindowCalls functions;
    private final List<Expr> keys = new ArrayList<>();
    private final List<Runnable> changes = new ArrayList<>();

    /// @param keys resolved; the caller checks that the scan can take them
    record Found(List<Expr> keys, Kept kept, List<Runnable> changes) {}

    /// A call of `count(DISTINCT …)`. A `CASE` with one value is the same as a `FILTER`.
    private record Count(Expr call, Expr value, Optional<Expr> condition) {
        static Count of(Expr call) {
            check(
                    call.function().equals("count")
                            && call.arguments().size() == 1
                            && !call.hasNamedArgument());
            var filter = call.node().optional("filter").map(Expr::of);
            var value = call.argument(0);
            var cases = value.node().path("case_checks");
            return filter.isEmpty()
                            && cases.size() == 1
                            && Expr.of(value.node().path("else_expr")).isNull()
                    ? new Count(
                            call,
                            Expr.of(cases.path(0).path("then_expr")),
                            Optional.of(Expr.of(cases.path(0).path("when_expr"))))
                    : new Count(call, value, filter);
        }
    }

    /// Its methods throw [OtherQueryException] for another SELECT.
    ///
    /// @param functions gets those that the scan must compute
    BucketPattern(QueryNode select, FlatRelation relation, CutScope scope, WindowCalls functions) {
        this.select = select;
        this.relation = relation;
        this.scope = scope;
        this.functions = functions;
    }

    /// @param window the only one, of which the statement keeps only the number 1
    Found numbered(Expr window) {
        if (Trees.isAggregating(select, scope.functions())) {
            return grouped();
        }
        var call = resolve(window);
        var order = new WindowFrames(call, relation, scope.binder());
        check(window.function().equals("row_number") && order.isOrdered() && order.followsTime());
        call.node().path("partitions").forEach(key -> keys.add(Expr.of(key)));
        changes.add(() -> window.become(Expr.ofInteger(1).cast("BIGINT")));
        return found(order.isDescending() ? Kept.LAST : Kept.FIRST);
    }

    /// For `DISTINCT` and aggregates.
    Found grouped() {
        check(
                !select.node().has("qualify")
                        && select.items().stream().noneMatch(item -> item.has(Expr.Kind.STAR)));
        if (!Trees.isAggregating(select, scope.functions())) {
            return distinct();
        }
        check(Trees.hasPlainGroups(select));
        select.groups().forEach(key -> keys.add(resolve(Trees.itemAt(select, key).orElse(key))));
        for (var item : select.items()) {
            if (Trees.hasAggregate(item, scope.functions())) {
                keepHeading(item);
            } else if (select.isGroupedByAll()) {
                keys.add(resolve(item));
            }
        }
        var calls = parts().filter(this::isAggregate).toList();
        return calls.stream().anyMatch(Expr::isDistinct) ? countOnce(calls) : ungroup(calls);
    }

    private void keepHeading(Expr item) {
        // DuckDB would group by the columns beside the aggregates too.
        check(!select.isGroupedByAll() || looseNames(item).findAny().isEmpty());
        if (item.alias().isEmpty()) {
            String heading = scope.binder().heading(item);
            changes.add(() -> item.nameAs(heading));
        }
    }

    private Found distinct() {
        check(
                Trees.modifier(select, "DISTINCT_MODIFIER")
                        .filter(each -> !each.has("distinct_on_targets"))
                        .isPresent());
        check(parts().noneMatch(part -> part.is(Expr.Kind.WINDOW)));
        select.items().forEach(item -> keys.add(resolve(item)));
        changes.add(() -> Trees.removeDistinct(select));
        return found(Kept.FIRST);
    }

    /// The counted value becomes one more key, and only one row of each bucket counts.
    private Found countOnce(List<Expr> calls) {
        var counts = calls.stream().filter(Expr::isDistinct).map(Count::of).toList();
        var counted = counts.stream().map(count -> resolve(count.value())).distinct().toList();
        check(counted.size() == 1);
        keys.add(counted.getFirst());
        // A bucket is never null, and the scan would make it a key to see that.
        boolean isTime = new PartitionKeys(counted, relation, scope).spans().isPresent();
        boolean needsAllRows =
                counts.size() < calls.size()
                        || counts.stream().anyMatch(count -> count.condition().isPresent());
        for (var count : counts) {
            var plain = Expr.call("count", isTime ? Expr.ofInteger(1) : Trees.copy(count.value()));
            if (needsAllRows) {
                plain.node()
                        .set(
                                "filter",
                                functions.isFirst(count.condition().map(this::resolve)).node());
            }
            changes.add(() -> count.call().become(plain));
        }
        return found(needsAllRows ? Kept.ALL : Kept.FIRST);
    }

    private Found ungroup(List<Expr> calls) {
        check(Trees.results(select).stream().noneMatch(this::hasUnclearName));
        for (var call : calls) {
            var value = functions.cutAggregate(resolve(call));
            changes.add(() -> call.become(value));
        }
        changes.add(() -> Trees.removeGroups(select));
        return found(Kept.FIRST);
    }

    /// Without groups, a name that is both an alias and a column may mean the other of the two. Not
    /// so in an item that is a key, or as a whole key of ORDER BY.
    private boolean hasUnclearName(Expr result) {
        boolean isClear =
                select.items().stream().anyMatch(result::isAt)
                        ? keys.contains(resolve(result))
                        : Trees.isName(result)
                                && select.modifiers().stream().anyMatch(result::isAt);
        return !isClear
                && looseNames(result)
                        .anyMatch(name ->
                                relation.column(name).isPresent()
                                        && Trees.itemCalled(select, name)
                                                .filter(item ->
                                                        !resolve(item).equals(resolve(name)))
                                                .isPresent());
    }

    /// The names outside of aggregates.
    private Stream<Expr> looseNames(Expr part) {
        if (part.is(Expr.Kind.COLUMN_REF)) {
            return Stream.of(part);
        }
        return isAggregate(part)
                ? Stream.empty()
                : part.operands().stream().flatMap(this::looseNames);
    }

    private Found found(Kept kept) {
        check(
                parts().allMatch(part ->
                        isAggregate(part)
                                || part.is(Expr.Kind.WINDOW)
                                || part.isPlainStar()
                                || SelectNames.isAll(part.node())
                                || Trees.isPure(part, scope.functions())));
        return new Found(keys, kept, changes);
    }

    private Expr resolve(Expr written) {
        return Expr.of(relation.resolve(written, select).unnamed());
    }

    private Stream<Expr> parts() {
        return Trees.results(select).stream().flatMap(Trees::parts);
    }

    private boolean isAggregate(Expr part) {
        return Trees.isAggregate(part, scope.functions());
    }

    private static void check(boolean holds) {
        unless(holds, "it needs more than a row of each bucket");
    }
}
