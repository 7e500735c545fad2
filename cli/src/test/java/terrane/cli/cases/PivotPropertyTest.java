package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The scans compute the groups of a PIVOT and those above an UNPIVOT, and the answers are
/// DuckDB's.
@ExtendWith(CaseCluster.Shared.class)
class PivotPropertyTest {
    private static CaseSession session;

    private final Dice dice = new Dice();

    @BeforeAll
    static void fill(CaseCluster cluster) throws Exception {
        session = DeviceTables.open(cluster, "pivots");
    }

    @AfterAll
    static void close() throws Exception {
        session.close();
    }

    @Test
    void fewRowsAreSent() throws Exception {
        var queries =
                """
                FROM t PIVOT (avg(v), count(*) AS n FOR dev IN ('d1', d7, 'no') GROUP BY note)
                FROM t PIVOT (median(v), count(n) FOR dev IN ($) GROUP BY part)
                FROM (SELECT hour(ts) AS h, dev, v FROM metric) PIVOT (max(v) FOR dev IN ($)) p(a)
                FROM (PIVOT named ON n IN (0, 3), note IN ('n1' AS one) USING sum(v) GROUP BY dev)
                SELECT name, dev, sum(x) FROM t UNPIVOT (x FOR name IN (v, n AS m)) GROUP BY ALL
                SELECT name, median(value) FROM (UNPIVOT named ON COLUMNS('^[vn]$')) GROUP BY 1
                FROM t UNPIVOT (x FOR name IN (v, n)) ORDER BY x DESC, ts, name LIMIT 3
                """;
        for (String line : queries.lines().toList()) {
            String query =
                    "SELECT * FROM (%s)"
                            .formatted(line.replace("($)", "(" + values("'d%d'", 25) + ")"));
            check(query);
            assertThat(session.rowsSent(query)).as(query).isBetween(1L, 250L);
        }
    }

    @Test
    void namesAndValuesKeepTheirMeaning() throws Exception {
        var queries =
                """
                FROM t PIVOT (sum(v) FOR n IN ('01', '1', 2.0, 2, -1, NULL) GROUP BY dev)
                FROM t PIVOT (sum(n) FOR v IN (1.50, 1.5, '2.25') GROUP BY dev)
                FROM t PIVOT (sum(v) FOR note IN ('n1' AS dev, 'n2' AS v, 'NULL') GROUP BY dev)
                FROM t PIVOT (count(*) FOR note IN ($, NULL) GROUP BY dev)
                FROM t PIVOT (count(*) FOR note IN ($, 'NULL') GROUP BY dev)
                FROM t PIVOT (coalesce(sum(v), -1) FOR note IN ($) GROUP BY dev)
                FROM t PIVOT (sum(v) FOR (upper(note) COLLATE nocase) IN ('n1') GROUP BY dev)
                FROM (SELECT note, v FROM t WHERE v < 0) PIVOT (count(v) FOR note IN ('n1'))
                FROM (SELECT note, v FROM t WHERE v < 0) PIVOT (count(v) FOR note IN ($))
                FROM (SELECT note, v, dev, part AS dev FROM t) PIVOT (sum(v) FOR note IN ('n1'))
                FROM (PIVOT (SELECT dev, note FROM t) ON note IN ('n1', 'n2'))
                FROM (t JOIN d USING (dev)) PIVOT (sum(v * k) FOR owner IN ('o1') GROUP BY note)
                SELECT p.*, k FROM t PIVOT (max(v) FOR n IN (1) GROUP BY dev) p JOIN d USING (dev)
                SELECT (SELECT x FROM (SELECT n, v FROM t WHERE dev = d.dev) \
                PIVOT (sum(v) FOR n IN (1 AS x))) FROM d
                SELECT v, sum(n) FROM t UNPIVOT (n FOR v IN (N, V)) GROUP BY 1
                SELECT name, count(*) FROM t UNPIVOT (x FOR name IN (n + 1, v)) GROUP BY 1
                SELECT name, sum(x + y) FROM t UNPIVOT ((x, y) FOR name IN ((n, v))) GROUP BY 1
                SELECT name, max(x) FROM t UNPIVOT (x FOR name IN (note)) GROUP BY 1
                SELECT name, sum(x) FROM t UNPIVOT (x FOR name IN (COLUMNS('^([nv])$') AS 'a\\1')) \
                GROUP BY 1
                SELECT DISTINCT c FROM (SELECT n, v FROM t) UNPIVOT (x FOR name IN (*)) u(c)
                """;
        for (String line : queries.lines().toList()) {
            check(
                    "SELECT * FROM (%s)"
                            .formatted(line.replace("IN ($", "IN (" + values("'n%d'", 21))));
        }
    }

    @Test
    void randomStatementsAreDuckDbs() throws Exception {
        for (int round = 0; round < Dice.rounds(20); round++) {
            String source =
                    dice.pick("t", "named", "(FROM t WHERE v > 20)", "(FROM t, (SELECT 1))");
            int count = dice.pick(List.of(1, 4, 20, 21));
            String keys =
                    dice.pick(
                            "dev IN (%s)".formatted(values("'d%d'", count)),
                            "n IN (%s)".formatted(values("%d", count)),
                            "(n + 1) IN (%s) note IN ('n1', 'n0')".formatted(values("'%d'", count)),
                            "(part, dev) IN (%s)".formatted(values("(1, 'd%d')", count)));
            String aggregates =
                    dice.pick(
                            "count(*)",
                            "sum(v) AS a, count(v) FILTER (v > 9) AS b",
                            "arg_max(v, ts), count(DISTINCT v)",
                            "coalesce(max(v), 0) + 1",
                            "median(v), last(v ORDER BY ts)");
            String groups = keys.contains("note") ? "part" : dice.pick("note", "note, ts");
            check(
                    "SELECT * FROM %s PIVOT (%s FOR %s GROUP BY %s)"
                            .formatted(source, aggregates, keys, groups));
            check(
                    "SELECT name, %s FROM %s UNPIVOT %s (x FOR name IN (%s)) WHERE %s GROUP BY ALL"
                            .formatted(
                                    dice.pick(
                                            "count(*), count(x)", "note, sum(x)", "dev, median(x)"),
                                    source,
                                    dice.pick("", "INCLUDE NULLS"),
                                    dice.pick("v", "n AS a, v", "part, n, v"),
                                    dice.pick("true", "x > 3", "name <> 'v' OR x IS NULL")));
        }
    }

    private static String values(String format, int count) {
        return IntStream.range(0, count)
                .mapToObj(format::formatted)
                .collect(Collectors.joining(", "));
    }

    private void check(String query) throws Exception {
        var answer = session.checkAgainstDuckDb(query, dice);
        assertThat(answer.error()).as(query).isEmpty();
        assertThat(answer.columns())
                .isEqualTo(session.runOnce("SET direct_scan = false; " + query).columns());
    }
}
