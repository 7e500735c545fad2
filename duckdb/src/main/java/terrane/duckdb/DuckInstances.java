package terrane.duckdb;

import org.duckdb.DuckDBConnection;
import org.duckdb.DuckDBDriver;

import terrane.core.Quoting;
import terrane.duckdb.function.RankFunctions;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Properties;
import java.util.stream.Collectors;

/// The instances of DuckDB behind a [DuckDatabase] (decision 0100). They have the same settings and
/// functions, and share no table.
///
/// @param serial has no threads of its own and little memory; the same as `parallel` if there is
///   only one
/// @param limits of `parallel`
/// @param streamsAll whether every result is streamed, and no session can change that
record DuckInstances(
        DuckDBConnection parallel,
        DuckDBConnection serial,
        LentRowsFunction lentRows,
        RankFunctions ranks,
        DuckDatabase.Limits limits,
        boolean streamsAll) {
    private static final long SERIAL_BYTES_MIN = 16L << 20;
    private static final long SERIAL_BYTES_MAX = 128L << 20;

    /// @param folders which SQL may read and write
    static DuckInstances one(DuckDatabase.Limits limits, List<Path> folders) {
        var lentRows = new LentRowsFunction();
        var ranks = new RankFunctions();
        var only = start(properties(limits), folders, lentRows, ranks);
        return new DuckInstances(only, only, lentRows, ranks, limits, !folders.isEmpty());
    }

    /// Their statements can use no files.
    static DuckInstances two(DuckDatabase.Limits limits) {
        var first = one(limits, List.of());
        if (limits.threads() == 1) {
            return first;
        }
        long bytes = Math.clamp(limits.memoryBytes() / 8, SERIAL_BYTES_MIN, SERIAL_BYTES_MAX);
        var properties = properties(new DuckDatabase.Limits(limits.folder(), bytes, 1));
        properties.setProperty("temp_directory", ""); // it fails instead of spilling
        return new DuckInstances(
                first.parallel,
                start(properties, List.of(), first.lentRows, first.ranks),
                first.lentRows,
                first.ranks,
                limits,
                false);
    }

    static Properties properties(DuckDatabase.Limits limits) {
        var properties = new Properties();
        properties.setProperty("memory_limit", limits.memoryBytes() + "B");
        properties.setProperty("threads", Integer.toString(limits.threads()));
        properties.setProperty("temp_directory", limits.folder().toString());
        properties.setProperty("autoinstall_known_extensions", "false");
        properties.setProperty("autoload_known_extensions", "false");
        // Otherwise one statement that meets a fault of DuckDB would make all later ones fail. An
        // instance stores nothing, and each query has a connection and tables of its own.
        properties.setProperty("disable_database_invalidation", "true");
        return properties;
    }

    /// An instance that reads files streams its results, because they may not fit into memory.
    private static DuckDBConnection start(
            Properties properties,
            List<Path> folders,
            LentRowsFunction lentRows,
            RankFunctions ranks) {
        properties.setProperty(
                DuckDBDriver.JDBC_STREAM_RESULTS, Boolean.toString(!folders.isEmpty()));
        try {
            var connection = DriverManager.getConnection("jdbc:duckdb:", properties);
            DuckSetup.apply(connection);
            sandbox(connection, folders);
            lentRows.register(connection);
            ranks.register(connection);
            return connection.unwrap(DuckDBConnection.class);
        } catch (SQLException e) {
            throw new IllegalStateException("DuckDB cannot be started: " + properties, e);
        }
    }

    /// The order matters: the last statement refuses every later change, but for that of
    /// [DuckSession#streamingStatement].
    private static void sandbox(Connection root, List<Path> folders) throws SQLException {
        try (var statement = root.createStatement()) {
            if (!folders.isEmpty()) {
                statement.execute(
                        folders.stream()
                                .map(folder ->
                                        Quoting.text(folder.toAbsolutePath().normalize() + "/"))
                                .collect(
                                        Collectors.joining(
                                                ", ", "SET allowed_directories = [", "]")));
            }
            statement.execute("SET enable_external_access = false");
            if (folders.isEmpty()) {
                statement.execute(
                        "SET allowed_configs = ['%s']".formatted(DuckDBDriver.JDBC_STREAM_RESULTS));
            }
            statement.execute("SET lock_configuration = true");
        }
    }

    boolean areTwo() {
        return !parallel.equals(serial);
    }

    void close() throws SQLException {
        serial.close();
        parallel.close();
    }
}
