package terrane.engine.manifest;

import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.engine.parquet.DataFileVerifier;
import terrane.engine.storage.ObjectRangeReader;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.ObjectStore.ObjectInfo;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntConsumer;

/// Reads everything that shared storage has of a region and compares it with the region's manifest.
/// The region's leader may be at work meanwhile.
public final class RegionVerifier {
    private final ObjectStore store;
    private final Progress progress;

    /// Learns how far a verification is.
    @FunctionalInterface
    public interface Progress {
        /// @param readBytes of the region's data files, of `sizeBytes`
        void update(RegionId region, long readBytes, long sizeBytes);
    }

    public enum Defect {
        /// The content is not what it should be. Restore the object.
        DAMAGED,
        /// The manifest lists it, but it is not there. Restore the object.
        MISSING,
        /// The manifest does not list it. No data are lost.
        ORPHANED
    }

    public record Problem(Defect defect, String object, String reason) {}

    /// @param version of the manifest; empty if it is damaged
    public record Report(
            RegionId region,
            OptionalLong version,
            int fileCount,
            long sizeBytes,
            long rowCount,
            List<Problem> problems) {
        public Report {
            problems = List.copyOf(problems);
        }

        /// Whether all data are there. Orphaned objects do no harm.
        public boolean isWhole() {
            return problems.stream().allMatch(problem -> problem.defect() == Defect.ORPHANED);
        }
    }

    public RegionVerifier(ObjectStore store, Progress progress) {
        this.store = store;
        this.progress = progress;
    }

    /// @throws TerraneException.Rejected if the store has nothing of the region
    /// @throws TerraneException.Unavailable if the store does not reply
    public Report verify(RegionId region) throws InterruptedException {
        StoredRegion stored;
        try {
            stored = StoredRegion.read(store, region);
        } catch (TerraneException.Corrupt e) {
            var folder = new RegionPaths(region).manifestFolder();
            var problem = new Problem(Defect.DAMAGED, folder, e.text());
            return new Report(region, OptionalLong.empty(), 0, 0, 0, List.of(problem));
        }
        var problems = new ArrayList<Problem>();
        verifyVersions(stored, problems);
        verifyHolds(stored, problems);
        verifyFiles(stored, problems);
        stored.orphans().forEach(object -> problems.add(orphaned(object, "no manifest lists it")));
        stored.unknown()
                .forEach(object -> problems.add(orphaned(object, "it is not from Terrane")));
        if (!problems.isEmpty()) {
            removeOutdated(region, problems);
        }
        var files = stored.manifest().files();
        return new Report(
                region,
                OptionalLong.of(stored.manifest().version()),
                files.size(),
                files.stream().mapToLong(Manifest.DataFile::sizeBytes).sum(),
                files.stream().mapToLong(Manifest.DataFile::rowCount).sum(),
                problems);
    }

    private static Problem orphaned(ObjectInfo object, String why) {
        return new Problem(
                Defect.ORPHANED,
                object.name(),
                "%s; written at %s, %d bytes"
                        .formatted(why, object.modified(), object.sizeBytes()));
    }

    private void verifyVersions(StoredRegion stored, List<Problem> problems)
            throws InterruptedException {
        var latest = stored.manifest();
        var paths = new RegionPaths(latest.region());
        for (var object : stored.versions()) {
            try {
                var version = StoredRegion.read(store, paths, object.name());
                if (version.isPresent() && !version.get().cluster().equals(latest.cluster())) {
                    problems.add(
                            new Problem(
                                    Defect.DAMAGED,
                                    object.name(),
                                    "it is of another cluster than the latest version"));
                }
            } catch (TerraneException.Corrupt e) {
                problems.add(new Problem(Defect.DAMAGED, object.name(), e.text()));
            }
        }
        checkLogRanges(latest, paths, problems);
    }

    private static void verifyHolds(StoredRegion stored, List<Problem> problems) {
        var found = stored.held().stream().map(Manifest::version).toList();
        var paths = new RegionPaths(stored.manifest().region());
        for (var hold : stored.manifest().holds()) {
            if (!found.contains(hold.version())) {
                problems.add(
                        new Problem(
                                Defect.MISSING,
                                paths.manifest(hold.version()),
                                "the snapshot with the id %s needs it".formatted(hold.snapshot())));
            }
        }
    }

    /// Files whose times overlap have disjoint ranges of the log, or it would not be known which
    /// version of a row is the newest.
    private static void checkLogRanges(
            Manifest manifest, RegionPaths paths, List<Problem> problems) {
        var object = paths.manifest(manifest.version());
        var names = new HashSet<String>();
        var files = new ArrayList<>(manifest.files());
        files.sort(Comparator.comparing(Manifest.DataFile::firstOffset));
        for (int i = 0; i < files.size(); i++) {
            var file = files.get(i);
            if (!names.add(file.name())) {
                problems.add(new Problem(Defect.DAMAGED, object, "it lists twice " + file.name()));
            }
            if (!file.lastOffset().isBelow(manifest.flushed())) {
                var reason = "the flushed offset is not above the rows of " + file.name();
                problems.add(new Problem(Defect.DAMAGED, object, reason));
            }
            for (int j = i + 1;
                    j < files.size() && !file.lastOffset().isBelow(files.get(j).firstOffset());
                    j++) {
                var other = files.get(j);
                if (manifest.schema().mergeMode() != MergeMode.APPEND
                        && file.minTime() <= other.maxTime()
                        && other.minTime() <= file.maxTime()) {
                    var reason =
                            "it has two files with the same times and log offsets: %s and %s"
                                    .formatted(file.name(), other.name());
                    problems.add(new Problem(Defect.DAMAGED, object, reason));
                }
            }
        }
    }

    private void verifyFiles(StoredRegion stored, List<Problem> problems)
            throws InterruptedException {
        var manifest = stored.manifest();
        var paths = new RegionPaths(manifest.region());
        var files = stored.neededFiles();
        long sizeBytes = files.stream().mapToLong(Manifest.DataFile::sizeBytes).sum();
        long before = 0;
        for (var file : files) {
            var object = stored.files().get(file.name());
            if (object == null) {
                problems.add(
                        new Problem(
                                Defect.MISSING,
                                paths.object(file),
                                "the manifest lists it with %d rows".formatted(file.rowCount())));
            } else if (object.sizeBytes() != file.sizeBytes()) {
                var reason = differs("bytes", object.sizeBytes(), file.sizeBytes());
                problems.add(new Problem(Defect.DAMAGED, object.name(), reason));
            } else {
                verifyFile(manifest, file, new Position(before, sizeBytes), problems);
            }
            before += file.sizeBytes();
        }
    }

    /// @param beforeBytes the size of the files that were verified before
    private record Position(long beforeBytes, long sizeBytes) {}

    private void verifyFile(
            Manifest manifest, Manifest.DataFile file, Position position, List<Problem> problems)
            throws InterruptedException {
        var object = new RegionPaths(manifest.region()).object(file);
        long[] readBytes = {position.beforeBytes()};
        var reason =
                findDamage(
                        store,
                        object,
                        file,
                        manifest.schema(),
                        count -> {
                            readBytes[0] += count;
                            progress.update(manifest.region(), readBytes[0], position.sizeBytes());
                        });
        if (!reason.isEmpty()) {
            problems.add(new Problem(Defect.DAMAGED, object, reason));
        }
    }

    /// Reads every byte of a data file, and compares it with what a manifest says.
    ///
    /// @param schema of the table, as of the flush or later
    /// @param onRead takes how many bytes were read
    /// @return what is wrong; empty if nothing is
    public static String findDamage(
            ObjectStore store,
            String object,
            Manifest.DataFile file,
            TableSchema schema,
            IntConsumer onRead)
            throws InterruptedException {
        try (var reader = new ObjectRangeReader(store, object, file.sizeBytes(), onRead)) {
            return compare(file, DataFileVerifier.verify(reader, schema));
        } catch (InterruptedIOException e) {
            Thread.interrupted(); // the new exception reports the interrupt
            var interrupted = new InterruptedException("interrupted during a verification");
            interrupted.initCause(e);
            throw interrupted;
        } catch (IOException e) { // a position outside the file
            return "its footer is wrong: " + e;
        } catch (TerraneException.Corrupt e) {
            return e.text();
        }
    }

    /// What is not as the manifest says; empty if all is.
    private static String compare(Manifest.DataFile file, DataFileVerifier.Content content) {
        if (content.rowCount() != file.rowCount()) {
            return differs("rows", content.rowCount(), file.rowCount());
        }
        if (content.minTime() != file.minTime()) {
            return differs("as smallest time", content.minTime(), file.minTime());
        }
        if (content.maxTime() != file.maxTime()) {
            return differs("as greatest time", content.maxTime(), file.maxTime());
        }
        boolean hasOwnVersions = file.inheritance().isEmpty();
        if (hasOwnVersions && content.minOffset() < file.firstOffset().value()) {
            return differs("as first offset", content.minOffset(), file.firstOffset().value());
        }
        if (hasOwnVersions && content.maxOffset() != file.lastOffset().value()) {
            return differs("as last offset", content.maxOffset(), file.lastOffset().value());
        }
        return content.hasState() == file.hasState()
                ? ""
                : "the manifest does not say correctly whether it has deleted rows";
    }

    private static String differs(String what, long found, long expected) {
        return "it has %d %s, the manifest says %d".formatted(found, what, expected);
    }

    /// The leader may have replaced or added files since the manifest was read. Removes the
    /// problems that are none by the latest version.
    private void removeOutdated(RegionId region, List<Problem> problems)
            throws InterruptedException {
        StoredRegion now;
        try {
            now = StoredRegion.read(store, region);
        } catch (TerraneException.Corrupt | TerraneException.Rejected e) {
            return; // the problems that were found say enough
        }
        var paths = new RegionPaths(region);
        var listed = new HashSet<String>();
        now.neededFiles().forEach(file -> listed.add(paths.object(file)));
        now.manifest().holds().forEach(hold -> listed.add(paths.manifest(hold.version())));
        var orphans = new HashSet<String>();
        now.orphans().forEach(object -> orphans.add(object.name()));
        now.unknown().forEach(object -> orphans.add(object.name()));
        problems.removeIf(problem -> {
            boolean mayLeave =
                    problem.defect() == Defect.MISSING
                            || problem.object().startsWith(paths.dataFolder());
            return problem.defect() == Defect.ORPHANED
                    ? !orphans.contains(problem.object())
                    : mayLeave && !listed.contains(problem.object());
        });
    }
}
