package terrane.engine.fetch;

import terrane.core.HeapLimit;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.StoredFile;
import terrane.engine.storage.Transfers;

import java.util.LinkedHashMap;
import java.util.concurrent.Semaphore;

/// Has what the queries of a datanode share when they fetch files: the caches, and the limit of
/// fetches at a time (decision 0076). Thread-safe.
public final class FileFetcher {
    /// Small files at a time. A store runs 32 more requests, for flushes and manifests.
    static final int FETCHES_MAX = 64;

    /// About what the network moves in the time that a request takes anyway.
    private static final long BYTES_OF_REQUEST = 2 << 20;

    /// Large files share the bandwidth, so only four of them are fetched at a time.
    private static final int WEIGHT_MAX = FETCHES_MAX / 4;

    /// Enough for all columns of one series in a wide table.
    private static final int RANGES_MIN = 48;

    private static final int COUNTED_FILES_MAX = 4_096;

    private final FileCache cache;
    private final BlockCache blocks;
    private final long rangedBytesMin;
    private final Semaphore places = new Semaphore(FETCHES_MAX, true);

    /// How many ranges were fetched of each file; least recently read first.
    private final LinkedHashMap<String, Integer> ranges = new LinkedHashMap<>(16, 0.75f, true);

    public FileFetcher(FileCache cache) {
        this(cache, 16 << 20);
    }

    /// @param rangedBytesMin smaller files come faster as a whole than in some ranges
    FileFetcher(FileCache cache, long rangedBytesMin) {
        this.cache = cache;
        this.rangedBytesMin = rangedBytesMin;
        this.blocks = new BlockCache(cache.store(), HeapLimit.of(128L << 20, 32));
    }

    /// Empties the caches, but for the files that are open.
    public synchronized void clear() {
        cache.evictUnused();
        blocks.clear();
        ranges.clear();
    }

    FileCache cache() {
        return cache;
    }

    BlockCache blocks() {
        return blocks;
    }

    boolean isWorthRanges(StoredFile file) {
        return file.sizeBytes() >= rangedBytesMin;
    }

    /// Waits for a place among the node's fetches, and runs one.
    void run(long sizeBytes, Transfers.Transfer fetch) throws InterruptedException {
        int weight = (int) Math.min(WEIGHT_MAX, 1 + sizeBytes / BYTES_OF_REQUEST);
        places.acquire(weight);
        try {
            fetch.run();
        } finally {
            places.release(weight);
        }
    }

    /// Counts a request for a range.
    ///
    /// @return whether the ranges of this file have cost as much as its download would
    synchronized boolean countRange(StoredFile file) {
        int count = ranges.merge(file.object(), 1, Integer::sum);
        if (ranges.size() > COUNTED_FILES_MAX) {
            ranges.pollFirstEntry();
        }
        return count >= Math.max(RANGES_MIN, file.sizeBytes() / BYTES_OF_REQUEST);
    }

    synchronized void forgetRanges(StoredFile file) {
        ranges.remove(file.object());
    }
}
