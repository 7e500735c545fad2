package terrane.query.sql.cut;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.Predicate;
import terrane.core.scan.RowExpr;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.query.plan.CutSelect.Meaning;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.relation.WindowedScan;
import terrane.query.sql.cut.sample.RandomRows;
import terrane.query.sql.cut.tag.ImpliedValues;
import terrane.query.sql.cut.tag.TagCondition;
import terrane.query.sql.cut.tag.TagInSubquery;
import terrane.query.sql.cut.time.CellCondition;
import terrane.query.sql.narrow.TimeBounds;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;
import terrane.query.sql.tree.RelationNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/// The conditions of a SELECT and of the subqueries below it: those that the scan computes, and the
/// others.
final class ScanFilter {
    private final FlatRelation relation;
    private final CutScope scope;
    private final RowExprBuilder builder;
    private final Optional<Windows> windows;
    private final List<RowExpr> filters = new ArrayList<>();

    /// The conditions that the scan tests, as they are written.
    private final List<Expr> taken = new ArrayList<>();

    private final List<Other> others = new ArrayList<>();

    /// Those by which the scan chooses series and times. Resolved.
    private final List<Expr> ofSeries = new ArrayList<>();

    /// The planner lacks those that stand behind a view.
    private final List<Predicate> forIndex = new ArrayList<>();

    /// The planner's range lacks the conditions on the columns of views and subqueries.
    private final List<TimeRange> ranges = new ArrayList<>();

    /// A condition that stays with DuckDB, and why.
    private record Other(FlatRelation.Condition condition, String reason) {}

    /// @param own the conditions of the SELECT
    ScanFilter(
            FlatRelation relation,
            List<FlatRelation.Condition> own,
            CutScope scope,
            RowExprBuilder builder) {
        this.relation = relation;
        this.scope = scope;
        this.builder = builder;
        var bounds = relation.timeBounds(scope.now());
        ranges.add(relation.scan().spec().times());
        var windowed = scope.windowed(relation.scan());
        this.windows = windowed.map(scan -> withFilters(scan, bounds));
        var all = Stream.concat(relation.conditions().stream(), own.stream()).toList();
        for (var condition : all) {
            var resolved = condition.resolved();
            // A window needs the rows around those that are left.
            var times = bounds.of(resolved.node());
            ranges.add(windows.map(each -> each.around(times)).orElse(times));
            LabelReads.listed(resolved, relation)
                    .filter(this::keepsPartitions)
                    .ifPresent(listed -> {
                        forIndex.add(listed);
                        ofSeries.add(resolved);
                    });
            builder.attempt(
                            () -> builder.build(resolved, ScanType.BOOLEAN),
                            reason -> others.add(new Other(condition, reason)))
                    .ifPresent(filter -> {
                        take(condition, filter);
                        listed(filter).stream()
                                .filter(this::keepsPartitions)
                                .forEach(forIndex::add);
                        if (isOfSeries(resolved)) {
                            ofSeries.add(resolved);
                        }
                    });
        }
        others().forEach(other -> builder.implied(other).ifPresent(filters::add));
        if (windows.isEmpty()) {
            cells(all.stream().map(FlatRelation.Condition::resolved).toList(), bounds)
                    .ifPresent(filters::add);
        }
    }

    /// A filter by which the scan skips the files of times at which some conditions cannot hold.
    private Optional<RowExpr> cells(List<Expr> conditions, TimeBounds bounds) {
        var search = new CellCondition(relation, scope, bounds, builder::sqlType);
        return builder.attempt(
                        () -> search.find(conditions, TimeBounds.common(ranges.stream())), _ -> {})
                .flatMap(found -> found)
                .map(found -> builder.among(found.query(), found.meaning()));
    }

    /// Whether the scan can test a resolved condition, so that DuckDB need not.
    static boolean canTake(Expr resolved, FlatRelation relation, CutScope scope) {
        var table = FlatRelation.table(relation.mention(), relation.scan());
        return new ScanFilter(table, List.of(), scope, new RowExprBuilder(table, scope))
                .exact(resolved)
                .isPresent();
    }

    private Optional<RowExpr> exact(Expr resolved) {
        return builder.attempt(() -> builder.build(resolved, ScanType.BOOLEAN), _ -> {})
                .or(() -> tagValues(resolved));
    }

    private Windows withFilters(WindowedScan scan, TimeBounds bounds) {
        var first = new ArrayList<RowExpr>();
        scan.repeatedKeys().forEach(query -> builder.among(query, new Meaning.RepeatedKeys()));
        for (var condition : scan.conditions()) {
            ranges.add(bounds.of(condition.node()));
            first.add(
                    exact(condition)
                            .orElseThrow(() ->
                                    new OtherQueryException(
                                            "DuckDB tests a condition below a window")));
            forIndex.addAll(listed(first.getLast()));
            LabelReads.listed(condition, relation).ifPresent(forIndex::add);
        }
        cells(scan.conditions(), bounds).ifPresent(first::add);
        return scan.windows().withFilters(first);
    }

    private boolean keepsPartitions(Predicate condition) {
        return windows.isEmpty() || windows.get().keepsPartitions(condition);
    }

    private List<Predicate> listed(RowExpr filter) {
        return ImpliedValues.of(filter, relation.scan().table().schema());
    }

    private boolean isOfSeries(Expr resolved) {
        return !resolved.has(Expr.Kind.SUBQUERY)
                && relation.storedIn(resolved).stream()
                        .noneMatch(column -> column.semantic() == Column.Semantic.FIELD);
    }

    private void take(FlatRelation.Condition condition, RowExpr filter) {
        filters.add(filter);
        taken.add(condition.written());
    }

    boolean hasTaken(Expr written) {
        return taken.stream().anyMatch(written::isAt);
    }

    /// Takes `random() < p` from DuckDB's rest. Behind a join it is drawn for each pair of rows.
    void takeDraw(SelectSource source) {
        var draw = new RowExpr.Draw(relation.scan().table().schema().timeIndex().id());
        for (var other : others) {
            var filter =
                    RandomRows.probability(other.condition().resolved())
                            .filter(_ ->
                                    !source.isJoined()
                                            && RandomRows.mayDraw(source.select(), scope))
                            .flatMap(bound ->
                                    builder.attempt(
                                            () -> builder.build(bound, ScanType.DOUBLE), _ -> {}));
            if (filter.isPresent()) {
                take(other.condition(), RowExpr.Operation.LESS.of(draw, filter.get()));
                remove(other);
                return; // the scan would compute a second, equal filter only once
            }
        }
    }

    private void remove(Other other) {
        others.removeIf(each -> each.condition().written().isAt(other.condition().written()));
    }

    /// Takes the conditions on one tag from DuckDB's rest, and has their values listed first.
    void takeTagValues() {
        takeAll(this::tagValues);
    }

    /// The same only for those with subqueries, which no [TagClasses] can decide.
    void takeTagSubqueries() {
        takeAll(resolved ->
                TagCondition.withSubqueries(resolved, relation, scope)
                        .filter(found -> found.isExact() && resolved.has(Expr.Kind.SUBQUERY))
                        .map(found ->
                                tagValues(resolved)
                                        .orElseGet(() ->
                                                passing(found, found.tags().getFirst(), true))));
    }

    private void takeAll(Function<Expr, Optional<RowExpr>> filterOf) {
        for (var other : List.copyOf(others)) {
            var filter = filterOf.apply(other.condition().resolved());
            if (filter.isPresent()) {
                take(other.condition(), filter.get());
                remove(other);
            }
        }
    }

    private Optional<RowExpr> tagValues(Expr resolved) {
        return TagInSubquery.of(resolved, relation, scope)
                .map(found -> among(found.texts(), found.tag(), true, false))
                .or(() ->
                        TagCondition.of(resolved, relation, scope)
                                .filter(TagCondition::isExact)
                                .map(found -> passing(found, found.tags().getFirst(), true)));
    }

    /// Keeps the scan from series that DuckDB's conditions on tags would drop. These stay.
    void narrowTags() {
        for (var other : others) {
            TagCondition.of(other.condition().resolved(), relation, scope).ifPresent(this::narrow);
        }
    }

    private void narrow(TagCondition condition) {
        condition.textTags().forEach(tag -> filters.add(passing(condition, tag, false)));
        for (var label : condition.labels()) {
            var meaning =
                    new Meaning.LabelValues(LabelReads.name(label, relation).orElseThrow(), true);
            filters.add(builder.among(condition.passing(label, ofSeries), meaning));
        }
    }

    private RowExpr passing(TagCondition condition, Column tag, boolean isNeeded) {
        return among(condition.passing(tag, ofSeries), tag, isNeeded, true);
    }

    private RowExpr among(QueryNode values, Column tag, boolean isNeeded, boolean hasNull) {
        return builder.among(values, new Meaning.Values(tag.id(), isNeeded, hasNull));
    }

    /// They remove what the scan computes.
    List<Runnable> changes() {
        return taken.stream()
                .<Runnable>map(condition -> () -> condition.become(scope.binder().parse("true")))
                .toList();
    }

    /// Resolved.
    List<Expr> others() {
        return others.stream().map(each -> each.condition().resolved()).toList();
    }

    /// As [#others], without those of a join.
    List<Expr> othersBeside(RelationNode join) {
        return othersWithout(join.conditions().stream().flatMap(Trees::conjuncts).toList());
    }

    /// As [#others], without some as they are written.
    List<Expr> othersWithout(List<Expr> written) {
        return others.stream()
                .map(Other::condition)
                .filter(each -> written.stream().noneMatch(each.written()::isAt))
                .map(FlatRelation.Condition::resolved)
                .toList();
    }

    /// A query over at least the series that the scan reads.
    QueryNode series(List<Expr> items) {
        return TagCondition.select(items, relation, scope.windowed(relation.scan()), ofSeries);
    }

    void add(RowExpr filter) {
        filters.add(filter);
    }

    /// Why the first of the others stays with DuckDB.
    Optional<String> reason() {
        return others.stream().findFirst().map(Other::reason);
    }

    /// Of the planner's conditions on fields only those stay that can use an index, because the
    /// filters imply the others.
    PieceRequest request(List<Integer> columnIds, PieceRequest.Shape shape) {
        var spec = relation.scan().spec();
        var schema = relation.scan().table().schema();
        var conditions =
                Stream.concat(spec.predicates().stream(), forIndex.stream())
                        .distinct()
                        .filter(each ->
                                windows.isEmpty()
                                        || schema.column(each.columnId()).orElseThrow().semantic()
                                                == Column.Semantic.TAG)
                        .filter(each ->
                                each instanceof Predicate.HasTerm
                                        || (shape instanceof PieceRequest.Shape.Filtered
                                                && (filters.isEmpty() || !others.isEmpty()))
                                        || schema.column(each.columnId()).orElseThrow().semantic()
                                                == Column.Semantic.TAG)
                        .toList();
        var rows =
                new ScanRequest(
                        columnIds, TimeBounds.common(ranges.stream()), conditions, spec.limit());
        var request = new PieceRequest(rows, filters, shape);
        if (windows.isEmpty()) {
            return request;
        }
        var read =
                Stream.concat(
                        columnIds.stream(), request.expressions().flatMap(RowExpr::columnIds));
        return windows.get().dropsRows() || read.anyMatch(Windows::isFunction)
                ? request.withWindows(windows.get())
                : request.withFilters(
                        Stream.concat(windows.get().filters().stream(), filters.stream()).toList());
    }
}
