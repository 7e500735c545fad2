package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.RowExpr;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.time.CalendarField;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.time.BucketFinder;
import terrane.query.sql.cut.time.GrainFinder;
import terrane.query.sql.cut.time.TimeGrain;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Chooses the keys of a piece's groups, so that some expressions have one value in each. DuckDB
/// then computes them from the one row that stands for the group.
final class GroupKeys {
    /// The scan has a bit for each.
    private static final int KEYS_MAX = Long.SIZE;

    private final FlatRelation relation;
    private final CutScope scope;
    private final RowExprBuilder builder;
    private final GrainFinder grains;
    private final BucketFinder buckets;
    private final Set<RowExpr> keys = new LinkedHashSet<>();
    private final Set<Integer> columnIds = new TreeSet<>();
    private final List<Expr> results = new ArrayList<>();
    private Optional<TimeGrain> grain = Optional.empty();
    private boolean readsOthers;

    GroupKeys(FlatRelation relation, CutScope scope, RowExprBuilder builder) {
        this.relation = relation;
        this.scope = scope;
        this.builder = builder;
        this.grains = new GrainFinder(relation, scope.binder(), builder::sqlType);
        this.buckets = new BucketFinder(relation, scope.binder(), builder::sqlType);
    }

    /// Gives a resolved expression one value in each group.
    void require(Expr expression) {
        requireCondition(expression);
        results.add(expression);
    }

    /// The same for a condition or a column of USING, which is not among the [#results].
    void requireCondition(Expr expression) {
        scope.checkPure(expression);
        relation.storedIn(expression).forEach(column -> columnIds.add(column.id()));
        readsOthers |= relation.hasForeignName(expression);
        divide(expression);
    }

    /// All that was required.
    List<Expr> results() {
        return results;
    }

    /// Whether an expression has a name of another relation.
    boolean readsOthers() {
        return readsOthers;
    }

    private void divide(Expr expression) {
        var label = LabelReads.label(expression, relation, scope);
        if (label.isPresent()) {
            add(label.get());
            return;
        }
        if (hasOnlyTags(expression)
                && !expression.is(Kind.LAMBDA)
                && !LabelReads.within(expression, relation).isEmpty()
                && scope.mayHaveWindows()) {
            expression.operands().forEach(this::divide);
            return;
        }
        var columns = relation.storedIn(expression);
        if (hasOnlyTags(expression)
                || relation.stored(expression).isPresent()
                || expression.is(Kind.LAMBDA)) {
            columns.forEach(this::add); // the parameters of a lambda may look like columns
            return;
        }
        var period = builder.period(expression);
        if (period.isPresent()) {
            add(period.get());
            return;
        }
        var found = grains.find(expression);
        var key =
                found.isPresent()
                        ? Optional.<RowExpr>empty()
                        : builder.withoutTimes(() -> computed(expression));
        var fields = key.map(List::of).orElseGet(() -> calendarKeys(expression));
        if (!fields.isEmpty()) {
            fields.forEach(this::add);
        } else if (found.isPresent()) {
            add(found.get());
        } else {
            expression.operands().forEach(this::divide);
        }
    }

    /// A subquery would be computed twice, maybe with two results.
    private Optional<RowExpr> computed(Expr expression) {
        return Trees.parts(expression).noneMatch(part -> part.is(Kind.SUBQUERY))
                ? builder.attempt(() -> builder.comparable(expression), _ -> {})
                : Optional.empty();
    }

    /// Spans would be finer than such keys: a year has 24 hours of the day, and 8,760 spans.
    private List<RowExpr> calendarKeys(Expr expression) {
        if (expression.has(Kind.SUBQUERY)
                || relation.hasForeignName(expression)
                || buckets.find(expression).isPresent()) {
            return List.of();
        }
        return builder.attempt(
                        () -> {
                            var key = builder.build(expression);
                            unless(key.parts().anyMatch(GroupKeys::isCoarse), "spans do as well");
                            return List.of(key);
                        },
                        _ -> {})
                .or(() -> builder.attempt(() -> builder.times().deciding(expression), _ -> {}))
                .orElse(List.of());
    }

    /// A local time has as many values as the time.
    private static boolean isCoarse(RowExpr part) {
        return part instanceof RowExpr.Calendar calendar
                && calendar.field() != CalendarField.OFFSET;
    }

    boolean hasOnlyTags(Expr expression) {
        return relation.storedIn(expression).stream()
                .allMatch(column -> column.semantic() == Column.Semantic.TAG);
    }

    private void add(Column column) {
        if (column.semantic() == Column.Semantic.TIMESTAMP) {
            add(TimeGrain.EXACT);
        } else {
            add(new RowExpr.Stored(column.id()));
        }
    }

    private void add(RowExpr key) {
        keys.add(key);
        unless(keys.size() <= KEYS_MAX, "it has too many keys");
    }

    private void add(TimeGrain other) {
        grain = Optional.of(grain.map(other::and).orElse(other));
    }

    /// Whether no series is divided among groups.
    boolean areTags() {
        var schema = relation.scan().table().schema();
        return columnIds.stream()
                .allMatch(id -> schema.column(id).orElseThrow().semantic() == Column.Semantic.TAG);
    }

    /// The columns that the expressions read.
    List<Integer> columnIds() {
        return List.copyOf(columnIds);
    }

    PieceRequest.Shape.Grouped shape(List<PieceRequest.Partial> partials) {
        return new PieceRequest.Shape.Grouped(List.copyOf(keys), spans(), partials);
    }

    /// Empty if no expression reads the time, or only within a key.
    Optional<PieceRequest.TimeSpans> spans() {
        var type = relation.scan().table().schema().timeIndex().type();
        return grain.map(each -> each.spans(type));
    }

    /// The keys of groups of first rows, besides the [#labels] and those [#ofCalendar].
    ///
    /// @return empty if a key is computed, or is a field and the scan takes only tags
    Optional<List<Integer>> keyColumnIds() {
        boolean areColumns =
                keys.stream()
                        .allMatch(key ->
                                key instanceof RowExpr.Label
                                        || isOfCalendar(key)
                                        || (key instanceof RowExpr.Stored(int id)
                                                && canPartition(id)));
        return Optional.of(
                        keys.stream()
                                .filter(RowExpr.Stored.class::isInstance)
                                .flatMap(RowExpr::columnIds)
                                .toList())
                .filter(_ -> areColumns);
    }

    private boolean isOfCalendar(RowExpr key) {
        int timeId = relation.scan().table().schema().timeIndex().id();
        return key.readsCalendar() && key.columnIds().allMatch(id -> id == timeId);
    }

    List<RowExpr> ofCalendar() {
        return keys.stream().filter(this::isOfCalendar).toList();
    }

    private boolean canPartition(int columnId) {
        return switch (relation.scan().table().schema().column(columnId).orElseThrow().semantic()) {
            case TAG -> true;
            case FIELD -> scope.ability().has(ScanAbility.TEXTS) && !Windows.isFunction(columnId);
            case TIMESTAMP -> false;
        };
    }

    List<String> labels() {
        return keys.stream()
                .flatMap(key ->
                        key instanceof RowExpr.Label(var name) ? Stream.of(name) : Stream.empty())
                .toList();
    }
}
