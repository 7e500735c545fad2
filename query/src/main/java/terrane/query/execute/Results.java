package terrane.query.execute;

import org.apache.arrow.vector.ipc.ArrowReader;
import org.duckdb.DuckDBResultSet;

import terrane.duckdb.DuckSession;
import terrane.duckdb.ResultSlices;
import terrane.query.result.RowSink;

import java.io.IOException;
import java.sql.SQLException;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Runs a query and passes its rows on, in steps of a [DuckSession]: between two steps a slow
/// client holds no thread of DuckDB.
final class Results {
    private static final long BATCH_ROWS = 8_192;

    private final ResultSlices slices;
    private boolean isEnded;

    /// How many rows the last step has passed on.
    private long newRows;

    private Results(ArrowReader reader) {
        this.slices = new ResultSlices(reader);
    }

    static void read(DuckSession session, String sql, RowSink sink) throws InterruptedException {
        var _ = readIf(() -> true, session, sql, sink);
    }

    /// @param isWanted is asked when the result is computed
    /// @return whether it was
    static boolean readIf(BooleanSupplier isWanted, DuckSession session, String sql, RowSink sink)
            throws InterruptedException {
        var results = session.run(() -> open(isWanted, session, sql, sink)).orElse(null);
        while (results != null && results.newRows > 0) {
            sink.flush();
            if (results.isEnded) {
                break;
            }
            var _ = session.run(() -> results.readOn(sink));
        }
        return results != null;
    }

    private static Optional<Results> open(
            BooleanSupplier isWanted, DuckSession session, String sql, RowSink sink)
            throws SQLException, IOException {
        var statement = session.keep(session.statement());
        var result = session.keep(statement.executeQuery(sql).unwrap(DuckDBResultSet.class));
        if (!isWanted.getAsBoolean()) {
            result.close();
            return Optional.empty();
        }
        var reader = (ArrowReader) result.arrowExportStream(session.allocator(), BATCH_ROWS);
        sink.begin(session.keep(reader).getVectorSchemaRoot().getSchema());
        return Optional.of(new Results(reader).readOn(sink));
    }

    /// A batch that is not full is mostly the last, so a small result takes only one step.
    private Results readOn(RowSink sink) throws IOException {
        newRows = 0;
        do {
            isEnded =
                    !slices.next(rows -> {
                        sink.add(rows);
                        newRows += rows.getRowCount();
                    });
        } while (newRows < BATCH_ROWS && !isEnded && !slices.isWithinBatch());
        return this;
    }
}
