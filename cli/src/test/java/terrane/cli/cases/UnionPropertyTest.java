package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/// A union does not hide its readings from the conditions, joins, groups and first rows above it,
/// and the answers are DuckDB's.
@ExtendWith(CaseCluster.Shared.class)
class UnionPropertyTest {
    /// Each has the columns `src`, `dev`, `ts` and `v`, of which the first three are a key.
    private static final List<String> UNIONS =
            """
            SELECT 'a' AS src, dev, ts, v FROM t UNION ALL SELECT 'b', dev, ts, v FROM metric
            SELECT 'a' AS src, dev, ts, n AS v FROM t UNION ALL SELECT 'b', dev, ts, v * 2 FROM t
            SELECT 'a' AS src, * FROM t UNION ALL SELECT NULL, * FROM named WHERE n > 3
            SELECT 'a' AS src, * FROM t UNION ALL BY NAME SELECT * FROM metric
            SELECT ts, dev FROM metric UNION ALL BY NAME SELECT *, 'b' AS src FROM named
            SELECT 'a' AS src, dev, ts, v FROM t UNION ALL SELECT NULL, dev, ts, NULL FROM metric
            SELECT 'a' src, dev, ts, v FROM t UNION ALL SELECT 'b', dev, ts, n FROM t WHERE n > 99
            SELECT 'a' src, dev, ts, v FROM t UNION ALL SELECT 'b', dev, ts, n FROM t \
            UNION ALL SELECT 'c', dev, ts, v FROM metric
            SELECT 'a' src, * FROM t UNION ALL BY NAME SELECT 'b' SRC, n AS V, ts, DEV FROM t \
            UNION ALL BY NAME FROM metric
            """
                    .lines()
                    .toList();

    /// The same, but a scan cannot do all for each of their branches.
    private static final List<String> ODD_UNIONS =
            """
            SELECT 'a' src, dev, ts, v FROM t UNION ALL SELECT 'b', 'd2', max(ts), count(*) FROM t
            SELECT 'a' src, dev, ts, v FROM t UNION ALL SELECT 'b', dev, max(ts), sum(n) FROM t \
            GROUP BY ALL
            SELECT 'a' src, dev, ts, v FROM t UNION ALL (SELECT 'b', dev, ts, v FROM t \
            ORDER BY ts, dev LIMIT 7)
            SELECT 'a' src, dev, ts, v FROM t UNION ALL SELECT 'b', dev, ts, \
            lag(v) OVER (PARTITION BY dev ORDER BY ts) FROM metric
            SELECT 'a' src, dev, ts, n + 1 AS m, m * 2 AS v FROM t WHERE m > 3 \
            UNION ALL SELECT 'b', dev, ts, v, v FROM metric
            SELECT 'a' src, dev, ts, v FROM t UNION ALL SELECT 'b', dev, since, k FROM moves
            SELECT 'a' src, dev, ts, v FROM t UNION ALL SELECT owner || since, dev, ts, v + k \
            FROM metric JOIN moves USING (dev) WHERE owner IS NOT NULL
            SELECT 'a' src, dev, ts, v FROM t UNION BY NAME SELECT dev, ts, 1 AS v FROM metric
            SELECT 'a' src, dev, ts, v FROM t EXCEPT SELECT 'a', dev, ts, n FROM t
            SELECT 'a' src, dev, ts, n v FROM t UNION ALL SELECT 'b', dev, ts, v::FLOAT FROM t \
            UNION ALL SELECT 'c', dev, ts, v FROM t WHERE false
            """
                    .lines()
                    .toList();

    private static CaseSession session;
    private final Dice dice = new Dice();

    @BeforeAll
    static void fill(CaseCluster cluster) throws Exception {
        session = DeviceTables.open(cluster, "unions");
    }

    @AfterAll
    static void close() throws Exception {
        session.close();
    }

    @Test
    void fewRowsAreSent() throws Exception {
        var queries =
                """
                SELECT count(*) FROM $ WHERE v > (SELECT median(v) FROM t)
                SELECT dev, median(v), quantile_cont(v * 2, 0.75) FROM $ GROUP BY ALL
                SELECT dev, src, sum(v), arg_max(v, ts), min_by(dev, v) FROM $ GROUP BY ALL
                SELECT dev, src, last(v ORDER BY ts), round(stddev(v), 6) FROM $ GROUP BY ALL
                SELECT owner, max(v) FROM $ JOIN d USING (dev) GROUP BY 1
                SELECT count(*) FROM $ WHERE dev IN (SELECT dev FROM d WHERE k > 1)
                SELECT DISTINCT src, dev FROM $
                SELECT DISTINCT ON (dev) dev, src, v FROM $ ORDER BY dev, ts DESC, src
                SELECT v FROM $ QUALIFY row_number() OVER (PARTITION BY dev, src ORDER BY ts) < 3
                SELECT v, k FROM $ JOIN d USING (dev) WHERE src <> 'a' ORDER BY ts, src LIMIT 3
                SELECT dev FROM $ WHERE v > 49.8
                SELECT dev, count(*) FROM $ WHERE v > 9 OR src IN ('a', 'c') GROUP BY 1
                SELECT src, avg(v + 1) FILTER (v > 3) FROM $ GROUP BY 1
                SELECT v FROM $ ORDER BY v DESC LIMIT 3
                """;
        String top = "FROM t UNION ALL BY NAME FROM metric ORDER BY ts DESC LIMIT 2";
        assertThat(session.rowsSent(top)).isBetween(1L, 20L);
        var lines = queries.lines().toList();
        for (String union : UNIONS) {
            for (String query : lines) {
                if (!Dice.tries(UNIONS.indexOf(union), lines.indexOf(query))) {
                    continue;
                }
                String whole = query.replace("$", "(" + union + ")");
                assertThat(session.rowsSent(whole)).as(whole).isBetween(0L, 250L);
                assertThat(session.checkAgainstDuckDb(whole, dice).error()).as(whole).isEmpty();
            }
        }
    }

    /// The values are too many for one round of buckets.
    @Test
    void percentilesSearchAllBranchesTogether() throws Exception {
        session.execute(
                """
                CREATE TABLE a (dev STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v DOUBLE);
                CREATE TABLE b (ts TIMESTAMP TIME INDEX, n BIGINT);
                INSERT INTO a SELECT 'd' || i % 2, i, i * 7919 % 60000 / 4e0 FROM range(60000) r(i);
                INSERT INTO a VALUES ('d0', -1, 'inf'), ('d1', -1, 'nan');
                INSERT INTO b SELECT i, i * 31 % 40000 FROM range(40000) r(i)
                """);
        String from = " FROM (SELECT dev, v FROM a UNION ALL SELECT 'd1', n FROM b) GROUP BY dev";
        String exact = "SELECT dev, median(v), quantile_disc(v, [0, 0.37, 0.99, 1])" + from;
        assertThat(session.rowsSent(exact)).isBetween(3L, 100L);
        assertThat(session.checkAgainstDuckDb(exact, dice).error()).isEmpty();
        assertThat(session.runOnce("SELECT approx_quantile(v, 1)" + from).rows())
                .containsExactlyInAnyOrder("| 14999.5 |", "| 39999.0 |");
    }

    @Test
    void namesAndValuesKeepTheirMeaning() throws Exception {
        var queries =
                """
                SELECT * FROM $ JOIN moves ON u.dev = moves.dev ORDER BY ts, src, since LIMIT 3
                SELECT DEV, Max(V) FROM $ JOIN (VALUES ('d2', 1)) x(dev, n) USING (dev) GROUP BY 1
                SELECT -v AS v, k FROM $ JOIN d USING (dev) ORDER BY v, ts, src LIMIT 3
                SELECT k + 1 AS k, count(*) FROM $ JOIN d USING (dev) WHERE k > 1 GROUP BY k
                SELECT v + 1 AS w, k FROM $ JOIN d USING (dev) WHERE w > 25
                SELECT count(*), sum(x) FROM $, LATERAL (SELECT v + 1 AS x)
                SELECT sum(v) FROM $ ASOF JOIN (SELECT dev, since AS ts FROM moves) USING (dev, ts)
                SELECT count(*) FROM $ JOIN (FROM d ORDER BY dev LIMIT 2) USING (dev)
                SELECT count(*) FROM $ WHERE v > (SELECT max(k) FROM d WHERE d.dev = u.dev)
                SELECT count(*) FROM $ JOIN d USING (dev) WHERE random() < 2
                SELECT u FROM $ ORDER BY ts, src LIMIT 2
                SELECT #4 FROM $ ORDER BY ts, src LIMIT 2
                SELECT DISTINCT ON (src) src, ts FROM $ ORDER BY src, 2 DESC
                SELECT DISTINCT src FROM $ ORDER BY ALL LIMIT 1
                SELECT DISTINCT count(*) OVER (), src FROM $
                SELECT count(*) FROM (SELECT row_number() OVER (ORDER BY ts) v FROM $ QUALIFY v < 3)
                SELECT count(*) FROM (SELECT dense_rank() OVER (ORDER BY src) r FROM $) WHERE r = 2
                SELECT first(v ORDER BY ts DESC) FILTER (src = 'b' AND n) FROM $, (SELECT true n)
                SELECT var_pop(x), stddev(x) FROM (SELECT v x FROM t UNION ALL SELECT 'nan'::DOUBLE)
                SELECT var_pop(x) FROM (SELECT v x FROM t WHERE v < 0 UNION ALL SELECT 1 / 0e0)
                SELECT count(*) FROM (SELECT 'a' s, count(*) FROM t UNION ALL SELECT 'b', 1) \
                WHERE s = 'b'
                SELECT count(*) FROM (SELECT v, unnest([1, 2]) FROM t UNION ALL SELECT v, n FROM t)
                SELECT count(*) FROM (SELECT n FROM t UNION ALL SELECT note FROM t) WHERE n < '3'
                SELECT max(s) FROM (SELECT {a: n} s FROM t UNION ALL BY NAME SELECT {b: v} s FROM t)
                SELECT v FROM t UNION ALL BY NAME SELECT k FROM d ORDER BY k, v LIMIT 20
                SELECT (SELECT count(k) FROM (SELECT v FROM t WHERE t.dev = d.dev \
                UNION ALL BY NAME SELECT d.k)) FROM d
                """;
        for (String line : queries.lines().toList()) {
            String query = line.replace("$", "(" + UNIONS.get(1) + ") u");
            var answer = session.checkAgainstDuckDb(query, dice);
            assertThat(answer.error()).as(query).isEmpty();
            assertThat(answer.columns())
                    .isEqualTo(session.runOnce("SET direct_scan = false; " + query).columns());
        }
    }

    @Test
    void randomStatementsAreDuckDbs() throws Exception {
        for (int round = 0; round < Dice.rounds(50); round++) {
            String union = dice.pick(dice.pick(List.of(UNIONS, UNIONS, ODD_UNIONS)));
            String from =
                    dice.pick(
                            "(SELECT *, 'o1' AS owner FROM u) u",
                            "u JOIN d USING (dev)",
                            "d JOIN u USING (dev)",
                            "u LEFT JOIN d ON u.dev = d.dev AND v > 9",
                            "d LEFT JOIN u USING (dev)",
                            "d RIGHT JOIN u ON u.dev = d.dev",
                            "u FULL JOIN d ON u.dev = d.dev",
                            "u JOIN d USING (dev) ANTI JOIN teams USING (owner)",
                            "u JOIN (FROM d WHERE k = 1 UNION ALL FROM d WHERE k > 1) USING (dev)");
            String condition =
                    dice.pick(
                            "true",
                            "v > 9",
                            "src = 'b'",
                            "src IS NULL OR v < 3",
                            "owner = 'o1' AND ts > 0",
                            "v > (SELECT avg(k) FROM d)",
                            "v > (SELECT quantile_cont(v, 0.9) FROM u)",
                            "u.dev NOT IN (SELECT dev FROM moves WHERE k = 9 AND dev > '')");
            String whole =
                    "WITH u AS (%s) SELECT %s"
                            .formatted(union, query().replace("$", from + " WHERE " + condition));
            assertThat(session.checkAgainstDuckDb(whole, dice).error()).as(whole).isEmpty();
        }
    }

    private String query() {
        return dice.pick(
                "owner, count(*), sum(v), count(DISTINCT src) FROM $ GROUP BY 1",
                "owner, src, count(v) FROM $ GROUP BY ROLLUP (owner, src)",
                "round(var_samp(v), 5), round(stddev_pop(v) FILTER (src = 'b'), 5) FROM $",
                "first(v ORDER BY ts DESC, src, u.dev), last(src ORDER BY v, src) FROM $",
                "src, u.dev, arg_max(v, ts), min_by(v, ts) FILTER (v > 5) FROM $ GROUP BY ALL",
                "arg_max(v, v), arg_min(ts, ts) FROM $",
                "owner, median(v), quantile_disc(v, [0.1, 1]) FILTER (src = 'b') FROM $ GROUP BY 1",
                "percentile_cont(0.25) WITHIN GROUP (ORDER BY v DESC), count(v) FROM $",
                "DISTINCT src, owner, v > 3 FROM $",
                "ts, src, u.dev, v FROM $ ORDER BY v DESC, 1, src, u.dev LIMIT 5 OFFSET 2",
                "DISTINCT ON (owner) owner, v FROM $ ORDER BY owner, ts DESC, src, u.dev",
                "src, v FROM $ QUALIFY rank() OVER (PARTITION BY u.dev ORDER BY v) <= 2",
                "* FROM (SELECT v, row_number() OVER (PARTITION BY src ORDER BY ts, u.dev, v) AS r"
                        + " FROM $) WHERE r = 3",
                "u.dev, v FROM $");
    }
}
