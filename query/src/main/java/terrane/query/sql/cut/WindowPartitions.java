package terrane.query.sql.cut;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.PieceRequest;
import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.FlatRelation;
import terrane.query.sql.cut.relation.LabelReads;
import terrane.query.sql.cut.relation.ScanAbility;
import terrane.query.sql.cut.time.BucketFinder;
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
        var finder =
                new BucketFinder(
                        relation, scope.binder(), new RowExprBuilder(relation, scope)::sqlType);
        var others = new ArrayList<Expr>();
        var spans = new LinkedHashSet<PieceRequest.TimeSpans>();
        keys.forEach(key -> finder.find(key).ifPresentOrElse(spans::add, () -> others.add(key)));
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
