package terrane.engine.scan;

import terrane.core.memory.WorkerMemory;
import terrane.core.scan.TimeRange;
import terrane.core.time.Threads;
import terrane.engine.region.RegionEngine;
import terrane.engine.series.SeriesSelector;
import terrane.engine.series.WantedSeries;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/// The threads that scan, in two pools, so that a short scan never waits for a long one. Unpacking
/// pages is native, so none is virtual.
final class ScanThreads implements AutoCloseable {
    /// About a tenth of a second.
    static final long SHORT_ROWS_MAX = 1 << 22;

    /// To open a series of a source takes as long as to read so many rows.
    private static final int ROWS_FOR_SERIES = 200;

    private final ExecutorService forShort;
    private final ExecutorService forLong;
    private final WorkerMemory shortMemory = new WorkerMemory();
    private final WorkerMemory longMemory = new WorkerMemory();
    private final AtomicInteger longCount = new AtomicInteger();

    interface Work<T> {
        T runOn(ExecutorService pool) throws InterruptedException;
    }

    /// @param prefix of the threads' names
    ScanThreads(String prefix, int threads) {
        forShort = Threads.nativePool(prefix + "scan", threads);
        forLong = Threads.nativePool(prefix + "aggregate", threads);
    }

    /// For a task of [#runShort].
    WorkerMemory shortMemory() {
        return shortMemory;
    }

    WorkerMemory memoryOf(ExecutorService pool) {
        return pool.equals(forShort) ? shortMemory : longMemory;
    }

    /// Plans a scan, or carries out one that is known to be short.
    <T> T runShort(Callable<T> task) throws InterruptedException {
        return runAll(forShort, List.of(task)).getFirst();
    }

    /// @param isShort is asked only while the pool of long scans is in use
    <T> T run(Callable<Boolean> isShort, Work<T> work) throws InterruptedException {
        return longCount.get() > 0 && runShort(isShort) ? work.runOn(forShort) : runLong(work);
    }

    <T> T runLong(Callable<T> task) throws InterruptedException {
        return runLong(pool -> runAll(pool, List.of(task)).getFirst());
    }

    private <T> T runLong(Work<T> work) throws InterruptedException {
        longCount.incrementAndGet();
        try {
            return work.runOn(forLong);
        } finally {
            longCount.decrementAndGet();
        }
    }

    /// For work on a whole file that no query waits for.
    <T> Future<T> submit(Callable<T> task) {
        return forLong.submit(task);
    }

    /// Estimates from the indexes whether a scan of some series and times is short.
    static boolean isShort(
            TimeRange times, RegionEngine.RegionSources region, SeriesSelector selector)
            throws IOException {
        var wanted = new WantedSeries(selector);
        double rows = 0;
        for (var source : region.files()) {
            var file = source.file();
            if (rows <= SHORT_ROWS_MAX && file.times().overlaps(times)) {
                var found = selector.index(file.name(), source.path());
                var own = wanted.of(found.series());
                long all =
                        own.stream()
                                .mapToLong(
                                        at -> found.index().endRow(at) - found.index().firstRow(at))
                                .sum();
                rows +=
                        all * file.times().shareIn(times)
                                + (double) ROWS_FOR_SERIES * own.cardinality();
            }
        }
        for (var memtable : region.memtables()) {
            if (rows <= SHORT_ROWS_MAX && memtable.times().overlaps(times)) {
                double each =
                        memtable.times().shareIn(times)
                                * memtable.rowCount()
                                / Math.max(1, memtable.series().count());
                rows += (each + ROWS_FOR_SERIES) * wanted.of(memtable.series()).cardinality();
            }
        }
        return rows <= SHORT_ROWS_MAX;
    }

    /// Returns only when no task runs any more, because the caller gives the files back.
    static <T> List<T> runAll(ExecutorService pool, List<Callable<T>> tasks)
            throws InterruptedException {
        var running = new Semaphore(tasks.size());
        var futures = new ArrayList<Future<T>>();
        try {
            for (var task : tasks) {
                futures.add(
                        pool.submit(() -> {
                            running.acquire();
                            try {
                                return task.call();
                            } finally {
                                running.release();
                            }
                        }));
            }
            var results = new ArrayList<T>();
            for (var future : futures) {
                results.add(future.get());
            }
            return results;
        } catch (ExecutionException e) {
            throw AggregateScanner.failure(e.getCause());
        } finally {
            futures.forEach(future -> future.cancel(true));
            running.acquireUninterruptibly(tasks.size());
        }
    }

    @Override
    public void close() {
        forShort.shutdownNow();
        forLong.shutdownNow();
    }
}
