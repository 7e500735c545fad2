package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.sql.Types;
import java.util.Arrays;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;

/// PostgreSQL's official JDBC driver writes and reads, and notices no migration.
@ExtendWith(SharedCluster.class)
class PostgresE2E {
    private static final long BEGAN_MILLIS = 1_700_000_000_000L;
    private static final int BATCH_ROWS = 100;

    private static Connection connect(TestCluster cluster) throws SQLException {
        var url = "jdbc:postgresql://" + cluster.frontendPort("postgres") + "/public";
        return DriverManager.getConnection(url, "ann", "");
    }

    private static void insert(PreparedStatement insert, int first) throws SQLException {
        for (int i = first; i < first + BATCH_ROWS; i++) {
            insert.setString(1, "it's \uD83D\uDE00");
            insert.setTimestamp(2, new Timestamp(BEGAN_MILLIS + i));
            insert.setDouble(3, -i / 2.0);
            insert.setNull(4, Types.BIGINT);
            insert.setBoolean(5, i % 2 == 0);
            insert.setBigDecimal(6, new BigDecimal("12.34"));
            insert.setBytes(7, new byte[] {0, -1});
            insert.addBatch();
        }
        assertThat(Arrays.stream(insert.executeBatch()).sum()).isEqualTo(BATCH_ROWS);
    }

    @Test
    void driverWritesAndReadsEveryTypeWhileARegionMoves(TestCluster cluster) throws Exception {
        try (var connection = connect(cluster);
                var statement = connection.createStatement()) {
            statement.execute(
                    """
                    CREATE TABLE pg (host STRING, ts TIMESTAMP(3) TIME INDEX, usage DOUBLE,
                      n BIGINT, up BOOLEAN, cost DECIMAL(10, 2), raw BINARY, PRIMARY KEY (host))
                    """);
            var admin = new Admin(cluster);
            var region = admin.route("pg").getFirst();
            int source = region.leader().orElseThrow();
            int target = (source + 1) % TestCluster.DATANODES;
            try (var insert =
                            connection.prepareStatement(
                                    "INSERT INTO pg VALUES (?, ?, ?, ?, ?, ?, ?)");
                    var select =
                            connection.prepareStatement(
                                    "SELECT *, 'NaN'::DOUBLE FROM pg WHERE ts = ?")) {
                insert(insert, 0);
                var request = UUID.randomUUID().toString();
                var move = admin.migrate(region.region(), source, target, request).orElseThrow();
                // From the sixth time on the driver asks for binary values.
                for (int i = 1; i <= 10; i++) {
                    insert(insert, i * BATCH_ROWS);
                    checkRow(select, i * BATCH_ROWS);
                }
                assertThat(admin.awaitEnd(move).path("status").asString()).isEqualTo("Done");
                checkRow(select, 0);
            }
        }
        assertThat(cluster.sql("SELECT count(*) FROM pg")).contains("[[1100]]");
    }

    private static void checkRow(PreparedStatement select, int i) throws SQLException {
        select.setTimestamp(1, new Timestamp(BEGAN_MILLIS + i));
        try (var row = select.executeQuery()) {
            assertThat(row.next()).isTrue();
            assertThat(row.getString(1)).isEqualTo("it's \uD83D\uDE00");
            assertThat(row.getTimestamp(2)).isEqualTo(new Timestamp(BEGAN_MILLIS + i));
            assertThat(row.getDouble(3)).isEqualTo(-i / 2.0);
            assertThat(row.getObject(4)).isNull();
            assertThat(row.getBoolean(5)).isEqualTo(i % 2 == 0);
            assertThat(row.getBigDecimal(6)).isEqualTo(new BigDecimal("12.34"));
            assertThat(row.getBytes(7)).containsExactly(0, -1);
            assertThat(row.getDouble(8)).isNaN();
            assertThat(row.next()).isFalse();
        }
    }

    /// Drivers such as asyncpg ask so before every statement.
    @Test
    void queriesAreDescribedBeforeTheirParametersHaveValues(TestCluster cluster) throws Exception {
        var expected =
                Map.of(
                        "max(ts) FROM nanos WHERE ts >= to_timestamp(?) AND k = ? AND v > ?",
                        "float8 text float8: timestamp",
                        "count(*) FROM nanos WHERE ts < now() - to_minutes(?)",
                        "int8: int8",
                        "percentile_cont(?) WITHIN GROUP (ORDER BY v) FROM nanos WHERE ts > ?",
                        "float8 timestamp: float8",
                        "avg(v) OVER (ORDER BY ts RANGE ? PRECEDING) FROM nanos",
                        "interval: float8",
                        "avg(v) OVER (ORDER BY v RANGE ? PRECEDING) FROM nanos",
                        "float8: float8",
                        "max(v) RANGE ? FROM nanos WHERE v < ? ALIGN ?",
                        "text float8 text: float8");
        try (var connection = connect(cluster);
                var statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE nanos (k STRING PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX, v"
                            + " DOUBLE)");
            for (var each : expected.entrySet()) {
                assertThat(types(connection, "SELECT " + each.getKey()))
                        .as(each.getKey())
                        .isEqualTo(each.getValue());
            }
            assertThatThrownBy(() -> types(connection, "SELECT quantile_cont(nil, ?) FROM nanos"))
                    .hasMessageContaining("nil");
        }
    }

    /// Of the parameters, and of the first column.
    private static String types(Connection connection, String query) throws SQLException {
        try (var select = connection.prepareStatement(query)) {
            var parameters = select.getParameterMetaData();
            var types = new StringJoiner(" ");
            for (int i = 1; i <= parameters.getParameterCount(); i++) {
                types.add(parameters.getParameterTypeName(i));
            }
            return types + ": " + select.getMetaData().getColumnTypeName(1);
        }
    }

    /// A datanode computes it, and the driver has rows before it fails.
    @Test
    void anErrorAtTheEndOfALargeResultSaysWhatFailed(TestCluster cluster) throws Exception {
        try (var connection = connect(cluster);
                var statement = connection.createStatement()) {
            statement.execute("CREATE TABLE late (ts TIMESTAMP TIME INDEX, n BIGINT)");
            statement.execute("INSERT INTO late SELECT i, i FROM range(400000) r(i)");
            statement.execute("ADMIN flush_table('late')");
            String query =
                    "SELECT if(n < 399999, '1', 'x')::INT, lpad(n::TEXT, 100, ' ') FROM late";

            assertThatThrownBy(() -> statement.executeQuery(query))
                    .hasMessage("ERROR: Could not convert string 'x' to INT32 (TRN-008)");
        }
    }

    @Test
    void connectionOutlivesWrongAndCancelledQueries(TestCluster cluster) throws Exception {
        try (var connection = connect(cluster);
                var statement = connection.createStatement()) {
            assertThatThrownBy(() -> statement.executeQuery("SELECT * FROM nowhere"))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getSQLState()).isEqualTo("42P01"));

            statement.setQueryTimeout(1); // then the driver sends a cancel request
            assertThatThrownBy(() ->
                            statement.executeQuery("SELECT count(*) FROM range(1000000000000)"))
                    .isInstanceOfSatisfying(
                            SQLException.class,
                            e -> assertThat(e.getSQLState()).isEqualTo("57014"));

            connection.setAutoCommit(false);
            statement.setQueryTimeout(0);
            statement.setFetchSize(10); // the driver takes the rows in parts
            long sum = 0;
            try (var rows = statement.executeQuery("SELECT * FROM range(25)")) {
                while (rows.next()) {
                    sum += rows.getLong(1);
                }
            }
            connection.commit();
            assertThat(sum).isEqualTo(300);
        }
    }
}
