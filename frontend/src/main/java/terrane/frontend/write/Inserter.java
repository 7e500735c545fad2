package terrane.frontend.write;

import terrane.core.MemoryLimiter;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.rows.RegionBatch;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.RegionPruner;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.write.PartialWriteReport.RegionReport;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// Writes rows to the leaders of their regions. When a region's leader changes, clients wait, but
/// they see no error if there is a new leader before the deadline. Safe for many threads.
public final class Inserter {
    /// When more regions than this are remembered that no table has any more, they are forgotten.
    private static final int FORGOTTEN_REGIONS_MAX = 1_024;

    /// How many pruners are kept. Above this, all are made again.
    private static final int PRUNERS_MAX = 10_000;

    private final RegionBatchSender.Dependencies dependencies;
    private final WriteLimits limits;
    private final MemoryLimiter budget;
    private final Consumer<WriteGapMeter.Gap> gaps;
    private final ConcurrentHashMap<TableId, RegionPruner> pruners = new ConcurrentHashMap<>();
    private final ConcurrentHashMap<RegionId, RegionBatchSender.RegionTraffic> traffic =
            new ConcurrentHashMap<>();

    /// @param budget of the whole frontend; the bodies of requests count too
    public Inserter(
            CatalogCache cache,
            RpcClient rpcClient,
            Clock clock,
            WriteLimits limits,
            MemoryLimiter budget,
            WriteMeters meters,
            WriteGapReporter gaps) {
        this.dependencies = new RegionBatchSender.Dependencies(cache, rpcClient, clock, meters);
        this.limits = limits;
        this.budget = budget;
        this.gaps = gaps::report;
        gaps.watch(cache, clock, traffic.values());
    }

    /// Blocks until every row is in the log of its region.
    ///
    /// @throws TerraneException whose message says which rows were written and which were not, if
    ///   only some were: `Rejected` if repeating the request cannot help, `Unavailable` if nothing
    ///   was written, `Uncertain` otherwise
    public WriteResult write(List<TableRows> tables, IdempotencyKeyFactory.RequestKeys keys)
            throws InterruptedException {
        return writeBatches(split(tables), keys);
    }

    /// Begins the time of a request that may have to create tables before it writes.
    public WriteDeadline deadline() {
        return WriteDeadline.after(limits.deadline(), dependencies.clock());
    }

    /// The rows as [#writeBatches] takes them.
    public List<List<RegionBatch>> split(List<TableRows> tables) {
        return splitStored(tables.stream().map(LogicalRows::toStored).toList());
    }

    /// As [#split], for rows of tables that have regions. It takes those of physical tables too.
    public List<List<RegionBatch>> splitStored(List<TableRows> tables) {
        return new ArrayList<>(RowSplitter.split(tables, this::prunerOf).values());
    }

    /// As [#write], for rows that are split and encoded already.
    ///
    /// @param regions for each region its batches in the order in which they must be written
    public WriteResult writeBatches(
            List<List<RegionBatch>> regions, IdempotencyKeyFactory.RequestKeys keys)
            throws InterruptedException {
        return writeBatches(regions, keys, deadline());
    }

    /// As [#writeBatches(List, IdempotencyKeyFactory.RequestKeys)], in the time that is left.
    public WriteResult writeBatches(
            List<List<RegionBatch>> regions,
            IdempotencyKeyFactory.RequestKeys keys,
            WriteDeadline deadline)
            throws InterruptedException {
        // Loops, because streams would take a tenth of the time of a write of one row.
        long bytes = 0;
        var stored = new ArrayList<List<RegionBatch>>(regions.size());
        for (var batches : regions) {
            for (var batch : batches) {
                bytes += batch.bytes().length;
            }
            if (keepsRows(batches.getFirst().region())) {
                stored.add(batches);
            }
        }
        // The text of these rows took more memory, and was let in.
        try (var _ = budget.take(bytes)) {
            var reports = sendAll(stored, keys, deadline.nanos());
            PartialWriteReport.check(reports);
            long rows = 0;
            var acknowledged = new ArrayList<WriteResult.Acknowledged>(reports.size());
            for (var report : reports) {
                rows += report.writtenRows();
                acknowledged.add(report.acknowledged());
            }
            return new WriteResult(rows, acknowledged);
        }
    }

    /// A batch with a key of its own.
    public record KeyedBatch(RegionBatch batch, IdempotencyKeyFactory.RequestKeys keys) {}

    /// What became of the rows of one region: the first `writtenRows` are in the log, the next
    /// `unknownRows` may be, and the others are not.
    ///
    /// @param error empty if all were written
    public record RegionOutcome(
            long writtenRows, long unknownRows, Optional<TerraneException> error) {}

    /// @param regions in the order of the request
    /// @param error what [#write] would throw
    public record Outcomes(List<RegionOutcome> regions, Optional<TerraneException> error) {}

    /// The number of the region of each row of one batch, which needs only the time, the tags and
    /// the columns of the partition rule.
    public int[] locate(Table table, RowBatch batch) {
        var stored = LogicalRows.toStored(new TableRows(table, List.of(batch)));
        return prunerOf(stored.table()).locate(stored.batches().getFirst());
    }

    /// Blocks until each region has written its batches or has failed, and throws no failure.
    ///
    /// @param regions for each region its batches in the order in which they must be written
    public Outcomes writeEach(List<List<KeyedBatch>> regions, WriteDeadline deadline)
            throws InterruptedException {
        long bytes = regions.stream().mapToLong(Inserter::sizeBytes).sum();
        try (var _ = budget.take(bytes)) {
            var reports = sendKeyed(regions, deadline.nanos());
            var outcomes =
                    reports.stream()
                            .map(each ->
                                    new RegionOutcome(
                                            each.writtenRows(), each.unknownRows(), each.error()))
                            .toList();
            try {
                PartialWriteReport.check(reports);
                return new Outcomes(outcomes, Optional.empty());
            } catch (TerraneException e) {
                return new Outcomes(outcomes, Optional.of(e));
            }
        }
    }

    private static long sizeBytes(List<KeyedBatch> batches) {
        long bytes = 0;
        for (var keyed : batches) {
            bytes += keyed.batch().bytes().length;
        }
        return bytes;
    }

    /// Deletes all rows that the table has when each region's record reaches its log. Blocks until
    /// all have.
    ///
    /// @throws TerraneException as [#write]
    public void truncate(Table table, IdempotencyKeyFactory.RequestKeys keys)
            throws InterruptedException {
        if (table.isLogical()) {
            throw new IllegalArgumentException(
                    "other tables have rows in the regions of " + table.name());
        }
        var schema = table.schema();
        byte[] bytes = RowBatchCodec.encodeTruncate(schema);
        var name = table.name().table();
        var regions =
                table.regions().stream()
                        .map(id ->
                                List.of(new RegionBatch(id, name, 0, 0, schema.version(), bytes)))
                        .toList();
        PartialWriteReport.checkTruncate(name, sendAll(regions, keys, deadline().nanos()));
    }

    RpcClient rpcClient() {
        return dependencies.rpcClient();
    }

    /// False for a region of a table with `ttl = 'instant'`.
    public boolean keepsRows(RegionId region) {
        var table = dependencies.cache().table(region.table());
        return table.isEmpty() || !table.get().schema().keepsNoRows();
    }

    /// Returns the pruner of this version of the table.
    private RegionPruner prunerOf(Table table) {
        if (pruners.size() > PRUNERS_MAX) {
            pruners.clear();
        }
        var cached = pruners.get(table.id());
        if (cached == null || !cached.table().equals(table)) {
            cached = new RegionPruner(table);
            pruners.put(table.id(), cached);
        }
        return cached;
    }

    private List<RegionReport> sendAll(
            List<List<RegionBatch>> regions, IdempotencyKeyFactory.RequestKeys keys, long deadline)
            throws InterruptedException {
        var keyed = new ArrayList<List<KeyedBatch>>(regions.size());
        for (var batches : regions) {
            keyed.add(batches.stream().map(batch -> new KeyedBatch(batch, keys)).toList());
        }
        return sendKeyed(keyed, deadline);
    }

    private List<RegionReport> sendKeyed(List<List<KeyedBatch>> regions, long deadline)
            throws InterruptedException {
        if (regions.size() == 1) {
            return List.of(send(regions.getFirst(), deadline));
        }
        var reports = new ArrayList<RegionReport>(regions.size());
        try (var tasks = Executors.newVirtualThreadPerTaskExecutor()) {
            var running = new ArrayList<Future<RegionReport>>(regions.size());
            try {
                for (var batches : regions) {
                    running.add(tasks.submit(() -> send(batches, deadline)));
                }
                for (var report : running) {
                    reports.add(report.get());
                }
            } catch (InterruptedException e) {
                tasks.shutdownNow();
                throw e;
            } catch (ExecutionException e) {
                tasks.shutdownNow();
                throw new IllegalStateException("sending to a region failed", e.getCause());
            }
        }
        return reports;
    }

    /// Sends the batches one after the other: rows with the same tags and time must reach the log
    /// in the client's order.
    private RegionReport send(List<KeyedBatch> batches, long deadline) throws InterruptedException {
        var first = batches.getFirst().batch();
        long total = 0;
        for (var keyed : batches) {
            total += keyed.batch().rowCount();
        }
        long bytes = sizeBytes(batches);
        var report = new RegionReport(first.region(), first.table(), total);
        var ofRegion = trafficOf(first.region());
        var clock = dependencies.clock();
        try (var _ = ofRegion.budget.reserve(bytes);
                var _ = ofRegion.sent.reserve(bytes, clock, clock.until(deadline))) {
            for (var keyed : batches) {
                var batch = keyed.batch();
                report.trying(batch.rowCount());
                var under =
                        new RegionBatchSender(dependencies, batch, keyed.keys(), ofRegion, deadline)
                                .send();
                report.written(batch.rowCount(), under);
            }
        } catch (TerraneException e) {
            report.failed(e);
        }
        return report;
    }

    private RegionBatchSender.RegionTraffic trafficOf(RegionId region) {
        if (traffic.size() > dependencies.cache().regionCount() + FORGOTTEN_REGIONS_MAX) {
            traffic.keySet().removeIf(known -> dependencies.cache().leader(known).isEmpty());
        }
        return traffic.computeIfAbsent(
                region,
                id ->
                        new RegionBatchSender.RegionTraffic(
                                id, limits.regionHeldBytesMax(), gaps, dependencies.clock()));
    }
}
