package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/// The percentiles of windows and the sketches that scans compute are those of DuckDB.
@ExtendWith(CaseCluster.Shared.class)
class DistributionPropertyTest {
    private static final String INSERT =
            """
            INSERT INTO t SELECT nullif('h' || i %% 5, 'h0'), i %% 3, i * 1000 + i * i %% 900,
              CASE r %% 59 WHEN 0 THEN 'nan' WHEN 1 THEN 'inf' WHEN 2 THEN '-inf' WHEN 3 THEN NULL
                WHEN 4 THEN 0 ELSE r::DOUBLE / 7 - 999 END,
              nullif(r %% 11, 0) * 0.7, CASE WHEN i %% 400 > 99 THEN r %% 13 - 4 END,
              if(i = 7, -9223372036854775808, r * r * (i %% 3 - 1)),
              CASE r %% 9 WHEN 0 THEN NULL WHEN 1 THEN '' ELSE 'ä' || r END
            FROM (SELECT i, (hash(i + %d) %% 100000)::BIGINT AS r FROM range(%d, %d) a(i))
            """;

    private final Dice dice = new Dice();

    private CaseSession open(CaseCluster cluster, String name, int rows) throws Exception {
        var session = cluster.open(name);
        session.execute(
                """
                CREATE TABLE t (host STRING, part INT, ts TIMESTAMP TIME INDEX, v DOUBLE, f FLOAT,
                  n INT, big BIGINT, msg STRING, PRIMARY KEY (host, part))
                PARTITION ON COLUMNS (host) (host < 'h3', host >= 'h3')
                """);
        session.execute(
                INSERT.formatted(dice.below(99), 0, rows * 3 / 4) + "; ADMIN flush_table('t')");
        session.execute(INSERT.formatted(100, rows * 2 / 3, rows));
        session.execute("DELETE FROM t WHERE n = 5");
        return session;
    }

    @Test
    void percentilesOfWindowsAreDuckDbs(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "window_percentiles", 900)) {
            for (int round = 0; round < Dice.rounds(40); round++) {
                String query =
                        ("SELECT ts, p, p::STRING FROM (SELECT ts, %s%s OVER (PARTITION BY"
                                        + " host%s%s) p FROM t)")
                                .formatted(
                                        percentile(),
                                        dice.pick("", "", " FILTER (n > 0)"),
                                        dice.pick("", ", part", ", date_trunc('minute', ts)"),
                                        frame());
                assertThat(
                                session.rowsSent(
                                        query.replace("ts, p, p::STRING", "ts, p")
                                                + " ORDER BY ts LIMIT 1"))
                        .as(query)
                        .isBetween(1L, 99L);
                check(session, query);
            }
            check(
                    session,
                    "SELECT ts, quantile_disc(big + 9007199254740993, 0.5) OVER (PARTITION BY host)"
                            + " FROM t");
        }
    }

    private String percentile() {
        return dice.pick("median(%s)", "quantile_cont(%s, %s)", "quantile_disc(%s, %s)")
                .formatted(
                        dice.pick("v", "v", "f", "n", "n * 2 + part"),
                        dice.pick("0", "1", "0.3", "0.95", "0.7::DOUBLE", "[0.9, 0.25]"));
    }

    private String frame() {
        return dice.below(6) == 0
                ? ""
                : dice.pick(" ORDER BY ts ", " ORDER BY ts DESC ")
                        + dice.pick(
                                "",
                                "ROWS 9 PRECEDING",
                                "ROWS BETWEEN 2 FOLLOWING AND 4 FOLLOWING",
                                "ROWS BETWEEN 1 PRECEDING AND UNBOUNDED FOLLOWING",
                                "RANGE INTERVAL '15 seconds' PRECEDING",
                                "RANGE BETWEEN INTERVAL '2 minutes' PRECEDING AND INTERVAL '5"
                                        + " seconds' PRECEDING");
    }

    @Test
    void sketchesHaveTheBytesOfDuckDbs(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "scan_sketches", 16_000)) {
            for (int round = 0; round < Dice.rounds(24); round++) {
                String query =
                        "SELECT %s, md5(%s), md5(%s), count(*) FROM t WHERE %s GROUP BY ALL"
                                .formatted(
                                        dice.pick("1", "part", "n", "host, date_trunc('hour', ts)"),
                                        sketch(),
                                        sketch(),
                                        dice.pick("true", "true", "f > 1", "big = 3"));
                assertThat(session.rowsSent(query)).as(query).isBetween(0L, 999L);
                check(session, query);
            }
            for (String call :
                    List.of(
                            "hll(v)",
                            "hll(n > 1)",
                            "hll(ts)",
                            "uddsketch_state(0, 0.1, v)",
                            "uddsketch_state(9, 1, v)",
                            "uddsketch_state(DISTINCT 9, 0.1, n)",
                            "uddsketch_state(99, 0.5, n * 81)")) {
                check(session, "SELECT md5(%s) FROM t".formatted(call));
            }
            check(
                    session,
                    "SELECT md5(uddsketch_state(99, 0.1, v)) FROM t JOIN range(5) r(i) ON part <"
                            + " i");
            check(
                    session,
                    "SELECT md5(hll(coalesce(n, 99))) FROM range(5) r(i) LEFT JOIN t ON part = i"
                            + " AND n > 0");
        }
    }

    /// The digests would take gigabytes, so datanodes and the frontend need passes.
    @Test
    void manyGroupsOfUnflushedAndFlushedRowsAreRight(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("many_distributions")) {
            String insert = "INSERT INTO t SELECT 'h' || i %% 2, i * 100, i FROM range(%s) r(i)";
            session.execute(
                    "CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n INT)");
            session.execute(insert.formatted("590000") + "; ADMIN flush_table('t')");
            session.execute(insert.formatted("590000, 600000"));
            check(
                    session,
                    "SELECT sum(hash(a, b)) FROM (SELECT uddsketch_state(999, 1e-4, n * 991 %"
                            + " 99991) a, uddsketch_state(9, 0.1, n) b FROM t GROUP BY date_bin('10"
                            + " seconds', ts))");
            assertThat(
                            session.runEveryWay(
                                            "SELECT count(*), sum(q - k) FROM (SELECT n % 200000 AS"
                                                + " k, approx_quantile(n, 0) AS q FROM t GROUP BY"
                                                + " k)")
                                    .values())
                    .allSatisfy(
                            answer -> assertThat(answer.rows()).containsExactly("| 200000 | 0 |"));
        }
    }

    private String sketch() {
        String call =
                dice.below(2) == 0
                        ? "hll(%s)".formatted(dice.pick("msg", "big", "n + part", "host"))
                        : "uddsketch_state(%s, %s)"
                                .formatted(
                                        dice.pick("128, 0.01", "1, 0.2", "9999, 1e-4"),
                                        dice.pick("v", "f", "big", "part"));
        return call + dice.pick("", "", " FILTER (n > 2)", " FILTER (reverse(host) > '2')");
    }

    private void check(CaseSession session, String query) throws Exception {
        var _ = session.checkAgainstDuckDb(query, dice);
    }
}
