package terrane.engine.region;

import terrane.core.HeapLimit;
import terrane.core.Invariant;
import terrane.core.WalOffset;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableSchema;
import terrane.core.time.Threads;
import terrane.engine.compaction.CompactionPicker;
import terrane.engine.compaction.Compactor;
import terrane.engine.compaction.RowSieve;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;

/// Merges data files on threads of its own, each merge on one. At 0.1 to 0.5 µs for each row and
/// about two rewrites, one thread keeps up with a million new rows per second.
public final class FileMerger implements AutoCloseable {
    /// Up to half of the processors, with 4 GiB of heap each.
    private static final int THREADS = Math.max(1, HeapLimit.threads(2L << 30) / 2);

    private final ExecutorService pool = Threads.backgroundPool("compaction", THREADS);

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
        long startNanos = cpuNanos();
        var paths = sources.stream().map(SourceFile::path).toList();
        var lastOffset = sources.getLast().file().lastOffset();
        var output = Compactor.merge(paths, older, schema, lastOffset, target);
        return merged(sources, output, schema, target, startNanos);
    }

    /// See [RegionEngine#sift].
    public Optional<RegionEngine.Merged> sift(
            List<SourceFile> files,
            List<TimeRange> older,
            RowSieve sieve,
            TableSchema schema,
            Path target)
            throws InterruptedException {
        Invariant.check(!Files.exists(target), "merge into an existing file=%s", target);
        return ParquetFlushWriter.call(
                pool,
                target,
                () -> {
                    try {
                        return siftNow(files, older, sieve, schema, target);
                    } finally {
                        Files.deleteIfExists(between(target, 0));
                        Files.deleteIfExists(between(target, 1));
                    }
                });
    }

    /// The result of a round of merging. It is an input of the next round.
    private static Path between(Path target, int round) {
        return Path.of(target + "-" + round % 2);
    }

    private static Optional<RegionEngine.Merged> siftNow(
            List<SourceFile> sources,
            List<TimeRange> older,
            RowSieve sieve,
            TableSchema schema,
            Path target)
            throws IOException {
        long startNanos = cpuNanos();
        var first = sources.getFirst();
        var lastOffset = sources.getLast().file().lastOffset();
        if (sources.size() == 1 && !first.file().hasState()) {
            var sifted = Compactor.sift(first.path(), sieve, schema, lastOffset, target);
            return sifted.isEmpty()
                    ? Optional.empty()
                    : Optional.of(merged(sources, sifted.get(), schema, target, startNanos));
        }
        var waiting = new ArrayList<>(sources.stream().map(SourceFile::path).toList());
        for (int round = 0; ; round++) {
            var oldest = waiting.subList(0, Math.min(waiting.size(), CompactionPicker.FILES_MAX));
            var path = between(target, round);
            Files.deleteIfExists(path);
            var output = Compactor.merge(oldest, older, schema, lastOffset, path);
            oldest.clear();
            if (waiting.isEmpty()) {
                var sifted =
                        output.rowCount() == 0
                                ? Optional.of(output)
                                : Compactor.sift(path, sieve, schema, lastOffset, target);
                if (sifted.isEmpty()) {
                    Files.move(path, target);
                }
                return Optional.of(
                        merged(sources, sifted.orElse(output), schema, target, startNanos));
            }
            if (output.rowCount() > 0) {
                waiting.addFirst(path);
            }
        }
    }

    private static long cpuNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    private static RegionEngine.Merged merged(
            List<SourceFile> sources,
            Compactor.Output output,
            TableSchema schema,
            Path target,
            long startNanos) {
        var files = sources.stream().map(SourceFile::file).toList();
        // The files of one flush have different times, and parts of the log that overlap.
        var firstOffset =
                files.stream().map(each -> each.firstOffset()).reduce(WalOffset::min).orElseThrow();
        var lastOffset = files.getLast().lastOffset();
        long cpuNanos = cpuNanos() - startNanos;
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
