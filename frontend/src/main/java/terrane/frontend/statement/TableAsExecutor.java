package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.read.QueryService;
import terrane.frontend.read.StoredSelect;
import terrane.frontend.session.Session;
import terrane.frontend.write.IdempotencyKeyFactory.RequestKeys;
import terrane.query.sql.flow.FlowPlanner;
import terrane.query.sql.parse.Statement;
import terrane.query.sql.parse.Statement.CreateTableAs;

import java.util.List;

/// Executes `CREATE TABLE … AS`: creates the table, then inserts the rows of the query. Other
/// clients see the table while it fills. If the rows cannot be written, the table is dropped.
final class TableAsExecutor {
    private final TableExecutor tables;
    private final InsertExecutor inserts;
    private final QueryService queries;

    TableAsExecutor(TableExecutor tables, InsertExecutor inserts, QueryService queries) {
        this.tables = tables;
        this.inserts = inserts;
        this.queries = queries;
    }

    /// @return the number of rows
    long run(CreateTableAs statement, Session session, RequestKeys keys)
            throws InterruptedException {
        InsertExecutor.refuseClientKey(keys, "CREATE TABLE … AS");
        var table = table(statement, session);
        try {
            tables.create(table);
        } catch (TerraneException.Rejected e) {
            if (statement.ifNotExists() && e.code() == ErrorCode.TABLE_EXISTS) {
                return 0;
            }
            throw e;
        }
        if (!statement.hasRows()) {
            return 0;
        }
        try {
            var insert = new Statement.InsertQuery(statement.name(), List.of(), statement.query());
            return inserts.insertQuery(insert, session, keys).count();
        } catch (TerraneException e) {
            drop(statement, e);
            throw e.code() == ErrorCode.PARTLY_WRITTEN
                            && e.getCause() instanceof TerraneException cause
                    ? cause
                    : e;
        } catch (InterruptedException e) {
            drop(statement, e);
            throw e;
        }
    }

    private Statement.CreateTable table(CreateTableAs statement, Session session)
            throws InterruptedException {
        var query = statement.query();
        return switch (statement.shape()) {
            case Statement.CreateTable declared -> {
                var _ = queries.describe(query, session); // refuses a wrong query
                yield new Statement.CreateTable(
                        declared.name(),
                        false,
                        declared.schema(),
                        declared.partitions(),
                        declared.options());
            }
            case Statement.ResultShape shape -> {
                var select =
                        StoredSelect.of(query.sql(), query.schema(), queries.readable(session));
                var input =
                        new FlowPlanner.Input(
                                select.sql(), query.schema(), session.timeZone(), select.tables());
                yield new ResultTable(shape, queries.selectPlanner().flow(input))
                        .create(statement.name());
            }
        };
    }

    /// Not for good: another client may have written to it meanwhile, and UNDROP brings that back.
    private void drop(CreateTableAs statement, Exception cause) throws InterruptedException {
        try {
            tables.drop(new Statement.DropTable(List.of(statement.name()), true, false));
        } catch (TerraneException e) {
            e.addSuppressed(cause);
            throw new TerraneException.Uncertain(
                    ErrorCode.PARTLY_WRITTEN,
                    "table '%s' is created, but incomplete (%s); drop it and repeat the statement"
                            .formatted(statement.name().table(), cause.getMessage()),
                    e);
        }
    }
}
