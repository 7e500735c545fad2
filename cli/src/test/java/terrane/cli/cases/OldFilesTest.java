package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.core.time.SystemClock;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Compactions of many days, of expired rows and of dropped logical tables change no answer.
@ExtendWith(CaseCluster.Shared.class)
class OldFilesTest {
    private static void compact(CaseSession session, String table)
            throws IOException, InterruptedException {
        session.execute("ADMIN flush_table('%s')".formatted(table));
        session.execute("ADMIN compact_table('%s')".formatted(table));
    }

    private static void assertRows(CaseSession session, String query, String... rows)
            throws IOException, InterruptedException {
        session.runEveryWay(query)
                .forEach((way, answer) ->
                        assertThat(answer.rows()).as("%s by %s", query, way).containsExactly(rows));
    }

    @Test
    void mergedDaysKeepLateRowsDeletesAndSnapshots(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("old_days")) {
            session.execute(
                    "CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v BIGINT)");
            for (int day = 0; day < 10; day++) {
                var rows =
                        IntStream.range(24 * day, 24 * day + 24)
                                .mapToObj(hour -> "('a', %d, 1)".formatted(hour * 3_600_000L));
                session.execute("INSERT INTO t VALUES " + rows.collect(Collectors.joining(",")));
                session.execute("ADMIN flush_table('t')");
            }
            session.execute("CREATE TABLE before CLONE t");
            compact(session, "t");
            assertRows(session, "SELECT count(*), sum(v) FROM t", "| 240 | 240 |");

            session.execute("INSERT INTO t VALUES ('a', 3600000, 100), ('late', 7200001, 1000)");
            session.execute(
                    "DELETE FROM t WHERE ts >= '1970-01-02' AND ts < '1970-01-02 10:00:00'");
            for (int round = 0; round < 2; round++) {
                assertRows(session, "SELECT count(*), sum(v) FROM t", "| 231 | 1329 |");
                assertRows(
                        session,
                        "SELECT sum(v) FROM t WHERE ts > 0 AND ts < '1970-01-01 02:00:00'",
                        "| 100 |");
                compact(session, "t");
            }
            assertRows(session, "SELECT count(*), sum(v) FROM before", "| 240 | 240 |");
        }
    }

    @Test
    void expiredRowsDoNotComeBackAndUncoverNoOlderVersion(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("old_expired")) {
            session.execute(
                    "CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v BIGINT)");
            // Two rows of one window, and a ttl that ends between them.
            session.execute("INSERT INTO t VALUES ('a', 0, 1), ('a', 7000000, 1)");
            session.execute("ADMIN flush_table('t')");
            session.execute("INSERT INTO t VALUES ('a', 0, 2), ('a', 7000000, 2)");
            long minutes = new SystemClock().now().getEpochSecond() / 60 - 30;
            session.execute("ALTER TABLE t SET ttl = '%dm'".formatted(minutes));
            compact(session, "t");
            session.execute("ALTER TABLE t UNSET ttl");
            assertRows(session, "SELECT count(*), sum(v) FROM t", "| 1 | 2 |");
        }
    }

    @Test
    void rowsOfADroppedMetricGoAndThoseOfItsNamesakeAndOfClonesStay(CaseCluster cluster)
            throws IOException, InterruptedException {
        try (var session = cluster.open("old_dropped")) {
            var physical = "greptime_physical_table";
            var prometheus = new PromCommands(session);
            for (var metric : List.of("kept", "gone", "renamed")) {
                prometheus.load("LOAD EVERY 1h %s{job=\"a\"} 1x9".formatted(metric));
            }
            compact(session, physical);
            prometheus.load("LOAD EVERY 1h gone{job=\"unflushed\"} 1");
            session.execute("ALTER TABLE renamed RENAME other");
            session.execute("DROP TABLE gone");
            session.execute("CREATE TABLE copied CLONE " + physical);
            prometheus.load("LOAD EVERY 1h gone{job=\"a\"} 1x2");
            compact(session, physical);
            compact(session, "copied");

            assertRows(session, "SELECT count(*) FROM " + physical, "| 23 |");
            assertRows(session, "SELECT count(*) FROM gone", "| 3 |");
            assertRows(session, "SELECT count(*) FROM copied", "| 31 |");
            assertThat(session.run("SHOW CREATE TABLE " + physical).toString())
                    .doesNotContain("gone");
        }
    }
}
