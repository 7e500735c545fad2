package terrane.frontend.protocol.prometheus;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.catalog.CatalogObject;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.session.Session;
import terrane.frontend.statement.StatementExecutor;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteDeadline;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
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
public final class MetricWriter {
    /// The metric whose labels say what the others are.
    static final String METADATA = "__metadata";

    /// Senders repeat metadata in every request; a frontend writes it so often.
    static final Duration METADATA_INTERVAL = Duration.ofHours(1);

    private static final int METADATA_MAX = 50_000;

    /// A metric may have so many over all its series: as many as a table has columns.
    private static final int LABELS_MAX = 4_000;

    /// Of a physical table that a sender creates.
    static final TableSchema SCHEMA =
            MetricTables.physicalSchema(
                    new Column(
                            1,
                            "greptime_timestamp",
                            ColumnType.TIMESTAMP_MILLISECOND,
                            Column.Semantic.TIMESTAMP,
                            false),
                    new Column(
                            2, "greptime_value", ColumnType.FLOAT64, Column.Semantic.FIELD, true),
                    MergeMode.LAST_ROW);

    private final StatementExecutor executor;
    private final CatalogCache cache;
    private final DdlClient ddl;
    private final StatementExecutor.Writes writes;
    private final Clock clock;

    /// One change at a time: all shards of a sender bring the same new metrics.
    private final ReentrantLock changing = new ReentrantLock();

    /// Until when a description need not be written again, by its labels and database.
    private final Map<Labels, Long> described = new ConcurrentHashMap<>();

    public MetricWriter(StatementExecutor executor, Clock clock) {
        this.executor = executor;
        this.cache = executor.catalog().cache();
        this.ddl = executor.catalog().changer();
        this.writes = executor.writes();
        this.clock = clock;
    }

    /// Blocks until the samples are in the log, but for those that it adds to the refused ones.
    ///
    /// @param physical the table for new metrics
    /// @return how many samples were written
    public long write(MetricSamples samples, Session session, String physical)
            throws InterruptedException {
        var deadline = writes.writer().deadline();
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
                                        TableName.of(session.schema(), METADATA)))) {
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
                            clock.nanosAfter(METADATA_INTERVAL)));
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
            shapes.forEach(shape ->
                    session.client()
                            .check(
                                    Privilege.WRITE,
                                    new AccessScope.OneTable(name(shape, session))));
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
                writes.writer()
                        .writeBatches(
                                writes.writer().splitStored(rows), writes.keys().fresh(), deadline)
                        .rows();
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

    private Table physical(TableName name, Session session) throws InterruptedException {
        if (!name.table().equals(MetricTables.DEFAULT_NAME)) {
            session.client().check(Privilege.WRITE, new AccessScope.OneTable(name));
        }
        if (cache.table(name).isEmpty()) {
            executor.provideDatabase(session);
            // Senders repeat requests, so the table must not inherit append mode.
            ddl.create(
                    new FrontendRequest.CreateTable(
                            name,
                            SCHEMA,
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
