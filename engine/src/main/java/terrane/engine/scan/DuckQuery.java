package terrane.engine.scan;

import org.apache.arrow.c.ArrowArrayStream;
import org.apache.arrow.c.Data;
import org.apache.arrow.memory.BufferAllocator;
import org.duckdb.DuckDBConnection;

import terrane.engine.series.FileCaches;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// A query for DuckDB, with the streams and views that it reads. Close it after its result.
final class DuckQuery implements AutoCloseable {
    private final String sql;
    private final List<SeriesStream.Source> sources;
    private final List<String> views;
    private final boolean isReadOnce;
    private final FileCaches files;
    private final List<SeriesStream> streams = new ArrayList<>();
    private final List<ArrowArrayStream> exported = new ArrayList<>();

    /// @param sql empty if there is nothing to read
    /// @param views statements that create them
    /// @param isReadOnce whether the query reads each stream at most once; otherwise DuckDB copies
    ///   their rows first
    DuckQuery(
            String sql,
            List<SeriesStream.Source> sources,
            List<String> views,
            boolean isReadOnce,
            FileCaches files) {
        this.sql = sql;
        this.sources = sources;
        this.views = views;
        this.isReadOnce = isReadOnce;
        this.files = files;
    }

    String sql() {
        return sql;
    }

    /// Registers everything that the query reads by name.
    void prepare(BufferAllocator allocator, DuckDBConnection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            for (var source : sources) {
                exported.add(ArrowArrayStream.allocateNew(allocator));
                streams.add(new SeriesStream(allocator, source, files));
                // Releasing the exported stream closes ours.
                Data.exportArrayStream(allocator, streams.getLast(), exported.getLast());
                var name = source.name();
                connection.registerArrowStream(
                        isReadOnce ? name : name + "_once", exported.getLast());
                if (!isReadOnce) {
                    statement.execute("CREATE TEMP TABLE %s AS FROM %s_once".formatted(name, name));
                }
            }
            for (var view : views) {
                statement.execute(view);
            }
        }
    }

    /// Throws why a stream has failed, if one has.
    void checkStreams() {
        streams.forEach(SeriesStream::checkFailure);
    }

    /// Releases what DuckDB has not consumed.
    @Override
    public void close() {
        for (var stream : exported) {
            stream.release();
            stream.close();
        }
        exported.clear();
    }
}
