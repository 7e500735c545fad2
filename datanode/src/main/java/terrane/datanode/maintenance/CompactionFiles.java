package terrane.datanode.maintenance;

import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.table.TableSchema;
import terrane.core.time.ParallelTasks;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.manifest.FileThinning;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.FlushedFile;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.ObjectStore;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// Downloads the files that a datanode's compactions read, and uploads those that they write,
/// within limits for all regions together. Thread-safe.
final class CompactionFiles {
    private static final System.Logger LOG = System.getLogger(CompactionFiles.class.getName());

    /// Half of the requests that the store keeps for other work than queries.
    static final int TRANSFERS_MAX = 16;

    /// A merge takes a slot for so many bytes of its files, and all slots if it is larger. So small
    /// merges together need no more of the disk than one of 256 MiB.
    private static final long SLOT_BYTES = 16 << 20;

    private final ObjectStore store;
    private final FileCache cache;
    private final FlushScheduler.Settings settings;
    private final Semaphore slots = new Semaphore(TRANSFERS_MAX, true);
    private final Semaphore downloads = new Semaphore(TRANSFERS_MAX);

    /// The names of the files that no manifest has yet, with their regions.
    private final Map<String, RegionId> unpublished = new ConcurrentHashMap<>();

    /// Makes one local file of some others, as [RegionEngine#sift] does.
    interface FileWriter {
        Optional<RegionEngine.Merged> write(List<SourceFile> files, TableSchema schema, Path target)
                throws InterruptedException;
    }

    /// @param merged empty if the files stay as they are
    record Output(List<DataFile> inputs, Optional<RegionEngine.Merged> merged, String name) {
        /// What takes the place of the inputs.
        List<DataFile> files(FileThinning thinning) {
            var files =
                    merged.isEmpty()
                            ? inputs.stream()
                            : merged.get().file().map(file -> file.named(name)).stream();
            return files.map(file -> file.with(thinning)).toList();
        }
    }

    CompactionFiles(ObjectStore store, FileCache cache, FlushScheduler.Settings settings) {
        this.store = store;
        this.cache = cache;
        this.settings = settings;
    }

    Set<String> unpublished() {
        return Set.copyOf(unpublished.keySet());
    }

    /// Lets [Housekeeping] delete those of a region's new files that its manifest does not list.
    void release(RegionId region) {
        unpublished.values().removeIf(region::equals);
    }

    /// Writes and uploads one file, which is [#unpublished] until [#release]. Nothing of it stays
    /// on the disk if this fails.
    Output write(RegionReplica replica, Epoch epoch, List<DataFile> inputs, FileWriter writer)
            throws InterruptedException {
        var name = RegionPaths.newFile(epoch, settings.randomness().nextLong());
        unpublished.put(name, replica.region());
        var paths = new RegionPaths(replica.region());
        var local = settings.folder().resolve(replica.region() + "-" + name.replace('/', '-'));
        long bytes = inputs.stream().mapToLong(DataFile::sizeBytes).sum();
        int taken = Math.clamp(Math.ceilDiv(bytes, SLOT_BYTES), 1, TRANSFERS_MAX);
        slots.acquire(taken);
        try {
            var open = new ConcurrentHashMap<DataFile, FileCache.Handle>();
            Optional<RegionEngine.Merged> merged;
            try {
                // The cache makes room on the disk for one download at a time.
                ParallelTasks.forEach(
                        inputs,
                        TRANSFERS_MAX / taken,
                        file -> open.put(file, download(paths, file)));
                var sources =
                        inputs.stream()
                                .map(file ->
                                        new SourceFile(
                                                Objects.requireNonNull(open.get(file)).path(),
                                                file))
                                .toList();
                merged = writer.write(sources, replica.data().manifest().schema(), local);
            } finally {
                open.values().forEach(FileCache.Handle::close);
            }
            var file = merged.flatMap(RegionEngine.Merged::file);
            if (file.isPresent()) {
                upload(paths.object(name), file.get());
            }
            return new Output(inputs, merged, name);
        } finally {
            slots.release(taken);
        }
    }

    private FileCache.Handle download(RegionPaths paths, DataFile file)
            throws InterruptedException {
        downloads.acquire();
        try {
            return cache.openOnce(paths.object(file), file.sizeBytes());
        } finally {
            downloads.release();
        }
    }

    private void upload(String object, FlushedFile file) throws InterruptedException {
        try {
            store.upload(object, file.path());
        } catch (InterruptedException | RuntimeException e) {
            discard(file.path());
            throw e;
        }
        cache.adopt(object, file.path(), file.sizeBytes());
    }

    static void discard(Path local) {
        try {
            Files.deleteIfExists(local);
        } catch (IOException e) {
            LOG.log(Level.WARNING, "could not delete an unused file: path=" + local, e);
        }
    }
}
