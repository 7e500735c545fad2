package terrane.engine.scan;

import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.engine.manifest.Manifest;
import terrane.engine.parquet.FileColumn;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// A part of a scan: all rows of some times, and the files that can have them. The steps of a scan
/// are taken one after the other, so that only the files of one step must be on the local disk.
public record ScanStep(TimeRange times, List<Manifest.DataFile> files) {
    public ScanStep {
        files = List.copyOf(files);
    }

    /// Divides a scan between files whose times do not overlap, because all versions of a row must
    /// be in one step.
    ///
    /// @param bytesMax of the files of one step; a step with more has files that overlap
    /// @return at least one step; together they have the whole range
    public static List<ScanStep> divide(
            TimeRange times, List<Manifest.DataFile> files, long bytesMax) {
        var needed =
                files.stream()
                        .filter(file -> file.times().overlaps(times))
                        .sorted(Comparator.comparingLong(Manifest.DataFile::minTime))
                        .toList();
        var steps = new ArrayList<ScanStep>();
        var inStep = new ArrayList<Manifest.DataFile>();
        long bytes = 0;
        long from = times.from();
        long end = Long.MIN_VALUE;
        for (var file : needed) {
            boolean isApart = !inStep.isEmpty() && file.minTime() > end;
            if (isApart && bytes + file.sizeBytes() > bytesMax) {
                steps.add(new ScanStep(new TimeRange(from, file.minTime() - 1), inStep));
                inStep.clear();
                bytes = 0;
                from = file.minTime();
            }
            inStep.add(file);
            bytes += file.sizeBytes();
            end = Math.max(end, file.maxTime());
        }
        steps.add(new ScanStep(new TimeRange(from, times.to()), inStep));
        return steps;
    }

    /// The columns that a scan may read: those that it names, and those by which rows are merged.
    public static Set<Integer> columns(ScanRequest spec, TableSchema schema) {
        var needed = new HashSet<>(spec.columnIds());
        spec.predicates().forEach(predicate -> needed.add(predicate.columnId()));
        schema.tags().forEach(tag -> needed.add(tag.id()));
        needed.add(schema.timeIndex().id());
        needed.add(FileColumn.OFFSET.fieldId());
        needed.add(FileColumn.ROW.fieldId());
        needed.add(FileColumn.STATE.fieldId());
        return needed;
    }
}
