package terrane.engine.manifest;

import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.repartition.Ancestry;
import terrane.engine.manifest.Manifest.DataFile;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// Lists the files of parents as a child does. They stay where they are, and get new versions: the
/// child writes to another log, whose offsets say nothing about those of the parents.
///
/// A file's version is one above that of the older files whose times it overlaps. So versions are
/// small, and the child's log only has to begin above [#VERSIONS].
public final class InheritedFiles {
    /// Every version of an inherited file is below this.
    public static final int VERSIONS = 1_024;

    private InheritedFiles() {}

    /// The files of one of the heirs.
    ///
    /// @param ofParents the files of each parent, in the order of the ancestry
    /// @throws TerraneException.Unavailable if too many files overlap
    public static List<DataFile> of(Ancestry ancestry, List<List<DataFile>> ofParents) {
        var all = new ArrayList<DataFile>();
        for (int i = 0; i < ofParents.size(); i++) {
            var parent = ancestry.parents().get(i).region();
            for (var file : oldestFirst(ofParents.get(i))) {
                var before = file.inheritance().orElse(new Manifest.Inheritance(parent, 1));
                Invariant.check(
                        ofParents.size() == 1 || !file.isPartial(),
                        "merge with a partial file: region=%s",
                        parent);
                long parts =
                        Math.min(
                                (long) before.parts() * ancestry.heirs().size(), Integer.MAX_VALUE);
                all.add(
                        file.inherited(
                                new Manifest.Inheritance(before.folder(), (int) parts),
                                file.lastOffset()));
            }
        }
        int[] versions = versions(all);
        if (Arrays.stream(versions).anyMatch(version -> version >= VERSIONS)) {
            throw TerraneException.unavailable(
                    ErrorCode.TOO_LARGE,
                    "too many files of the same times: regions=%s",
                    ancestry.parentIds());
        }
        return IntStream.range(0, versions.length)
                .mapToObj(i ->
                        all.get(i)
                                .inherited(
                                        all.get(i).inheritance().orElseThrow(),
                                        new WalOffset(versions[i])))
                .toList();
    }

    /// How many versions the files of one region take. Those of several take at most the sum.
    public static int countVersions(List<DataFile> files) {
        return Arrays.stream(versions(oldestFirst(files))).max().orElse(-1) + 1;
    }

    private static List<DataFile> oldestFirst(List<DataFile> files) {
        return files.stream().sorted(Comparator.comparing(DataFile::lastOffset)).toList();
    }

    private static int[] versions(List<DataFile> oldestFirst) {
        // From each time on, until the next: the first version that is free there.
        var free = new TreeMap<Long, Integer>(Map.of(Long.MIN_VALUE, 0));
        int[] versions = new int[oldestFirst.size()];
        for (int i = 0; i < versions.length; i++) {
            var file = oldestFirst.get(i);
            if (file.maxTime() < Long.MAX_VALUE) {
                free.put(
                        file.maxTime() + 1,
                        Objects.requireNonNull(free.floorEntry(file.maxTime() + 1)).getValue());
            }
            versions[i] =
                    Collections.max(
                            free.subMap(free.floorKey(file.minTime()), true, file.maxTime(), true)
                                    .values());
            free.subMap(file.minTime(), true, file.maxTime(), true).clear();
            free.put(file.minTime(), versions[i] + 1);
        }
        return versions;
    }
}
