package terrane.query.execute;

import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.duckdb.DuckDBConnection;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.duckdb.DuckSetup;
import terrane.query.value.SqlValue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;

/// The in-memory DuckDB database of one frontend. It is sandboxed, has limits, and runs queries on
/// its own platform threads.
public final class SelectDatabase implements AutoCloseable {
    /// Queries that run or wait for a thread, for each thread: at 100 ms each, the last in line
    /// waits for about two seconds; then it is better to say no.
    static final int QUEUED_PER_THREAD_MAX = 16;

    /// What a chunk of rows on its way into DuckDB may take; it is copied at once.
    private static final long ARROW_BYTES_MAX = 512L << 20;

    private static final List<String> SANDBOX =
            List.of("SET enable_external_access = false", "SET lock_configuration = true");

    /// @param folder for what does not fit into memory; made if it is not there
    /// @param memoryBytes what all queries together may use before they spill
    /// @param threads that run queries, and as many for DuckDB's own work
    public record Limits(Path folder, long memoryBytes, int threads) {}

    private final DuckDBConnection root;
    private final BufferAllocator allocator = new RootAllocator(ARROW_BYTES_MAX);
    private final ExecutorService pool;
    private final Semaphore places;
    private final Clock clock;

    /// Starts it; blocks for some ten milliseconds.
    public SelectDatabase(Limits limits, Clock clock) {
        this(limits, false, clock);
    }

    /// @param hasFiles whether statements may use the files in its folder. No client's SQL must run
    ///   then
    SelectDatabase(Limits limits, boolean hasFiles, Clock clock) {
        this.root = open(limits, hasFiles);
        this.clock = clock;
        this.pool = Threads.nativePool("select", limits.threads());
        this.places = new Semaphore(limits.threads() * QUEUED_PER_THREAD_MAX);
    }

    private static DuckDBConnection open(Limits limits, boolean hasFiles) {
        var settings = new Properties();
        settings.setProperty("jdbc_stream_results", Boolean.toString(hasFiles));
        settings.setProperty("memory_limit", limits.memoryBytes() + "B");
        settings.setProperty("threads", Integer.toString(limits.threads()));
        settings.setProperty("temp_directory", limits.folder().toString());
        settings.setProperty("autoinstall_known_extensions", "false");
        settings.setProperty("autoload_known_extensions", "false");
        try {
            Files.createDirectories(limits.folder());
            var connection = DriverManager.getConnection("jdbc:duckdb:", settings);
            DuckSetup.apply(connection);
            try (var statement = connection.createStatement()) {
                if (hasFiles) {
                    statement.execute(
                            "SET allowed_directories = [%s]"
                                    .formatted(
                                            new SqlValue.Text(limits.folder().toString()).text()));
                }
                for (String sql : SANDBOX) {
                    statement.execute(sql);
                }
            }
            return connection.unwrap(DuckDBConnection.class);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create folder " + limits.folder(), e);
        } catch (SQLException e) {
            throw new IllegalStateException("DuckDB cannot be started", e);
        }
    }

    /// A place of its own for one query, with its own temporary tables.
    ///
    /// @throws TerraneException.Unavailable if too many queries run or wait
    public SelectSession session(long deadlineNanos) {
        if (!places.tryAcquire()) {
            throw TerraneException.unavailable(
                    ErrorCode.OVERLOADED, "too many queries at once; try again in a moment");
        }
        return new SelectSession(this, deadlineNanos);
    }

    /// Within a step.
    DuckDBConnection connect() throws SQLException {
        return root.duplicate().unwrap(DuckDBConnection.class);
    }

    void left() {
        places.release();
    }

    public Clock clock() {
        return clock;
    }

    ExecutorService pool() {
        return pool;
    }

    public BufferAllocator allocator() {
        return allocator;
    }

    /// Ends it; queries that still run fail.
    @Override
    public void close() {
        pool.shutdown();
        try {
            root.close();
        } catch (SQLException e) {
            throw new IllegalStateException("DuckDB cannot be closed", e);
        }
    }
}
