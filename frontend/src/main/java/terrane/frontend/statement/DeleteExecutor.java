package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.MergeMode;
import terrane.core.table.Table;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.frontend.write.IdempotencyKeyFactory.RequestKeys;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteService;
import terrane.query.execute.SelectedKeys;
import terrane.query.result.CollectedRows;
import terrane.query.sql.parse.Statement.Delete;
import terrane.query.sql.parse.Statement.Select;
import terrane.query.sql.parse.Statement.Truncate;

import java.util.List;

/// Executes DELETE and TRUNCATE.
///
/// A DELETE with a condition first selects the keys of the matching rows, then writes them as
/// deletes, batch by batch. Repeating it is harmless. A row that is written in between under one of
/// these keys may be deleted too. Without a condition, a DELETE counts the rows and truncates the
/// table.
public final class DeleteExecutor {
    private final DdlClient catalog;
    private final WriteService writes;
    private final QueryService queries;

    public DeleteExecutor(DdlClient catalog, WriteService writes, QueryService queries) {
        this.catalog = catalog;
        this.writes = writes;
        this.queries = queries;
    }

    /// Deletes the rows of a logical table by their keys. A new data id would be faster, but rows
    /// would be lost that another frontend still writes under the former one.
    StatementResult truncate(Truncate statement, Session session, RequestKeys keys)
            throws InterruptedException {
        var table = catalog.existing(statement.table());
        if (table.isLogical()) {
            delete(new Delete(table.name(), "", session.schema()), session, keys);
        } else {
            writes.truncate(session.client(), table, keys);
        }
        return new StatementResult.AffectedRows(0);
    }

    /// @param keys for a DELETE without a condition. Others need new keys each time, because they
    ///   may select other rows when they are repeated
    public StatementResult delete(Delete statement, Session session, RequestKeys keys)
            throws InterruptedException {
        var table = catalog.existing(statement.table());
        if (table.schema().mergeMode() == MergeMode.APPEND) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "table '%s' is in append mode, where rows have no key to delete them by; use"
                            + " TRUNCATE to remove all, or a ttl",
                    table.name().table());
        }
        if (statement.condition().isEmpty() && table.isLogical()) {
            return delete(new Delete(table.name(), "true", statement.schema()), session, keys);
        }
        if (statement.condition().isEmpty()) {
            long count = count(table, session);
            writes.truncate(session.client(), table, keys);
            return new StatementResult.AffectedRows(count);
        }
        try (var selected = queries.keys(table, statement, session)) {
            return new StatementResult.AffectedRows(delete(table, selected, session));
        }
    }

    private long count(Table table, Session session) throws InterruptedException {
        var result = new CollectedRows();
        var query = new Select(SelectedKeys.countQuery(table), table.name().schema());
        queries.run(query, session, result);
        return result.result().rows().getFirst().getFirst() instanceof Long count ? count : 0;
    }

    private long delete(Table table, SelectedKeys selected, Session session)
            throws InterruptedException {
        long deleted = 0;
        try {
            for (var batch = selected.next(); batch.isPresent(); batch = selected.next()) {
                var rows = new TableRows(table, List.of(batch.get()), true);
                deleted += writes.write(session.client(), rows, writes.freshKeys());
            }
            return deleted;
        } catch (TerraneException e) {
            if (deleted == 0) {
                throw e;
            }
            throw new TerraneException.Uncertain(
                    ErrorCode.PARTLY_WRITTEN,
                    "%d rows are deleted, then the statement failed (%s); repeat it to delete the"
                                    .formatted(deleted, e.text())
                            + " rest",
                    e);
        }
    }
}
