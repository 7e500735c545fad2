package terrane.frontend.statement;

import terrane.core.Randomness;
import terrane.core.catalog.ObjectKey;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.AuditLog;
import terrane.frontend.session.ClientTask;
import terrane.frontend.session.DecodedMemory;
import terrane.frontend.session.ProcessManager;
import terrane.frontend.session.Session;
import terrane.frontend.write.IdempotencyKeyFactory;
import terrane.frontend.write.WriteService;
import terrane.frontend.write.load.LoadExecutor;
import terrane.query.sql.dialect.SqlParameters;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.StatementParser;
import terrane.query.value.SqlValue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Parses the statements of one request, checks their privileges, and passes each in order to the
/// class that executes it.
public final class StatementExecutor {
    /// Where tables are looked up and changed.
    public record Catalog(CatalogCache cache, DdlClient ddl, MetasrvClient metasrv) {}

    /// @param folder where COPY keeps a file while it runs
    public record CopyFiles(Optional<CopyStorage> storage, Path folder) {}

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final QueryService queries;
    private final WriteService writes;
    private final ProcessManager processes;
    private final AuditLog audit;
    private final TableExecutor tables;
    private final ObjectExecutor objects;
    private final InsertExecutor inserts;
    private final DeleteExecutor deletes;
    private final CopyFromExecutor copies;
    private final CopyToExecutor exports;
    private final CopyDatabaseExecutor databaseCopies;
    private final LoadExecutor loads;
    private final AdminFunctions admin;
    private final RepartitionExecutor repartitions;
    private final SnapshotStatements snapshots;
    private final UserExecutor users;
    private final BackupFunctions backups;
    private final PrepareExecutor prepared;

    public StatementExecutor(
            Catalog catalog,
            QueryService queries,
            WriteService writes,
            FlowStatements flows,
            CopyFiles files,
            ProcessManager processes,
            AuditLog audit,
            Randomness randomness,
            Clock clock) {
        this.cache = catalog.cache();
        this.ddl = catalog.ddl();
        this.queries = queries;
        this.writes = writes;
        this.processes = processes;
        this.audit = audit;
        this.snapshots = new SnapshotStatements(catalog.metasrv(), randomness);
        this.tables = new TableExecutor(cache, ddl, queries, snapshots, randomness);
        this.objects = new ObjectExecutor(cache, ddl, queries.selectPlanner(), flows, clock);
        this.inserts = new InsertExecutor(cache, ddl, writes, queries, clock);
        this.deletes = new DeleteExecutor(ddl, writes, queries);
        this.copies = new CopyFromExecutor(files, ddl, writes, clock);
        this.exports = new CopyToExecutor(files, ddl, queries, clock);
        this.databaseCopies = new CopyDatabaseExecutor(cache, ddl, exports);
        this.loads = new LoadExecutor(cache, ddl, writes, clock);
        this.repartitions =
                new RepartitionExecutor(catalog.metasrv(), cache, catalog.ddl(), randomness, clock);
        this.admin = new AdminFunctions(catalog.metasrv(), cache, repartitions, randomness);
        this.users = new UserExecutor(catalog.metasrv(), cache, randomness, clock);
        this.backups = new BackupFunctions(catalog, users);
        this.prepared = new PrepareExecutor(cache, queries);
    }

    /// Ends the query of a connection, if it runs one.
    public void kill(String connection, Session killer) throws InterruptedException {
        audited(
                new Statement.Kill(connection),
                killer,
                () -> processes.killOf(connection, killer.client()));
    }

    /// For the statements whose rows a client sends on its connection.
    public LoadExecutor loads() {
        return loads;
    }

    /// See [DdlClient#database].
    public String database(String name) throws InterruptedException {
        return ddl.database(name);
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
        var text = SqlParameters.bind(sql, parameters);
        var memory = writes.decoded().reserve(DecodedMemory.bytesOfSql(text));
        try {
            var statements =
                    StatementParser.parse(
                            text, session.schema(), session.timeZone(), cache.dialect());
            if (statements.stream().allMatch(Statement.Select.class::isInstance)) {
                memory.close(); // a query stays text, and its client may read for long
            }
            runAll(statements, session, key, sink);
        } finally {
            memory.close();
        }
    }

    private void runAll(
            List<Statement> statements, Session session, Optional<String> key, ResultSink sink)
            throws InterruptedException {
        int number = 0;
        sink.expect(statements.size());
        for (var written : statements) {
            var statement = prepared.resolve(written, session);
            var requestKeys = writes.keys(key, number++);
            audited(
                    statement,
                    session,
                    () -> {
                        StatementPrivileges.check(statement, session);
                        run(statement, session, requestKeys, sink);
                    });
        }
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
        audit.run(
                Optional.of(action),
                session.client(),
                () -> objects.changeDocument(key, text, session));
    }

    /// Writes down what became of a statement that changes the cluster.
    private void audited(Statement statement, Session session, ClientTask task)
            throws InterruptedException {
        audit.run(AuditedStatement.describe(statement), session.client(), task);
    }

    private void run(
            Statement statement,
            Session session,
            IdempotencyKeyFactory.RequestKeys keys,
            ResultSink sink)
            throws InterruptedException {
        switch (statement) {
            case Statement.Select select -> queries.select(select, session, sink);
            case Statement.Explain explain -> queries.explain(explain, session, sink);
            case Statement.ExplainTql explain -> queries.explain(explain, session, sink);
            case Statement.CopyTo copy ->
                    queries.asProcess(
                            "COPY TO " + copy.path(),
                            session,
                            () -> sink.affectedRows(exports.run(copy, session)));
            case Statement.CopyDatabase copy ->
                    queries.asProcess(
                            "COPY DATABASE " + copy.schema(),
                            session,
                            () ->
                                    sink.affectedRows(
                                            databaseCopies.run(
                                                    copy,
                                                    session,
                                                    file ->
                                                            copies.run(
                                                                    file,
                                                                    session,
                                                                    keys,
                                                                    sink::notice))));
            case Statement.CopyFrom copy ->
                    queries.asProcess(
                            "COPY FROM " + copy.path(),
                            session,
                            () -> sink.affectedRows(copies.run(copy, session, keys, sink::notice)));
            case Statement.InsertQuery insert ->
                    queries.asProcess(
                            "INSERT INTO %s %s"
                                    .formatted(insert.table().table(), insert.query().sql()),
                            session,
                            () -> pass(run(statement, session, keys), sink));
            case Statement.CreateTableAs create ->
                    queries.asProcess(
                            "CREATE TABLE %s AS %s"
                                    .formatted(create.name().table(), create.query().sql()),
                            session,
                            () -> pass(run(statement, session, keys), sink));
            case Statement other -> pass(run(other, session, keys), sink);
        }
    }

    private void pass(StatementResult result, ResultSink sink) {
        switch (result) {
            case StatementResult.AffectedRows(long count) -> sink.affectedRows(count);
            case StatementResult.Records(var rows) -> queries.pass(rows, sink);
        }
    }

    private StatementResult run(
            Statement statement, Session session, IdempotencyKeyFactory.RequestKeys keys)
            throws InterruptedException {
        return switch (statement) {
            case Statement.CreateTable create -> tables.create(create);
            case Statement.CreateTableAs create ->
                    new StatementResult.AffectedRows(
                            new TableAsExecutor(tables, inserts, queries)
                                    .run(create, session, keys));
            case Statement.CreateTableLike like -> tables.create(like);
            case Statement.CloneTable clone -> tables.clone(clone);
            case Statement.DropTable drop -> tables.drop(drop);
            case Statement.UndropTable undrop -> tables.undrop(undrop);
            case Statement.AlterTable alter -> tables.alter(alter, session);
            case Statement.RenameTable rename -> tables.rename(rename);
            case Statement.Repartition repartition -> repartitions.run(repartition);
            case Statement.Insert insert -> inserts.insert(insert, session, keys);
            case Statement.InsertComputed insert -> inserts.insert(insert, session, keys);
            case Statement.InsertQuery insert -> inserts.insertQuery(insert, session, keys);
            case Statement.Delete delete -> deletes.delete(delete, session, keys);
            case Statement.Truncate truncate -> deletes.truncate(truncate, session, keys);
            case Statement.Admin order -> admin(order, session);
            case Statement.OfObject object -> objects.run(object, session);
            case Statement.ShowTables show ->
                    ShowStatements.tables(show, queries.readable(session));
            case Statement.ShowDatabases show ->
                    ShowStatements.databases(show, queries.readable(session));
            case Statement.Describe describe -> tables.describe(describe.table(), session);
            case Statement.ShowCreateTable show -> tables.show(show);
            case Statement.CreateSnapshot create -> tables.snapshot(create);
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
            case Statement.OfPrepared(var command) -> prepared.run(command, session);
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
                    Statement.CopyDatabase _,
                    Statement.CopyFrom _ ->
                    throw new IllegalArgumentException("a query: " + statement);
        };
    }

    private StatementResult admin(Statement.Admin call, Session session)
            throws InterruptedException {
        return BackupFunctions.has(call)
                ? backups.run(call, session.client())
                : admin.run(call, session.schema());
    }
}
