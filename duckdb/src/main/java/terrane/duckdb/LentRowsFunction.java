package terrane.duckdb;

import org.duckdb.DuckDBDataChunkWriter;
import org.duckdb.DuckDBFunctions;
import org.duckdb.DuckDBTableFunction;
import org.duckdb.DuckDBTableFunctionBindInfo;
import org.duckdb.DuckDBTableFunctionCallInfo;
import org.duckdb.DuckDBTableFunctionInitInfo;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// The table function through which the statements of one database read [LentRows]. No client can
/// call it, because a query may name only a closed list of table functions.
final class LentRowsFunction
        implements DuckDBTableFunction<LentRows, LentRowsFunction.Cursor, Object> {
    private static final String NAME = "__lent_rows";

    private final Map<Long, LentRows> lent = new ConcurrentHashMap<>();
    private final AtomicLong lastNumber = new AtomicLong();

    /// One pass over the rows. A statement may make several.
    static final class Cursor {
        /// The columns that the statement uses.
        private final int[] places;

        private int batch;
        private int row;

        private Cursor(int[] places) {
            this.places = places;
        }
    }

    /// Closing it takes the rows back.
    final class Loan implements AutoCloseable {
        private final long number = lastNumber.incrementAndGet();

        String sql() {
            return NAME + "(" + number + ")";
        }

        @Override
        public void close() {
            lent.remove(number);
        }
    }

    void register(Connection connection) throws SQLException {
        try (var builder = DuckDBFunctions.tableFunction()) {
            builder.withName(NAME)
                    .withParameter(long.class)
                    .withProjectionPushdown()
                    .withFunction(this)
                    .register(connection);
        }
    }

    Loan lend(LentRows rows) {
        var loan = new Loan();
        lent.put(loan.number, rows);
        return loan;
    }

    @Override
    public LentRows bind(DuckDBTableFunctionBindInfo info) {
        var rows = Objects.requireNonNull(lent.get(info.getParameter(0).getLong()), "no such rows");
        for (int i = 0; i < rows.names().size(); i++) {
            info.addResultColumn(
                    rows.names().get(i), LentRows.duckType(rows.types().get(i)).orElseThrow());
        }
        info.setCardinality(rows.rowCount(), true);
        return rows;
    }

    @Override
    public Cursor init(DuckDBTableFunctionInitInfo info) {
        info.setMaxThreads(1);
        int[] places = new int[Math.toIntExact(info.getColumnCount())];
        for (int i = 0; i < places.length; i++) {
            places[i] = Math.toIntExact(info.getColumnIndex(i));
        }
        return new Cursor(places);
    }

    @Override
    public long apply(DuckDBTableFunctionCallInfo info, DuckDBDataChunkWriter output) {
        LentRows rows = info.getBindData();
        Cursor cursor = info.getInitData();
        for (; cursor.batch < rows.batches().size(); cursor.batch++, cursor.row = 0) {
            var batch = rows.batches().get(cursor.batch);
            int count = (int) Math.min(output.capacity(), batch.rowCount() - cursor.row);
            if (count > 0) {
                for (int i = 0; i < cursor.places.length; i++) {
                    LentRows.write(
                            batch.columns().get(cursor.places[i]),
                            cursor.row,
                            count,
                            output.vector(i));
                }
                cursor.row += count;
                return count;
            }
        }
        return 0;
    }
}
