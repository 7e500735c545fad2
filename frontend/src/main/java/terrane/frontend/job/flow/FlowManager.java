package terrane.frontend.job.flow;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.Database;
import terrane.core.catalog.CatalogObject.Flow;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.frontend.statement.FlowStatements;
import terrane.frontend.statement.ObjectExecutor;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.flow.FlowQuery;
import terrane.query.sql.parse.Statement;

import java.time.Duration;
import java.util.Optional;

/// Creates flows and their sinks, and runs a flow when a statement asks for it.
public final class FlowManager implements FlowStatements {
    /// Between two runs of a flow that computes only the windows that have changed.
    private static final Duration WINDOWS_INTERVAL = Duration.ofSeconds(5);

    private static final Duration WHOLE_INTERVAL = Duration.ofMinutes(1);

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final SelectPlanner planner;
    private final FlowScheduler scheduler;
    private final Clock clock;

    public FlowManager(FlowRun.Dependencies uses, FlowScheduler scheduler) {
        this.cache = uses.cache();
        this.ddl = uses.ddl();
        this.planner = uses.selects().selectPlanner();
        this.scheduler = scheduler;
        this.clock = uses.clock();
    }

    @Override
    public long flush(ObjectKey flow) throws InterruptedException {
        return scheduler.flush(flow);
    }

    @Override
    public void create(Statement.CreateFlow create, Session session) throws InterruptedException {
        var key = create.key();
        if (ObjectExecutor.isKept(key, cache.object(key).isPresent(), create.ifExists())) {
            return;
        }
        var given = create.options();
        var stored = create.query().in(session.timeZone());
        var query = planner.flow(stored, ReadableTables.of(cache, session.client()));
        var sources = query.sources().stream().map(Table::name).toList();
        if (sources.contains(given.sink())) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "a flow cannot write to a table that it reads; choose another sink");
        }
        var sink = new FlowSink(sink(given.sink(), query, session.client()), query);
        var usual = sink.window().isPresent() ? WINDOWS_INTERVAL : WHOLE_INTERVAL;
        var options =
                new CatalogObject.FlowOptions(
                        given.sink(),
                        given.interval().isZero() ? usual : given.interval(),
                        given.expireAfter(),
                        given.comment());
        var now = clock.now();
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

    private Table sink(TableName name, FlowQuery query, Session.Client client)
            throws InterruptedException {
        FlowSink.checkPrivileges(name, client);
        if (cache.table(name).isEmpty()) {
            client.check(Privilege.DEFINE, new AccessScope.OneTable(name));
            boolean wouldAppend =
                    cache.object(ObjectKey.database(name.schema())).orElse(null)
                                    instanceof Database database
                            && database.options().containsKey("append_mode");
            ddl.create(FlowSink.create(name, query, wouldAppend));
        }
        return ddl.existing(name);
    }
}
