package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.job.flow.FlowRun;
import terrane.frontend.job.flow.FlowScheduler;
import terrane.frontend.read.ExplainExecutor;
import terrane.frontend.read.RegionMetricStore;
import terrane.frontend.read.SelectRunner;
import terrane.frontend.read.TqlExecutor;
import terrane.frontend.session.AuditLog;
import terrane.frontend.session.ProcessManager;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.frontend.write.IdempotencyKeyFactory;
import terrane.frontend.write.Inserter;
import terrane.frontend.write.TableRows;
import terrane.query.plan.TableLookup;
import terrane.query.promql.QueryMemory;
import terrane.query.result.CollectedRows;
import terrane.query.result.QueryResult;
import terrane.query.sql.dialect.SqlParameters;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.query.value.SqlValue;
import terrane.wire.message.FrontendRequest;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// Executes the statements of one request in order.
public final class StatementExecutor {
    /// Where tables are looked up and changed.
    public record Catalog(CatalogCache cache, DdlClient changer, MetasrvClient metasrv) {}

    /// Where rows are written.
    public record Writes(Inserter writer, IdempotencyKeyFactory keys) {}

    /// @param folder where COPY keeps a file while it runs
    public record CopyFiles(Optional<CopyStorage> storage, Path folder) {}

    private final Catalog catalog;
    private final CopyExecutor copies;
    private final Writes writes;
    private final SelectRunner selects;
    private final ExplainExecutor explains;
    private final ProcessManager processes;
    private final DeleteExecutor deletes;
    private final InsertExecutor inserts;
    private final AdminFunctions admin;
    private final SnapshotStatements snapshots;
    private final Randomness randomness;
    private final UserExecutor users;
    private final BackupFunctions backups;
    private final AuditLog audit;
    private final Clock clock;
    private final FlowScheduler flows;
    private final ObjectExecutor objects;

    public StatementExecutor(
            Catalog catalog,
            Writes writes,
            CopyFiles files,
            SelectRunner selects,
            ProcessManager processes,
            AuditLog audit,
            Randomness randomness,
            Clock clock) {
        this.catalog = catalog;
        this.writes = writes;
        this.selects = selects;
        this.explains = selects.explainExecutor();
        this.processes = processes;
        this.audit = audit;
        this.clock = clock;
        this.deletes = new DeleteExecutor(catalog.changer(), writes, selects);
        this.inserts = new InsertExecutor(catalog, writes, selects, clock);
        this.copies = new CopyExecutor(files, catalog.changer(), selects, inserts, clock);
        this.admin = new AdminFunctions(catalog.metasrv(), catalog.cache(), randomness);
        this.snapshots = new SnapshotStatements(catalog.metasrv(), randomness);
        this.randomness = randomness;
        this.users = new UserExecutor(catalog.metasrv(), catalog.cache(), randomness, clock);
        this.backups = new BackupFunctions(catalog, users);
        this.flows =
                new FlowScheduler(
                        new FlowRun.Dependencies(
                                catalog, selects, inserts, deletes, writes.keys(), clock),
                        randomness);
        this.objects = new ObjectExecutor(catalog, selects.selectPlanner(), flows, clock);
    }

    /// Ends the query of a connection, if it runs one.
    public void kill(String connection, Session killer) throws InterruptedException {
        audited(
                new Statement.Kill(connection),
                killer,
                () -> processes.killOf(connection, killer.client()));
    }

    /// Writes rows that came without SQL. The caller has checked the client's privileges.
    ///
    /// @return their number
    public long write(List<TableRows> rows) throws InterruptedException {
        return writes.writer().write(rows, writes.keys().fresh()).rows();
    }

    /// What a client does with the series that it may read.
    public interface MetricQuery {
        void run(RegionMetricStore store, QueryMemory memory) throws InterruptedException;
    }

    /// Runs PromQL as a query that has a time limit and can be killed.
    ///
    /// @param text for the list of processes
    public void queryMetrics(String text, Session session, MetricQuery query)
            throws InterruptedException {
        try (var memory = selects.newPromqlMemory()) {
            query(text, session, () -> query.run(selects.metrics(session), memory));
        }
    }

    /// Creates the session's database if it is missing and the client may do so.
    public void provideDatabase(Session session) throws InterruptedException {
        var key = ObjectKey.database(session.schema());
        if (catalog.changer().find(key).isEmpty()) {
            var create =
                    new Statement.CreateDatabase(key, Statement.IfExists.KEEP, new TreeMap<>());
            audited(
                    create,
                    session,
                    () -> {
                        StatementPrivileges.check(create, session);
                        objects.run(create, session);
                    });
        }
    }

    public Catalog catalog() {
        return catalog;
    }

    public Writes writes() {
        return writes;
    }

    public FlowScheduler flows() {
        return flows;
    }

    /// See [DdlClient#database].
    public String database(String name) throws InterruptedException {
        return catalog.changer().database(name);
    }

    /// @param parameters the values of `?` or `$1` in the text; none if it has no parameters
    /// @param session `USE` and `SET` change it
    /// @param key the client's own idempotency key, for its INSERTs
    /// @param sink gets one result for each statement
    /// @throws terrane.core.TerraneException for the first statement that fails; those before it
    ///   have taken effect
    public void run(
            String sql,
            List<SqlValue> parameters,
            Session session,
            Optional<String> key,
            ResultSink sink)
            throws InterruptedException {
        int number = 0;
        var statements =
                StatementParser.parse(
                        SqlParameters.bind(sql, parameters),
                        session.schema(),
                        session.timeZone(),
                        catalog.cache().dialect());
        sink.expect(statements.size());
        for (var statement : statements) {
            var requestKeys = keys(key, number++);
            audited(
                    statement,
                    session,
                    () -> {
                        StatementPrivileges.check(statement, session);
                        run(statement, session, requestKeys, sink);
                    });
        }
    }

    /// Runs one query, and keeps its whole result in memory.
    ///
    /// @param parameters the values of `?` in the text
    public QueryResult select(String sql, List<SqlValue> parameters, Session session)
            throws InterruptedException {
        var select = new Statement.Select(SqlParameters.bind(sql, parameters), session.schema());
        var rows = new CollectedRows();
        query(select.sql(), session, () -> selects.run(select, session, rows));
        return rows.result();
    }

    /// Stores a pipeline or a rule file that the caller has checked, or deletes it.
    ///
    /// @param text empty to delete it
    public void changeDocument(ObjectKey key, Optional<String> text, Session session)
            throws InterruptedException {
        var action =
                "%s %s IN %s"
                        .formatted(
                                text.isPresent() ? "UPLOAD" : "DELETE", key, key.name().schema());
        audited(Optional.of(action), session, () -> objects.changeDocument(key, text, session));
    }

    private interface Task {
        void run() throws InterruptedException;
    }

    /// Writes down what became of a statement that changes the cluster.
    private void audited(Statement statement, Session session, Task task)
            throws InterruptedException {
        audited(AuditedStatement.describe(statement), session, task);
    }

    private void audited(Optional<String> action, Session session, Task task)
            throws InterruptedException {
        var client = session.client();
        try {
            task.run();
        } catch (TerraneException e) {
            action.ifPresent(text ->
                    audit.add(client.login().name(), client.connection(), text, Optional.of(e)));
            throw e;
        }
        action.ifPresent(text ->
                audit.add(client.login().name(), client.connection(), text, Optional.empty()));
    }

    private void run(
            Statement statement,
            Session session,
            IdempotencyKeyFactory.RequestKeys keys,
            ResultSink sink)
            throws InterruptedException {
        switch (statement) {
            case Statement.Select select ->
                    query(select.sql(), session, () -> selects.run(select, session, sink));
            case Statement.Explain explain ->
                    query(
                            "EXPLAIN " + explain.select().sql(),
                            session,
                            () -> selects.pass(explains.run(explain, session), sink));
            case Statement.ExplainTql explain ->
                    queryMetrics(
                            explain.query().promql(),
                            session,
                            (_, memory) ->
                                    pass(
                                            new TqlExecutor(selects, session, memory)
                                                    .explain(explain, clock),
                                            sink));
            case Statement.CopyTo copy ->
                    query(
                            "COPY TO " + copy.path(),
                            session,
                            () -> sink.affectedRows(copies.run(copy, session)));
            case Statement.CopyFrom copy ->
                    query(
                            "COPY FROM " + copy.path(),
                            session,
                            () -> sink.affectedRows(copies.run(copy, session, keys)));
            case Statement.InsertQuery insert ->
                    query(
                            "INSERT INTO %s %s"
                                    .formatted(insert.table().table(), insert.query().sql()),
                            session,
                            () -> pass(run(statement, session, keys), sink));
            case Statement other -> pass(run(other, session, keys), sink);
        }
    }

    private void pass(StatementResult result, ResultSink sink) {
        switch (result) {
            case StatementResult.AffectedRows(long count) -> sink.affectedRows(count);
            case StatementResult.Records(var rows) -> selects.pass(rows, sink);
        }
    }

    /// Runs a query that has a time limit and can be killed.
    private void query(String sql, Session session, Task query) throws InterruptedException {
        try (var process = processes.start(session, sql)) {
            try {
                query.run();
            } catch (InterruptedException | RuntimeException e) {
                process.checkEnded(e);
                throw e;
            }
        }
    }

    private IdempotencyKeyFactory.RequestKeys keys(Optional<String> key, int statement) {
        return key.map(text -> IdempotencyKeyFactory.ofClient(text, statement))
                .orElseGet(writes.keys()::fresh);
    }

    private StatementResult run(
            Statement statement, Session session, IdempotencyKeyFactory.RequestKeys keys)
            throws InterruptedException {
        return switch (statement) {
            case Statement.CreateTable create -> create(create);
            case Statement.CreateTableLike like ->
                    create(like.create(catalog.changer().existing(like.source())));
            case Statement.CloneTable clone -> clone(clone);
            case Statement.DropTable drop -> drop(drop);
            case Statement.UndropTable undrop -> {
                catalog.changer().undrop(undrop.name(), undrop.to());
                yield new StatementResult.AffectedRows(0);
            }
            case Statement.AlterTable alter -> alter(alter, session);
            case Statement.RenameTable rename -> {
                catalog.changer().rename(rename.table(), rename.name());
                yield new StatementResult.AffectedRows(0);
            }
            case Statement.Insert insert -> inserts.insert(insert, session, keys);
            case Statement.InsertComputed insert -> inserts.insert(insert, session, keys);
            case Statement.InsertQuery insert -> inserts.insertQuery(insert, session, keys);
            case Statement.Delete delete -> deletes.delete(delete, session, keys);
            case Statement.Truncate truncate -> deletes.truncate(truncate, session, keys);
            case Statement.Admin order -> admin(order, session);
            case Statement.OfObject object -> objects.run(object, session);
            case Statement.ShowTables show -> ShowStatements.tables(show, readable(session));
            case Statement.ShowDatabases show -> ShowStatements.databases(show, readable(session));
            case Statement.Describe describe -> describe(describe.table(), session);
            case Statement.ShowCreateTable show ->
                    ShowStatements.createTable(catalog.changer().existing(show.table()));
            case Statement.CreateSnapshot create -> snapshot(create);
            case Statement.DropSnapshot drop -> snapshots.drop(drop);
            case Statement.ShowSnapshots show -> snapshots.show(show);
            case Statement.Use use -> {
                session.use(database(use.schema()));
                yield new StatementResult.AffectedRows(0);
            }
            case Statement.SetVariables set -> {
                set.variables().forEach(session::set);
                yield new StatementResult.AffectedRows(0);
            }
            case Statement.Kill kill ->
                    new StatementResult.AffectedRows(
                            processes.kill(kill.process(), session.client()) ? 1 : 0);
            case Statement.CreateUser create -> users.create(create);
            case Statement.SetPassword change -> users.change(change);
            case Statement.CreateToken create -> users.create(create);
            case Statement.ChangeUsers change -> users.change(change.changes());
            case Statement.ShowUsers _ -> users.users(session.client());
            case Statement.ShowTokens _ -> users.tokens(session.client());
            case Statement.ShowGrants show -> users.grants(show, session.client());
            case Statement.Select _,
                    Statement.Explain _,
                    Statement.ExplainTql _,
                    Statement.CopyTo _,
                    Statement.CopyFrom _ ->
                    throw new IllegalArgumentException("a query: " + statement);
        };
    }

    /// The tables, views and databases that the client may see.
    public TableLookup readable(Session session) {
        return ReadableTables.of(catalog.cache(), session.client());
    }

    private StatementResult describe(TableName table, Session session) throws InterruptedException {
        if (!InformationSchemaTable.isSystem(table.schema())
                && catalog.cache().view(table).isEmpty()) {
            return ShowStatements.describe(catalog.changer().existing(table));
        }
        var rows = new CollectedRows();
        var query = "SELECT * FROM \"%s\" LIMIT 0".formatted(table.table().replace("\"", "\"\""));
        selects.run(new Statement.Select(query, table.schema()), session, rows);
        return ShowStatements.describe(rows.result().columns());
    }

    private StatementResult create(Statement.CreateTable create) throws InterruptedException {
        catalog.changer()
                .create(
                        new FrontendRequest.CreateTable(
                                create.name(),
                                create.schema(),
                                create.partitions(),
                                create.options(),
                                create.ifNotExists()));
        return new StatementResult.AffectedRows(0);
    }

    private void checkHasRegions(TableName name) {
        var storage = catalog.cache().table(name).flatMap(Table::storage);
        if (storage.isPresent()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "table '%s' is a logical one, and has no files of its own; name its physical"
                            + " table '%s', or use INSERT … SELECT",
                    name.table(),
                    storage.get().physical().name().table());
        }
    }

    private StatementResult admin(Statement.Admin call, Session session)
            throws InterruptedException {
        return BackupFunctions.has(call)
                ? backups.run(call, session.client())
                : admin.run(call, session.schema());
    }

    private StatementResult snapshot(Statement.CreateSnapshot create) throws InterruptedException {
        checkHasRegions(create.table());
        return snapshots.create(create);
    }

    private StatementResult clone(Statement.CloneTable clone) throws InterruptedException {
        checkHasRegions(clone.source());
        catalog.changer()
                .clone(
                        new FrontendRequest.CloneTable(
                                ProcedureId.random(randomness),
                                clone.name(),
                                clone.source(),
                                clone.snapshot(),
                                clone.ifNotExists()));
        return new StatementResult.AffectedRows(0);
    }

    private StatementResult drop(Statement.DropTable drop) throws InterruptedException {
        if (drop.names().size() > 1 && !drop.ifExists()) {
            for (var name : drop.names()) { // none is dropped if one is missing
                catalog.changer().existing(name);
            }
        }
        for (var name : drop.names()) {
            catalog.changer()
                    .drop(new FrontendRequest.DropTable(name, drop.ifExists(), drop.isFinal()));
        }
        return new StatementResult.AffectedRows(0);
    }

    private StatementResult alter(Statement.AlterTable alter, Session session)
            throws InterruptedException {
        var known = catalog.changer().existing(alter.table()).schema();
        catalog.changer()
                .alter(
                        new FrontendRequest.AlterTable(
                                alter.table(), alter.bind(known, session.timeZone())));
        return new StatementResult.AffectedRows(0);
    }
}
