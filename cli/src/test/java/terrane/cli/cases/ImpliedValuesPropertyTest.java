package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The values of tags that a condition implies choose its regions and series, and lose no row.
@ExtendWith(CaseCluster.Shared.class)
class ImpliedValuesPropertyTest {
    private static CaseSession session;
    private final Dice dice = new Dice();

    @BeforeAll
    static void fill(CaseCluster cluster) throws Exception {
        session = cluster.open("implied_values");
        session.execute(
                """
                CREATE TABLE t (k STRING, id INT, note STRING, ts TIMESTAMP TIME INDEX, v DOUBLE,
                  PRIMARY KEY (k, id)) PARTITION ON COLUMNS (k) (k < 'm', k >= 'm');
                CREATE VIEW shown AS SELECT k, id, note, v + 0 AS v FROM t;
                CREATE VIEW made AS SELECT ['a', 'b', 'y', 'z'][i % 5] AS k, nullif(i % 4, 0) AS id,
                  ['a', 'z'][i % 3] AS note, epoch_ms(i) AS ts, i AS v FROM range(120) r(i);
                INSERT INTO t SELECT * FROM made WHERE v < 60;
                ADMIN flush_table('t');
                INSERT INTO t SELECT * FROM made WHERE v >= 60;
                CREATE TABLE phy (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric
                  WITH (physical_metric_table = '');
                CREATE TABLE metric (ts TIMESTAMP TIME INDEX, v DOUBLE, k STRING, id STRING,
                  note STRING, PRIMARY KEY (k, id, note)) ENGINE = metric
                  WITH (on_physical_table = 'phy');
                INSERT INTO metric (ts, v, k, id, note) SELECT ts, v, k, id::STRING, note FROM made
                """);
    }

    @AfterAll
    static void close() throws Exception {
        session.close();
    }

    @Test
    void randomConditionsKeepTheirRows() throws Exception {
        for (int round = 0; round < Dice.rounds(120); round++) {
            String table = dice.pick("t", "t", "shown", "metric");
            String query =
                    "SELECT count(*), sum(v::BIGINT + 1) FROM %s WHERE "
                            + condition(3, table.equals("metric") ? "'%d'" : "%d");
            String method = dice.pick("", "", "SET direct_scan = false; ");
            String reference =
                    table.equals("metric")
                            ? "(SELECT * REPLACE (id::STRING AS id) FROM made)"
                            : "made";
            var expected = session.runOnce(query.formatted(reference));

            assertThat(expected.rows()).as(query).hasSize(1);
            assertThat(session.runOnce(method + query.formatted(table)).rows())
                    .as("%s with %s", method + query.formatted(table), dice)
                    .isEqualTo(expected.rows());
        }
    }

    /// @param number the form of a value of `id`
    private String condition(int depth, String number) {
        if (depth == 0 || dice.below(5) == 0) {
            return dice.pick(
                            "k = $k",
                            "k = $k",
                            "k IN ($k, $j)",
                            "k <> $k",
                            "k NOT IN ($k, NULL)",
                            "id = $n",
                            "id IN ($n, NULL)",
                            "note = $k",
                            "v > 50",
                            "k IS NULL",
                            "k IS NOT DISTINCT FROM $k",
                            "k::text = $k",
                            "k = coalesce($k, k)",
                            "id = coalesce($n, id)",
                            "$k = $j",
                            "$k IS NULL",
                            "NULL::BOOLEAN")
                    .replace("$k", text())
                    .replace("$j", text())
                    .replace("$n", number.formatted(dice.below(4)));
        }
        return dice.pick(
                        "($1 OR $2)",
                        "($1 OR $2)",
                        "($1 AND $2)",
                        "($1 AND $2)",
                        "(NOT ($1))",
                        "CASE WHEN $1 THEN $2 ELSE k = 'a' END")
                .replace("$1", condition(depth - 1, number))
                .replace("$2", condition(depth - 1, number));
    }

    private String text() {
        return dice.pick("'a'", "'b'", "'y'", "'z'");
    }

    @Test
    void usualConditionsOnOneOrTwoValuesAskOnlyTheirRegion() throws Exception {
        String conditions =
                """
                k = 'a' OR k = 'b'
                (k = 'a' AND id = 1) OR (v > 5 AND k IN ('b'))
                'a' IS NULL OR k = 'a'
                'All' IN ('a', 'b') OR k IN ('a', 'b')
                CASE WHEN 'a' = 'All' THEN true ELSE k = 'a' END
                k = coalesce('a'::text, k)
                k::text = 'a'
                k IS NOT DISTINCT FROM 'a'
                """;
        for (String condition : conditions.lines().toList()) {
            for (String table : new String[] {"t", "shown"}) {
                assertThat(regions("", table, condition)).as(condition).isOne();
            }
        }
        assertThat(regions("SET direct_scan = false; ", "t", "k = 'a' OR k = 'b'")).isOne();
        assertThat(regions("", "t", "k IN ('a', NULL)")).isOne();
        assertThat(regions("", "t", "k = 'a' OR id = 1")).isEqualTo(2);
    }

    private static long regions(String before, String table, String condition) throws Exception {
        String sql = "EXPLAIN SELECT max(v + 1) FROM %s WHERE %s".formatted(table, condition);
        return session.runOnce(before + sql).rows().stream()
                .filter(row -> row.matches("\\W*region\\b.*"))
                .count();
    }
}
