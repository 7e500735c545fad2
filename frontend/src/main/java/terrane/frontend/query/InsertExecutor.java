package terrane.frontend.query;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.TerraneException.Rejected;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.write.IdempotencyKeyFactory.RequestKeys;
import terrane.frontend.write.TableRows;
import terrane.query.statement.InsertRows;
import terrane.query.statement.SqlValue;
import terrane.query.statement.Statement.Insert;
import terrane.query.statement.Statement.InsertComputed;
import terrane.query.statement.Statement.InsertQuery;
import terrane.query.statement.TypeCoercion;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/// Executes INSERT.
///
/// An INSERT of a query writes batch by batch. It is not atomic: if it fails, the rows of the
/// batches before stay, and the error says how many. Repeating it is harmless, except in append
/// mode.
final class InsertExecutor {
    private static final Duration REFRESH_MAX = Duration.ofSeconds(3);

    private final StatementExecutor.Catalog catalog;
    private final StatementExecutor.Writes writes;
    private final SelectRunner selects;
    private final Clock clock;

    InsertExecutor(
            StatementExecutor.Catalog catalog,
            StatementExecutor.Writes writes,
            SelectRunner selects,
            Clock clock) {
        this.catalog = catalog;
        this.writes = writes;
        this.selects = selects;
        this.clock = clock;
    }

    StatementResult insert(Insert insert, Session session, RequestKeys keys)
            throws InterruptedException {
        var table = catalog.changer().existing(insert.table());
        List<RowBatch> batches;
        try {
            batches = bind(insert, table, session);
        } catch (Rejected e) {
            if (e.code() != ErrorCode.COLUMN_NOT_FOUND) {
                throw e;
            }
            // Another frontend may have added the column a moment ago.
            catalog.cache().refresh(REFRESH_MAX);
            table = catalog.changer().existing(insert.table());
            batches = bind(insert, table, session);
        }
        return new StatementResult.AffectedRows(
                writes.writer().write(List.of(new TableRows(table, batches)), keys).rows());
    }

    private List<RowBatch> bind(Insert insert, Table table, Session session) {
        return InsertRows.bind(insert, table.schema(), clock.now().atZone(session.timeZone()));
    }

    /// Computes the values that are no constants, then inserts as usual.
    StatementResult insert(InsertComputed insert, Session session, RequestKeys keys)
            throws InterruptedException {
        var constants = insert.constants();
        var columns = columns(catalog.changer().existing(constants.table()), constants.columns());
        var values = new ArrayList<SqlValue>();
        for (var query : insert.queries()) {
            var result =
                    new ComputedRows(rows -> {
                        for (var value : rows.getFirst()) {
                            int column = insert.computed().get(values.size()).column();
                            values.add(cast(value, columns, column));
                        }
                    });
            selects.run(query, session, result);
            result.writeRest();
        }
        return insert(insert.insert(values), session, keys);
    }

    /// Runs the query and writes its rows as they come.
    ///
    /// @param keys of the request
    StatementResult.AffectedRows insertQuery(InsertQuery insert, Session session, RequestKeys keys)
            throws InterruptedException {
        if (keys.ofClient()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "INSERT … SELECT takes no Idempotency-Key, because its query may select other"
                            + " rows when it is repeated; send it without the header");
        }
        var table = catalog.changer().existing(insert.table());
        var columns = columns(table, insert.columns());
        var written = new AtomicLong();
        var result =
                new ComputedRows(rows -> {
                    var values = rows.stream().map(row -> cast(row, columns)).toList();
                    var batch = new Insert(insert.table(), insert.columns(), values);
                    var batches = List.of(new TableRows(table, bind(batch, table, session)));
                    // New keys each time, because the query may select other rows when repeated.
                    var fresh = writes.keys().fresh();
                    written.addAndGet(writes.writer().write(batches, fresh).rows());
                });
        try {
            selects.run(insert.query(), session, result);
            result.writeRest();
        } catch (ComputedRows.WriteInterruptedException e) {
            throw e.interrupt();
        } catch (TerraneException e) {
            throw written.get() == 0 ? e : partly(written.get(), e);
        }
        return new StatementResult.AffectedRows(written.get());
    }

    private static TerraneException partly(long rows, TerraneException e) {
        return new TerraneException.Uncertain(
                ErrorCode.PARTLY_WRITTEN,
                "%d rows are written, then the statement failed (%s); repeat it to write the rest"
                        .formatted(rows, e.text()),
                e);
    }

    /// In the order of the values; those that the table does not have are refused later.
    private static List<Optional<Column>> columns(Table table, List<String> names) {
        return names.isEmpty()
                ? table.schema().columns().stream().map(Optional::of).toList()
                : names.stream().map(table.schema()::column).toList();
    }

    private static List<SqlValue> cast(List<SqlValue> row, List<Optional<Column>> columns) {
        var values = new ArrayList<SqlValue>(row.size());
        for (int i = 0; i < row.size(); i++) {
            values.add(cast(row.get(i), columns, i));
        }
        return values;
    }

    private static SqlValue cast(SqlValue value, List<Optional<Column>> columns, int index) {
        return index < columns.size() && columns.get(index).isPresent()
                ? TypeCoercion.cast(value, columns.get(index).get().type())
                : value;
    }
}
