package terrane.frontend.write;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.partition.PartitionRule;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.Dictionary;
import terrane.core.rows.RowBatch;
import terrane.core.table.ExemplarTable;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.core.time.Durations;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.wire.message.FrontendRequest;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.zip.CRC32C;

/// Writes exemplars to the [ExemplarTable] of their database, and creates it. Thread-safe.
final class ExemplarWriter {
    /// Of a new table, unless the samples live less long. Traces are seldom kept longer.
    private static final Duration TTL = Duration.ofDays(7);

    /// Senders wait for 30 s, and then send the samples again.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// After a timeout, requests do not wait for the table for so long, or samples would queue up.
    private static final Duration RETRY_DELAY = Duration.ofSeconds(30);

    /// @param series the JSON of its labels without the name
    /// @param labels the JSON of its own labels
    record Exemplar(int shape, byte[] series, long millis, double value, byte[] labels) {
        /// Stored rows depend on this hash: another one would double what is sent again.
        long nanos() {
            var hash = new CRC32C();
            hash.update(labels);
            hash.update(ByteBuffer.allocate(Double.BYTES).putDouble(value).array());
            return millis * ExemplarTable.NANOS_PER_MILLI
                    + hash.getValue() % ExemplarTable.NANOS_PER_MILLI;
        }
    }

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final Inserter inserter;
    private final IdempotencyKeyFactory keys;
    private final Clock clock;

    /// By database.
    private final Map<String, Long> pausedUntil = new ConcurrentHashMap<>();

    ExemplarWriter(
            CatalogCache cache,
            DdlClient ddl,
            Inserter inserter,
            IdempotencyKeyFactory keys,
            Clock clock) {
        this.cache = cache;
        this.ddl = ddl;
        this.inserter = inserter;
        this.keys = keys;
        this.clock = clock;
    }

    /// Blocks until the exemplars are in the log. The caller has checked the privileges.
    ///
    /// @param dataIds by the numbers of all their shapes
    /// @param physical has the samples of some of them
    /// @return how many were written
    /// @throws TerraneException if they may not be stored
    long write(
            List<Exemplar> all, Map<Integer, String> dataIds, Table physical, WriteDeadline request)
            throws InterruptedException {
        var database = physical.name().schema();
        pausedUntil.values().removeIf(clock::passed);
        if (pausedUntil.containsKey(database)) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "table '%s' did not reply a moment ago; check its region",
                    ExemplarTable.NAME);
        }
        var timeout = Collections.min(List.of(TIMEOUT, request.remaining().dividedBy(2)));
        var deadline = WriteDeadline.after(timeout, clock);
        try {
            var table = provide(TableName.of(database, ExemplarTable.NAME), physical, deadline);
            var batches = new ArrayList<RowBatch>();
            for (int from = 0; from < all.size(); from += RowBatch.ROWS_MAX) {
                var part = all.subList(from, Math.min(all.size(), from + RowBatch.ROWS_MAX));
                batches.add(batch(table.schema(), part, dataIds));
            }
            var regions = inserter.splitStored(List.of(new TableRows(table, batches)));
            return inserter.writeBatches(regions, keys.fresh(), deadline).rows();
        } catch (TerraneException e) {
            if (clock.passed(deadline.nanos() - timeout.toNanos() / 2)) {
                pausedUntil.put(database, clock.nanosAfter(RETRY_DELAY));
            }
            throw e;
        }
    }

    private Table provide(TableName name, Table physical, WriteDeadline deadline)
            throws InterruptedException {
        if (cache.table(name).isEmpty()) {
            var ttl = physical.schema().ttl().filter(own -> own.compareTo(TTL) < 0).orElse(TTL);
            var options =
                    Map.of(
                            TableSchema.TTL,
                            physical.schema().keepsNoRows()
                                    ? TableSchema.INSTANT
                                    : Durations.format(ttl),
                            "merge_mode",
                            "last_row");
            var request =
                    new FrontendRequest.CreateTable(
                            name,
                            ExemplarTable.SCHEMA,
                            PartitionRule.SINGLE,
                            new TreeMap<>(options),
                            true);
            deadline.await(() -> ddl.create(request));
        }
        return cache.table(name)
                .filter(ExemplarTable::isOne)
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.INVALID_ARGUMENT,
                                "table '%s' lacks the columns for them; rename it",
                                name.table()));
    }

    private static RowBatch batch(
            TableSchema schema, List<Exemplar> all, Map<Integer, String> dataIds) {
        var time = schema.timeIndex();
        var value = schema.column(ExemplarTable.VALUE).orElseThrow();
        Function<Exemplar, byte[]> dataId =
                each -> dataIds.getOrDefault(each.shape(), "").getBytes(StandardCharsets.UTF_8);
        return new RowBatch(
                schema.version(),
                all.size(),
                List.of(
                        new ColumnValues.Longs(
                                time.id(),
                                time.type(),
                                Optional.empty(),
                                all.stream().mapToLong(Exemplar::nanos).toArray()),
                        new ColumnValues.Doubles(
                                value.id(),
                                value.type(),
                                Optional.empty(),
                                all.stream().mapToDouble(Exemplar::value).toArray()),
                        texts(schema, MetricTables.DATA_ID, all, dataId),
                        texts(schema, MetricTables.LABELS, all, Exemplar::series),
                        texts(schema, ExemplarTable.OWN_LABELS, all, Exemplar::labels)));
    }

    private static ColumnValues texts(
            TableSchema schema, String name, List<Exemplar> all, Function<Exemplar, byte[]> text) {
        var column = schema.column(name).orElseThrow();
        var texts = new Dictionary();
        int[] codes =
                all.stream().map(text).mapToInt(each -> texts.code(each, 0, each.length)).toArray();
        return new ColumnValues.Bytes(
                column.id(), column.type(), Optional.empty(), texts.entries(), codes);
    }
}
