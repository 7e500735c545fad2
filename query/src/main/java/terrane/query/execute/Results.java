package terrane.query.execute;

import org.apache.arrow.vector.ipc.ArrowReader;
import org.duckdb.DuckDBResultSet;

import terrane.duckdb.DuckSession;
import terrane.query.result.RowSink;

import java.io.IOException;
import java.sql.SQLException;

/// Runs a query and passes its rows on, in steps of a [DuckSession]: between two steps a slow
/// client holds no thread of DuckDB.
final class Results {
    private static final long BATCH_ROWS = 8_192;

    private final ArrowReader reader;

    private Results(ArrowReader reader) {
        this.reader = reader;
    }

    static void read(DuckSession session, String sql, RowSink sink) throws InterruptedException {
        var results = session.run(() -> open(session, sql, sink));
        while (session.run(() -> results.next(sink))) {
            sink.flush();
        }
    }

    private static Results open(DuckSession session, String sql, RowSink sink)
            throws SQLException, IOException {
        var statement = session.keep(session.statement());
        var result = session.keep(statement.executeQuery(sql).unwrap(DuckDBResultSet.class));
        var reader = (ArrowReader) result.arrowExportStream(session.allocator(), BATCH_ROWS);
        sink.begin(session.keep(reader).getVectorSchemaRoot().getSchema());
        return new Results(reader);
    }

    private boolean next(RowSink sink) throws IOException {
        boolean isMore = reader.loadNextBatch();
        if (isMore) {
            sink.add(reader.getVectorSchemaRoot());
        }
        return isMore;
    }
}
