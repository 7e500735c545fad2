package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/// Views and common table expressions with joins and subqueries do not hide their readings from the
/// groups and first rows above them, and the answers are DuckDB's.
@ExtendWith(CaseCluster.Shared.class)
class SubqueryMergePropertyTest {
    /// Each has the columns `dev`, `ts`, `v` and `k`.
    private static final List<String> VIEWS =
            """
            SELECT dev, ts, v, 1 + v AS k FROM $ WHERE dev IN (SELECT dev FROM d WHERE k > 1)
            SELECT *, v AS k FROM $ a WHERE EXISTS (FROM moves m WHERE m.dev = a.dev AND m.k > 1)
            SELECT *, v AS k FROM $ WHERE ts > (SELECT min(ts) FROM t)
            SELECT *, (SELECT max(k) FROM d WHERE d.dev = a.dev) AS unused, v AS k FROM $ a
            SELECT dev, ts, v - (SELECT max(k) FROM d) AS v, 1 + v AS k FROM $
            SELECT * FROM $ a JOIN d ON a.dev = d.dev
            SELECT a.*, s.* FROM $ a LEFT JOIN moves s ON a.dev = s.dev
            SELECT * FROM $ NATURAL JOIN d
            SELECT dev, ts, v * 2 AS v, k FROM $ JOIN moves USING (dev) WHERE v > 1
            WITH own AS (FROM $ WHERE v > 1), j AS (FROM own JOIN d USING (dev)) SELECT * FROM j
            SELECT * FROM (FROM $ JOIN d USING (dev)) LEFT JOIN teams USING (owner)
            """
                    .lines()
                    .toList();

    private static CaseSession session;
    private final Dice dice = new Dice();

    @BeforeAll
    static void fill(CaseCluster cluster) throws Exception {
        session = DeviceTables.open(cluster, "subquery_merges");
    }

    @AfterAll
    static void close() throws Exception {
        session.close();
    }

    @Test
    void fewRowsAreSent() throws Exception {
        for (String view : VIEWS) {
            for (String query :
                    List.of(
                            "SELECT dev, sum(v) FROM (%s) GROUP BY ALL ORDER BY ALL",
                            "SELECT a.owner, max(v) FROM (%s) j JOIN d a USING (dev) GROUP BY 1",
                            "SELECT DISTINCT ON (dev) dev, ts FROM (%s) ORDER BY dev, ts DESC")) {
                String whole = query.formatted(view.replace("$", dice.pick("t", "metric")));
                assertThat(session.rowsSent(whole)).as(whole).isBetween(1L, 150L);
                var _ = session.checkAgainstDuckDb(whole, dice);
            }
        }
    }

    @Test
    void namesKeepTheirMeaning() throws Exception {
        String view = "(SELECT dev, ts, v, owner FROM t JOIN d USING (dev)) j";
        var queries =
                """
                SELECT x.dev, max(v) FROM $ LEFT JOIN (FROM d WHERE k = 2) x USING (dev) \
                GROUP BY x.dev ORDER BY dev LIMIT 1
                SELECT team AS n, count(*) FROM $ JOIN teams USING (owner) GROUP BY n
                SELECT team AS k, count(*) FROM $ JOIN teams USING (owner) WHERE k = 'a' GROUP BY 1
                SELECT t.k, d.team, count(*) FROM $ JOIN moves t USING (dev), teams d GROUP BY ALL
                SELECT * FROM $ JOIN moves USING (dev) ORDER BY ALL LIMIT 3
                SELECT DEV, Max(V) FROM $ JOIN (VALUES ('d2', 1)) x(dev, n) USING (dev) GROUP BY 1
                SELECT count(*), sum(x) FROM $, LATERAL (SELECT v + 1 AS x)
                SELECT sum(v) FROM $ ASOF JOIN (SELECT dev, since AS ts FROM moves) USING (dev, ts)
                SELECT dev, count(*) FROM moves RIGHT JOIN $ USING (dev) GROUP BY dev
                SELECT count(*) FROM $ WHERE v > (SELECT max(k) FROM d WHERE d.dev = j.dev)
                SELECT count(*) FROM $ WHERE NOT EXISTS (FROM teams t WHERE t.owner = j.owner)
                SELECT count(*) FROM (SELECT (SELECT max(a.v)) FROM t a)
                SELECT dev_1, count(*) FROM (FROM t JOIN d ON part = k) GROUP BY 1
                SELECT * FROM (FROM t JOIN d ON part = k) ORDER BY ALL LIMIT 2
                SELECT m, count(*) FROM (SELECT v, (SELECT max(k) FROM d) m FROM t) GROUP BY m
                """;
        for (String line : queries.lines().toList()) {
            String query = line.replace("$", view);
            var answer = session.checkAgainstDuckDb(query, dice);
            assertThat(answer.error()).as(query).isEmpty();
            assertThat(answer.columns())
                    .isEqualTo(session.runOnce("SET direct_scan = false; " + query).columns());
        }
    }

    @Test
    void randomStatementsAreDuckDbs() throws Exception {
        for (int round = 0; round < Dice.rounds(60); round++) {
            String view = dice.pick(VIEWS).replace("$", dice.pick("t", "metric", "named"));
            String from =
                    dice.pick(
                                    "j, (SELECT 'o1' AS owner) $",
                                    "j JOIN moves $ USING (dev)",
                                    "d $ JOIN j USING (dev)",
                                    "j LEFT JOIN d $ ON j.k = $.k",
                                    "j LEFT JOIN d $ ON j.dev = $.dev AND v > 9",
                                    "d $ LEFT JOIN j USING (dev)",
                                    "d $ RIGHT JOIN j ON j.dev = $.dev",
                                    "j JOIN d $ USING (dev) ANTI JOIN teams ON $.owner ="
                                            + " teams.owner",
                                    "j JOIN d $ USING (dev, k)")
                            .replace("$", "s");
            String condition =
                    dice.pick(
                            "true",
                            "v > 9",
                            "j.k IS NULL OR s.owner = 'o1'",
                            "ts > 0",
                            "j.dev IN (SELECT dev FROM moves WHERE k = 9)",
                            "EXISTS (FROM moves m WHERE m.k = j.k)");
            String query =
                    dice.pick(
                            "s.owner, count(*), sum(v), max(j.k) FROM %s GROUP BY 1",
                            "j.dev, sum(v) AS v FROM %s GROUP BY ALL HAVING count(*) > 9",
                            "s.owner, j.dev, count(*) FROM %s GROUP BY ROLLUP (s.owner, j.dev)",
                            "date_trunc('hour', ts) AS hour, min(v + j.k) FROM %s GROUP BY hour",
                            "DISTINCT j.k, s.owner FROM %s",
                            "ts, j.dev FROM %s ORDER BY ts DESC, 2 LIMIT 5",
                            "DISTINCT ON (j.dev) j.dev, v FROM %s ORDER BY j.dev, ts DESC",
                            "count(*) FROM (SELECT v FROM %s QUALIFY v > avg(v) OVER (PARTITION BY"
                                    + " j.dev))");
            String whole =
                    "WITH j AS (%s) SELECT %s"
                            .formatted(view, query.formatted(from + " WHERE " + condition));
            assertThat(session.checkAgainstDuckDb(whole, dice).error()).as(whole).isEmpty();
        }
    }
}
