package terrane.duckdb;

import terrane.duckdb.function.JavaFunctions;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/// Settings and functions of every DuckDB database that runs the statements of users, so that a
/// statement means the same on a frontend and on a datanode.
public final class DuckSetup {
    private static final List<String> SETTINGS =
            List.of(
                    "SET TimeZone = 'UTC'",
                    "SET default_null_order = 'nulls_last_on_asc_first_on_desc'",
                    "SET order_by_non_integer_literal = true",
                    // Each gives wrong answers (decisions 0105 and 0135).
                    "SET disabled_optimizers = 'window_self_join, statistics_propagation,"
                            + " join_elimination'",
                    // It would compare all pairs of rows if it wrongly expects few on the left.
                    "SET asof_loop_join_threshold = 0",
                    // DuckDB ends the process if its stack is full; bin/terrane gives it 8 MiB.
                    "SET max_expression_depth = 250");

    /// A macro can call only those before it.
    private static final List<String> MACRO_FILES =
            List.of("times.sql", "functions.sql", "aggregates.sql");

    /// The settings and the macros.
    public static final List<String> STATEMENTS =
            Stream.concat(SETTINGS.stream(), MACRO_FILES.stream().flatMap(DuckSetup::macros))
                    .toList();

    private DuckSetup() {}

    /// Sets a new database up, before its configuration is locked.
    public static void apply(Connection connection) throws SQLException {
        JavaFunctions.register(connection);
        try (var statement = connection.createStatement()) {
            for (String sql : STATEMENTS) {
                statement.execute(sql);
            }
        }
    }

    private static Stream<String> macros(String name) {
        try (var file = DuckSetup.class.getResourceAsStream(name)) {
            if (file == null) {
                throw new IllegalStateException(name + " is missing in the program");
            }
            String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            return Arrays.stream(text.split(";\\R")).filter(statement -> !statement.isBlank());
        } catch (IOException e) {
            throw new UncheckedIOException(name + " cannot be read", e);
        }
    }
}
