package terrane.engine.compaction;

import terrane.core.scan.TimeRange;
import terrane.engine.manifest.Manifest.DataFile;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Files that together have all rows of their times: no other file of the region overlaps them.
///
/// @param files from the oldest to the newest in the log
record FileGroup(List<DataFile> files, TimeRange times) {
    /// Divides all files of a region into the smallest groups, in order of time.
    static List<FileGroup> of(Collection<DataFile> all) {
        var groups = new ArrayList<FileGroup>();
        var open = new ArrayList<DataFile>();
        long end = Long.MIN_VALUE;
        for (var file : all.stream().sorted(Comparator.comparingLong(DataFile::minTime)).toList()) {
            if (!open.isEmpty() && file.minTime() > end) {
                groups.add(of(open.stream(), open.getFirst().minTime(), end));
                open.clear();
            }
            open.add(file);
            end = Math.max(end, file.maxTime());
        }
        if (!open.isEmpty()) {
            groups.add(of(open.stream(), open.getFirst().minTime(), end));
        }
        return groups;
    }

    private static FileGroup of(Stream<DataFile> files, long from, long to) {
        return new FileGroup(
                files.sorted(Comparator.comparing(DataFile::lastOffset)).toList(),
                new TimeRange(from, to));
    }

    /// From the least to the greatest time of some files.
    static TimeRange times(List<DataFile> files) {
        return new TimeRange(
                files.stream().mapToLong(DataFile::minTime).min().orElseThrow(),
                files.stream().mapToLong(DataFile::maxTime).max().orElseThrow());
    }

    /// This group with the one that follows it in time.
    FileGroup and(FileGroup next) {
        return of(
                Stream.concat(files.stream(), next.files.stream()), times.from(), next.times.to());
    }

    long rowCount() {
        return files.stream().mapToLong(DataFile::rowCount).sum();
    }

    boolean hasState() {
        return files.stream().anyMatch(DataFile::hasState);
    }
}
