package terrane.engine.fetch;

import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.time.Threads;
import terrane.engine.series.FileCaches;
import terrane.engine.storage.FileCache;
import terrane.engine.storage.StoredFile;
import terrane.engine.storage.Transfers;

import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

/// Has what the queries of a datanode share when they fetch files: the caches, and the limit of
/// fetches at a time (decision 0076). Thread-safe.
public final class FileFetcher {
    private static final System.Logger LOG = System.getLogger(FileFetcher.class.getName());

    /// Small files at a time. A store runs 32 more requests, for flushes and manifests.
    static final int FETCHES_MAX = 64;

    /// About what the network moves in the time that a request takes anyway.
    private static final long BYTES_OF_REQUEST = 2 << 20;

    /// Large files share the bandwidth, so only four of them are fetched at a time.
    private static final int WEIGHT_MAX = FETCHES_MAX / 4;

    /// Enough for all columns of one series in a wide table.
    private static final int RANGES_MIN = 48;

    private static final int COUNTED_FILES_MAX = 4_096;

    /// A search for series may take much memory, so no more run at a time than in one scan.
    private static final int SEARCHES_MAX = 4;

    /// Downloads for which no query waits take at most half of the places.
    private static final int LATER_DOWNLOADS_MAX = 2;

    /// Each query that does without a local copy counts as this part of a download, for its
    /// planning.
    private static final int USES_OF_DOWNLOAD = 16;

    private final FileCache cache;
    private final FileCaches learned;
    private final BlockCache blocks;
    private final long rangedBytesMin;
    private final Semaphore places = new Semaphore(FETCHES_MAX, true);

    /// How many ranges were fetched of each file; least recently read first.
    private final LinkedHashMap<String, Integer> ranges = new LinkedHashMap<>(16, 0.75f, true);

    /// What queries have spent on each file, in bytes; least recently read first.
    private final LinkedHashMap<String, Long> spent = new LinkedHashMap<>(16, 0.75f, true);

    /// By the names of the objects.
    private final Map<String, Thread> laterDownloads = new HashMap<>();

    private final Semaphore searches = new Semaphore(SEARCHES_MAX, true);

    public FileFetcher(FileCache cache) {
        this(cache, FileCaches.ofThisProcess(), 16 << 20, HeapLimit.of(128L << 20, 32));
    }

    /// @param learned those of the scans
    /// @param rangedBytesMin smaller files come faster as a whole than in some ranges
    /// @param blockBytesMax of the ranges that stay in memory
    FileFetcher(FileCache cache, FileCaches learned, long rangedBytesMin, long blockBytesMax) {
        this.cache = cache;
        this.learned = learned;
        this.rangedBytesMin = rangedBytesMin;
        this.blocks = new BlockCache(cache.store(), places, blockBytesMax);
    }

    /// Empties the caches, but for the files that are open.
    public void clear() {
        stopDownloads();
        cache.evictUnused();
        blocks.clear();
        learned.clear();
        synchronized (this) {
            ranges.clear();
            spent.clear();
        }
    }

    /// Ends the downloads for which no query waits, and blocks until they have ended.
    public void stopDownloads() {
        List<Thread> threads;
        synchronized (this) {
            threads = List.copyOf(laterDownloads.values());
        }
        threads.forEach(Thread::interrupt);
        threads.forEach(FileFetcher::awaitEnd);
    }

    /// Waits for a thread that was interrupted or is about to end, and keeps the caller's
    /// interrupt.
    private static void awaitEnd(Thread thread) {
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

    /// The most that a scan gets of one file in ranges: those of a few files must fit into memory.
    long planBytesMax() {
        return blocks.bytesMax() / 4;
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

    /// Counts a query that got only parts of a file. When such queries have cost half of what its
    /// download would, downloads it in the background.
    synchronized void countParts(StoredFile file, long sizeBytes) {
        long all =
                spent.merge(
                        file.object(), sizeBytes + file.sizeBytes() / USES_OF_DOWNLOAD, Long::sum);
        if (all >= file.sizeBytes() / 2 && laterDownloads.size() < LATER_DOWNLOADS_MAX) {
            spent.remove(file.object());
            laterDownloads.computeIfAbsent(
                    file.object(), _ -> Threads.virtual("download", () -> download(file)));
        }
        if (spent.size() > COUNTED_FILES_MAX) {
            spent.pollFirstEntry();
        }
    }

    private void download(StoredFile file) {
        try {
            run(file.sizeBytes(), () -> cache.open(file.object(), file.sizeBytes()).close());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TerraneException e) {
            LOG.log(System.Logger.Level.DEBUG, "file was not downloaded: {0}", e.text());
        } finally {
            synchronized (this) {
                laterDownloads.remove(file.object());
            }
        }
    }

    /// Work that unpacks pages, which is native.
    interface Search<T> {
        T run() throws IOException;
    }

    /// Runs the search on a platform thread. When this returns or throws, it runs no more.
    <T> T compute(Search<T> search) throws IOException, InterruptedException {
        var task = new FutureTask<>(search::run);
        var thread = Threads.platform("plan-pages", task);
        searches.acquire();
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
            searches.release();
        }
    }
}
