package terrane.query.sql.limit;

import terrane.core.scan.TimeRange;
import terrane.query.plan.IntervalSearch;
import terrane.query.plan.OtherQueryException;
import terrane.query.plan.TableScan;
import terrane.query.sql.analyze.Binder;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.narrow.TimeBounds;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.FunctionKinds;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;
import terrane.query.sql.tree.SqlNodes;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The LIMIT of a SELECT over one table whose first sort key is a [TimeKey]. Its result is that of
/// one interval of time after the other. A SELECT of only the greatest or the least time counts as
/// one with a LIMIT of 1. Nothing in it changes, so many threads may share it.
public final class TimeLimit {
    /// A larger LIMIT of groups is mostly a guard against huge results, and all times are needed.
    private static final int GROUPS_MAX = 500;

    /// The rows of the first interval. Each takes some milliseconds to plan and to ask for, in
    /// which a scan computes the groups of more rows than DuckDB would test.
    private static final int FIRST_ROWS = 1 << 16;

    private static final int FIRST_ROWS_OF_GROUPS = 1 << 20;

    private static final Set<String> EXTREMES = Set.of("min", "max");

    private final TableScan scan;
    private final TimeKey key;
    private final IntervalSearch.Goal goal;

    private TimeLimit(TableScan scan, TimeKey key, IntervalSearch.Goal goal) {
        this.scan = scan;
        this.key = key;
        this.goal = goal;
    }

    /// Says quickly of most other SELECTs that they have none.
    public static boolean isPossible(QueryNode statement) {
        var select = Wrapping.of(statement).inner();
        return select.kind() == QueryNode.Kind.SELECT_NODE
                && (select.isOrdered() ? Trees.rowLimit(select).isPresent() : hasExtreme(select));
    }

    static boolean hasExtreme(QueryNode select) {
        return select.modifiers().isEmpty()
                && !select.hasGroups()
                && select.items().stream()
                        .flatMap(Trees::parts)
                        .anyMatch(part -> EXTREMES.contains(part.function()));
    }

    /// @param statement for which [#isPossible] holds; is not changed
    /// @param scan the only one of the statement
    /// @param now not later than the statement will run
    public static Optional<TimeLimit> of(
            QueryNode statement, TableScan scan, Binder binder, Instant now) {
        var wrapping = Wrapping.of(statement);
        var select = LimitedSelects.withoutCommonTables(wrapping.inner());
        try {
            return LimitedSelects.relation(select, scan, binder)
                    .filter(_ -> wrapping.keepsRows(binder.functions()))
                    .flatMap(relation ->
                            select.isOrdered()
                                    ? ofOrder(select, relation, wrapping.limit(), now)
                                    : ofExtreme(select, relation, binder.functions(), now))
                    .filter(limit -> limit.canSaveTimes(now));
        } catch (OtherQueryException e) {
            return Optional.empty();
        }
    }

    private static Optional<TimeLimit> ofOrder(
            QueryNode select, FlatRelation relation, long limitMax, Instant now) {
        var bounds = relation.timeBounds(now);
        var order = LimitedSelects.orders(select).getFirst();
        var key =
                LimitedSelects.sortKey(select, Expr.of(order.path("expression")))
                        .flatMap(written ->
                                relation.resolveColumns(written)
                                        .flatMap(
                                                resolved -> TimeKey.of(written, resolved, bounds)));
        long rows = Trees.rowLimit(select).orElseThrow();
        if (key.isEmpty() || (select.hasGroups() && rows > GROUPS_MAX)) {
            return Optional.empty();
        }
        long limit = LimitedSelects.limit(select);
        var goal =
                new IntervalSearch.Goal(
                        times(select, relation, bounds),
                        Trees.isDescending(order),
                        Math.min(limit, limitMax),
                        rows - limit,
                        select.hasGroups() ? FIRST_ROWS_OF_GROUPS : FIRST_ROWS,
                        (select.hasGroups() ? rows + 1.0 : 2.0) * key.get().width());
        return Optional.of(new TimeLimit(relation.scan(), key.get(), goal));
    }

    /// Without a condition on a field, the scan finds such a time without reading rows.
    private static Optional<TimeLimit> ofExtreme(
            QueryNode select, FlatRelation relation, FunctionKinds functions, Instant now) {
        var calls =
                select.items().stream()
                        .flatMap(Trees::parts)
                        .filter(part -> Trees.isAggregate(part, functions))
                        .toList();
        if (!LimitedSelects.testsField(select, relation)
                || calls.stream().map(LimitedSelects::bare).distinct().count() != 1
                || calls.getFirst().operands().size() != 1) {
            return Optional.empty();
        }
        var bounds = relation.timeBounds(now);
        var goal =
                new IntervalSearch.Goal(
                        times(select, relation, bounds),
                        calls.getFirst().function().equals("max"),
                        1,
                        0,
                        FIRST_ROWS_OF_GROUPS,
                        0);
        var written = calls.getFirst().operands().getFirst();
        return relation.resolveColumns(written)
                .flatMap(resolved -> TimeKey.of(written, resolved, bounds))
                .filter(key -> key.form().isEmpty())
                .map(key -> new TimeLimit(relation.scan(), key, goal));
    }

    private static TimeRange times(QueryNode select, FlatRelation relation, TimeBounds bounds) {
        var ranges =
                LimitedSelects.conditions(select, relation).map(each -> bounds.of(each.node()));
        return TimeBounds.common(Stream.concat(ranges, Stream.of(relation.scan().spec().times())));
    }

    /// Not if it needs no row, or the first interval has all times up to now.
    private boolean canSaveTimes(Instant now) {
        var times = goal.times();
        long perSecond = scan.table().schema().timeIndex().type().unitsPerSecond();
        double last = Math.min((double) times.to(), (double) now.getEpochSecond() * perSecond);
        return goal.limit() > 0
                && !times.isEmpty()
                && (goal.lengthMin() == 0 || last - (double) times.from() > goal.lengthMin());
    }

    public TableScan scan() {
        return scan;
    }

    public IntervalSearch.Goal goal() {
        return goal;
    }

    /// Makes a copy of the SELECT return rows of one interval.
    ///
    /// @return the times that its scan must read, and no others
    public TimeRange read(QueryNode statement, TimeRange interval, long limit, long offset) {
        var select = Wrapping.of(statement).inner();
        var all = goal.times();
        if (select.isOrdered()) {
            LimitedSelects.setLimit(select, limit, offset);
        } else if (goal.isDescending() ? interval.from() > all.from() : interval.to() < all.to()) {
            // Only the last interval may say that there is no such time.
            var hasRows = SqlNodes.isLess(SqlNodes.integer(0), SqlNodes.call("count_star"));
            select.node().set("having", hasRows);
        }
        return key.narrow(select, interval, all);
    }

    /// As [#read], but it returns the number of all these rows.
    public TimeRange count(QueryNode statement, TimeRange interval) {
        var select = Wrapping.of(statement).inner();
        var times = key.narrow(select, interval, goal.times());
        var rows = select.copy();
        rows.node().remove("modifiers");
        if (Trees.modifier(select, "DISTINCT_MODIFIER").isPresent()) {
            var _ = Trees.distinct(rows);
        }
        var count = Expr.of(SqlNodes.call("count_star"));
        statement.become(QueryNode.select(List.of(count), RelationNode.subquery(rows, "__rows")));
        return times;
    }
}
