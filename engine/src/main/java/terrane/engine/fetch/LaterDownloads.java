package terrane.engine.fetch;

import terrane.core.TerraneException;
import terrane.core.time.Threads;
import terrane.engine.storage.StoredFile;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Downloads, beside the queries, the files of which these read parts again and again. Thread-safe.
final class LaterDownloads {
    private static final System.Logger LOG = System.getLogger(LaterDownloads.class.getName());

    private static final int FILES_MAX = 4_096;
    private static final int THREADS_MAX = 2;

    /// Each query that does without a local copy counts as this part of a download, for its
    /// planning.
    private static final int USES_OF_DOWNLOAD = 16;

    private final Download download;

    /// What queries have spent on each file, in bytes; least recently read first.
    private final LinkedHashMap<StoredFile, Long> spent = new LinkedHashMap<>(16, 0.75f, true);

    private final LinkedHashSet<StoredFile> waiting = new LinkedHashSet<>();
    private final Set<Thread> threads = new HashSet<>();

    interface Download {
        void run(StoredFile file) throws InterruptedException;
    }

    LaterDownloads(Download download) {
        this.download = download;
    }

    /// Counts a query that got only parts of a file. When such queries have cost half of what its
    /// download would, that is due.
    ///
    /// @param lostBytes what it fetched and the cache does not keep
    synchronized void count(StoredFile file, long lostBytes) {
        long all =
                spent.merge(
                        file,
                        lostBytes + Math.ceilDiv(file.sizeBytes(), USES_OF_DOWNLOAD),
                        Long::sum);
        if (all >= file.sizeBytes() / 2 && waiting.size() < FILES_MAX) {
            spent.remove(file);
            waiting.add(file);
            if (threads.size() < THREADS_MAX) {
                threads.add(Threads.virtual("download", this::work));
            }
        }
        if (spent.size() > FILES_MAX) {
            spent.pollFirstEntry();
        }
    }

    private void work() {
        try {
            for (var file = take(); file.isPresent(); file = take()) {
                attempt(file.get());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            leave();
        }
    }

    private void attempt(StoredFile file) throws InterruptedException {
        try {
            download.run(file);
        } catch (TerraneException e) {
            LOG.log(System.Logger.Level.DEBUG, "file was not downloaded: {0}", e.text());
        }
    }

    private synchronized void leave() {
        threads.remove(Thread.currentThread());
    }

    /// @return empty if this thread must end
    private synchronized Optional<StoredFile> take() {
        if (waiting.isEmpty()) {
            leave(); // at once, so that the next file gets a new thread

            return Optional.empty();
        }
        return Optional.of(waiting.removeFirst());
    }

    /// Forgets all files, and blocks until the downloads have ended.
    void stop() {
        List<Thread> running;
        synchronized (this) {
            spent.clear();
            waiting.clear();
            running = List.copyOf(threads);
        }
        running.forEach(Thread::interrupt);
        running.forEach(FileFetcher::awaitEnd);
    }
}
