package terrane.frontend.write;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.partition.PartitionRule;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DatabaseName;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.session.AuditLog;
import terrane.frontend.session.Session;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.wire.message.FrontendRequest;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;

/// Writes samples. Creates the metrics and labels of a request that are new in one change of the
/// catalog. Thread-safe.
final class MetricWriter {

    private static final int METADATA_MAX = 50_000;

    /// A metric may have so many over all its series: as many as a table has columns.
    private static final int LABELS_MAX = 4_000;

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final Inserter inserter;
    private final IdempotencyKeyFactory keys;
    private final AuditLog audit;
    private final Clock clock;

    /// One change at a time: all shards of a sender bring the same new metrics.
    private final ReentrantLock changing = new ReentrantLock();

    /// Until when a description need not be written again, by its labels and database.
    private final Map<Labels, Long> described = new ConcurrentHashMap<>();

    MetricWriter(
            CatalogCache cache,
            DdlClient ddl,
            Inserter inserter,
            IdempotencyKeyFactory keys,
            AuditLog audit,
            Clock clock) {
        this.cache = cache;
        this.ddl = ddl;
        this.inserter = inserter;
        this.keys = keys;
        this.audit = audit;
        this.clock = clock;
    }

    /// Blocks until the samples are in the log, but for those that it adds to the refused ones.
    ///
    /// @param physical the table for new metrics
    /// @return how many samples were written
    long write(MetricSamples samples, Session session, String physical)
            throws InterruptedException {
        var deadline = inserter.deadline();
        long written = writeSamples(samples, session, physical, deadline);
        var due =
                samples.metadata().stream()
                        .filter(labels -> isDue(labels.with("db", session.schema())))
                        .toList();
        if (!due.isEmpty()
                && session.client()
                        .allows(
                                Privilege.WRITE,
                                new AccessScope.OneTable(
                                        TableName.of(session.schema(), MetricSamples.METADATA)))) {
            var metadata = new MetricSamples();
            for (var labels : due) {
                metadata.series(labels);
                metadata.add(clock.now().toEpochMilli(), 1);
            }
            writeSamples(metadata, session, physical, deadline);
            if (described.size() > METADATA_MAX) {
                described.clear();
            }
            due.forEach(labels ->
                    described.put(
                            labels.with("db", session.schema()),
                            clock.nanosAfter(MetricSamples.METADATA_INTERVAL)));
        }
        return written;
    }

    private boolean isDue(Labels description) {
        var until = described.get(description);
        return until == null || clock.passed(until);
    }

    private long writeSamples(
            MetricSamples samples, Session session, String physical, WriteDeadline deadline)
            throws InterruptedException {
        var shapes = samples.shapes();
        if (!session.client()
                .allows(Privilege.WRITE, new AccessScope.OneDatabase(session.schema()))) {
            shapes.forEach(shape -> WriteService.check(session.client(), name(shape, session)));
        }
        var tables = shapes.stream().map(shape -> find(shape, session)).toList();
        if (tables.contains(Optional.empty())) {
            deadline.await(() -> provide(shapes, session, physical));
            tables = shapes.stream().map(shape -> find(shape, session)).toList();
        }
        var dataIds = new LinkedHashMap<TableId, Map<Integer, String>>();
        for (int i = 0; i < shapes.size(); i++) {
            var table = tables.get(i);
            if (table.isPresent()) {
                dataIds.computeIfAbsent(table.get().physical(), _ -> new HashMap<>())
                        .put(i, table.get().dataId());
            } else {
                samples.refuse(
                        0, obstacle(shapes.get(i), session).orElseThrow(MetricWriter::dropped));
            }
        }
        var rows = new ArrayList<TableRows>();
        dataIds.forEach((id, ofShapes) ->
                rows.add(
                        samples.rows(
                                cache.table(id).orElseThrow(MetricWriter::dropped), ofShapes)));
        long written =
                inserter.writeBatches(inserter.splitStored(rows), keys.fresh(), deadline).rows();
        samples.refuse(samples.count() - written, "");
        return written;
    }

    private static TerraneException dropped() {
        return TerraneException.unavailable(
                ErrorCode.NOT_READY, "a metric was dropped meanwhile; send the request again");
    }

    private static TableName name(MetricSamples.Shape shape, Session session) {
        return TableName.of(session.schema(), shape.metric());
    }

    private Optional<CatalogObject.LogicalTable> find(MetricSamples.Shape shape, Session session) {
        return ddl.logical(name(shape, session))
                .filter(table -> table.labels().containsAll(shape.labels()));
    }

    private Optional<String> obstacle(MetricSamples.Shape shape, Session session) {
        var name = name(shape, session);
        if (cache.stored(name).isPresent() || cache.view(name).isPresent()) {
            return Optional.of(
                    "an ordinary table or a view has the name of metric '%s'; rename one of them"
                            .formatted(shape.metric()));
        }
        if (ddl.logical(name).filter(table -> table.labels().size() >= LABELS_MAX).isPresent()) {
            return Optional.of(
                    "metric '%s' has too many different labels: max=%d"
                            .formatted(shape.metric(), LABELS_MAX));
        }
        return MetricSamples.mistake(shape);
    }

    private void provide(List<MetricSamples.Shape> shapes, Session session, String physical)
            throws InterruptedException {
        changing.lockInterruptibly();
        try {
            var missing = new TreeMap<TableName, Set<String>>();
            for (var shape : shapes) {
                if (find(shape, session).isEmpty() && obstacle(shape, session).isEmpty()) {
                    missing.computeIfAbsent(name(shape, session), _ -> new TreeSet<>())
                            .addAll(shape.labels());
                }
            }
            if (!missing.isEmpty()) {
                ddl.provideLogical(
                        physical(TableName.of(session.schema(), physical), session), missing);
            }
        } finally {
            changing.unlock();
        }
    }

    /// Creates a database if it is missing and the client may do so.
    void provideDatabase(Session.Client client, String name, Map<String, String> options)
            throws InterruptedException {
        var key = ObjectKey.database(name);
        if (ddl.find(key).isPresent()) {
            return;
        }
        audit.run(
                Optional.of("CREATE " + key.scope().sql()),
                client,
                () -> {
                    client.check(Privilege.DEFINE, key.scope());
                    DatabaseName.check(name);
                    if (!InformationSchemaTable.isSystem(name)) {
                        var database = new CatalogObject.Database(name, new TreeMap<>(options));
                        ddl.change(key, known -> known.or(() -> Optional.of(database)));
                    }
                });
    }

    private Table physical(TableName name, Session session) throws InterruptedException {
        if (!name.table().equals(MetricTables.DEFAULT_NAME)) {
            WriteService.check(session.client(), name);
        }
        if (cache.table(name).isEmpty()) {
            provideDatabase(session.client(), session.schema(), Map.of());
            // Senders repeat requests, so the table must not inherit append mode.
            ddl.create(
                    new FrontendRequest.CreateTable(
                            name,
                            MetricSamples.SCHEMA,
                            PartitionRule.SINGLE,
                            new TreeMap<>(
                                    Map.of(MetricTables.PHYSICAL, "", "merge_mode", "last_row")),
                            true));
        }
        var table = ddl.existing(name);
        if (!table.isPhysical()) {
            throw PromValues.invalid(
                    ("table '%s' was not created with physical_metric_table;"
                                    + " name another physical_table")
                            .formatted(name.table()));
        }
        return table;
    }
}
