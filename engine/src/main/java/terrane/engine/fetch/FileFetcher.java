package terrane.engine.fetch;

import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.time.Threads;
import terrane.engine.series.FileCaches;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.StoreTraffic;
import terrane.engine.storage.StoredFile;
import terrane.engine.storage.Transfers;

import java.io.IOException;
import java.util.BitSet;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

/// Has what the queries of a datanode share when they fetch files: the caches, and the limit of
/// fetches at a time (decision 0076). Thread-safe.
public final class FileFetcher {
    /// Small files at a time. A store runs 32 more requests, for flushes and manifests.
    static final int FETCHES_MAX = 64;

    /// About what the network moves in the time that a request takes anyway.
    private static final long BYTES_OF_REQUEST = 2 << 20;

    /// The same for one that runs beside others, and so takes only processor time.
    private static final long BYTES_OF_PARALLEL_REQUEST = 512 << 10;

    /// Large files share the bandwidth, so only four of them are fetched at a time.
    private static final int WEIGHT_MAX = FETCHES_MAX / 4;

    /// Searches for few series at a time. They mostly wait for the store.
    private static final int SEARCHES_MAX = 32;

    /// One for many may take much memory, so no more of these run at a time than in one scan.
    private static final int LARGE_SEARCH_WEIGHT = SEARCHES_MAX / 4;

    /// If a query lacks as much as so many large files, they take longer than the round trips of
    /// any plan.
    private static final int MANY_FILES = 16;

    /// It then reads ranges also of files that have this part of a large one's size.
    private static final int MEDIUM_SHARE = 4;

    private final FileCache cache;
    private final FileCaches learned;
    private final BlockCache blocks;
    private final long rangedBytesMin;
    private final Semaphore places = new Semaphore(FETCHES_MAX, true);

    private final LaterDownloads later = new LaterDownloads(this::downloadSlowly);
    private final Semaphore searches = new Semaphore(SEARCHES_MAX, true);

    public FileFetcher(FileCache cache) {
        this(cache, FileCaches.ofThisProcess(), 16 << 20, HeapLimit.of(128L << 20, 32));
    }

    /// @param learned those of the scans
    /// @param rangedBytesMin smaller files come faster as a whole than in some ranges
    /// @param blockBytesMax of the ranges that stay in memory, if the cache has less room
    FileFetcher(FileCache cache, FileCaches learned, long rangedBytesMin, long blockBytesMax) {
        this.cache = cache;
        this.learned = learned;
        this.rangedBytesMin = rangedBytesMin;
        this.blocks = new BlockCache(cache, places, blockBytesMax);
    }

    /// Empties the caches, but for the files that are open.
    public void clear() {
        stopDownloads();
        cache.evictUnused();
        blocks.clear();
        learned.clear();
    }

    /// Ends the downloads for which no query waits, and blocks until they have ended.
    public void stopDownloads() {
        later.stop();
    }

    /// Waits for a thread that was interrupted or is about to end, and keeps the caller's
    /// interrupt.
    static void awaitEnd(Thread thread) {
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    FileCaches learned() {
        return learned;
    }

    LaterDownloads later() {
        return later;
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

    /// As above, for a scan whose ranges the cache keeps.
    ///
    /// @param missingBytes of all files that it lacks
    boolean isWorthRanges(StoredFile file, long missingBytes) {
        return isWorthRanges(file)
                || (missingBytes >= MANY_FILES * rangedBytesMin
                        && file.sizeBytes() >= rangedBytesMin / MEDIUM_SHARE)
                || cache.parts(file).isPresent();
    }

    /// What some blocks cost, in bytes of a download. Their requests matter only beside a file that
    /// one request could bring.
    long costBytes(StoredFile file, BitSet numbers) {
        long requests = isWorthRanges(file) ? 0 : blocks.requestCount(file, numbers);
        return Blocks.sizeBytes(numbers) + requests * BYTES_OF_PARALLEL_REQUEST;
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

    /// Fetches what the cache lacks of a large file, in ranges: one connection is far slower than
    /// the network.
    ///
    /// @param requestsMax at a time
    /// @return empty if the caller must download it as a whole
    Optional<FileCache.Handle> complete(StoredFile file, int requestsMax, StoreTraffic traffic)
            throws InterruptedException {
        var all = Blocks.between(0, file.sizeBytes());
        boolean wantsRanges =
                isWorthRanges(file)
                        || 2 * blocks.missing(file, all).cardinality() < all.cardinality();
        if (!wantsRanges || cache.has(file.object()) || !blocks.canComplete(file)) {
            return Optional.empty();
        }
        blocks.load(file, all, requestsMax, traffic);
        return cache.openIfComplete(file);
    }

    private void downloadSlowly(StoredFile file) throws InterruptedException {
        var copy = complete(file, 2, new StoreTraffic());
        if (copy.isPresent()) {
            copy.get().close();
        } else {
            run(file.sizeBytes(), () -> cache.open(file.object(), file.sizeBytes()).close());
        }
    }

    /// Work that unpacks pages, which is native.
    interface Search<T> {
        T run() throws IOException;
    }

    /// Runs the search on a platform thread. When this returns or throws, it runs no more.
    ///
    /// @param isLarge whether it may take much memory
    <T> T compute(boolean isLarge, Search<T> search) throws IOException, InterruptedException {
        int weight = isLarge ? LARGE_SEARCH_WEIGHT : 1;
        var task = new FutureTask<>(search::run);
        var thread = Threads.platform("plan-pages", task);
        searches.acquire(weight);
        try {
            thread.start();
            return task.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case IOException failure -> throw failure;
                case TerraneException failure -> throw failure;
                case null, default -> throw new IllegalStateException("planning a fetch failed", e);
            }
        } finally {
            thread.interrupt();
            awaitEnd(thread);
            searches.release(weight);
        }
    }
}
