package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowExpr;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.time.Spans;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.Trees;
import terrane.query.sql.cut.time.BucketFinder;
import terrane.query.sql.cut.time.CalendarKeys;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/// The keys of one `PARTITION BY` or `GROUP BY`, by what a scan can do with them.
final class PartitionKeys {
    private final FlatRelation relation;
    private final CutScope scope;
    private final RowExprBuilder builder;
    private final SortedSet<Integer> tagIds = new TreeSet<>();
    private final SortedSet<String> labels = new TreeSet<>();
    private final List<Expr> ofTime = new ArrayList<>();
    private final List<Expr> others = new ArrayList<>();
    private final Optional<Spans> spans;

    /// @param keys resolved
    PartitionKeys(List<Expr> keys, FlatRelation relation, CutScope scope) {
        this.relation = relation;
        this.scope = scope;
        this.builder = new RowExprBuilder(relation, scope);
        keys.forEach(this::add);
        this.spans = builder.attempt(this::findSpans, _ -> {}).flatMap(found -> found);
    }

    private void add(Expr key) {
        var tag = relation.stored(key).filter(WindowPartitions::isExactTag);
        var label = LabelReads.name(key, relation);
        var columns = relation.storedIn(key);
        if (label.isPresent()) {
            labels.add(label.get());
        } else if (tag.isPresent()) {
            tagIds.add(tag.get().id());
        } else if (!columns.isEmpty() && columns.stream().allMatch(time()::equals)) {
            ofTime.add(key);
        } else {
            others.add(key);
        }
    }

    private Column time() {
        return relation.scan().table().schema().timeIndex();
    }

    private Optional<Spans> findSpans() {
        var finder = new BucketFinder(relation, scope.binder(), builder::sqlType);
        var found = new LinkedHashSet<Spans>();
        var ofCalendar = new ArrayList<RowExpr>();
        for (var key : ofTime) {
            finder.find(key).ifPresentOrElse(found::add, () -> ofCalendar.addAll(timeKeys(key)));
        }
        if (!ofCalendar.isEmpty()) {
            var local = CalendarKeys.spans(ofCalendar, time());
            if (local.isEmpty()) {
                return Optional.empty();
            }
            found.add(local.get());
        }
        return found.stream().findFirst().filter(_ -> found.size() == 1);
    }

    /// What has another value exactly where a key of the time has.
    private List<RowExpr> timeKeys(Expr key) {
        // Each day that has a time has a first one of its own.
        boolean isStart =
                key.function().equals("__day_start")
                        && scope.binder().value(key.argument(1)).isPresent();
        var ofText = builder.times().ofWholeDate(key);
        return ofText.isEmpty() ? List.of(builder.build(isStart ? key.argument(0) : key)) : ofText;
    }

    SortedSet<Integer> tagIds() {
        return Collections.unmodifiableSortedSet(tagIds);
    }

    List<String> labels() {
        return List.copyOf(labels);
    }

    /// Present if the keys that read only the time make buckets.
    Optional<Spans> spans() {
        return spans;
    }

    /// What divides some coarser partitions into these.
    ///
    /// @throws terrane.query.plan.OtherQueryException if they are not coarser, or the scan does not
    ///   compute a key
    List<RowExpr> within(WindowPartitions shared) {
        var buckets = shared.buckets().map(each -> each.spans());
        unless(
                shared.labels().equals(labels())
                        && (labels.isEmpty()
                                ? tagIds.containsAll(shared.tagIds())
                                : tagIds.isEmpty())
                        && (buckets.isEmpty() || buckets.equals(spans)),
                "windows have different partitions");
        var keys = new LinkedHashSet<RowExpr>();
        tagIds.stream()
                .filter(id -> !shared.tagIds().contains(id))
                .forEach(id -> keys.add(new RowExpr.Stored(id)));
        if (buckets.isEmpty()) {
            ofTime.forEach(key -> keys.addAll(timeKeys(fixed(key))));
        }
        others.forEach(key -> keys.add(value(fixed(key), relation, builder)));
        unless(builder.lateConstants().isEmpty(), "a key of a window is computed first");
        return List.copyOf(keys);
    }

    private Expr fixed(Expr key) {
        unless(Trees.isFixed(key, scope.functions()), "a key of a window needs all rows");
        return key;
    }

    /// Something that compares as a resolved key does. The scan compares texts only as columns.
    static RowExpr value(Expr key, FlatRelation relation, RowExprBuilder builder) {
        var column =
                WindowFrames.isTime(key, relation)
                        ? Optional.of(relation.scan().table().schema().timeIndex())
                        : relation.stored(key).filter(each -> each.type() == ColumnType.STRING);
        return column.<RowExpr>map(each -> new RowExpr.Stored(each.id()))
                .orElseGet(() -> builder.comparable(key));
    }
}
