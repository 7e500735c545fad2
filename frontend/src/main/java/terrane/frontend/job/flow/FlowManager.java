package terrane.frontend.job.flow;

import terrane.core.ErrorCode;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.Database;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.ObjectKey;
import terrane.core.scan.TimeRange;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.session.Session;
import terrane.frontend.statement.FlowStatements;
import terrane.frontend.statement.ObjectExecutor;
import terrane.query.sql.flow.FlowQuery;
import terrane.query.sql.parse.Statement;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Creates flows and their sinks, and runs a flow when a statement asks for it.
public final class FlowManager implements FlowStatements {
    /// Between two runs of a flow that computes only the windows that have changed.
    private static final Duration WINDOWS_INTERVAL = Duration.ofSeconds(5);

    private static final Duration WHOLE_INTERVAL = Duration.ofMinutes(1);

    private final FlowRun.Dependencies uses;
    private final CatalogCache cache;
    private final DdlClient ddl;
    private final FlowJobs jobs;

    public FlowManager(FlowRun.Dependencies uses, FlowJobs jobs) {
        this.uses = uses;
        this.cache = uses.cache();
        this.ddl = uses.ddl();
        this.jobs = jobs;
    }

    @Override
    public long flush(ObjectKey key) throws InterruptedException {
        long rows = jobs.flush(key);
        // Scripts that flush a flow of an earlier release go on; its status tells.
        if (cache.object(key).orElse(null) instanceof Flow flow
                && flow.query().zone().isPresent()
                && flow.progress().error().startsWith(FlowRun.SHORT_KEY)) {
            throw TerraneException.rejected(ErrorCode.INVALID_QUERY, "%s", flow.progress().error());
        }
        return rows;
    }

    @Override
    public void create(Statement.CreateFlow create, Session session) throws InterruptedException {
        var key = create.key();
        if (ObjectExecutor.isKept(key, cache.object(key).isPresent(), create.ifExists())) {
            return;
        }
        var given = create.options();
        var written = create.query().in(session.timeZone());
        var trial = new FlowSession(uses, written, session.client());
        var query = trial.plan();
        var sources = sources(query, given.sink());
        var sink = sink(given.sink(), written.sql(), query, trial);
        var stored = canOwn(key, sink, trial) ? written.asSinkOwner() : written;
        var usual = sink.window().isPresent() ? WINDOWS_INTERVAL : WHOLE_INTERVAL;
        var options =
                new CatalogObject.FlowOptions(
                        given.sink(),
                        given.interval().isZero() ? usual : given.interval(),
                        given.expireAfter(),
                        given.comment());
        var now = uses.clock().now();
        ddl.change(
                key,
                known -> {
                    if (ObjectExecutor.isKept(key, known.isPresent(), create.ifExists())) {
                        return known;
                    }
                    var before = known.map(Flow.class::cast);
                    // A run of the former query keeps its lease until it has stopped.
                    var progress =
                            CatalogObject.FlowProgress.NONE.leased(
                                    before.flatMap(flow -> flow.progress().lease()));
                    return Optional.of(
                            new Flow(
                                    key.name(),
                                    stored,
                                    options,
                                    sources,
                                    session.client().user(),
                                    before.map(Flow::created).orElse(now),
                                    now,
                                    progress));
                });
    }

    private static List<TableName> sources(FlowQuery query, TableName sink) {
        var sources = query.sources().stream().map(Table::name).toList();
        if (sources.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_QUERY,
                    "a flow reads a table; name one that exists in FROM, or in the PromQL");
        }
        if (sources.contains(sink)) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "a flow cannot write to a table that it reads; choose another sink");
        }
        query.sources().forEach(FlowManager::checkKeepsRows);
        return sources;
    }

    private static void checkKeepsRows(Table table) {
        if (table.schema().keepsNoRows()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "table '%s' has ttl = 'instant' and keeps no rows, but a flow reads stored"
                            + " rows; give it a ttl that is longer than the flow's windows, such"
                            + " as '1h'",
                    table.name().table());
        }
    }

    /// Creates the sink if it is missing, but only for a flow that can run.
    private FlowSink sink(TableName name, String sql, FlowQuery query, FlowSession trial)
            throws InterruptedException {
        var client = trial.session().client();
        FlowSink.checkPrivileges(name, client);
        if (cache.table(name).isEmpty()) {
            client.check(Privilege.DEFINE, new AccessScope.OneTable(name));
            var inherited =
                    cache.object(ObjectKey.database(name.schema())).orElse(null)
                                    instanceof Database database
                            ? database.options()
                            : Map.<String, String>of();
            var request = SinkSchema.create(name, query, inherited);
            var planned = new Table(TableId.FIRST, name, request.schema(), request.partitions());
            check(new FlowSink(planned, query), sql, trial);
            ddl.create(request);
            return new FlowSink(ddl.existing(name), query);
        }
        var sink = new FlowSink(ddl.existing(name), query);
        checkKeepsRows(sink.table());
        var _ = SinkSchema.widenings(sink, query, true);
        check(sink, sql, trial);
        return sink;
    }

    /// Has the queries of a run planned, and its windows computed for the present.
    private void check(FlowSink sink, String sql, FlowSession trial) throws InterruptedException {
        var part = new WindowFinder.Part(TimeRange.ALL, Optional.empty());
        if (sink.window().isPresent()) {
            var window = sink.window().get();
            long now =
                    WindowFinder.floor(
                            uses.clock().now(), window.source().schema().timeIndex().type());
            part =
                    new WindowFinder(trial, window, sink.table().schema().timeIndex().type())
                            .find(new TimeRange(now, now), Long.MIN_VALUE);
        }
        trial.check(sink.completed(sink.rows(part.sql().orElse(sql), List.of(part.windows()))));
    }

    /// Whether the sink has no rows but those of flows.
    private boolean canOwn(ObjectKey key, FlowSink sink, FlowSession trial)
            throws InterruptedException {
        return SinkSchema.isAutomatic(sink.table())
                || (cache.object(key).orElse(null) instanceof Flow replaced
                        && replaced.query().isSinkOwner()
                        && replaced.options().sink().equals(sink.table().name()))
                || trial.numbers(sink.count(List.of(TimeRange.ALL))).getFirst() == 0;
    }
}
