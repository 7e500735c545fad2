package terrane.frontend.read;

import org.apache.arrow.vector.VectorSchemaRoot;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.catalog.CatalogObject.SourceOffset;
import terrane.core.scan.ScanRequest;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.duckdb.DuckDatabase;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.ClusterLevel;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.read.describe.SelectDescriber;
import terrane.frontend.read.follower.FollowerRouter;
import terrane.frontend.session.ClientTask;
import terrane.frontend.session.ProcessManager;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.query.execute.SelectDescription;
import terrane.query.execute.SelectExecutor;
import terrane.query.execute.SelectedKeys;
import terrane.query.plan.TableLookup;
import terrane.query.promql.QueryMemory;
import terrane.query.result.CollectedRows;
import terrane.query.result.QueryResult;
import terrane.query.result.RowSink;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.dialect.SqlParameters;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;
import terrane.query.sql.system.InformationSchemaSource;
import terrane.query.value.SqlValue;
import terrane.wire.message.RegionRequest;

import java.util.List;
import java.util.Optional;

/// Answers the queries of every protocol, statement and job, in SQL and PromQL. A client reads only
/// the tables that its privileges allow. Thread-safe.
public final class QueryService {

    /// What a client does with the series that it may read.
    public interface MetricQuery {
        void run(RegionMetricStore store, QueryMemory memory) throws InterruptedException;
    }

    /// Takes the rows of a scan.
    public interface PartReader {
        /// @param rows stay the caller's
        void add(VectorSchemaRoot rows);

        /// Is called after each part of about a megabyte.
        void endPart() throws InterruptedException;
    }

    private final DuckDatabase database;
    private final CatalogCache cache;
    private final QueryPlanner planner;
    private final SelectRunner selects;
    private final FollowerRouter followers;
    private final ProcessManager processes;
    private final Clock clock;

    /// @param hasDirectScan whether datanodes answer simple queries without DuckDB, unless a
    ///   session says otherwise
    public QueryService(
            DuckDatabase database,
            CatalogCache cache,
            RpcClient rpcClient,
            FollowerRouter followers,
            InformationSchemaSource virtual,
            ClusterLevel level,
            boolean hasDirectScan,
            ProcessManager processes,
            Clock clock) {
        this.cache = cache;
        this.database = database;
        this.planner =
                new QueryPlanner(
                        new SelectPlanner(database, cache.level()::isKnownToHave),
                        cache,
                        clock,
                        hasDirectScan);
        this.selects =
                new SelectRunner(
                        planner,
                        new SelectExecutor(database),
                        new SelectRunner.Sources(cache, rpcClient, virtual, level),
                        clock);
        this.followers = followers;
        this.processes = processes;
        this.clock = clock;
    }

    /// Runs a task as a query that is in the list of processes, has a time limit and can be killed.
    public void asProcess(String sql, Session session, ClientTask query)
            throws InterruptedException {
        track(sql, session, false, query);
    }

    /// As [#asProcess], for a task that changes nothing, and so gives way when the heap is full.
    public void asRead(String sql, Session session, ClientTask query) throws InterruptedException {
        track(sql, session, true, query);
    }

    private void track(String sql, Session session, boolean givesWay, ClientTask query)
            throws InterruptedException {
        try (var process = processes.start(session, sql)) {
            try (var _ = givesWay ? process.admit() : null) {
                query.run();
            } catch (InterruptedException | RuntimeException e) {
                process.checkEnded(e);
                throw e;
            }
        }
    }

    /// Runs a query as a process.
    public void select(Statement.Select select, Session session, RowSink sink)
            throws InterruptedException {
        // An operator needs the list most when other queries wait.
        boolean givesWay = !StatementParser.listsProcesses(select);
        track(select.sql(), session, givesWay, () -> read(select, session, sink));
    }

    /// Reads from the replicas that the session prefers.
    private SelectRunner preferred(Session session) {
        return selects.with(followers, session.readPreference());
    }

    /// Runs a query whose rows go to the client, and that is no process of its own.
    public void read(Statement.Select select, Session session, RowSink sink)
            throws InterruptedException {
        preferred(session).run(select, session, sink);
    }

    /// Runs one query, and keeps its whole result in memory.
    ///
    /// @param parameters the values of `?` in the text
    public QueryResult select(String sql, List<SqlValue> parameters, Session session)
            throws InterruptedException {
        var select = new Statement.Select(SqlParameters.bind(sql, parameters), session.schema());
        var rows = new CollectedRows();
        select(select, session, rows);
        return rows.result();
    }

    /// Runs a query that is a part of a statement or a job, and no process of its own. It reads
    /// from leaders, whatever the session prefers, because a write may depend on its rows.
    public void run(Statement.Select select, Session session, RowSink sink)
            throws InterruptedException {
        selects.withoutIntervals().run(select, session, sink);
    }

    /// Runs PromQL as a query that has a time limit and can be killed.
    ///
    /// @param text for the list of processes
    /// @param query may begin again, as [QueryMemory#inTurn] says
    public void queryMetrics(String text, Session session, MetricQuery query)
            throws InterruptedException {
        try (var memory = selects.newPromqlMemory()) {
            var store = preferred(session).metrics(session);
            QueryMemory.Work<Boolean> work =
                    () -> {
                        query.run(store, memory);
                        return true;
                    };
            asRead(text, session, () -> selects.inTurn(memory, session, work));
        }
    }

    /// As [#queryMetrics], for series on which a write depends.
    public void queryMetricsOfLeaders(String text, Session session, MetricQuery query)
            throws InterruptedException {
        try (var memory = selects.newPromqlMemory()) {
            asProcess(text, session, () -> query.run(selects.metrics(session), memory));
        }
    }

    public void explain(Statement.Explain explain, Session session, RowSink sink)
            throws InterruptedException {
        asRead(
                "EXPLAIN " + explain.select().sql(),
                session,
                () -> pass(preferred(session).explainExecutor().run(explain, session), sink));
    }

    public void explain(Statement.ExplainTql explain, Session session, RowSink sink)
            throws InterruptedException {
        queryMetrics(
                explain.query().promql(),
                session,
                (_, memory) ->
                        pass(
                                new TqlExecutor(preferred(session), session, memory)
                                        .explain(explain, clock),
                                sink));
    }

    /// Finds out what a query takes and returns, without running it.
    public SelectDescription describe(Statement.Select select, Session session)
            throws InterruptedException {
        SelectDescriber.Planner ofClient =
                (sql, tables) ->
                        planner.select(new Statement.Select(sql, select.schema()), session, tables);
        return new SelectDescriber(database, ofClient).describe(select.sql());
    }

    /// See [SelectRunner#keys].
    public SelectedKeys keys(Table table, Statement.Delete delete, Session session)
            throws InterruptedException {
        return selects.keys(table, delete, session);
    }

    /// See [SelectRunner#scan]. The caller must have checked the client's privileges.
    public void scan(Table table, ScanRequest rows, Session session, PartReader reader)
            throws InterruptedException {
        selects.scan(table, rows, session, reader);
    }

    /// See [SelectRunner#changes].
    public RegionRequest.ChangedTimes changes(RegionId region, WalOffset since, Session session)
            throws InterruptedException {
        return selects.changes(region, since, session);
    }

    /// See [SelectRunner#inheritedChanges].
    public Optional<RegionRequest.ChangedTimes> inheritedChanges(
            RegionId region, List<SourceOffset> since, Session session)
            throws InterruptedException {
        return selects.inheritedChanges(region, since, session);
    }

    /// Passes a result on that Terrane has computed itself.
    public void pass(QueryResult result, RowSink sink) {
        selects.pass(result, sink);
    }

    /// The tables, views and databases that the client may see.
    public TableLookup readable(Session session) {
        return ReadableTables.of(cache, session.client());
    }

    /// Analyzes the queries of views and flows.
    public SelectPlanner selectPlanner() {
        return planner.selectPlanner();
    }
}
