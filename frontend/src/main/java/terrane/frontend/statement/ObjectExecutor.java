package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.cardinality.SeriesLimit;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObject.Database;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.Column;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DatabaseName;
import terrane.frontend.catalog.DatabaseObjects;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.session.ReadableTables;
import terrane.frontend.session.Session;
import terrane.query.result.QueryResult;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.parse.CreateTablePrinter;
import terrane.query.sql.parse.ObjectStatementParser;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.Statement.IfExists;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.wire.message.FrontendRequest;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Executes the statements about databases, views and flows.
public final class ObjectExecutor {
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(10);

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final SelectPlanner planner;
    private final FlowStatements flows;
    private final Clock clock;

    ObjectExecutor(
            CatalogCache cache,
            DdlClient ddl,
            SelectPlanner planner,
            FlowStatements flows,
            Clock clock) {
        this.cache = cache;
        this.ddl = ddl;
        this.planner = planner;
        this.flows = flows;
        this.clock = clock;
    }

    StatementResult run(Statement.OfObject statement, Session session) throws InterruptedException {
        cache.refresh(REFRESH_TIMEOUT);
        var key = statement.key();
        switch (statement) {
            case Statement.CreateDatabase create -> {
                create(create);
                return new StatementResult.AffectedRows(1);
            }
            case Statement.AlterDatabase alter -> alter(alter);
            case Statement.CreateView create -> create(create, session);
            case Statement.CreateFlow create -> flows.create(create, session);
            case Statement.CommentOnFlow comment -> comment(comment);
            case Statement.DropObject drop -> drop(drop, session);
            case Statement.FlushFlow _ -> {
                var column =
                        new QueryResult.ResultColumn(
                                "flush_flow('%s')".formatted(key.shortName()), "Int64");
                return new StatementResult.Records(
                        new QueryResult(List.of(column), List.of(List.of(flows.flush(key)))));
            }
            case Statement.ShowCreateObject _ -> {
                var kind =
                        key.kind().name().charAt(0)
                                + key.kind().name().substring(1).toLowerCase(Locale.ROOT);
                var sql = CreateTablePrinter.print(cache.object(key).orElseThrow(key::notFound));
                return StatementResult.strings(
                        List.of(kind, "Create " + kind), List.of(List.of(key.shortName(), sql)));
            }
        }
        return new StatementResult.AffectedRows(0);
    }

    /// @param text empty to delete the document
    void changeDocument(ObjectKey key, Optional<String> text, Session session)
            throws InterruptedException {
        session.client().check(Privilege.DEFINE, new AccessScope.OneDatabase(key.name().schema()));
        if (!key.shortName().matches("[\\w.-]{1,128}")) {
            throw invalid(
                    "the name of %s must have 1 to 128 letters, digits, '_', '.' or '-'"
                            .formatted(key));
        }
        if (text.isEmpty() && ddl.find(key).isEmpty()) {
            throw key.notFound();
        }
        Optional<CatalogObject> wanted =
                text.map(yaml ->
                        new CatalogObject.Document(
                                key, yaml, session.client().user(), clock.now()));
        ddl.change(key, _ -> wanted);
    }

    /// @return whether the statement has nothing to do
    public static boolean isKept(ObjectKey key, boolean exists, IfExists ifExists) {
        if (exists && ifExists == IfExists.FAIL) {
            throw TerraneException.rejected(
                    key.kind() == ObjectKey.Kind.VIEW
                            ? ErrorCode.TABLE_EXISTS
                            : ErrorCode.INVALID_ARGUMENT,
                    "%s exists; choose another name, or add IF NOT EXISTS",
                    key);
        }
        return exists && ifExists == IfExists.KEEP;
    }

    private void put(CatalogObject object, IfExists ifExists) throws InterruptedException {
        ddl.change(
                object.key(),
                known ->
                        isKept(object.key(), known.isPresent(), ifExists)
                                ? known
                                : Optional.of(object));
    }

    private void create(Statement.CreateDatabase create) throws InterruptedException {
        var name = create.key().shortName();
        DatabaseName.check(name);
        checkLevel(create.options());
        if (!isKept(create.key(), InformationSchemaTable.isSystem(name), create.ifExists())) {
            put(new Database(name, create.options()), create.ifExists());
        }
    }

    private void create(Statement.CreateView create, Session session) throws InterruptedException {
        var query = create.query().in(session.timeZone());
        var columns = columns(query, session);
        if (!create.columns().isEmpty()) {
            if (create.columns().size() != columns.size()) {
                throw invalid(
                        "the query has %d columns, but the view names %d"
                                .formatted(columns.size(), create.columns().size()));
            }
            var names =
                    create.columns().stream()
                            .map(CreateTablePrinter::quoted)
                            .collect(Collectors.joining(", "));
            query =
                    new CatalogObject.Query(
                            "SELECT * FROM (%s\n) AS named(%s)".formatted(query.sql(), names),
                            query.schema(),
                            query.stored());
            columns = columns(query, session);
        }
        put(new CatalogObject.View(create.key().name(), query, columns), create.ifExists());
    }

    private List<Column> columns(CatalogObject.Query query, Session session)
            throws InterruptedException {
        return planner.columns(
                planner.plan(
                        query.sql(),
                        query.schema(),
                        session.timeZone(),
                        ReadableTables.of(cache, session.client())));
    }

    private void checkLevel(Map<String, String> options) throws InterruptedException {
        if (SeriesLimit.isAnyIn(options.keySet())) {
            ddl.level().require(FormatLevel.SERIES, "a limit on series");
        }
    }

    private void alter(Statement.AlterDatabase alter) throws InterruptedException {
        checkLevel(alter.set());
        ddl.change(
                alter.key(),
                known -> {
                    var database = (Database) known.orElseThrow(alter.key()::notFound);
                    var options = new TreeMap<>(database.options());
                    options.putAll(alter.set());
                    alter.unset().forEach(options::remove);
                    return Optional.of(new Database(database.name(), options));
                });
    }

    private void comment(Statement.CommentOnFlow change) throws InterruptedException {
        ddl.change(
                change.key(),
                known -> {
                    var flow = (CatalogObject.Flow) known.orElseThrow(change.key()::notFound);
                    var create =
                            ObjectStatementParser.withComment(
                                    flow.query().statement(), change.comment());
                    return Optional.of(flow.commented(change.comment(), create));
                });
    }

    private void drop(Statement.DropObject drop, Session session) throws InterruptedException {
        var key = drop.key();
        if (key.kind() == ObjectKey.Kind.DATABASE
                && (key.equals(CatalogObject.PUBLIC.key())
                        || InformationSchemaTable.isSystem(key.shortName()))) {
            throw invalid(key + " is a part of every cluster, and cannot be dropped");
        }
        if (cache.object(key).isEmpty()) {
            if (drop.ifExists()) {
                return;
            }
            throw key.notFound();
        }
        if (key.kind() == ObjectKey.Kind.DATABASE) {
            empty(key, session);
        }
        ddl.change(key, _ -> Optional.empty());
    }

    /// The tables are kept for a while, like any that is dropped.
    private void empty(ObjectKey database, Session session) throws InterruptedException {
        var schema = database.shortName();
        if (schema.equals(session.schema())) {
            throw invalid(database + " is in use by this session; USE another one first");
        }
        new DatabaseObjects(schema, cache, ddl).drop();
        for (var table : cache.all()) {
            if (table.name().schema().equals(schema)) {
                ddl.drop(new FrontendRequest.DropTable(table.name(), true, false));
            }
        }
    }

    private static TerraneException invalid(String text) {
        return new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, text, null);
    }
}
