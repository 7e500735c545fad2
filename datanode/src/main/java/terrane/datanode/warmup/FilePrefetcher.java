package terrane.datanode.warmup;

import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.Threads;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.RegionEngine;
import terrane.engine.region.SourceFile;
import terrane.engine.storage.FileCache;

import java.lang.System.Logger.Level;
import java.util.HashMap;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/// Downloads the files that queries have read last on a region's leader, while the region moves to
/// this datanode, and reads their indexes into memory. After a restart, reads those of the files
/// that are still here. Nothing waits for that: the first query that needs more loads it.
public final class FilePrefetcher implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(FilePrefetcher.class.getName());

    /// A query reads few files, and names take 40 bytes.
    private static final int FILES_MAX = 64;

    /// More regions at once would take the connections that queries need.
    private static final int REGIONS_MAX = 4;

    /// One region gets at most this part of the cache, because its files replace others.
    private static final int CACHE_PARTS = 4;

    private final RegionMap regionMap;
    private final FileCache cache;
    private final RegionEngine engine;
    private final Semaphore permits = new Semaphore(REGIONS_MAX);
    private volatile boolean isClosed;

    public FilePrefetcher(RegionMap regionMap, FileCache cache, RegionEngine engine) {
        this.regionMap = regionMap;
        this.cache = cache;
        this.engine = engine;
    }

    /// The names of the files that queries have read here; the last one comes first.
    public List<String> recentFiles(RegionId region) {
        var inherited =
                regionMap.find(region).stream()
                        .flatMap(replica -> replica.data().manifest().inheritedFolders().stream());
        return Stream.concat(Stream.of(region), inherited)
                .map(each -> new RegionPaths(each).folder())
                .flatMap(folder ->
                        cache.recentlyRead(folder, FILES_MAX).stream()
                                .map(object -> object.substring(folder.length())))
                .limit(FILES_MAX)
                .toList();
    }

    /// Begins to download files. Does nothing if enough other regions are at it.
    ///
    /// @param names as [#recentFiles] returns them
    public void prefetch(RegionReplica replica, List<String> names) {
        if (permits.tryAcquire()) {
            Threads.virtual(
                    "prefetch-" + replica.region(),
                    () -> {
                        try {
                            download(replica, names);
                        } finally {
                            permits.release();
                        }
                    });
        }
    }

    /// Begins to read the indexes of the files that queries read here before a restart. Regions
    /// whose turn has not come yet wait, because a restart brings all of them at once.
    public void prepareRecent(RegionReplica replica) {
        var names = recentFiles(replica.region());
        if (names.isEmpty()) {
            return;
        }
        Threads.virtual(
                "prepare-" + replica.region(),
                () -> {
                    permits.acquireUninterruptibly();
                    try {
                        download(replica, names);
                    } finally {
                        permits.release();
                    }
                });
    }

    private void download(RegionReplica replica, List<String> names) {
        var files = new HashMap<String, Manifest.DataFile>();
        replica.data().manifest().files().forEach(file -> files.put(file.name(), file));
        long roomBytes = cache.usage().bytesMax() / CACHE_PARTS;
        try {
            for (var name : names.subList(0, Math.min(names.size(), FILES_MAX))) {
                var file = files.get(name); // null if a compaction has replaced it
                if (file == null || file.sizeBytes() > roomBytes) {
                    continue;
                }
                if (isClosed
                        || regionMap.find(replica.region()).filter(replica::equals).isEmpty()) {
                    return;
                }
                var object = new RegionPaths(replica.region()).object(file);
                try (var local = cache.open(object, file.sizeBytes())) {
                    engine.prepare(new SourceFile(local.path(), file), replica.data().schema());
                }
                roomBytes -= file.sizeBytes();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TerraneException e) {
            LOG.log(
                    Level.INFO,
                    "files were not prefetched; queries load them: region={0} cause={1}",
                    replica.region(),
                    e.text());
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
