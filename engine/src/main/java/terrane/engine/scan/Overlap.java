package terrane.engine.scan;

import terrane.core.scan.TimeRange;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.region.SourceFile;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Cuts the time range of a scan into parts, each with the files and memtables that have rows in
/// it. Only where several have rows can a row have several versions, so only these parts are
/// merged. Usually that is a small part: a memtable goes on where the last file ends.
final class Overlap {
    /// A part with one source that is shorter than this share of the source is not worth a read of
    /// its own beside parts that are merged.
    private static final double SHARE_MIN = 0.05;

    /// A scan has all sources of a group open at once. So parts become one only while that adds no
    /// more than these to the sources that have rows at one time.
    private static final int MORE_SOURCES_MAX = 4;

    /// A scan has them open at once.
    private static final int JOINED_FILES_MAX = 8;

    private Overlap() {}

    /// @param times in which all these sources, and no others, may have rows
    /// @param memtables by their numbers in the list that was given
    record Group(TimeRange times, List<SourceFile> files, List<Integer> memtables) {
        /// Whether no row can have two versions in this group, so that nothing need be merged. A
        /// file never has two versions of a row; a memtable may.
        ///
        /// @param snapshots all memtables of the scan
        boolean isUnique(List<MemtableSnapshot> snapshots) {
            return files.size() + memtables.size() == 1
                    && memtables.stream().allMatch(number -> snapshots.get(number).isUnique());
        }

        /// Whether the group is one file, with all rows that a scan of these times wants from it.
        boolean hasWholeFiles(TimeRange asked) {
            return memtables.isEmpty()
                    && files.stream()
                            .map(SourceFile::file)
                            .allMatch(file ->
                                    times.from() <= Math.max(asked.from(), file.minTime())
                                            && times.to() >= Math.min(asked.to(), file.maxTime()));
        }

        /// Whether some rows are deleted or were written after a delete.
        boolean hasDeletes(List<MemtableSnapshot> snapshots) {
            return files.stream().anyMatch(source -> source.file().hasState())
                    || memtables.stream().anyMatch(number -> snapshots.get(number).hasDeletes());
        }
    }

    /// A file, or a memtable by its number.
    private static final class Source {
        // Not a record: each query would hash all that the manifest says of each file.
        final TimeRange times;
        final Optional<SourceFile> file;
        final int memtable;

        Source(TimeRange times, Optional<SourceFile> file, int memtable) {
            this.times = times;
            this.file = file;
            this.memtable = memtable;
        }

        double length() {
            return (double) times.to() - times.from() + 1;
        }
    }

    /// @param depth the most sources that have rows at one time
    private record Part(TimeRange times, Set<Source> sources, int depth) {
        boolean isMerged() {
            return sources.size() > 1;
        }

        /// Whether this part is too short to be read apart from its neighbours.
        boolean isSliver() {
            var source = sources.iterator().next();
            double length = (double) times.to() - times.from() + 1;
            return !isMerged() && length < SHARE_MIN * source.length();
        }

        Part with(Part next) {
            var all = new LinkedHashSet<>(sources);
            all.addAll(next.sources);
            return new Part(
                    new TimeRange(times.from(), next.times.to()), all, Math.max(depth, next.depth));
        }

        Group group() {
            var files = new ArrayList<SourceFile>();
            var memtables = new ArrayList<Integer>();
            for (var source : sources) {
                source.file.ifPresentOrElse(files::add, () -> memtables.add(source.memtable));
            }
            return new Group(times, files, memtables);
        }
    }

    /// Sources without a time in the range are in no group.
    static List<Group> groups(
            TimeRange times, List<SourceFile> files, List<MemtableSnapshot> memtables) {
        var sources =
                Stream.concat(
                                files.stream().map(file -> source(times, file)),
                                IntStream.range(0, memtables.size())
                                        .mapToObj(i -> source(times, memtables.get(i), i)))
                        .filter(source -> !source.times.isEmpty())
                        .toList();
        var merged = new ArrayList<Part>();
        for (var part : parts(sources)) {
            boolean joins =
                    !merged.isEmpty()
                            && isAdjacent(merged.getLast(), part)
                            && (merged.getLast().isMerged() || merged.getLast().isSliver())
                            && (part.isMerged() || part.isSliver());
            var both = joins ? merged.getLast().with(part) : part;
            if (joins && both.sources.size() <= both.depth + MORE_SOURCES_MAX) {
                merged.set(merged.size() - 1, both);
            } else {
                merged.add(part);
            }
        }
        return merged.stream().map(Part::group).toList();
    }

    /// Joins neighbouring groups. A scan of samples pays for each series in each group, and the
    /// files of two flushes mostly overlap, although no series in them does.
    ///
    /// @param withMemtables whether to join those with memtables too, or only those with files
    ///   alone
    /// @param filesMax that fit into memory together
    static List<Group> join(List<Group> groups, boolean withMemtables, long filesMax) {
        var joined = new ArrayList<Group>();
        for (var group : groups) {
            var before = joined.isEmpty() ? null : joined.getLast();
            if (before != null
                    && (withMemtables
                            || (before.memtables().isEmpty() && group.memtables().isEmpty()))) {
                var files = new LinkedHashMap<String, SourceFile>();
                Stream.concat(before.files().stream(), group.files().stream())
                        .forEach(source -> files.putIfAbsent(source.file().name(), source));
                if (files.size() <= Math.min(JOINED_FILES_MAX, filesMax)) {
                    var times = new TimeRange(before.times().from(), group.times().to());
                    var memtables = new TreeSet<>(before.memtables());
                    memtables.addAll(group.memtables());
                    joined.removeLast();
                    joined.add(
                            new Group(times, List.copyOf(files.values()), List.copyOf(memtables)));
                    continue;
                }
            }
            joined.add(group);
        }
        return joined;
    }

    /// What [#join] makes of the [#groups], with memtables, if that is one group. Much faster.
    ///
    /// @param files those with a time in the range
    /// @return empty if the files are too many, or there is no source
    static Optional<Group> joinAll(
            TimeRange times,
            List<SourceFile> files,
            List<MemtableSnapshot> memtables,
            long filesMax) {
        long from = Long.MAX_VALUE;
        long to = Long.MIN_VALUE;
        for (var source : files) {
            from = Math.min(from, source.file().minTime());
            to = Math.max(to, source.file().maxTime());
        }
        var numbers = new ArrayList<Integer>();
        for (int i = 0; i < memtables.size(); i++) {
            var own = clip(times, memtables.get(i).times());
            if (!own.isEmpty()) {
                numbers.add(i);
                from = Math.min(from, own.from());
                to = Math.max(to, own.to());
            }
        }
        var all = clip(times, new TimeRange(from, to));
        return all.isEmpty() || files.size() > Math.min(JOINED_FILES_MAX, filesMax)
                ? Optional.empty()
                : Optional.of(new Group(all, files, numbers));
    }

    private static boolean isAdjacent(Part earlier, Part later) {
        return earlier.times().to() + 1 == later.times().from();
    }

    /// Cuts at each time where a source begins or ends.
    private static List<Part> parts(List<Source> sources) {
        var changes = new TreeMap<Long, List<Source>>();
        for (var source : sources) {
            changes.computeIfAbsent(source.times.from(), _ -> new ArrayList<>()).add(source);
            if (source.times.to() < Long.MAX_VALUE) {
                changes.computeIfAbsent(source.times.to() + 1, _ -> new ArrayList<>()).add(source);
            }
        }
        var parts = new ArrayList<Part>();
        var active = new LinkedHashSet<Source>();
        for (var change : changes.entrySet()) {
            for (var source : change.getValue()) {
                if (!active.remove(source)) {
                    active.add(source);
                }
            }
            var next = changes.higherKey(change.getKey());
            if (!active.isEmpty()) {
                long to = next == null ? Long.MAX_VALUE : next - 1;
                parts.add(
                        new Part(
                                new TimeRange(change.getKey(), to),
                                new LinkedHashSet<>(active),
                                active.size()));
            }
        }
        return parts;
    }

    private static Source source(TimeRange asked, SourceFile source) {
        var file = source.file();
        var times = clip(asked, new TimeRange(file.minTime(), file.maxTime()));
        return new Source(times, Optional.of(source), -1);
    }

    private static Source source(TimeRange asked, MemtableSnapshot snapshot, int number) {
        return new Source(clip(asked, snapshot.times()), Optional.empty(), number);
    }

    private static TimeRange clip(TimeRange asked, TimeRange times) {
        return new TimeRange(
                Math.max(asked.from(), times.from()), Math.min(asked.to(), times.to()));
    }
}
