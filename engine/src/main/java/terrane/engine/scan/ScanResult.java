package terrane.engine.scan;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowReader;
import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBResultSet;
import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.duckdb.DuckErrors;
import terrane.duckdb.DuckSession;
import terrane.duckdb.ResultSlices;
import terrane.engine.region.RegionEngine;

import java.io.IOException;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// Returns the rows of a scan in parts, in no particular order. One thread calls [#next]; between
/// two calls the scan does not run and uses no thread. Any thread may cancel or close it.
public final class ScanResult implements RegionEngine.Rows {
    private final DuckSession session;
    private final BufferAllocator allocator;
    private final DuckQuery query;
    private final RegionEngine.Preparation preparation;
    private final Format format;
    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<ScanPart> ready = new ArrayDeque<>();

    /// Null until the relations exist.
    private @Nullable String sql;

    private @Nullable Statement statement;

    /// Kept until the end, because its finalizer would close the rows that `reader` has not read
    /// yet.
    private @Nullable DuckDBResultSet result;

    private @Nullable ArrowReader reader;
    private @Nullable ResultSlices slices;
    private boolean ended;
    private boolean closed;

    /// How rows are cut into parts.
    ///
    /// @param batchRows how many rows DuckDB returns at a time
    /// @param isStatement whether a user wrote the query. Then the first part has the columns and
    ///   no rows, and an error of DuckDB is the user's
    record Format(long batchRows, boolean isStatement, Cutter cutter) {}

    interface Cutter {
        List<ScanPart> cut(VectorSchemaRoot rows) throws IOException;
    }

    ScanResult(
            DuckSession session,
            BufferAllocator allocator,
            DuckQuery query,
            RegionEngine.Preparation preparation,
            Format format) {
        this.preparation = preparation;
        this.session = session;
        this.allocator = allocator;
        this.query = query;
        this.format = format;
        this.ended = query.sql().isEmpty();
    }

    /// The next part of up to 65,536 rows and about 1 MiB; a single row may be longer. A scan
    /// without columns has one part. Empty at the end.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if it was cancelled, took too long, or
    ///   there is not enough memory
    /// @throws terrane.core.TerraneException.Corrupt if a file cannot be read
    @Override
    public Optional<ScanPart> next() throws InterruptedException {
        lock.lock();
        try {
            while (ready.isEmpty() && !ended && !closed) {
                if (sql == null) {
                    sql = preparation.apply(session, session.run(this::makeRelations));
                }
                ended = !session.run(this::readOn);
            }
            query.checkStreams();
            return Optional.ofNullable(ready.poll());
        } catch (TerraneException.Corrupt e) {
            query.checkStreams();
            throw format.isStatement() ? DuckErrors.ofStatement(e) : DuckErrors.ofScan(e);
        } finally {
            lock.unlock();
        }
    }

    private String makeRelations() throws SQLException {
        query.prepare(allocator, session.connection());
        return query.sql();
    }

    /// @return whether there may be more
    private boolean readOn() throws SQLException, IOException {

        var open = slices;
        if (open == null) {
            var batches = open(session.connection());
            reader = batches;
            open = new ResultSlices(batches);
            slices = open;
            if (format.isStatement()) {
                ready.add(ScanParts.columns(batches.getVectorSchemaRoot()));
                return true;
            }
        }
        return open.next(rows -> ready.addAll(format.cutter().cut(rows)));
    }

    private ArrowReader open(DuckDBConnection connection) throws SQLException {
        var opened = connection.createStatement();
        statement = opened;
        var rows = opened.executeQuery(sql).unwrap(DuckDBResultSet.class);
        result = rows;
        return (ArrowReader) rows.arrowExportStream(allocator, format.batchRows());
    }

    /// Makes the running and every later [#next] fail; returns at once.
    public void cancel() {
        session.cancel();
    }

    /// Ends the scan wherever it stands. Files are let go soon afterwards, when DuckDB has stopped.
    /// Harmless when repeated.
    @Override
    public void close() {
        session.cancel(); // so that a call of next() in another thread ends
        lock.lock();
        try {
            if (!closed) {
                closed = true;
                ready.clear();
                var _ = session.keep(this::release);
                session.close();
            }
        } finally {
            lock.unlock();
        }
    }

    /// In this order, because each reads from the next.
    private void release() throws SQLException, IOException {
        try (var _ = query;
                var _ = orNothing(statement);
                var _ = orNothing(result);
                var _ = orNothing(reader)) {
            reader = null;
        } catch (RuntimeException | SQLException | IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("the scan cannot be closed", e);
        }
    }

    private static AutoCloseable orNothing(@Nullable AutoCloseable resource) {
        return resource == null ? () -> {} : resource;
    }
}
