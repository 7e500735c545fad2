package terrane.frontend.statement.series;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.scan.LabelTerms;
import terrane.core.scan.Predicate;
import terrane.core.scan.ScanRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Literal;
import terrane.core.table.MergeMode;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.read.MetricCatalog;
import terrane.frontend.read.QueryService;
import terrane.frontend.read.RegionMetricStore;
import terrane.frontend.session.Session;
import terrane.frontend.statement.StatementExecutor;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteService;
import terrane.query.promql.Fragment;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;
import terrane.query.promql.thinning.PlainSelector;
import terrane.wire.message.FrontendRequest;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Reads the keys of the selected samples as a stream, and writes them back as deletes. So they
/// pass through flushes, moves and backups as all rows do, and later samples are not affected.
/// Repeating it is harmless.
public final class SeriesDeleter {
    private static final System.Logger LOG = System.getLogger(SeriesDeleter.class.getName());

    /// So many series are listed first, and only their rows are read. Of a metric with more, the
    /// keys of all rows are read.
    private static final int LISTED_MAX = 5_000;

    /// Of their labels, which one request must take.
    private static final int LISTED_CHARS_MAX = 1 << 20;

    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(3);

    /// Of one selector. They are all checked, and kept, before the first is read.
    private static final int METRICS_MAX = 300_000;

    private final StatementExecutor.Catalog catalog;
    private final QueryService queries;
    private final WriteService writes;

    public SeriesDeleter(
            StatementExecutor.Catalog catalog, QueryService queries, WriteService writes) {
        this.catalog = catalog;
        this.queries = queries;
        this.writes = writes;
    }

    /// Checks all selectors and privileges before it deletes anything.
    ///
    /// @param millis both ends are included
    /// @param text for the list of processes
    public void delete(
            List<PlainSelector> selectors, TimeRange millis, String text, Session session)
            throws InterruptedException {
        catalog.cache().refresh(REFRESH_TIMEOUT);
        var _ = catalog.ddl().database(session.schema());
        var metrics = new LinkedHashMap<PlainSelector, List<LogicalTable>>();
        selectors.forEach(selector -> metrics.put(selector, metrics(selector, session)));
        var changed = new LinkedHashSet<TableName>();
        try {
            queries.queryMetricsOfLeaders(
                    text,
                    session,
                    (store, memory) -> {
                        var run = new Run(millis, session, store, memory, changed);
                        for (var each : metrics.entrySet()) {
                            run.delete(each.getKey(), each.getValue());
                        }
                    });
        } catch (TerraneException e) {
            if (changed.isEmpty()) {
                throw e;
            }
            throw new TerraneException.Uncertain(
                    ErrorCode.PARTLY_WRITTEN,
                    "some samples may be deleted, then the request failed (%s); repeat it to delete"
                                    .formatted(e.text())
                            + " the rest",
                    e);
        }
        for (var table : changed) {
            flushQuietly(table);
        }
    }

    /// The privileges are those of a DELETE. A selector without a name needs them for the whole
    /// database, so that it never deletes only a part of what it names.
    private List<LogicalTable> metrics(PlainSelector selector, Session session) {
        var name = selector.metric().map(metric -> TableName.of(session.schema(), metric));
        var scope =
                name.<AccessScope>map(AccessScope.OneTable::new)
                        .orElse(new AccessScope.OneDatabase(session.schema()));
        session.client().check(Privilege.WRITE, scope);
        session.client().check(Privilege.READ, scope);
        if (name.flatMap(catalog.cache()::stored).isPresent()) {
            throw PromValues.invalid(
                    "table '%s' is no logical one; delete its rows with DELETE in SQL"
                            .formatted(name.get().table()));
        }
        var metrics =
                new MetricCatalog(queries.readable(session), session.schema())
                        .candidates(selector.matchers())
                        .limit(METRICS_MAX + 1L)
                        .toList();
        if (metrics.size() > METRICS_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "a selector matches too many metrics; name one, or some as in"
                            + " {__name__=~\"node_.*\"}: metrics_max=%d",
                    METRICS_MAX);
        }
        for (var metric : metrics) {
            if (physical(metric.physical()).schema().mergeMode() == MergeMode.APPEND) {
                throw TerraneException.rejected(
                        ErrorCode.UNSUPPORTED,
                        "metric '%s' is in append mode, where samples have no key to delete them"
                                + " by; set the option retention on its physical table",
                        metric.name().table());
            }
        }
        return metrics;
    }

    private Table physical(TableId id) {
        return catalog.cache()
                .table(id)
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.TABLE_NOT_FOUND, "a table was dropped: table_id=%s", id));
    }

    /// A memtable with deletes of old times slows down all queries of these times.
    private void flushQuietly(TableName table) throws InterruptedException {
        try {
            flush(table);
        } catch (TerraneException e) {
            LOG.log(Level.INFO, "deletes are flushed later: table={0} cause={1}", table, e.text());
        }
    }

    private void flush(TableName table) throws InterruptedException {
        catalog.metasrv()
                .call(new FrontendRequest.FlushTable(table), FrontendRequest.FLUSH_TIMEOUT);
    }

    /// Removes deleted samples from the files of a database's physical tables.
    public void clean(String database) throws InterruptedException {
        catalog.cache().refresh(REFRESH_TIMEOUT);
        var _ = catalog.ddl().database(database);
        for (var table : catalog.cache().all()) {
            if (table.isPhysical() && table.name().schema().equals(database)) {
                flush(table.name());
                catalog.metasrv()
                        .call(
                                new FrontendRequest.CompactTable(table.name()),
                                FrontendRequest.COMPACTION_TIMEOUT);
            }
        }
    }

    /// One request.
    private final class Run {
        private final TimeRange millis;
        private final Session session;
        private final RegionMetricStore store;
        private final QueryMemory memory;
        private final Set<TableName> changed;

        /// @param changed gets the physical tables to which deletes were sent
        Run(
                TimeRange millis,
                Session session,
                RegionMetricStore store,
                QueryMemory memory,
                Set<TableName> changed) {
            this.millis = millis;
            this.session = session;
            this.store = store;
            this.memory = memory;
            this.changed = changed;
        }

        void delete(PlainSelector selector, List<LogicalTable> metrics)
                throws InterruptedException {
            if (metrics.isEmpty()) {
                return;
            }
            var listed = list(selector, metrics);
            var texts =
                    listed.stream()
                            .map(labels -> labels.with(Labels.NAME, "").toJson())
                            .distinct()
                            .toList();
            if (listed.size() <= LISTED_MAX
                    && texts.stream().mapToLong(String::length).sum() <= LISTED_CHARS_MAX) {
                var names =
                        listed.stream()
                                .map(labels -> labels.value(Labels.NAME))
                                .collect(Collectors.toSet());
                scan(
                        selector,
                        metrics.stream().filter(each -> names.contains(each.name().table())),
                        Stream.concat(
                                        indexed(selector),
                                        Stream.of(
                                                isOneOf(
                                                        MetricTables.LABELS_COLUMN,
                                                        texts.stream())))
                                .toList());
            } else if (metrics.size() == 1) {
                scan(selector, metrics.stream(), indexed(selector).toList());
            } else {
                for (var metric : metrics) {
                    delete(selector, List.of(metric));
                }
            }
        }

        private List<Labels> list(PlainSelector selector, List<LogicalTable> metrics)
                throws InterruptedException {
            var matchers = new ArrayList<>(selector.matchers());
            if (metrics.size() == 1) {
                matchers.add(LabelMatcher.equal(Labels.NAME, metrics.getFirst().name().table()));
            }
            var found =
                    store.read(
                            matchers,
                            new Fragment.Listing(millis, "", true, LISTED_MAX + 1),
                            memory);
            var labels = found.stream().map(RawSeries::labels).toList();
            memory.add(-labels.stream().mapToLong(Labels::sizeBytes).sum());
            return labels;
        }

        private void scan(
                PlainSelector selector, Stream<LogicalTable> metrics, List<Predicate> onLabels)
                throws InterruptedException {
            var byTable =
                    metrics.collect(
                            Collectors.groupingBy(
                                    LogicalTable::physical,
                                    LinkedHashMap::new,
                                    Collectors.toList()));
            for (var each : byTable.entrySet()) {
                scan(selector, physical(each.getKey()), each.getValue(), onLabels);
            }
        }

        private void scan(
                PlainSelector selector,
                Table table,
                List<LogicalTable> metrics,
                List<Predicate> onLabels)
                throws InterruptedException {
            Map<String, String> names =
                    metrics.stream()
                            .collect(
                                    Collectors.toMap(
                                            LogicalTable::dataId, each -> each.name().table()));
            var conditions = new ArrayList<>(onLabels);
            conditions.addFirst(isOneOf(MetricTables.DATA_ID_COLUMN, names.keySet().stream()));
            var rows =
                    new ScanRequest(
                            SampleKeys.COLUMNS,
                            RegionMetricStore.times(millis, table),
                            conditions,
                            ScanRequest.NO_LIMIT);
            var inserter =
                    writes.inserter(
                            session.client(), metrics.stream().map(LogicalTable::name).toList());
            var keys =
                    new SampleKeys(
                            table,
                            names,
                            selector.compile(),
                            batch -> {
                                changed.add(table.name());
                                var deletes = new TableRows(table, List.of(batch), true);
                                var _ = inserter.write(List.of(deletes), writes.freshKeys());
                            });
            queries.scan(table, rows, session, keys);
            keys.send();
        }
    }

    private static Predicate isOneOf(int column, Stream<String> texts) {
        return new Predicate.In(column, texts.<Literal>map(Literal.Text::new).toList());
    }

    /// The conditions of a selector that the index of labels can test in a scan of rows.
    private static Stream<Predicate> indexed(PlainSelector selector) {
        return MetricCatalog.onLabels(selector.matchers()).stream()
                .filter(each -> !each.name().equals(Labels.NAME) && each.isEquality())
                .flatMap(each -> LabelTerms.predicate(each.name(), List.of(each.value())).stream());
    }
}
