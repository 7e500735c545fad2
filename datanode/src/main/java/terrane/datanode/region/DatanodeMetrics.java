package terrane.datanode.region;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import terrane.core.MemoryLimiter;
import terrane.core.memory.ReadGate;
import terrane.core.table.ThinningOptions;
import terrane.datanode.maintenance.CompactionScheduler;
import terrane.datanode.maintenance.FlushScheduler;
import terrane.datanode.read.RetainedMemtables;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.UnreadableRecordTracker;
import terrane.datanode.wal.WalClientPool;
import terrane.datanode.wal.WalReadMetrics;
import terrane.engine.compaction.TimeWindow;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.Manifest.DataFile;
import terrane.engine.region.RegionEngine;

import java.util.List;
import java.util.function.ToLongFunction;

/// The metrics of a datanode.
final class DatanodeMetrics
        implements RegionRequestHandler.Load,
                WalReadMetrics,
                FlushScheduler.Listener,
                CompactionScheduler.Listener {
    private static final double NANOS_PER_SECOND = 1e9;

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final RegionMap regionMap;
    private final Counter writes;
    private final Counter writtenBytes;
    private final Counter scannedRows;
    private final Counter followerReads;
    private final Counter orphans;
    private final Counter flushedFiles;
    private final Counter flushedBytes;
    private final Counter flushedRows;
    private final Counter compactedFiles;
    private final Counter compactedBytes;
    private final Counter compactedRows;
    private final Counter compactionWrittenBytes;
    private final Counter compactionSeconds;
    private final Counter expiredSamples;
    private final Counter thinnedSamples;
    private final Counter walReadBytes;
    private final Counter walForeign;
    private final Counter walDamaged;

    DatanodeMetrics(
            RegionMap regionMap,
            MemoryLimiter stalledWrites,
            RetainedMemtables retained,
            UnreadableRecordTracker unreadableRecords,
            RegionEngine engine) {
        this.regionMap = regionMap;
        writes = Counter.builder("terrane_datanode_writes").register(registry);
        writtenBytes = Counter.builder("terrane_datanode_written_bytes").register(registry);
        scannedRows = Counter.builder("terrane_datanode_scanned_rows").register(registry);
        followerReads = Counter.builder("terrane_datanode_follower_reads").register(registry);
        orphans = Counter.builder("terrane_datanode_orphan_files_deleted").register(registry);
        flushedFiles = Counter.builder("terrane_datanode_flushed_files").register(registry);
        flushedBytes = Counter.builder("terrane_datanode_flushed_bytes").register(registry);
        flushedRows = Counter.builder("terrane_datanode_flushed_rows").register(registry);
        FunctionCounter.builder(
                        "terrane_datanode_flush_cpu_seconds",
                        engine,
                        flushing -> flushing.flushCpuNanos() / NANOS_PER_SECOND)
                .register(registry);
        compactedFiles = Counter.builder("terrane_datanode_compacted_files").register(registry);
        compactedBytes = Counter.builder("terrane_datanode_compacted_bytes").register(registry);
        compactedRows = Counter.builder("terrane_datanode_compacted_rows").register(registry);
        compactionWrittenBytes =
                Counter.builder("terrane_datanode_compaction_written_bytes").register(registry);
        compactionSeconds =
                Counter.builder("terrane_datanode_compaction_cpu_seconds").register(registry);
        expiredSamples = removedSamples(ThinningOptions.RETENTION);
        thinnedSamples = removedSamples(ThinningOptions.DOWNSAMPLE);
        walReadBytes = Counter.builder("terrane_wal_read_bytes").register(registry);
        walForeign = Counter.builder("terrane_wal_foreign_records").register(registry);
        walDamaged = Counter.builder("terrane_wal_damaged_reads").register(registry);
        FunctionCounter.builder(
                        "terrane_wal_poison_records",
                        unreadableRecords,
                        UnreadableRecordTracker::foundCount)
                .register(registry);
        FunctionCounter.builder(
                        "terrane_wal_skipped_records",
                        unreadableRecords,
                        UnreadableRecordTracker::skippedCount)
                .register(registry);
        Gauge.builder("terrane_datanode_memtable_bytes", regionMap, RegionMap::memoryBytes)
                .register(registry);
        Gauge.builder("terrane_datanode_retained_bytes", retained, RetainedMemtables::bytes)
                .register(registry);
        Gauge.builder("terrane_datanode_follower_bytes", regionMap, RegionMap::followerBytes)
                .register(registry);
        Gauge.builder("terrane_datanode_leading_regions", regionMap, RegionMap::leadingCount)
                .register(registry);
        Gauge.builder("terrane_datanode_held_bytes", stalledWrites, MemoryLimiter::usedBytes)
                .register(registry);
        addFiles();
        new JvmMemoryMetrics().bindTo(registry);
    }

    /// What the manifests of the regions list that this datanode leads.
    private void addFiles() {
        addSum("terrane_datanode_data_files", manifest -> manifest.files().size());
        addSum(
                "terrane_datanode_data_bytes",
                manifest -> manifest.files().stream().mapToLong(DataFile::sizeBytes).sum());
        addSum(
                "terrane_datanode_data_rows",
                manifest -> manifest.files().stream().mapToLong(DataFile::rowCount).sum());
        addSum("terrane_datanode_data_windows", DatanodeMetrics::windowCount);
    }

    private void addSum(String name, ToLongFunction<Manifest> value) {
        Gauge.builder(
                        name,
                        regionMap,
                        regions ->
                                regions.leading().stream()
                                        .map(replica -> replica.data().manifest())
                                        .mapToLong(value)
                                        .sum())
                .register(registry);
    }

    /// How many of the time windows in which files are merged have files.
    private static long windowCount(Manifest manifest) {
        var type = manifest.schema().timeIndex().type();
        return manifest.files().stream()
                .map(file -> TimeWindow.of(file.minTime(), file.maxTime(), type))
                .distinct()
                .count();
    }

    @Override
    public void countWrite(int bytes) {
        regionMap.countWritten(bytes);
        writes.increment();
        writtenBytes.increment(bytes);
    }

    @Override
    public void countScannedRows(long rows) {
        scannedRows.increment((double) rows);
    }

    @Override
    public void countFollowerRead() {
        followerReads.increment();
    }

    @Override
    public void countRead(long bytes) {
        walReadBytes.increment((double) bytes);
    }

    @Override
    public void countForeignRecord() {
        walForeign.increment();
    }

    @Override
    public void countDamagedRead() {
        walDamaged.increment();
    }

    @Override
    public void onFlush(List<DataFile> files) {
        flushedFiles.increment(files.size());
        flushedBytes.increment((double) files.stream().mapToLong(DataFile::sizeBytes).sum());
        flushedRows.increment((double) files.stream().mapToLong(DataFile::rowCount).sum());
    }

    /// A row that is rewritten twice counts twice.
    @Override
    public void onCompaction(List<DataFile> files, RegionEngine.Merged merged) {
        compactedFiles.increment(files.size());
        compactedBytes.increment((double) files.stream().mapToLong(DataFile::sizeBytes).sum());
        compactedRows.increment((double) files.stream().mapToLong(DataFile::rowCount).sum());
        merged.file()
                .ifPresent(file -> compactionWrittenBytes.increment((double) file.sizeBytes()));
        compactionSeconds.increment(merged.cpuNanos() / NANOS_PER_SECOND);
    }

    private Counter removedSamples(String option) {
        return Counter.builder("terrane_datanode_removed_samples")
                .tag("option", option)
                .register(registry);
    }

    @Override
    public void onThinning(long expiredRows, long thinnedRows) {
        expiredSamples.increment((double) expiredRows);
        thinnedSamples.increment((double) thinnedRows);
    }

    /// Shows whether the scheduler merges files now.
    void watch(CompactionScheduler scheduler) {
        Gauge.builder(
                        "terrane_datanode_running_compactions",
                        scheduler,
                        running -> running.unpublished().isEmpty() ? 0 : 1)
                .register(registry);
    }

    void watch(ReadGate reads) {
        FunctionCounter.builder("terrane_datanode_shed_reads", reads, gate -> gate.counts().shed())
                .register(registry);
    }

    void watch(WalClientPool walClients) {
        FunctionCounter.builder("terrane_wal_written_bytes", walClients, WalClientPool::sentBytes)
                .register(registry);
    }

    void countDeletedOrphans(int files) {
        orphans.increment(files);
    }

    /// In the Prometheus text format.
    String scrape() {
        var text = new StringBuilder(registry.scrape());
        text.append(
                """
                # HELP terrane_region_written_rows_total rows that clients have written to a region
                # TYPE terrane_region_written_rows_total counter
                """);
        for (var replica : regionMap.leading()) {
            text.append("terrane_region_written_rows_total{region_id=\"")
                    .append(replica.region())
                    .append("\"} ")
                    .append(replica.writer().writtenRows())
                    .append('\n');
        }
        return text.toString();
    }
}
