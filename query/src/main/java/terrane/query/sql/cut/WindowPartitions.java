package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.RowExpr;
import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.time.Spans;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.time.BucketFinder;
import terrane.query.sql.cut.time.CalendarKeys;
import terrane.query.sql.tree.Expr;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;

/// What has one value in a partition of some [Windows].
record WindowPartitions(
        List<Integer> tagIds, List<String> labels, Optional<WindowBuckets> buckets) {
    static WindowPartitions of(Windows windows) {
        return new WindowPartitions(windows.tagIds(), windows.labels(), windows.buckets());
    }

    /// @param keys resolved
    /// @param kept counts if one of them is a bucket of time
    /// @throws OtherQueryException unless the others are all tags or all labels
    static WindowPartitions of(
            List<Expr> keys, WindowBuckets.Kept kept, FlatRelation relation, CutScope scope) {
        var builder = new RowExprBuilder(relation, scope);
        var finder = new BucketFinder(relation, scope.binder(), builder::sqlType);
        var time = relation.scan().table().schema().timeIndex();
        var others = new ArrayList<Expr>();
        var spans = new LinkedHashSet<Spans>();
        var ofCalendar = new ArrayList<RowExpr>();
        for (var key : keys) {
            var even = finder.find(key);
            if (even.isPresent()) {
                spans.add(even.get());
            } else if (relation.storedIn(key).contains(time)) {
                ofCalendar.addAll(calendarKeys(key, builder, scope));
            } else {
                others.add(key);
            }
        }
        if (!ofCalendar.isEmpty()) {
            spans.add(
                    CalendarKeys.spans(ofCalendar, time)
                            .orElseThrow(
                                    () -> new OtherQueryException("a partition is not by tags")));
        }
        // One thread would compute all buckets of all series.
        unless(
                spans.isEmpty()
                        || (spans.size() == 1
                                && !others.isEmpty()
                                && scope.ability().has(ScanAbility.TEXTS)),
                "a partition is not by tags");
        var buckets = spans.stream().findFirst().map(each -> new WindowBuckets(each, kept));
        var labels =
                others.stream().flatMap(key -> LabelReads.name(key, relation).stream()).toList();
        return labels.isEmpty() || labels.size() < others.size()
                ? new WindowPartitions(tagIds(others, relation), List.of(), buckets)
                : new WindowPartitions(
                        Windows.SERIES_TAGS, labels.stream().distinct().sorted().toList(), buckets);
    }

    /// What has another value exactly where a key of the time has.
    private static List<RowExpr> calendarKeys(Expr key, RowExprBuilder builder, CutScope scope) {
        // Each day that has a time has a first one of its own.
        boolean isStart =
                key.function().equals("__day_start")
                        && scope.binder().value(key.argument(1)).isPresent();
        var ofText = builder.times().ofWholeDate(key);
        return ofText.isEmpty() ? List.of(builder.build(isStart ? key.argument(0) : key)) : ofText;
    }

    private static List<Integer> tagIds(List<Expr> keys, FlatRelation relation) {
        return keys.stream()
                .map(key -> relation.stored(key).filter(WindowPartitions::isExactTag))
                .map(tag ->
                        tag.orElseThrow(
                                () -> new OtherQueryException("a partition is not by tags")))
                .map(Column::id)
                .distinct()
                .sorted()
                .toList();
    }

    /// The two zeros are one value for DuckDB.
    static boolean isExactTag(Column column) {
        return column.semantic() == Column.Semantic.TAG
                && column.type().physical() != ColumnType.Physical.DOUBLE;
    }

    /// Without filters.
    Windows with(List<Windows.Function> functions) {
        return new Windows(tagIds, List.of(), functions, false, labels, buckets);
    }
}
