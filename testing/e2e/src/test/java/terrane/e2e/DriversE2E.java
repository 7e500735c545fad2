package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Calendar;
import java.util.List;
import java.util.Locale;
import java.util.TimeZone;

/// The JDBC drivers of MySQL and Flight SQL, and the programs psql and mariadb, write and read, and
/// notice no migration.
@ExtendWith(SharedCluster.class)
class DriversE2E {
    private static final String TEXT = "it's \\ \"😀\"";
    private static final Instant BEGAN = Instant.parse("2026-01-01T00:00:00.123Z");
    private static final int BATCH_ROWS = 20;

    enum JdbcDriver {
        MYSQL_TEXT,
        MYSQL_BINARY,
        FLIGHT;

        Connection connect(TestCluster cluster, String user, String password) throws SQLException {
            var url =
                    this == FLIGHT
                            ? "jdbc:arrow-flight-sql://%s/?useEncryption=false"
                                    .formatted(cluster.frontendPort("grpc"))
                            : ("jdbc:mysql://%s/public?emulateUnsupportedPstmts=false"
                                            + "&useServerPrepStmts=%s")
                                    .formatted(cluster.frontendPort("mysql"), this == MYSQL_BINARY);
            return DriverManager.getConnection(url, user, password);
        }
    }

    @ParameterizedTest
    @EnumSource(JdbcDriver.class)
    void driverWritesAndReadsWhileARegionMoves(JdbcDriver driver, TestCluster cluster)
            throws Exception {
        var table = driver.name().toLowerCase(Locale.ROOT);
        try (var connection = driver.connect(cluster, "ann", "any");
                var statement = connection.createStatement()) {
            statement.executeUpdate(
                    "CREATE TABLE "
                            + table
                            + " (id INT PRIMARY KEY, host STRING, ts TIMESTAMP TIME INDEX, usage"
                            + " DOUBLE, n BIGINT, up BOOLEAN, cost DECIMAL(10, 2), raw BINARY)");
            try (var insert =
                            connection.prepareStatement(
                                    "INSERT INTO " + table + " VALUES (?, ?, ?, ?, ?, ?, ?, ?)");
                    var select =
                            connection.prepareStatement(
                                    "SELECT * FROM " + table + " WHERE id = ?")) {
                int rounds =
                        new Admin(cluster)
                                .moveDuring(
                                        table,
                                        round -> {
                                            insert(insert, round * BATCH_ROWS);
                                            checkRow(select, round * BATCH_ROWS);
                                        });
                assertThat(
                                cluster.sql(
                                        "SELECT count(*) FROM %s WHERE ts = '%s'"
                                                .formatted(table, BEGAN)))
                        .contains("[[" + rounds * BATCH_ROWS + "]]");
            }
            var catalog = connection.getMetaData();
            assertThat(column(catalog.getTables(null, null, table, null), "TABLE_NAME"))
                    .containsExactly(table);
            assertThat(column(catalog.getColumns(null, null, table, "%"), "COLUMN_NAME"))
                    .startsWith("id", "host", "ts");
            assertThat(column(statement.executeQuery("SHOW TABLES"), "Tables")).contains(table);
        }
    }

    private static Calendar utc() {
        return Calendar.getInstance(TimeZone.getTimeZone("UTC"));
    }

    private static void insert(PreparedStatement insert, int first) throws SQLException {
        for (int i = first; i < first + BATCH_ROWS; i++) {
            insert.setInt(1, i);
            insert.setString(2, TEXT);
            insert.setTimestamp(3, Timestamp.from(BEGAN), utc());
            insert.setDouble(4, -0.5 - i);
            insert.setNull(5, Types.BIGINT);
            insert.setBoolean(6, true);
            insert.setBigDecimal(7, new BigDecimal("12.34"));
            insert.setBytes(8, new byte[] {0, -1});
            insert.addBatch();
        }
        assertThat(Arrays.stream(insert.executeBatch()).sum()).isEqualTo(BATCH_ROWS);
    }

    private static void checkRow(PreparedStatement select, int id) throws SQLException {
        select.setInt(1, id);
        try (var row = select.executeQuery()) {
            assertThat(row.next()).isTrue();
            assertThat(row.getString(2)).isEqualTo(TEXT);
            assertThat(row.getTimestamp(3, utc()).toInstant()).isEqualTo(BEGAN);
            assertThat(row.getDouble(4)).isEqualTo(-0.5 - id);
            assertThat(row.getObject(5)).isNull();
            assertThat(row.getObject(6)).isEqualTo(true);
            assertThat(row.getBigDecimal(7)).isEqualTo(new BigDecimal("12.34"));
            assertThat(row.getBytes(8)).containsExactly(0, -1);
            assertThat(row.next()).isFalse();
        }
    }

    private static List<String> column(ResultSet rows, String name) throws SQLException {
        try (rows) {
            var values = new ArrayList<String>();
            while (rows.next()) {
                values.add(rows.getString(name));
            }
            return values;
        }
    }

    @ParameterizedTest
    @EnumSource(JdbcDriver.class)
    void connectionOutlivesWrongAndCancelledQueries(JdbcDriver driver, TestCluster cluster)
            throws Exception {
        try (var connection = driver.connect(cluster, "ann", "any");
                var statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.executeQuery("SELECT * FROM nowhere"))
                    .hasMessageContaining("TRN-010");
            try (var slow = connection.createStatement()) {
                slow.setQueryTimeout(1);
                assertThatThrownBy(() ->
                                slow.executeQuery("SELECT count(*) FROM range(1000000000000)"))
                        .isInstanceOf(SQLException.class)
                        .hasMessageNotContaining("TRN-034");
            }
            // More than a frontend holds back.
            assertThat(
                            column(
                                    statement.executeQuery(
                                            "SELECT repeat('x', 100) || range AS x FROM"
                                                    + " range(100000)"),
                                    "x"))
                    .hasSize(100_000);
        }
        await().until(() -> !cluster.sql("SHOW PROCESSLIST").contains("range(1000"));
    }

    private static String program(TestCluster cluster, String name, String sql) throws Exception {
        boolean isPsql = name.equals("psql");
        var address = cluster.frontendPort(isPsql ? "postgres" : "mysql").split(":", -1);
        var options = isPsql ? "-XAt" : "--default-character-set=utf8mb4";
        var process =
                new ProcessBuilder(
                                name,
                                options,
                                "--host=" + address[0],
                                "--port=" + address[1],
                                "public")
                        .redirectErrorStream(true);
        process.environment().put("PGCLIENTENCODING", "UTF8");
        var running = process.start();
        try (var in = running.getOutputStream()) {
            in.write(sql.getBytes(StandardCharsets.UTF_8));
        }
        return new String(running.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .replace('\t', '|');
    }

    @Test
    void whatOneProgramWritesAllOthersRead(TestCluster cluster) throws Exception {
        program(
                cluster,
                "mariadb",
                "CREATE TABLE edges (id INT PRIMARY KEY, text STRING, nan DOUBLE, inf DOUBLE, big"
                        + " UINT64, cost DECIMAL(30, 3), ts TIMESTAMP(9) TIME INDEX)");
        var programs = List.of("psql", "mariadb");
        new Admin(cluster)
                .moveDuring(
                        "edges",
                        round -> {
                            assertThat(
                                            program(
                                                    cluster,
                                                    programs.get(round % 2),
                                                    "INSERT INTO edges VALUES ("
                                                            + round
                                                            + ", '😀', 'NaN', '-inf',"
                                                            + " 18446744073709551615,"
                                                            + " 12345678901234567890.125,"
                                                            + " 1123456001)"))
                                    .doesNotContain("ERROR");
                            assertThat(
                                            program(
                                                    cluster,
                                                    programs.get(1 - round % 2),
                                                    "SELECT * FROM edges WHERE id = " + round))
                                    .contains(
                                            "😀|NaN|-Infinity|18446744073709551615|"
                                                    + "12345678901234567890.125|1970-01-01"
                                                    + " 00:00:01.123456");
                        });
        assertThat(cluster.sql("SELECT DISTINCT ts FROM edges")).contains("[[1123456001]]");
        for (var driver : JdbcDriver.values()) {
            try (var connection = driver.connect(cluster, "ann", "any");
                    var statement = connection.createStatement();
                    var row = statement.executeQuery("SELECT * FROM edges")) {
                assertThat(row.next()).isTrue();
                assertThat(row.getString("text")).isEqualTo("😀");
                assertThat(row.getString("nan")).isEqualTo("NaN");
                assertThat(row.getString("inf")).isEqualTo("-Infinity");
                assertThat(row.getString("big")).isEqualTo("18446744073709551615");
                assertThat(row.getString("cost")).isEqualTo("12345678901234567890.125");
            }
        }
    }
}
