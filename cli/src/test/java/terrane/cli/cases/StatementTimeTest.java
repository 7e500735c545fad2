package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.HashSet;
import java.util.List;

/// All parts of a statement see one value of the clock, whichever method answers it.
@ExtendWith(CaseCluster.Shared.class)
class StatementTimeTest {
    private static final String ONE_VALUE = "SELECT count(DISTINCT x) = 1 FROM (%s)";

    /// Each host has a row for every millisecond around the present.
    private static CaseSession open(CaseCluster cluster, String name) throws Exception {
        var session = cluster.open(name);
        session.execute(
                """
                CREATE TABLE a (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, now INT)
                  PARTITION ON COLUMNS (host)
                  (host < 'h1', host >= 'h1' AND host < 'h2', host >= 'h2');
                CREATE TABLE b (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, now INT);
                INSERT INTO a SELECT 'h' || h, now() + to_milliseconds(i), h
                  FROM range(-3000, 20000) r(i), range(3) s(h);
                INSERT INTO b SELECT * FROM a;
                CREATE VIEW past AS FROM b WHERE ts < current_timestamp
                """);
        return session;
    }

    @Test
    void partsOfAStatementAgree(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "clock_parts")) {
            var methods = new HashSet<String>();
            for (var query :
                    List.of(
                            "SELECT count(*) FILTER (x.now IS NULL OR y.now IS NULL) = 0 FROM (FROM"
                                    + " a WHERE ts < now()) x FULL JOIN past y USING (host, ts)",
                            ONE_VALUE.formatted(
                                    "SELECT max(ts) AS x FROM a WHERE ts <= now() GROUP BY host"
                                        + " UNION ALL SELECT max(ts) FROM b WHERE ts <= ago('0s')"
                                        + " UNION ALL SELECT max(ts) FROM b WHERE ts <="
                                        + " localtimestamp"),
                            "SELECT bool_and((early < now()) = past AND (late < now()) = past) FROM"
                                + " (SELECT ts < now() AS past, min(ts) AS early, max(ts) AS late"
                                + " FROM a GROUP BY 1)",
                            "SELECT min(epoch_us(now()) + 0 * now) = max(epoch_us(now()) + 0 * now)"
                                    + " FROM a",
                            ONE_VALUE.formatted(
                                    "(SELECT now() AS x FROM a WHERE md5(host || ts) < '01' ORDER"
                                            + " BY ts LIMIT 150) UNION ALL SELECT now()"))) {
                session.runEveryWay(query)
                        .forEach((settings, answer) ->
                                assertThat(answer.rows())
                                        .as("%s%s: %s", settings, query, answer)
                                        .containsExactly("| true |"));
                methods.addAll(session.methods(query));
            }
            assertThat(methods).contains("PUSHDOWN", "STAGES", "DISTRIBUTED", "FRONTEND");
        }
    }

    @Test
    void theClockCostsNoRows(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "clock_rows")) {
            for (var query :
                    List.of(
                            "SELECT ts FROM b WHERE ts > %s - INTERVAL 1 DAY AND md5(host || ts) <"
                                    + " '8' ORDER BY now, ts LIMIT 5",
                            "SELECT ts, year(%s) > 0 FROM a WHERE md5(host || ts) < '01' ORDER BY"
                                    + " ts, host LIMIT 5",
                            "SELECT ts FROM b WHERE md5(host) || (year(%s) > 0) = md5('h1') ||"
                                    + " true AND ts::BIGINT %% 2 = 0 ORDER BY ts",
                            "SELECT ts > %s - INTERVAL 1 DAY AS recent, count(*) FROM a GROUP BY"
                                    + " recent")) {
                var fixed = query.formatted("TIMESTAMP '2020-01-01'");
                var clock = query.formatted("now()");
                assertThat(session.run(clock).rows()).isEqualTo(session.run(fixed).rows());
                assertThat(session.methods(clock)).as(clock).isEqualTo(session.methods(fixed));
                assertThat(session.rowsSent(clock)).as(clock).isEqualTo(session.rowsSent(fixed));
            }
        }
    }

    @Test
    void theScanComputesAges(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "clock_ages")) {
            for (var age :
                    List.of(
                            "epoch(now() - ts)",
                            "date_diff('second', ts, now())",
                            "date_diff('day', ts, now())",
                            "date_diff('month', now(), ts)")) {
                assertThat(session.rowsSent("SELECT max(%s) FROM b".formatted(age)))
                        .as(age)
                        .isBetween(1L, 30L);
            }
        }
    }

    @Test
    void eachWayToReadTheClockHasThatValue(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("clock_forms")) {
            for (var zone : List.of("UTC", "Asia/Kolkata")) {
                session.execute("SET time_zone = '%s'".formatted(zone));
                for (var condition :
                        List.of(
                                "now() = current_timestamp",
                                "now() = \"NOW\" ( )",
                                "now() = pg_catalog.now()",
                                "now() = get_current_timestamp()",
                                "now() = transaction_timestamp()",
                                "now() = localtimestamp",
                                "now() = current_localtimestamp()",
                                "now() = ago(INTERVAL 1 HOUR) + INTERVAL 1 HOUR",
                                "now()::TIMETZ = current_time",
                                "now()::TIMETZ = get_current_time()",
                                "microsecond(now()) = microsecond(localtime)",
                                "microsecond(now()) = microsecond(current_localtime())",
                                "now() = (SELECT now())",
                                "[now()] = list_transform([1], lambda x: current_timestamp)",
                                "now() = (FROM generate_series(current_timestamp, now(), INTERVAL 1"
                                        + " DAY))",
                                "'now()' = 'now' || '()'")) {
                    var answer = session.run("SELECT " + condition);
                    assertThat(answer.rows())
                            .as("%s: %s", condition, answer)
                            .containsExactly("| true |");
                }
            }
        }
    }

    @Test
    void aRepeatedStatementHasALaterValueUnderTheSameName(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "clock_again")) {
            var query = "SELECT epoch_us(\"now()\") FROM (SELECT now() FROM a LIMIT 1)";
            var first = session.run(query).rows().getFirst();

            assertThat(session.run(query).rows().getFirst()).isGreaterThan(first);
        }
    }

    @Test
    void aColumnNamedNowIsNoClock(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "clock_column")) {
            assertThat(session.rowsSent("SELECT count(*) FROM b WHERE now + 1 > 2")).isEqualTo(1);
        }
    }
}
