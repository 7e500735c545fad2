package terrane.duckdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

class DuckInstancesTest {
    /// DuckDB 2.0 fails within itself unless an optimizer is off.
    private static final String WINDOW =
            "SELECT count(*) FROM (SELECT host, sum(m) OVER (PARTITION BY host) AS w FROM t QUALIFY"
                    + " w <> a)";

    @TempDir Path folder;

    @Test
    void aFaultOfDuckDbEndsOnlyItsStatement() throws SQLException {
        try (var connection =
                DriverManager.getConnection("jdbc:duckdb:", DuckInstances.properties(limits()))) {
            createTable(connection);
            assertThatThrownBy(() -> number(connection, WINDOW)).hasMessageContaining("INTERNAL");
            assertThat(number(connection, "SELECT count(*) FROM t")).isEqualTo(100);
        }
    }

    @Test
    void aSumOverAPartitionIsComparedWithAColumn() throws SQLException {
        var instances = DuckInstances.one(limits(), List.of());
        try {
            createTable(instances.parallel());
            assertThat(number(instances.parallel(), WINDOW)).isEqualTo(100);
        } finally {
            instances.close();
        }
    }

    @Test
    void lackOfMemoryIsNoMistakeInAStatement() throws SQLException {
        String constant = "SELECT " + "coalesce(a, b), ".repeat(20) + "c FROM t";
        String parameter = constant + " ".repeat(DuckParser.CONSTANT_CHARS_MAX);

        assertThat(refusals(constant)).isNotEmpty().allMatch(DuckErrors::isOutOfMemory);
        assertThat(refusals(parameter))
                .allMatch(DuckErrors::isOutOfMemory)
                .as("refusals by the parser itself")
                .anyMatch(e -> String.valueOf(e.getMessage()).contains("error_type"));
    }

    /// Parses with less and less memory. What is not refused must be the right tree.
    private List<SQLException> refusals(String sql) throws SQLException {
        var refusals = new ArrayList<SQLException>();
        try (var connection =
                DriverManager.getConnection("jdbc:duckdb:", DuckInstances.properties(limits()))) {
            String tree = DuckParser.parse(connection, sql);
            for (int kilobytes = 200; kilobytes > 0; kilobytes -= 2) {
                try (var statement = connection.createStatement()) {
                    statement.execute("SET memory_limit = '%dKB'".formatted(kilobytes));
                    assertThat(DuckParser.parse(connection, sql)).isEqualTo(tree);
                } catch (SQLException e) {
                    refusals.add(e);
                }
            }
        }
        return refusals;
    }

    private DuckDatabase.Limits limits() {
        return new DuckDatabase.Limits(folder, 64 << 20, 1);
    }

    private static void createTable(Connection connection) throws SQLException {
        try (var statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE t AS SELECT (i % 3)::VARCHAR AS host, i AS a, (i /"
                            + " 4)::DECIMAL(10, 2) AS m FROM range(100) AS r(i)");
        }
    }

    private static long number(Connection connection, String sql) throws SQLException {
        try (var statement = connection.createStatement();
                var rows = statement.executeQuery(sql)) {
            assertThat(rows.next()).isTrue();
            return rows.getLong(1);
        }
    }
}
