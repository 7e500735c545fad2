package terrane.engine.compaction;

import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.engine.manifest.Manifest.DataFile;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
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

    /// Tests for these files, and for others with rows of their time that would be older and newer
    /// than their merged file.
    ///
    /// @param files from the oldest to the newest
    static Predicate<DataFile> liesAmong(List<DataFile> files) {
        var times = times(files);
        var first = files.stream().map(DataFile::firstOffset).reduce(WalOffset::min).orElseThrow();
        var last = files.getLast().lastOffset();
        return file ->
                !file.lastOffset().isBelow(first)
                        && !last.isBelow(file.firstOffset())
                        && file.times().overlaps(times);
    }

    /// The most files that have rows around one time.
    static int depth(Collection<DataFile> files) {
        long[] begins = files.stream().mapToLong(DataFile::minTime).sorted().toArray();
        long[] ends = files.stream().mapToLong(DataFile::maxTime).sorted().toArray();
        int ended = 0;
        for (long begin : begins) {
            ended += ends[ended] < begin ? 1 : 0;
        }
        return begins.length - ended;
    }

    long rowCount() {
        return rowCount(files);
    }

    static long rowCount(List<DataFile> files) {
        return files.stream().mapToLong(DataFile::rowCount).sum();
    }

    boolean hasState() {
        return files.stream().anyMatch(DataFile::hasState);
    }
}
