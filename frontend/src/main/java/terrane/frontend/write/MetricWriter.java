package terrane.frontend.write;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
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
import terrane.frontend.write.cardinality.SeriesAdmission;
import terrane.frontend.write.refused.RefusedRows;
import terrane.frontend.write.series.SeriesNumberCache;
import terrane.frontend.write.series.SingleSamples;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.wire.message.FrontendRequest;

import java.io.IOException;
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

    /// Of one change. Larger ones would be cut, and each part would look at all metrics again.
    private static final int NEW_METRICS_MAX = 2_000;

    /// A request with fewer series gains more from a [WriteCoalescer].
    private static final int NUMBERED_SERIES_MIN = 17;

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final Inserter inserter;
    private final IdempotencyKeyFactory keys;
    private final AuditLog audit;
    private final RefusedRows refused;
    private final Clock clock;
    private final ExemplarWriter exemplars;
    private final SeriesAdmission admission;
    private final SeriesNumberCache numbers;

    /// One change at a time: all shards of a sender bring the same new metrics.
    private final ReentrantLock changing = new ReentrantLock();

    /// Whether the last change was refused for want of room. Senders bring the same metrics again
    /// and again, so the next change begins with one. Guarded by `changing`.
    private boolean isCatalogFull;

    /// Until when a description need not be written again, by its labels and database.
    private final Map<Labels, Long> described = new ConcurrentHashMap<>();

    MetricWriter(
            CatalogCache cache,
            DdlClient ddl,
            Inserter inserter,
            IdempotencyKeyFactory keys,
            AuditLog audit,
            RefusedRows refused,
            Clock clock) {
        this.cache = cache;
        this.ddl = ddl;
        this.inserter = inserter;
        this.keys = keys;
        this.audit = audit;
        this.refused = refused;
        this.clock = clock;
        this.numbers = new SeriesNumberCache(clock, keys.seed());
        this.admission = new SeriesAdmission(cache, inserter.rpcClient(), ddl.level(), clock);
        this.exemplars = new ExemplarWriter(cache, ddl, inserter, keys, clock);
    }

    /// Blocks until the samples are in the log, but for those that it adds to the refused ones.
    ///
    /// @param physical the table for new metrics
    /// @return how many samples were written
    long write(MetricSamples samples, Session session, String physical)
            throws InterruptedException {
        var deadline = inserter.deadline();
        long written = writeSamples(samples, session, physical, deadline, Optional.empty());
        describe(samples, session, physical, deadline, written);
        return written;
    }

    /// As [#write(MetricSamples, Session, String)], and spares the labels of known series.
    WriteService.WrittenSamples write(
            MetricSamples.Request request, Session session, String physical)
            throws IOException, InterruptedException {
        if (request.seriesCount() < NUMBERED_SERIES_MIN
                || !ddl.level().isKnownToHave(FormatLevel.NUMBERED_WRITES)
                || !mayWriteAll(session)) {
            var samples = request.decode(new boolean[0], new int[0]);
            return new WriteService.WrittenSamples(write(samples, session, physical), samples);
        }
        var deadline = inserter.deadline();
        var singles = new SingleSamples(numbers, session.schema(), request.seriesCount());
        request.findSingles(singles);
        var write =
                new NumberedWrite(
                        inserter, cache, numbers, session.schema(), singles.fingerprints());
        var numbered =
                new NumberedSamples(request, singles, write, samples -> find(samples, session));
        var others = numbered.others();
        long written =
                others.isEmpty()
                        ? numbered.write(List.of(), Map.of(), keys.fresh(), deadline)
                        : writeSamples(others, session, physical, deadline, Optional.of(numbered));
        describe(others, session, physical, deadline, written);
        return new WriteService.WrittenSamples(written, others);
    }

    private static boolean mayWriteAll(Session session) {
        return session.client()
                .allows(Privilege.WRITE, new AccessScope.OneDatabase(session.schema()));
    }

    /// Writes the metadata that is due.
    private void describe(
            MetricSamples samples,
            Session session,
            String physical,
            WriteDeadline deadline,
            long written)
            throws InterruptedException {
        if (samples.metadata().isEmpty()) {
            return;
        }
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
            try {
                writeSamples(metadata, session, physical, deadline, Optional.empty());
            } catch (TerraneException.Rejected e) {
                if (written == 0) {
                    throw e; // otherwise the sender must hear what became of its samples
                }
            }
            if (described.size() > METADATA_MAX) {
                described.clear();
            }
            due.forEach(labels ->
                    described.put(
                            labels.with("db", session.schema()),
                            clock.nanosAfter(MetricSamples.METADATA_INTERVAL)));
        }
    }

    private boolean isDue(Labels description) {
        var until = described.get(description);
        return until == null || clock.passed(until);
    }

    /// @throws TerraneException.Rejected if no metric of the request can be written, because of a
    ///   privilege, the database or the physical table
    private long writeSamples(
            MetricSamples samples,
            Session session,
            String physical,
            WriteDeadline deadline,
            Optional<NumberedSamples> numbered)
            throws InterruptedException {
        var shapes = samples.shapes();
        var forbidden = forbidden(shapes, session);
        var reasons = new TreeMap<Integer, String>();
        checkLevel(samples, reasons);
        var tables = find(samples, session);
        var missing = missing(shapes, tables, reasons.keySet(), forbidden.keySet());
        var failures = new ConcurrentHashMap<String, TerraneException>();
        if (!missing.isEmpty()) {
            deadline.await(() -> provide(missing, session, physical, failures));
            tables = find(samples, session);
        }
        provideHistograms(samples, session, reasons, deadline);
        var dataIds = new LinkedHashMap<TableId, Map<Integer, String>>();
        TerraneException ofRequest = null;
        for (int i = 0; i < shapes.size(); i++) {
            if (reasons.containsKey(i)) {
                continue;
            }
            var shape = shapes.get(i);
            var table = tables.get(i).filter(_ -> !forbidden.containsKey(shape.metric()));
            var failure = forbidden.getOrDefault(shape.metric(), failures.get(shape.metric()));
            if (table.isPresent()) {
                dataIds.computeIfAbsent(table.get().physical(), _ -> new HashMap<>())
                        .put(i, table.get().dataId());
            } else if (failure == null) {
                reasons.put(i, obstacle(shape, session).orElseThrow(MetricWriter::dropped));
            } else {
                reasons.put(i, failure.text());
                // After 413, some senders repeat a request in halves.
                ofRequest = failure.code() == ErrorCode.TOO_LARGE ? ofRequest : failure;
            }
        }
        samples.refuseShapes(reasons);
        if (dataIds.isEmpty()
                && ofRequest != null
                && numbered.filter(NumberedSamples::hasKnown).isEmpty()) {
            samples.report(refused, session);
            throw ofRequest;
        }
        var rows = admittedRows(samples, dataIds, deadline);
        long written =
                numbered.isPresent()
                        ? numbered.get().write(rows, dataIds, keys.fresh(), deadline)
                        : inserter.writeBatches(inserter.splitStored(rows), keys.fresh(), deadline)
                                .rows();
        writeExemplars(samples, dataIds, reasons, deadline);
        samples.report(refused, session);
        return written;
    }

    /// The shapes for which a table must be created or extended.
    private static List<MetricSamples.Shape> missing(
            List<MetricSamples.Shape> shapes,
            List<Optional<CatalogObject.LogicalTable>> tables,
            Set<Integer> refusedShapes,
            Set<String> forbiddenMetrics) {
        var missing = new ArrayList<MetricSamples.Shape>();
        for (int i = 0; i < shapes.size(); i++) {
            if (tables.get(i).isEmpty()
                    && !refusedShapes.contains(i)
                    && !forbiddenMetrics.contains(shapes.get(i).metric())) {
                missing.add(shapes.get(i));
            }
        }
        return missing;
    }

    /// @param dataIds by physical table and the number of a shape
    private List<TableRows> admittedRows(
            MetricSamples samples,
            Map<TableId, Map<Integer, String>> dataIds,
            WriteDeadline deadline)
            throws InterruptedException {
        var rows = new ArrayList<TableRows>();
        for (var ofTable : dataIds.entrySet()) {
            var physical = cache.table(ofTable.getKey()).orElseThrow(MetricWriter::dropped);
            samples.limit(admission, physical, ofTable.getValue(), deadline.nanos());
            rows.add(samples.rows(physical, ofTable.getValue()));
        }
        return rows;
    }

    /// @param reasons gets the shapes of native histograms, if the cluster may store none yet
    private void checkLevel(MetricSamples samples, Map<Integer, String> reasons)
            throws InterruptedException {
        if (!samples.histogramShapes().isEmpty() && !ddl.level().has(FormatLevel.METRICS)) {
            var why =
                    ("native histograms need format level %s; start every process with this"
                                    + " release, then run 'terrane upgrade'")
                            .formatted(FormatLevel.METRICS);
            samples.histogramShapes().forEach(shape -> reasons.put(shape, why));
        }
    }

    /// Gives the physical tables of native histograms the column for them.
    ///
    /// @param reasons gets the shapes whose table refuses it
    private void provideHistograms(
            MetricSamples samples,
            Session session,
            Map<Integer, String> reasons,
            WriteDeadline deadline)
            throws InterruptedException {
        for (int number : samples.histogramShapes()) {
            var shape = samples.shapes().get(number);
            var physical =
                    find(shape, session)
                            .flatMap(table -> cache.table(table.physical()))
                            .filter(table -> !MetricTables.hasHistograms(table));
            if (physical.isEmpty()
                    || reasons.containsKey(number)
                    || !forbidden(List.of(shape), session).isEmpty()) {
                continue;
            }
            try {
                deadline.await(() -> ddl.provideHistograms(physical.get()));
            } catch (TerraneException.Rejected e) {
                reasons.put(number, e.text());
            }
        }
    }

    /// Writes the exemplars of the accepted shapes. A failure is noted, and does not fail the
    /// request, whose samples are written by now.
    private void writeExemplars(
            MetricSamples samples,
            Map<TableId, Map<Integer, String>> accepted,
            Map<Integer, String> reasons,
            WriteDeadline deadline)
            throws InterruptedException {
        if (samples.exemplars().isEmpty()) {
            return;
        }
        var all = new ArrayList<ExemplarWriter.Exemplar>();
        for (var exemplar : samples.exemplars()) {
            var why = reasons.get(exemplar.shape());
            if (why == null) {
                all.add(exemplar);
            } else {
                samples.dropExemplar(exemplar, why);
            }
        }
        if (all.isEmpty()) {
            return;
        }
        var dataIds = new HashMap<Integer, String>();
        accepted.values().forEach(dataIds::putAll);
        try {
            var physical =
                    cache.table(accepted.keySet().iterator().next())
                            .orElseThrow(MetricWriter::dropped);
            samples.countWrittenExemplars(exemplars.write(all, dataIds, physical, deadline));
        } catch (TerraneException e) {
            all.forEach(exemplar -> samples.dropExemplar(exemplar, e.text()));
        }
    }

    /// By metric, why the client may not write to it.
    private static Map<String, TerraneException> forbidden(
            List<MetricSamples.Shape> shapes, Session session) {
        var client = session.client();
        var errors = new HashMap<String, TerraneException>();
        if (mayWriteAll(session)) {
            return errors;
        }
        for (var shape : shapes) {
            try {
                WriteService.check(client, name(shape, session));
            } catch (TerraneException.Rejected e) {
                errors.put(shape.metric(), e);
            }
        }
        return errors;
    }

    static TerraneException dropped() {
        return TerraneException.unavailable(
                ErrorCode.NOT_READY, "a metric was dropped meanwhile; send the request again");
    }

    private static TableName name(MetricSamples.Shape shape, Session session) {
        return TableName.of(session.schema(), shape.metric());
    }

    private List<Optional<CatalogObject.LogicalTable>> find(
            MetricSamples samples, Session session) {
        long version = cache.version();
        var tables = new ArrayList<Optional<CatalogObject.LogicalTable>>(samples.shapes().size());
        for (var cached : samples.cachedShapes()) {
            tables.add(
                    cached.table(version, session.schema(), () -> find(cached.shape(), session)));
        }
        return tables;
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

    /// @param failures gets the metrics that could not be created or extended, and why
    private void provide(
            List<MetricSamples.Shape> shapes,
            Session session,
            String physical,
            Map<String, TerraneException> failures)
            throws InterruptedException {
        changing.lockInterruptibly();
        var missing = new TreeMap<TableName, Set<String>>();
        try {
            for (var shape : shapes) {
                if (find(shape, session).isEmpty() && obstacle(shape, session).isEmpty()) {
                    missing.computeIfAbsent(name(shape, session), _ -> new TreeSet<>())
                            .addAll(shape.labels());
                }
            }
            if (!missing.isEmpty()) {
                var table = physical(TableName.of(session.schema(), physical), session);
                provide(table, missing, failures);
            }
        } catch (TerraneException.Rejected e) {
            missing.keySet().forEach(name -> failures.put(name.table(), e));
        } finally {
            changing.unlock();
        }
    }

    /// Halves a change that the metasrv refuses, to find the metrics that it takes.
    ///
    /// @param missing loses the metrics that are dealt with
    /// @throws TerraneException.Rejected for the rest, if the catalog is full
    private void provide(
            Table physical,
            Map<TableName, Set<String>> missing,
            Map<String, TerraneException> failures)
            throws InterruptedException {
        int count = isCatalogFull ? 1 : NEW_METRICS_MAX;
        while (!missing.isEmpty()) {
            var next = new TreeMap<TableName, Set<String>>();
            missing.entrySet().stream()
                    .limit(count)
                    .forEach(each -> next.put(each.getKey(), each.getValue()));
            try {
                ddl.provideLogical(physical, next);
                isCatalogFull = false;
                count = Math.min(2 * next.size(), NEW_METRICS_MAX);
            } catch (TerraneException.Rejected e) {
                count = Math.max(1, next.size() / 2);
                if (next.size() > 1) {
                    continue;
                }
                isCatalogFull = e.code() == ErrorCode.TOO_LARGE;
                if (isCatalogFull || e.code() == ErrorCode.DATABASE_NOT_FOUND) {
                    throw e;
                }
                failures.put(next.firstKey().table(), e);
            }
            missing.keySet().removeAll(next.keySet());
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
