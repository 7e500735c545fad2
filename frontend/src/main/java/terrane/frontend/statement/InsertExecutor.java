package terrane.frontend.statement;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.TerraneException.Rejected;
import terrane.core.rows.RowBatch;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.core.time.Clock;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.frontend.write.IdempotencyKeyFactory.RequestKeys;
import terrane.frontend.write.LogicalRows;
import terrane.frontend.write.TableRows;
import terrane.frontend.write.WriteService;
import terrane.query.sql.parse.Statement.ComputedValue;
import terrane.query.sql.parse.Statement.Insert;
import terrane.query.sql.parse.Statement.InsertComputed;
import terrane.query.sql.parse.Statement.InsertQuery;
import terrane.query.sql.parse.Statement.Select;
import terrane.query.value.ArrowValues;
import terrane.query.value.Assignment;
import terrane.query.value.CastConstant;
import terrane.query.value.InsertRows;
import terrane.query.value.SqlValue;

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
public final class InsertExecutor {
    private static final Duration REFRESH_MAX = Duration.ofSeconds(3);

    private final CatalogCache cache;
    private final DdlClient ddl;
    private final WriteService writes;
    private final QueryService selects;
    private final Clock clock;

    public InsertExecutor(
            CatalogCache cache,
            DdlClient ddl,
            WriteService writes,
            QueryService selects,
            Clock clock) {
        this.cache = cache;
        this.ddl = ddl;
        this.writes = writes;
        this.selects = selects;
        this.clock = clock;
    }

    StatementResult insert(Insert insert, Session session, RequestKeys keys)
            throws InterruptedException {
        var table = ddl.existing(insert.table());
        List<RowBatch> batches;
        try {
            batches = bind(insert, table, session);
        } catch (Rejected e) {
            if (e.code() != ErrorCode.COLUMN_NOT_FOUND) {
                throw e;
            }
            // Another frontend may have added the column a moment ago.
            cache.refresh(REFRESH_MAX);
            table = ddl.existing(insert.table());
            batches = bind(insert, table, session);
        }
        return new StatementResult.AffectedRows(
                writes.write(session.client(), new TableRows(table, batches), keys));
    }

    private List<RowBatch> bind(Insert insert, Table table, Session session) {
        LogicalRows.checkWritable(table); // it lacks the columns that the statement names
        var batches =
                InsertRows.bind(insert, table.schema(), clock.now().atZone(session.timeZone()));
        insert.conflict()
                .ifPresent(clause -> {
                    var named = named(table, insert.columns());
                    clause.check(table, named, column -> hasNull(insert, named.indexOf(column)));
                });
        return batches;
    }

    private static List<Column> named(Table table, List<String> names) {
        return columns(table, names).stream().flatMap(Optional::stream).toList();
    }

    private static boolean hasNull(Insert insert, int column) {
        return insert.rows().stream()
                .map(row -> row.get(column))
                .anyMatch(value ->
                        value instanceof SqlValue.Null || value instanceof SqlValue.Default);
    }

    /// Computes the values that are no constants, then inserts as usual.
    StatementResult insert(InsertComputed written, Session session, RequestKeys keys)
            throws InterruptedException {
        var constants = written.constants();
        var columns = columns(ddl.existing(constants.table()), constants.columns());
        var insert = withoutCasts(written, columns);
        var values = new ArrayList<SqlValue>();
        for (var query :
                insert.computed().isEmpty() ? List.<Select>of() : insert.queries(cache.dialect())) {
            var result =
                    new ComputedRows<>(
                            rows -> ArrowValues.row(rows, 0),
                            row -> {
                                for (var value : row) {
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
    public StatementResult.AffectedRows insertQuery(
            InsertQuery insert, Session session, RequestKeys keys) throws InterruptedException {
        refuseClientKey(keys, "INSERT … SELECT");
        var table = ddl.existing(insert.table());
        insert.conflict()
                .ifPresent(
                        clause -> clause.check(table, named(table, insert.columns()), _ -> true));
        var written = new AtomicLong();
        try {
            insertAll(table, insert.columns(), session, insert.query(), written);
        } catch (TerraneException e) {
            throw partly(written.get(), e);
        }
        return new StatementResult.AffectedRows(written.get());
    }

    static void refuseClientKey(RequestKeys keys, String statement) {
        if (keys.ofClient()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "%s takes no Idempotency-Key, because it may read other rows when it is"
                            + " repeated; send it without the header",
                    statement);
        }
    }

    /// @param names of the query's columns; empty for all of the table
    /// @param written counts the rows, also if this fails
    private void insertAll(
            Table table, List<String> names, Session session, Select query, AtomicLong written)
            throws InterruptedException {
        var result =
                new ComputedRows<>(
                        rows ->
                                ArrowValues.bind(
                                        rows, table, names, clock.now().atZone(session.timeZone())),
                        rows -> {
                            var batches = new TableRows(table, rows);
                            // New keys each time, because the query may select other rows when
                            // repeated.
                            var fresh = writes.freshKeys();
                            written.addAndGet(writes.write(session.client(), batches, fresh));
                        });
        try {
            selects.run(query, session, result);
            result.writeRest();
        } catch (ComputedRows.WriteInterruptedException e) {
            throw e.interrupt();
        }
    }

    static TerraneException partly(long rows, TerraneException e) {
        if (rows == 0) {
            return e;
        }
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

    /// Makes constants of the values that are a [CastConstant].
    private static InsertComputed withoutCasts(
            InsertComputed insert, List<Optional<Column>> columns) {
        var known = new ArrayList<ComputedValue>();
        var values = new ArrayList<SqlValue>();
        var rest = new ArrayList<ComputedValue>();
        for (var place : insert.computed()) {
            var column =
                    place.column() < columns.size()
                            ? columns.get(place.column())
                            : Optional.<Column>empty();
            var value = column.flatMap(found -> CastConstant.of(place.sql(), found.type()));
            value.ifPresent(values::add);
            (value.isPresent() ? known : rest).add(place);
        }
        var constants =
                new InsertComputed(insert.constants(), known, insert.schema()).insert(values);
        return new InsertComputed(constants, rest, insert.schema());
    }

    private static SqlValue cast(SqlValue value, List<Optional<Column>> columns, int index) {
        return index < columns.size() && columns.get(index).isPresent()
                ? Assignment.ofComputed(value, columns.get(index).get().type())
                : value;
    }
}
