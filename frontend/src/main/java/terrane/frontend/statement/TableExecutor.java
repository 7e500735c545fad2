package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.Quoting;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.query.result.CollectedRows;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.system.InformationSchemaTable;
import terrane.wire.message.FrontendRequest;

/// Executes the statements that create, change, drop and describe tables.

final class TableExecutor {
    private final CatalogCache cache;
    private final DdlClient ddl;
    private final QueryService queries;
    private final SnapshotStatements snapshots;
    private final Randomness randomness;

    TableExecutor(
            CatalogCache cache,
            DdlClient ddl,
            QueryService queries,
            SnapshotStatements snapshots,
            Randomness randomness) {
        this.cache = cache;
        this.ddl = ddl;
        this.queries = queries;
        this.snapshots = snapshots;
        this.randomness = randomness;
    }

    StatementResult create(Statement.CreateTableLike like) throws InterruptedException {
        return create(like.create(ddl.existing(like.source())));
    }

    StatementResult create(Statement.CreateTable create) throws InterruptedException {
        ddl.create(
                new FrontendRequest.CreateTable(
                        create.name(),
                        create.schema(),
                        create.partitions(),
                        create.options(),
                        create.ifNotExists()));
        return new StatementResult.AffectedRows(0);
    }

    StatementResult alter(Statement.AlterTable alter, Session session) throws InterruptedException {
        var known = ddl.existing(alter.table()).schema();
        ddl.alter(
                new FrontendRequest.AlterTable(
                        alter.table(), alter.bind(known, session.timeZone())));
        return new StatementResult.AffectedRows(0);
    }

    StatementResult drop(Statement.DropTable drop) throws InterruptedException {
        if (drop.names().size() > 1 && !drop.ifExists()) {
            for (var name : drop.names()) { // none is dropped if one is missing
                ddl.existing(name);
            }
        }
        for (var name : drop.names()) {
            ddl.drop(new FrontendRequest.DropTable(name, drop.ifExists(), drop.isFinal()));
        }
        return new StatementResult.AffectedRows(0);
    }

    StatementResult clone(Statement.CloneTable clone) throws InterruptedException {
        checkHasRegions(clone.source());
        ddl.clone(
                new FrontendRequest.CloneTable(
                        ProcedureId.random(randomness),
                        clone.name(),
                        clone.source(),
                        clone.snapshot(),
                        clone.ifNotExists()));
        return new StatementResult.AffectedRows(0);
    }

    StatementResult snapshot(Statement.CreateSnapshot create) throws InterruptedException {
        checkHasRegions(create.table());
        return snapshots.create(create);
    }

    StatementResult describe(TableName table, Session session) throws InterruptedException {
        if (!InformationSchemaTable.isSystem(table.schema()) && cache.view(table).isEmpty()) {
            return ShowStatements.describe(ddl.existing(table));
        }
        var rows = new CollectedRows();
        var query = "SELECT * FROM %s LIMIT 0".formatted(Quoting.name(table.table()));
        queries.run(new Statement.Select(query, table.schema()), session, rows);
        return ShowStatements.describe(table, rows.result().columns());
    }

    private void checkHasRegions(TableName name) {
        var storage = cache.table(name).flatMap(Table::storage);
        if (storage.isPresent()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "table '%s' is a logical one, and has no files of its own; name its physical"
                            + " table '%s', or use INSERT … SELECT",
                    name.table(),
                    storage.get().physical().name().table());
        }
    }

    StatementResult undrop(Statement.UndropTable undrop) throws InterruptedException {
        ddl.undrop(undrop.name(), undrop.to());
        return new StatementResult.AffectedRows(0);
    }

    StatementResult rename(Statement.RenameTable rename) throws InterruptedException {
        ddl.rename(rename.table(), rename.name());
        return new StatementResult.AffectedRows(0);
    }

    StatementResult show(Statement.ShowCreateTable show) throws InterruptedException {
        return ShowStatements.createTable(ddl.existing(show.table()));
    }
}
