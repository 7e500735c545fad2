package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A statement that is sent again and again with other values has DuckDB's answer each time.
@ExtendWith(CaseCluster.Shared.class)
class ValueTemplatePropertyTest {
    private static final List<String> SHAPES =
            """
            count(*), sum(v + 1) FROM t WHERE k = $k
            k, sum(v + 1) FROM t WHERE id = $n AND ts >= '2026-01-01 00:01:00' GROUP BY k
            count(*), sum(v + 1) FROM t WHERE k IN ($k, $j) OR NOT note = $j
            ts, v - lag(v) OVER (ORDER BY ts) FROM t WHERE k = $k AND id IN ($n, 2)
            ts, v + 1 FROM t WHERE k = $k ORDER BY ts DESC LIMIT 2
            sum(v + 1) FROM metric WHERE k = $k
            k, sum(v + 1) FROM t WHERE k = ANY(ARRAY[$k, $j]) GROUP BY k
            ts, v - lag(v) OVER (PARTITION BY k ORDER BY ts) FROM metric WHERE k IN ($k, $j)
            m FROM peaks WHERE host = $k
            count(*), sum(a.v) FROM t a JOIN metric b USING (k, ts) WHERE k = $k
            count(*) FROM t WHERE k = $k AND v > (SELECT avg(v) FROM t WHERE k = $j)
            count(*) FROM (SELECT CASE WHEN v > 99 THEN 'a' ELSE 'z' END AS k FROM t) WHERE k = $k
            """
                    .lines()
                    .toList();

    private static CaseSession session;
    private final Dice dice = new Dice();

    @BeforeAll
    static void fill(CaseCluster cluster) throws Exception {
        session = cluster.open("value_templates");
        session.execute(
                """
                CREATE TABLE t (k STRING, id INT, ts TIMESTAMP TIME INDEX, v DOUBLE, note STRING,
                  PRIMARY KEY (k, id))
                  PARTITION ON COLUMNS (k, id) (k < 'm', k >= 'm' AND id < 2, k >= 'm' AND id >= 2);
                INSERT INTO t SELECT ['a', 'z', 'ä $1', 'O''B', ''][i % 5 + 1], i % 4,
                  TIMESTAMP '2026-01-01' + to_seconds(i), i, ['a', 'z'][i % 3] FROM range(200) r(i);
                CREATE VIEW peaks AS SELECT k AS host, max(v) AS m FROM t GROUP BY k;
                CREATE TABLE phy (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric
                  WITH (physical_metric_table = '');
                CREATE TABLE metric (ts TIMESTAMP TIME INDEX, v DOUBLE, k STRING PRIMARY KEY)
                  ENGINE = metric WITH (on_physical_table = 'phy');
                INSERT INTO metric (ts, v, k) SELECT ts, v, k FROM t
                """);
    }

    @AfterAll
    static void close() throws Exception {
        session.close();
    }

    @Test
    void sharedPlansReadTheRegionsAndSeriesOfEachStatement() throws Exception {
        for (String shape : SHAPES) {
            // The first two lie in different regions.
            var texts = List.of("'a'", "'z'", dice.pick("'ä $1'", "'O''B'", "''", "'none'"));
            String sql = "";
            for (String text : texts) {
                sql =
                        ("SELECT " + shape)
                                .replace("$n", Integer.toString(dice.below(5)))
                                .replace("$j", dice.pick(texts))
                                .replace("$k", text);
                var _ = session.checkAgainstDuckDb(sql, dice);
            }
            assertThat(session.rowsSent(sql)).as(sql).isNotNegative();
        }
    }

    /// The cut hashes those of a field, so it must see each statement's own.
    @Test
    void longListsOfNumbersFindTheirRows() throws Exception {
        session.execute(
                """
                CREATE TABLE e (id INT PRIMARY KEY, ts TIMESTAMP TIME INDEX, n BIGINT);
                INSERT INTO e SELECT i, i, if(i % 9 = 0, NULL, i - 50) FROM range(400) r(i)
                """);
        var shapes =
                List.of(
                        "sum(id + 1) FROM e WHERE n IN (%s)",
                        "sum(id + 1) FROM e WHERE n NOT IN (%s)",
                        "sum(n + 1) FROM e WHERE id IN (%s)",
                        "id + 1 FROM e WHERE n IN (%s) AND sin(id)::TEXT LIKE '0%%'",
                        "n IN (-7, %s) AS k, count(*) FROM e GROUP BY k");
        for (String shape : shapes) {
            for (int round = 0; round < 3; round++) {
                String numbers =
                        Stream.generate(() -> Integer.toString(dice.below(300)))
                                .limit(70)
                                .collect(Collectors.joining(", "));
                String sql = "SELECT " + shape.formatted(numbers);

                assertThat(session.runOnce(sql).rows())
                        .as("%s with %s", sql, dice)
                        .isNotEmpty()
                        .containsExactlyInAnyOrderElementsOf(
                                session.runOnce("SET direct_scan = false; " + sql).rows());
                if (shape.startsWith("sum(id")) {
                    assertThat(session.rowsSent(sql)).as(sql).isOne();
                }
            }
        }
    }
}
