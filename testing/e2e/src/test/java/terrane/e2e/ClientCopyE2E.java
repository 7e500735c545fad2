package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.net.Socket;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// psql, pgjdbc and mariadb load files of their own machine, and psql saves them.
@ExtendWith(SharedCluster.class)
class ClientCopyE2E {
    private static final String SMALL =
            "CREATE TABLE %s (ts TIMESTAMP TIME INDEX, host STRING PRIMARY KEY, n BIGINT)";

    @TempDir Path folder;

    private String run(String address, String script, String... command) throws Exception {
        var parts = address.split(":", -1);
        var all = new ArrayList<>(List.of(command));
        all.addAll(List.of("--host=" + parts[0], "--port=" + parts[1], "public"));
        var builder = new ProcessBuilder(all).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().put("PGCLIENTENCODING", "UTF8");
        var process = builder.start();
        try (var in = process.getOutputStream()) {
            in.write(script.getBytes(StandardCharsets.UTF_8));
        }
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private String psql(TestCluster cluster, String script) throws Exception {
        return run(cluster.frontendPort("postgres"), script, "psql", "-XAt");
    }

    private String mariadb(TestCluster cluster, String script) throws Exception {
        return run(
                cluster.frontendPort("mysql"),
                script,
                "mariadb",
                "--local-infile",
                "--default-character-set=utf8mb4",
                "--force",
                "-N");
    }

    @Test
    void psqlReadsBackWhatItHasSavedInEveryFormat(TestCluster cluster) throws Exception {
        cluster.sql(
                """
                CREATE TABLE saved (s STRING PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX, v DOUBLE,
                  f FLOAT, b BOOLEAN, r BINARY, u UINT64, i INT8, d DECIMAL(30, 3), j JSON, y DATE);
                CREATE TABLE loaded LIKE saved;
                INSERT INTO saved VALUES
                  ('', '2026-10-25T00:30:00Z', 'NaN', 0.1, true, X'005c0aff', 18446744073709551615,
                   -128, -12345678901234567890.125, '{"a":"\\n"}', '2026-03-04'),
                  (NULL, '2026-10-25T01:30:00Z', '-inf', NULL, false, X'', 0, 0, 0, NULL, NULL);
                INSERT INTO saved (s, ts) VALUES ('\\N', 1000), ('\\.', 2000), (' a,"😀"\t\r\n\\', 0)
                """);
        assertReadBack(cluster, "UTC", "binary");
        cluster.sql("INSERT INTO saved (s, ts) VALUES ('nanoseconds', 1123456789)");
        assertThat(psql(cluster, "\\copy saved to 'saved' binary")).contains("WARNING");
        for (var options : List.of("", "csv header", "(FORMAT csv, DELIMITER ';', NULL '\\N')")) {
            assertReadBack(cluster, "Europe/Paris", options);
        }
    }

    private void assertReadBack(TestCluster cluster, String zone, String options) throws Exception {
        var script =
                """
                SET TimeZone = 'ZONE';
                DELETE FROM loaded;
                \\copy saved to 'saved' OPTIONS
                \\copy loaded from 'saved' OPTIONS
                """;
        assertThat(psql(cluster, script.replace("ZONE", zone).replace("OPTIONS", options)))
                .matches("SET\nDELETE \\d\n(COPY [56]\n){2}");
        var all = "SELECT COLUMNS(*)::VARCHAR FROM %s ORDER BY ALL";
        assertThat(psql(cluster, "\\pset null ?\n" + all.formatted("loaded")))
                .contains("18446744073709551615")
                .isEqualTo(psql(cluster, "\\pset null ?\n" + all.formatted("saved")));
    }

    @Test
    void psqlContinuesAfterErrorsInBothDirections(TestCluster cluster) throws Exception {
        cluster.sql(SMALL.formatted("psql_errors"));
        Files.writeString(
                folder.resolve("bad.csv"), "1,a,1\n2,a,1.7\n" + "3,a,1\n".repeat(200_000));
        assertThat(
                        psql(
                                cluster,
                                """
                                \\copy psql_errors from 'bad.csv' csv
                                \\o out
                                COPY (SELECT (CASE WHEN range < 900000 THEN '1234567' ELSE 'x'
                                  END)::INT FROM range(1000000)) TO STDOUT;
                                \\o
                                COPY psql_errors (host, ts) FROM STDIN;
                                b\t5
                                \\.
                                COPY psql_errors TO STDOUT;
                                """))
                .containsSubsequence("ERROR:  line 2, column 'n'", "ERROR:", "COPY 1")
                .endsWith("COPY 1\n1970-01-01 00:00:00.005\tb\t\\N\n");
    }

    @Test
    void pgjdbcGivesUpAndLearnsHowManyRowsAreWritten(TestCluster cluster) throws Exception {
        cluster.sql(SMALL.formatted("jdbc_copy"));
        var url = "jdbc:postgresql://%s/public".formatted(cluster.frontendPort("postgres"));
        try (var connection = DriverManager.getConnection(url, "ann", "any")) {
            var copies = connection.unwrap(PGConnection.class).getCopyAPI();
            var sql = "COPY jdbc_copy FROM STDIN (FORMAT csv)";
            var cancelled = copies.copyIn(sql);
            cancelled.writeToCopy("1,a,1\n".getBytes(StandardCharsets.UTF_8), 0, 6);
            cancelled.cancelCopy();
            assertThat(cluster.sql("SELECT count(*) FROM jdbc_copy")).contains("[[0]]");
            assertThatThrownBy(() ->
                            copies.copyIn(sql, new StringReader("1,a,1\n".repeat(40_000) + "2,a")))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContainingAll("33334 rows are written", "line 40001");
            assertThat(copies.copyIn(sql, new StringReader("2,b,2"))).isEqualTo(1);
        }
    }

    /// Sends messages, of which the first character is the type, and returns the types of the
    /// replies up to `last`.
    private static String exchange(Socket socket, char last, String... messages)
            throws IOException {
        var bytes = new ByteArrayOutputStream();
        var out = new DataOutputStream(bytes);
        for (var message : messages) {
            out.writeByte(message.charAt(0));
            out.writeInt(3 + message.length());
            out.writeBytes(message.substring(1));
        }
        socket.getOutputStream().write(bytes.toByteArray());
        var in = new DataInputStream(socket.getInputStream());
        var types = new StringBuilder();
        while (types.indexOf(String.valueOf(last)) < 0) {
            types.append((char) in.readUnsignedByte());
            in.skipNBytes(in.readInt() - 4);
        }
        return types.toString();
    }

    private static String extended(Socket socket, char last, String sql) throws IOException {
        var zeros = "\0".repeat(8);
        return exchange(
                socket, last, "P\0" + sql + "\0\0\0", "B" + zeros, "DP\0", "E\0\0\0\0\0", "S");
    }

    @Test
    void extendedProtocolGetsOneReadyForEachCopy(TestCluster cluster) throws Exception {
        cluster.sql(SMALL.formatted("extended_copy"));
        var address = cluster.frontendPort("postgres").split(":", -1);
        try (var socket = new Socket(address[0], Integer.parseInt(address[1]))) {
            socket.getOutputStream()
                    .write("\0\0\0\22\0\3\0\0user\0ann\0\0".getBytes(StandardCharsets.UTF_8));
            exchange(socket, 'Z');
            var load = "COPY extended_copy FROM STDIN";
            assertThat(extended(socket, 'G', load)).isEqualTo("12nG");
            assertThat(exchange(socket, 'Z', "d1\ta", "d\t1\n", "c", "S")).isEqualTo("CZ");
            assertThat(extended(socket, 'G', load)).isEqualTo("12nG");
            assertThat(exchange(socket, 'Z', "dwrong\n", "d2\ta\t1\n", "c", "S")).isEqualTo("EZ");
            assertThat(extended(socket, 'G', load)).isEqualTo("12nG");
            assertThat(exchange(socket, 'Z', "d2\ta\t1\n", "fno\0", "S")).isEqualTo("EZ");
            assertThat(extended(socket, 'Z', "COPY extended_copy TO STDOUT")).isEqualTo("12nHdcCZ");
        }
    }

    @Test
    void mariadbLoadsItsFilesAndContinuesAfterAnError(TestCluster cluster) throws Exception {
        cluster.sql(SMALL.formatted("infile"));
        Files.writeString(folder.resolve("plain.txt"), "1\ta\\tb\t\\N\n");
        Files.writeString(
                folder.resolve("saved.csv"),
                "host;x;time\r\n\"Zoë; \"\"€\"\"\";?;2026-03-04 10:00:00\r\n",
                Charset.forName("windows-1252"));
        Files.writeString(folder.resolve("bad.txt"), "3\ta\n" + "4\ta\t1\n".repeat(200_000));
        assertThat(
                        mariadb(
                                cluster,
                                """
                                LOAD DATA LOCAL INFILE 'bad.txt' INTO TABLE infile;
                                LOAD DATA LOCAL INFILE 'missing.txt' INTO TABLE infile;
                                LOAD DATA LOCAL INFILE 'plain.txt' INTO TABLE infile;
                                LOAD DATA LOCAL INFILE "saved.csv" REPLACE INTO TABLE `infile`
                                  CHARACTER SET latin1 FIELDS TERMINATED BY ';'
                                  OPTIONALLY ENCLOSED BY '"'
                                  LINES TERMINATED BY '\\r\\n' IGNORE 1 LINES (host, @x, ts);
                                SELECT * FROM infile ORDER BY ts;
                                """))
                .contains(
                        "line 1: it has 2 fields",
                        "missing.txt",
                        "1970-01-01 00:00:00.001\ta\\tb\tNULL\n",
                        "2026-03-04 10:00:00\tZoë; \"€\"\tNULL\n");
    }
}
