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

    /// Divides a scan that may end early. The first step has as few files as possible, and each
    /// further one about four times as many, so that few rounds of fetches reach any file.
    ///
    /// @param bytesMax as for [#divide]
    /// @return at least one step; together they have the whole range
    public static List<ScanStep> growing(
            TimeRange times, List<Manifest.DataFile> files, long bytesMax, boolean isNewestFirst) {
        var smallest = divide(times, files, 0);
        var steps = new ArrayList<ScanStep>();
        var inStep = new ArrayList<ScanStep>();
        long bytes = 0;
        long partsMax = 1;
        for (var part : isNewestFirst ? smallest.reversed() : smallest) {
            long partBytes = part.files().stream().mapToLong(Manifest.DataFile::sizeBytes).sum();
            if (!inStep.isEmpty() && (inStep.size() == partsMax || bytes + partBytes > bytesMax)) {
                steps.add(join(isNewestFirst ? inStep.reversed() : inStep));
                partsMax = 4L * inStep.size();
                inStep.clear();
                bytes = 0;
            }
            inStep.add(part);
            bytes += partBytes;
        }
        steps.add(join(isNewestFirst ? inStep.reversed() : inStep));
        return steps;
    }

    /// @param steps adjacent, the oldest first
    private static ScanStep join(List<ScanStep> steps) {
        return new ScanStep(
                new TimeRange(steps.getFirst().times().from(), steps.getLast().times().to()),
                steps.stream().flatMap(step -> step.files().stream()).toList());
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
