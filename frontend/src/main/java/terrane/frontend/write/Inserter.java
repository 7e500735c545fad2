package terrane.frontend.write;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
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
import terrane.frontend.write.series.Numbering;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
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

    private volatile long sentNanos;

    /// @param budget of the whole frontend; the bodies of requests count too
    public Inserter(
            CatalogCache cache,
            RpcClient rpcClient,
            Clock clock,
            WriteLimits limits,
            MemoryLimiter budget,
            WriteMeters meters,
            WriteGapReporter gaps) {
        this.dependencies =
                new RegionBatchSender.Dependencies(
                        cache, rpcClient, clock, meters, this::trafficOf, this::prunerOf);
        this.sentNanos = clock.nanos();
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
        return writeBatches(split(tables, keys.ofClient()), keys);
    }

    /// Begins the time of a request that may have to create tables before it writes.
    public WriteDeadline deadline() {
        return WriteDeadline.after(limits.deadline(), dependencies.clock());
    }

    /// The rows as [#writeBatches] takes them.
    ///
    /// @param isRepeatable whether they will go under a client's key
    public List<List<RegionBatch>> split(List<TableRows> tables, boolean isRepeatable)
            throws InterruptedException {
        var stored = tables.stream().map(LogicalRows::toStored).toList();
        var uncut = new HashSet<TableId>();
        for (var rows : stored) {
            if (isRepeatable && staysUncut(rows.table())) {
                uncut.add(rows.table().id());
            }
        }
        return new ArrayList<>(
                RowSplitter.split(stored, this::prunerOf, table -> uncut.contains(table.id()))
                        .values());
    }

    /// Whether batches under a client's key are made before they are cut by region. Frontends of
    /// earlier releases cut first, and all must number the batches of a request alike.
    public boolean staysUncut(Table table) throws InterruptedException {
        var rule = table.partitions();
        return rule.regionCount() > 1
                && (rule.needsRepartitionLevel()
                        || dependencies.cache().level().hasIfAvailable(FormatLevel.REPARTITION));
    }

    /// As [#split], for rows of tables that have regions, under fresh keys. It takes those of
    /// physical tables too.
    public List<List<RegionBatch>> splitStored(List<TableRows> tables) {
        return new ArrayList<>(RowSplitter.split(tables, this::prunerOf, _ -> false).values());
    }

    /// As [#split], for rows of one table.
    ///
    /// @param isUncut see [#staysUncut]
    public List<List<RegionBatch>> split(TableRows rows, boolean isUncut) {
        return new ArrayList<>(
                RowSplitter.split(List.of(LogicalRows.toStored(rows)), this::prunerOf, _ -> isUncut)
                        .values());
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
                acknowledged.addAll(report.acknowledged());
            }
            return new WriteResult(rows, acknowledged);
        }
    }

    /// A batch with a key of its own.
    public record KeyedBatch(
            RegionBatch batch, IdempotencyKeyFactory.RequestKeys keys, Numbering numbering) {
        public KeyedBatch(RegionBatch batch, IdempotencyKeyFactory.RequestKeys keys) {
            this(batch, keys, Numbering.NONE);
        }

        boolean hasNumbering() {
            return !(numbering instanceof Numbering.None);
        }
    }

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
        return locateStored(stored.table(), stored.batches().getFirst());
    }

    /// As [#locate], for a table that has regions.
    int[] locateStored(Table table, RowBatch batch) {
        return prunerOf(table).locate(batch);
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
        long deadline = deadline().nanos();
        var done = new ArrayList<RegionReport>();
        for (var now = Optional.of(table); now.isPresent(); ) {
            var regions =
                    now.get().regions().stream()
                            .filter(id ->
                                    done.stream().noneMatch(report -> report.region().equals(id)))
                            .map(id ->
                                    List.of(
                                            new RegionBatch(
                                                    id, name, 0, 0, schema.version(), bytes)))
                            .toList();
            // Under one key, so that a child whose parents were truncated is not truncated again.
            var reports =
                    sendKeyed(
                            regions.stream()
                                    .map(one -> List.of(new KeyedBatch(one.getFirst(), keys)))
                                    .toList(),
                            deadline);
            var replaced =
                    reports.stream()
                            .filter(report ->
                                    report.error()
                                            .filter(e ->
                                                    e.code() == ErrorCode.REGION_NOT_FOUND
                                                            && e
                                                                    instanceof
                                                                    TerraneException.Rejected)
                                            .isPresent())
                            .toList();
            reports.stream().filter(report -> !replaced.contains(report)).forEach(done::add);
            PartialWriteReport.checkTruncate(name, done);
            now = replaced.isEmpty() ? Optional.empty() : dependencies.cache().table(table.id());
        }
    }

    /// Whether no write has begun since a moment.
    public boolean isQuietSince(long nanos) {
        return sentNanos - nanos < 0;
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
        int number = 0;
        for (var batches : regions) {
            var own = new ArrayList<KeyedBatch>(batches.size());
            for (var batch : batches) {
                // Regions may merge, so no two batches of a table may have one key. Those of a
                // client are uncut.
                own.add(new KeyedBatch(keys.ofClient() ? batch : batch.numbered(number++), keys));
            }
            keyed.add(own);
        }
        return sendKeyed(keyed, deadline);
    }

    private List<RegionReport> sendKeyed(List<List<KeyedBatch>> given, long deadline)
            throws InterruptedException {
        sentNanos = dependencies.clock().nanos();
        var regions = new ArrayList<List<KeyedBatch>>(given.size());
        given.forEach(batches -> regions.add(placed(batches)));
        return WriteBundle.sendAll(
                regions,
                dependencies,
                deadline,
                place -> send(regions.get(place), deadline),
                (place, sender) -> finish(regions.get(place).getFirst().batch(), sender));
    }

    private static RegionReport finish(RegionBatch batch, RegionBatchSender sender)
            throws InterruptedException {
        var report = new RegionReport(batch.region(), batch.table(), batch.rowCount());
        try {
            report.trying(batch.rowCount());
            report.written(batch.rowCount(), sender.send());
        } catch (TerraneException e) {
            report.failed(e);
        }
        return report;
    }

    /// Sends something to one region.
    interface Sending<T, R> {
        R send(T rows) throws InterruptedException;
    }

    /// Sends to all regions at the same time, and blocks until each has ended.
    static <T, R> List<R> atOnce(List<T> regions, Sending<T, R> sending)
            throws InterruptedException {
        if (regions.size() == 1) {
            return List.of(sending.send(regions.getFirst()));
        }
        var results = new ArrayList<R>(regions.size());
        try (var tasks = Executors.newVirtualThreadPerTaskExecutor()) {
            var running = new ArrayList<Future<R>>(regions.size());
            try {
                for (var rows : regions) {
                    running.add(tasks.submit(() -> sending.send(rows)));
                }
                for (var result : running) {
                    results.add(result.get());
                }
            } catch (InterruptedException e) {
                tasks.shutdownNow();
                throw e;
            } catch (ExecutionException e) {
                tasks.shutdownNow();
                throw new IllegalStateException("sending to a region failed", e.getCause());
            }
        }
        return Collections.unmodifiableList(results);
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
                var _ =
                        first.isUncut()
                                ? null
                                : ofRegion.sent.reserve(bytes, clock, clock.until(deadline))) {
            for (var keyed : batches) {
                var batch = keyed.batch();
                report.trying(batch.rowCount());
                var sender =
                        new RegionBatchSender(
                                dependencies, keyed, trafficOf(batch.region()), deadline);
                if (keyed.hasNumbering()) {
                    WriteBundle.beginAlone(sender, batch, dependencies, deadline);
                }
                report.written(batch.rowCount(), sender.send());
            }
        } catch (TerraneException e) {
            report.failed(e);
        }
        return report;
    }

    /// With partitions by batch, gives each batch the region of its key. A TRUNCATE has no rows,
    /// and is for the region that it names.
    private List<KeyedBatch> placed(List<KeyedBatch> batches) {
        var first = batches.getFirst().batch();
        var table = dependencies.cache().table(first.region().table()).orElse(null);
        if (table == null
                || !table.partitions().isByBatch()
                || first.rowCount() == 0
                || batches.getFirst().hasNumbering()) {
            return batches;
        }
        var placed = new ArrayList<KeyedBatch>(batches.size());
        for (var each : batches) {
            long point = each.keys().part(each.batch().number()).point();
            var region = table.regionAt(table.partitions().placeOf(point));
            placed.add(new KeyedBatch(each.batch().to(region), each.keys()));
        }
        return placed;
    }

    private RegionBatchSender.RegionTraffic trafficOf(RegionId region) {
        if (traffic.size() > dependencies.cache().regionCount() + FORGOTTEN_REGIONS_MAX) {
            traffic.keySet().removeIf(known -> dependencies.cache().leader(known).isEmpty());
        }
        var known = traffic.get(region);
        if (known != null) {
            return known;
        }
        var made =
                new RegionBatchSender.RegionTraffic(
                        region, limits.regionHeldBytesMax(), gaps, dependencies.clock());
        if (replacesWrittenRegion(region)) {
            made.gaps.expectChange();
        }
        return Objects.requireNonNullElse(traffic.putIfAbsent(region, made), made);
    }

    /// Whether clients were writing to a region of the table that a split or a merge has just
    /// replaced.
    private boolean replacesWrittenRegion(RegionId region) {
        var cache = dependencies.cache();
        long now = dependencies.clock().nanos();
        return cache.table(region.table())
                        .filter(table -> table.partitions().version() > 0)
                        .isPresent()
                && traffic.entrySet().stream()
                        .anyMatch(other ->
                                other.getKey().table().equals(region.table())
                                        && cache.leader(other.getKey()).isEmpty()
                                        && other.getValue().gaps.isWritten(now));
    }
}
