package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/// The scans compute the windows of readings that are joined with their devices, and the answers
/// are DuckDB's.
@ExtendWith(CaseCluster.Shared.class)
class JoinedWindowPropertyTest {
    private static CaseSession session;
    private final Dice dice = new Dice();

    @BeforeAll
    static void fill(CaseCluster cluster) throws Exception {
        session = DeviceTables.open(cluster, "joined_windows");
    }

    @AfterAll
    static void close() throws Exception {
        session.close();
    }

    @Test
    void fewRowsAreSent() throws Exception {
        var queries =
                """
                SELECT owner, sum(x) FROM (SELECT owner, v - lag(v) OVER (PARTITION BY dev \
                ORDER BY ts) AS x FROM $ JOIN d USING (dev)) GROUP BY owner
                SELECT ts, owner, v - lag(v) OVER (PARTITION BY owner, d.dev ORDER BY ts) AS x \
                FROM d, $ a WHERE a.dev = d.dev AND k > 1 AND v > 1 QUALIFY x > 22
                SELECT ts, sum(v) OVER (PARTITION BY dev ORDER BY ts) AS x FROM $ \
                LEFT JOIN d USING (dev) ORDER BY x DESC NULLS LAST, ts LIMIT 3
                SELECT max(x) FROM (SELECT sum(v) OVER (PARTITION BY a.dev ORDER BY ts) AS x \
                FROM $ a JOIN moves m ON a.dev = m.dev AND m.since = 0)
                SELECT max(x) FROM (SELECT sum(v) OVER (PARTITION BY dev ORDER BY ts) AS x \
                FROM $ a WHERE EXISTS (FROM moves m WHERE a.dev = m.dev))
                WITH j AS (SELECT dev, ts, v, owner FROM $ JOIN d USING (dev)), \
                steps AS (SELECT *, v - lag(v) OVER (PARTITION BY dev ORDER BY ts) AS x FROM j), \
                sums AS (SELECT owner, sum(abs(x)) OVER (PARTITION BY dev ORDER BY ts) AS y \
                FROM steps) SELECT owner, sum(y) FROM sums GROUP BY owner
                """;
        for (String line : queries.lines().toList()) {
            for (String table : List.of("t", "metric", "named")) {
                String query = line.replace("$", table);
                assertThat(session.rowsSent(query)).as(query).isBetween(1L, 150L);
                var _ = session.checkAgainstDuckDb(query, dice);
            }
        }
    }

    @Test
    void secondPartnerCountsInTheNextRunOfAStatement() throws Exception {
        session.execute("CREATE TABLE one (dev STRING PRIMARY KEY, since TIMESTAMP TIME INDEX)");
        String query =
                "SELECT max(x) FROM (SELECT count(*) OVER (PARTITION BY dev ORDER BY ts) AS x"
                        + " FROM t JOIN one USING (dev))";
        for (int partners = 1; partners <= 2; partners++) {
            session.execute("INSERT INTO one VALUES ('d1', %d)".formatted(partners));

            assertThat(session.runOnce(query).rows())
                    .containsExactly("| %d |".formatted(partners * DeviceTables.READINGS));
        }
    }

    @Test
    void differentKeysThatEqualOneValueRepeatRows() throws Exception {
        String query =
                """
                SELECT max(x) FROM (SELECT count(*) OVER (PARTITION BY a.dev, part ORDER BY ts) x
                FROM t a JOIN (SELECT %s AS key FROM d WHERE dev IN ('d2', 'd3')) s ON %s)
                """;
        var _ =
                session.checkAgainstDuckDb(
                        query.formatted("repeat('0', k) || 1", "part = key"), dice);
        var _ =
                session.checkAgainstDuckDb(
                        query.formatted("if(k = 2, 'd1', 'D1')", "a.dev COLLATE NOCASE = key"),
                        dice);
    }

    @Test
    void randomStatementsAreDuckDbs() throws Exception {
        for (int round = 0; round < Dice.rounds(80); round++) {
            String inner =
                    "SELECT s.owner, a.ts, %s AS x, %s AS y FROM %s WHERE %s"
                            .formatted(
                                    window(),
                                    dice.pick("a.v", "x + 1", window()),
                                    from(),
                                    condition());
            String query =
                    dice.pick(
                            "SELECT owner, count(*), sum(x), sum(y) FROM (%s) GROUP BY owner",
                            "SELECT owner, count(*), sum(x) FROM (%s) WHERE y > 9 GROUP BY owner",
                            "SELECT count(*), sum(x) FROM (%s) WHERE owner = 'o1'",
                            "SELECT count(*), sum(y) FROM (%s QUALIFY x > 9)",
                            "SELECT x, ts FROM (%s) ORDER BY x DESC NULLS LAST, ts LIMIT 5",
                            "SELECT sum(z) FROM (SELECT max(x) OVER (PARTITION BY owner) AS z FROM"
                                    + " (%s))");
            assertThat(session.checkAgainstDuckDb(query.formatted(inner), dice).error()).isEmpty();
        }
    }

    /// Rows with one time have one result, so ties do not matter.
    private String window() {
        String partition =
                dice.pick(
                        "a.dev",
                        "a.dev",
                        "a.dev",
                        "s.dev",
                        "a.dev, a.part",
                        "s.owner, a.dev",
                        "s.owner",
                        "a.part",
                        "a.dev, s.k + a.n",
                        "a.dev, date_trunc('hour', a.ts)",
                        "s.k");
        String call =
                dice.pick(
                        "sum(a.v)",
                        "sum(a.v)",
                        "count(*)",
                        "rank()",
                        "max(a.n)",
                        "sum(a.v * s.k)",
                        "count(*) FILTER (s.k > 1)",
                        "sum(a.v) FILTER (a.n > 1)");
        String order =
                dice.pick(
                        "ORDER BY a.ts",
                        "ORDER BY a.ts DESC",
                        "ORDER BY a.v",
                        "",
                        "ORDER BY a.ts RANGE INTERVAL 5 MINUTE PRECEDING",
                        "ORDER BY s.k, a.ts");
        return "%s OVER (PARTITION BY %s %s)".formatted(call, partition, order);
    }

    private String from() {
        String on =
                dice.pick(
                        " USING (dev)",
                        " USING (dev)",
                        " ON a.dev = s.dev",
                        " ON a.dev = s.dev AND a.v > 9",
                        " ON a.dev = s.dev AND s.since = 0",
                        " ON a.dev = s.dev AND a.n > s.k",
                        " ON a.dev = s.dev OR a.dev = 'd1'",
                        " ON a.dev IS NOT DISTINCT FROM s.dev",
                        " ON a.part = s.k");
        String join =
                dice.pick(
                                "$table JOIN $partner",
                                "$partner JOIN $table",
                                "$table LEFT JOIN $partner",
                                "$partner RIGHT JOIN $table",
                                "$partner LEFT JOIN $table")
                        .replace("$table", dice.pick("t a", "t a", "named a"))
                        .replace("$partner", dice.pick("d s", "d s", "moves s"));
        return join
                + on
                + dice.pick(
                        "",
                        "",
                        "",
                        " LEFT JOIN teams e ON e.owner = s.owner",
                        " ANTI JOIN teams e ON e.owner = s.owner",
                        " SEMI JOIN moves e ON e.k = a.n",
                        " CROSS JOIN teams e");
    }

    private String condition() {
        return dice.pick(
                "true",
                "true",
                "a.n > 2",
                "a.ts > 0",
                "s.k > 1",
                "s.k IS NULL",
                "s.k < 9",
                "a.n > s.k",
                "s.k = 1 OR a.dev = 'd3'",
                "s.k = 1 OR a.n = 2",
                "reverse(note) < '2'",
                "s.k = a.part");
    }
}
