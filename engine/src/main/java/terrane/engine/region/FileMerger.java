package terrane.engine.region;

import terrane.core.Invariant;
import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.core.time.Threads;
import terrane.engine.compaction.Compactor;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;

/// Merges data files on a thread of its own, one merge at a time. At 0.1 to 0.5 µs for each row and
/// about two rewrites, one thread keeps up with a million new rows per second.
public final class FileMerger implements AutoCloseable {
    private final ExecutorService pool = Threads.backgroundPool("compaction", 1);

    /// See [RegionEngine#merge].
    public RegionEngine.Merged merge(
            List<SourceFile> files, List<TimeRange> older, TableSchema schema, Path target)
            throws InterruptedException {
        Invariant.check(!Files.exists(target), "merge into an existing file=%s", target);
        return ParquetFlushWriter.call(pool, target, () -> mergeNow(files, older, schema, target));
    }

    private static RegionEngine.Merged mergeNow(
            List<SourceFile> sources, List<TimeRange> older, TableSchema schema, Path target)
            throws IOException {
        var threads = ManagementFactory.getThreadMXBean();
        long startNanos = threads.getCurrentThreadCpuTime();
        var files = sources.stream().map(SourceFile::file).toList();
        var paths = sources.stream().map(SourceFile::path).toList();
        // The files of one flush have different times, and parts of the log that overlap.
        var firstOffset =
                files.stream().map(each -> each.firstOffset()).reduce(WalOffset::min).orElseThrow();
        var lastOffset = files.getLast().lastOffset();
        var output = Compactor.merge(paths, older, schema, lastOffset, target);
        long cpuNanos = threads.getCurrentThreadCpuTime() - startNanos;
        if (output.rowCount() == 0) {
            return new RegionEngine.Merged(Optional.empty(), cpuNanos);
        }
        var file =
                new FlushedFile(
                        target,
                        output.sizeBytes(),
                        output.rowCount(),
                        output.times().from(),
                        output.times().to(),
                        firstOffset,
                        lastOffset,
                        schema.version(),
                        output.hasState());
        return new RegionEngine.Merged(Optional.of(file), cpuNanos);
    }

    @Override
    public void close() {
        pool.shutdownNow();
    }
}
