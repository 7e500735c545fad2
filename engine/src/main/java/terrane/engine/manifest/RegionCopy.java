package terrane.engine.manifest;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Invariant;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.Transfers;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// Copies the files of a manifest version, which may belong to another region, into the folder of a
/// new region. Repeated, by any node, it continues with the files that are missing.
///
/// The region gets files of its own, so that it needs nothing of the other one afterwards.
public final class RegionCopy {
    /// A store needs about a second for a large file, and many at a time take no longer.
    private static final int COPIES_AT_ONCE_MAX = 16;

    private final ObjectStore store;
    private final Clock clock;
    private final String folder;
    private final RegionPaths paths;
    private final List<DataFile> files;

    /// @param copied how many files the new region has
    public record Progress(long copied, long files) {
        public boolean isDone() {
            return copied == files;
        }
    }

    private RegionCopy(
            ObjectStore store,
            Clock clock,
            String folder,
            RegionPaths paths,
            List<DataFile> files) {
        this.store = store;
        this.clock = clock;
        this.folder = folder;
        this.paths = paths;
        this.files = files;
    }

    /// @param folder with the manifest version and its files; ends with a slash
    /// @throws TerraneException.Corrupt if the version is missing or damaged
    public static RegionCopy open(
            ObjectStore store, Clock clock, String folder, long version, RegionId region)
            throws InterruptedException {
        var object = RegionPaths.manifest(folder, version);
        var manifest =
                ManifestCodec.decode(
                        store.read(object)
                                .orElseThrow(() ->
                                        TerraneException.corrupt(
                                                ErrorCode.CORRUPT_MANIFEST,
                                                "the manifest to copy is missing; drop the new"
                                                        + " table: object=%s region=%s",
                                                object,
                                                region)));
        return new RegionCopy(store, clock, folder, new RegionPaths(region), manifest.files());
    }

    /// The files as the new region's manifest names them. Their epoch is lower than that of every
    /// leader, so that each may delete them when they are replaced.
    public List<DataFile> files() {
        return files.stream().map(file -> file.named(newName(file))).toList();
    }

    private static String newName(DataFile file) {
        return RegionPaths.newFile(Epoch.NONE, RegionPaths.nonceOf(file.name()));
    }

    /// Copies files until all are there or the time is over.
    public Progress run(Duration timeout) throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        var present =
                store.list(paths.dataFolder()).stream()
                        .filter(object -> object.sizeBytes() > 0) // Azure's unfinished copies
                        .map(ObjectStore.ObjectInfo::name)
                        .collect(Collectors.toSet());
        var missing =
                files.stream()
                        .filter(file -> !present.contains(paths.object(newName(file))))
                        .toList();
        int copied = 0;
        while (copied < missing.size() && !clock.passed(deadline)) {
            int end = Math.min(missing.size(), copied + COPIES_AT_ONCE_MAX);
            Transfers.runAll(
                    missing.subList(copied, end).stream()
                            .map(file -> (Transfers.Transfer) () -> copy(file))
                            .toList());
            copied = end;
        }
        return new Progress(files.size() - missing.size() + copied, files.size());
    }

    private void copy(DataFile file) throws InterruptedException {
        Invariant.check(!folder.equals(paths.folder()), "copy onto itself: folder=%s", folder);
        if (!store.copy(folder + file.name(), paths.object(newName(file)))) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_FILE,
                    "a file to copy is missing: object=%s%s",
                    folder,
                    file.name());
        }
    }
}
