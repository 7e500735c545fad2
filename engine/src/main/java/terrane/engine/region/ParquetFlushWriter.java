package terrane.engine.region;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.Invariant;
import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.core.time.Threads;
import terrane.engine.memtable.MemtableSnapshot;
import terrane.engine.memtable.SortedSeries;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.LongAdder;

/// Writes a memtable into Parquet files, sorted by primary key and time and merged as the table
/// wants it: `docs/formats/data-files.md`. A million rows take about a quarter of a second.
public final class ParquetFlushWriter implements AutoCloseable {
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /// Of decoded rows: 32 million samples. Each further slice unpacks all records once more.
    private static final long SLICE_BYTES_MAX = HeapLimit.of(256L << 20, 16);

    /// Up to half of the processors, with 2 GiB of heap each.
    private static final int THREADS = Math.max(1, HeapLimit.threads(1L << 30) / 2);

    /// A flush computes for a long time. On a virtual thread it would keep others from running.
    private final ExecutorService pool = Threads.nativePool("flush", THREADS);

    private final LongAdder cpuNanos = new LongAdder();

    private final long sliceBytesMax;

    public ParquetFlushWriter() {
        this(SLICE_BYTES_MAX);
    }

    ParquetFlushWriter(long sliceBytesMax) {
        this.sliceBytesMax = sliceBytesMax;
    }

    /// See [RegionEngine#write].
    public List<FlushedFile> write(
            MemtableSnapshot snapshot, TableSchema schema, List<TimeRange> older, Path target)
            throws InterruptedException {
        Invariant.check(!Files.exists(target), "flush into an existing file=%s", target);
        Invariant.check(snapshot.rowCount() > 0, "flush of no rows");
        return call(pool, target, () -> writeNow(snapshot, schema, older, target));
    }

    private List<FlushedFile> writeNow(
            MemtableSnapshot snapshot, TableSchema schema, List<TimeRange> older, Path target)
            throws IOException {
        var threads = ManagementFactory.getThreadMXBean();
        long startNanos = threads.getCurrentThreadCpuTime();
        try {
            var series = new SortedSeries(snapshot, schema, older, sliceBytesMax);
            return new WindowFiles(snapshot, schema, series, target).write();
        } finally {
            cpuNanos.add(threads.getCurrentThreadCpuTime() - startNanos);
        }
    }

    /// The processor time of all flushes so far.
    long cpuNanos() {
        return cpuNanos.sum();
    }

    /// Runs a task that writes a file.
    ///
    /// @throws TerraneException.Unavailable if the disk fails
    static <T> T call(ExecutorService pool, Path target, Callable<T> task)
            throws InterruptedException {
        var running =
                pool.submit(() -> {
                    var folder = target.getParent();
                    if (folder != null) {
                        Files.createDirectories(folder); // people and their jobs delete it
                    }
                    return task.call();
                });
        try {
            return running.get();
        } catch (ExecutionException e) {
            throw failure(target, e.getCause());
        } catch (InterruptedException e) {
            running.cancel(true); // closes the file, which ends the writer
            throw e;
        }
    }

    private static RuntimeException failure(Path target, @Nullable Throwable cause) {
        return switch (cause) {
            case Error error -> throw error;
            case RuntimeException exception -> exception;
            case null, default ->
                    new TerraneException.Unavailable(
                            ErrorCode.FOLDER_FAILED,
                            "local disk failed: path=%s error=%s".formatted(target, cause),
                            RETRY_DELAY,
                            cause);
        };
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }
}
