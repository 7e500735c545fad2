package terrane.query.execute;

import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BitVector;
import org.apache.arrow.vector.DateDayVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.Float4Vector;
import org.apache.arrow.vector.Float8Vector;
import org.apache.arrow.vector.TimeStampVector;
import org.apache.arrow.vector.VarBinaryVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.duckdb.DuckDBResultSet;

import terrane.core.Quoting;
import terrane.core.rows.ColumnBuilder;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchBuilder;
import terrane.core.table.Column;
import terrane.core.table.Table;
import terrane.duckdb.DuckSession;
import terrane.query.plan.SelectPlan;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The tags and times of the rows that a DELETE selects, in batches. They stand in a temporary
/// table of DuckDB, which moves to the disk if there are many.
public final class SelectedKeys implements AutoCloseable {
    private static final String RELATION = "temp.main.__terrane_keys";
    private static final long BATCH_ROWS = 8_192;

    private final DuckSession session;
    private final Table table;
    private final long count;
    private long read;

    private SelectedKeys(DuckSession session, Table table, long count) {
        this.session = session;
        this.table = table;
        this.count = count;
    }

    /// The query for the keys of the rows that meet a condition.
    public static String query(Table table, String condition) {
        // The line break ends a comment.
        return "SELECT %s FROM %s WHERE (%s\n)"
                .formatted(
                        columns(table).stream()
                                .map(column -> Quoting.name(column.name()))
                                .collect(Collectors.joining(", ")),
                        name(table),
                        condition);
    }

    /// The query for the number of rows.
    public static String countQuery(Table table) {
        return "SELECT count(*) FROM " + name(table);
    }

    private static String name(Table table) {
        return Quoting.name(table.name().schema()) + "." + Quoting.name(table.name().table());
    }

    private static List<Column> columns(Table table) {
        var schema = table.schema();
        return Stream.concat(schema.tags().stream(), Stream.of(schema.timeIndex())).toList();
    }

    static SelectedKeys of(DuckSession session, SelectPlan plan, Table table)
            throws InterruptedException {
        long count =
                session.run(() -> {
                    session.execute("CREATE TEMP TABLE __terrane_keys AS " + plan.sql());
                    try (var statement = session.statement();
                            var result =
                                    statement.executeQuery("SELECT count(*) FROM " + RELATION)) {
                        result.next();
                        return result.getLong(1);
                    }
                });
        return new SelectedKeys(session, table, count);
    }

    /// The next keys, at most [RowBatch#ROWS_MAX]; empty at the end.
    public Optional<RowBatch> next() throws InterruptedException {
        if (read == count) {
            return Optional.empty();
        }
        long from = read;
        read = Math.min(count, from + RowBatch.ROWS_MAX);
        return Optional.of(session.run(() -> batch(from, read)));
    }

    private RowBatch batch(long from, long to) throws SQLException, IOException {
        var columns = columns(table);
        var batch = new RowBatchBuilder(table.schema().version());
        var builders = columns.stream().map(c -> batch.column(c.id(), c.type())).toList();
        var sql = "SELECT * FROM %s WHERE rowid >= %d AND rowid < %d".formatted(RELATION, from, to);
        try (var statement = session.statement();
                var result = statement.executeQuery(sql).unwrap(DuckDBResultSet.class);
                var reader =
                        (ArrowReader) result.arrowExportStream(session.allocator(), BATCH_ROWS)) {
            while (reader.loadNextBatch()) {
                var root = reader.getVectorSchemaRoot();
                for (int row = 0; row < root.getRowCount(); row++) {
                    batch.addRow();
                    for (int i = 0; i < builders.size(); i++) {
                        put(builders.get(i), root.getVector(i), row);
                    }
                }
            }
        }
        return batch.build();
    }

    private static void put(ColumnBuilder column, FieldVector vector, int row) {
        if (vector.isNull(row)) {
            return;
        }
        switch (vector) {
            case VarCharVector text -> put(column, text.get(row));
            case VarBinaryVector bytes -> put(column, bytes.get(row));
            case BitVector bits -> column.put(bits.get(row));
            case DateDayVector days -> column.put(days.get(row));
            case TimeStampVector times -> column.put(times.get(row));
            case Float4Vector floats -> column.put((double) floats.get(row));
            case Float8Vector doubles -> column.put(doubles.get(row));
            case DecimalVector decimals ->
                    column.put(decimals.getObject(row).unscaledValue().longValueExact());
            case BaseIntVector numbers -> column.put(numbers.getValueAsLong(row));
            default -> throw new IllegalStateException("unexpected " + vector.getField());
        }
    }

    private static void put(ColumnBuilder column, byte[] value) {
        column.put(value, 0, value.length);
    }

    @Override
    public void close() {
        session.close();
    }
}
