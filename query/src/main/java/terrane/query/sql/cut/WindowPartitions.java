package terrane.query.sql.cut;

import terrane.core.scan.WindowBuckets;
import terrane.core.scan.Windows;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.sql.cut.relation.CutScope;
import terrane.query.sql.cut.relation.ScanAbility;

import java.util.List;
import java.util.Optional;

/// What has one value in a partition of some [Windows].
record WindowPartitions(
        List<Integer> tagIds, List<String> labels, Optional<WindowBuckets> buckets) {
    static WindowPartitions of(Windows windows) {
        return new WindowPartitions(windows.tagIds(), windows.labels(), windows.buckets());
    }

    /// By the tags and the buckets that some lists of keys have in common, or by the labels of the
    /// first. [PartitionKeys#within] has what is left of each.
    ///
    /// @param kept counts if there are buckets
    static WindowPartitions sharedBy(
            List<PartitionKeys> all, WindowBuckets.Kept kept, CutScope scope) {
        var first = all.getFirst();
        var tagIds =
                first.labels().isEmpty()
                        ? first.tagIds().stream()
                                .filter(id -> all.stream().allMatch(k -> k.tagIds().contains(id)))
                                .toList()
                        : Windows.SERIES_TAGS;
        // Without tags, one thread would compute all buckets of all series.
        var spans =
                first.spans()
                        .filter(_ -> !tagIds.isEmpty() && scope.ability().has(ScanAbility.TEXTS))
                        .filter(_ -> all.stream().allMatch(k -> k.spans().equals(first.spans())));
        return new WindowPartitions(
                tagIds, first.labels(), spans.map(each -> new WindowBuckets(each, kept)));
    }

    WindowPartitions inOneBucket(ColumnType time, WindowBuckets.Kept kept) {
        var all = new WindowBuckets(WindowBuckets.allTimes(time.unitsPerSecond()), kept);
        return new WindowPartitions(tagIds, labels, Optional.of(all));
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
