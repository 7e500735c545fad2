package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.ArrayList;
import java.util.List;

/// Aggregates that get pieces or a stage of their own, and all forms of percentiles, give what
/// DuckDB gives.
@ExtendWith(CaseCluster.Shared.class)
class AggregateBranchesPropertyTest {
    private static final String INSERT =
            """
            INSERT INTO t SELECT nullif('h' || i %% 5, 'h0'), i %% 3, i * 1000 + i * i %% 900,
              CASE r %% 59 WHEN 0 THEN 'nan' WHEN 1 THEN 'inf' WHEN 2 THEN '-inf' WHEN 3 THEN NULL
                WHEN 4 THEN 0 ELSE r::DOUBLE / 7 - 999 END,
              nullif(r %% 11, 0) * 0.7, CASE WHEN i %% 400 > 99 THEN r %% 13 - 4 END, r %% 97,
              nullif(r %% 2003 - 1000, 5) * 0.01, (r - 50000) * 0.137,
              CASE r %% 9 WHEN 0 THEN NULL WHEN 1 THEN '' ELSE 'ä' || r %% 7 END
            FROM (SELECT i, (hash(i + %d) %% 100000)::BIGINT AS r FROM range(%d, %d) a(i))
            """;

    private final Dice dice = new Dice();

    private CaseSession open(CaseCluster cluster, String name, int rows) throws Exception {
        var session = cluster.open(name);
        session.execute(
                """
                CREATE TABLE t (host STRING, part INT, ts TIMESTAMP TIME INDEX, v DOUBLE, f FLOAT,
                  n INT, m BIGINT, price DECIMAL(9, 2), wide DECIMAL(25, 3), msg STRING,
                  PRIMARY KEY (host, part))
                PARTITION ON COLUMNS (host) (host < 'h3', host >= 'h3');
                CREATE VIEW w AS SELECT * REPLACE (m + 1 AS m) FROM t WHERE part < 2
                """);
        session.execute(
                INSERT.formatted(dice.below(99), 0, rows * 3 / 4) + "; ADMIN flush_table('t')");
        session.execute(INSERT.formatted(100, rows * 2 / 3, rows));
        session.execute("DELETE FROM t WHERE n = 5");
        return session;
    }

    @Test
    void percentilesOfAllFormsAreComputedByScans(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "percentile_forms", 700)) {
            for (int round = 0; round < Dice.rounds(30); round++) {
                String query =
                        "SELECT %s, (%s)::STRING, (%s)::STRING FROM t GROUP BY ALL"
                                .formatted(dice.pick("1", "part", "m"), percentile(), percentile());
                assertThat(session.rowsSent(query)).as(query).isBetween(1L, 699L);
                check(session, query);
            }
        }
    }

    private String percentile() {
        String value =
                dice.pick(
                        "v",
                        "f",
                        "n",
                        "price",
                        "price",
                        "price * 3",
                        "m * 1.5",
                        "n * 0.125",
                        "m::DECIMAL(4, 1)");
        String fraction =
                dice.pick(
                        "0",
                        "1",
                        "0.5",
                        "0.3",
                        "0.95",
                        "0.7::DOUBLE",
                        "[0.9, 0.25]",
                        "ARRAY[0, 0.333, 1]",
                        "ARRAY[0.1, 0.5]::DOUBLE[]");
        return dice.pick(
                                "median(%1$s)",
                                "quantile_%3$s(%1$s, %2$s)",
                                "percentile_%3$s(%2$s) WITHIN GROUP (ORDER BY %1$s)",
                                "percentile_%3$s(%2$s) WITHIN GROUP (ORDER BY %1$s DESC)",
                                "percentile_%3$s(%2$s) WITHIN GROUP (ORDER BY %1$s DESC)")
                        .formatted(value, fraction, dice.pick("cont", "cont", "disc"))
                + filter();
    }

    private String filter() {
        return dice.pick("", "", "", " FILTER (WHERE n > 2)", " FILTER (WHERE host > 'h3')");
    }

    @Test
    void mixedAggregatesAreDuckDbs(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "aggregate_branches", 1_500)) {
            for (int round = 0; round < Dice.rounds(50); round++) {
                check(session, statement());
            }
        }
    }

    private String statement() {
        var items = new ArrayList<String>();
        for (int i = 1 + dice.below(4); i >= 0; i--) {
            items.add(aggregate() + " AS a" + i);
        }
        String key =
                dice.pick(
                        "",
                        "",
                        "host",
                        "part",
                        "n",
                        "msg",
                        "f",
                        "upper(host)",
                        "v > 0",
                        "date_trunc('minute', ts)");
        String select =
                "SELECT %s%s FROM %s WHERE %s%s%s"
                        .formatted(
                                key.isEmpty() ? "" : key + " AS k, ",
                                String.join(", ", items),
                                dice.pick("t", "t", "t x", "w", "(SELECT * FROM t WHERE m > 9)"),
                                dice.pick(
                                        "true",
                                        "true",
                                        "f > 1",
                                        "m > 999",
                                        "host <> 'h2'",
                                        "ts < now()",
                                        "m < (SELECT max(m) - 9 FROM t)",
                                        "host IN (SELECT host FROM t WHERE m = 3 AND n = 1)"),
                                key.isEmpty() ? "" : " GROUP BY " + dice.pick(key, "1", "k", "ALL"),
                                dice.pick(
                                        "",
                                        "",
                                        " HAVING count(DISTINCT m) > 20",
                                        " HAVING a0 IS NOT NULL",
                                        " HAVING median(m) > 45"));
        return dice.pick(
                        "%s",
                        "%s",
                        "%s ORDER BY 1 DESC LIMIT 3",
                        "WITH c AS (%s) SELECT * FROM c",
                        "SELECT count(a0), count(*) FROM (%s)",
                        "WITH c AS (%s) SELECT a.a0, b.a1 FROM c a, c b",
                        "SELECT a0, count(*) FROM (%s) JOIN t ON a1::STRING = m::STRING GROUP BY 1")
                .formatted(select);
    }

    private String aggregate() {
        return switch (dice.below(7)) {
            case 0, 1 ->
                    dice.pick("count", "count", "max", "approx_count_distinct")
                            + dice.pick("(DISTINCT %s)", "(DISTINCT %s)", "(%s)")
                                    .formatted(
                                            dice.pick(
                                                    "host",
                                                    "n",
                                                    "m",
                                                    "msg",
                                                    "f",
                                                    "ts",
                                                    "ts::DATE",
                                                    "n + part"))
                            + filter();
            case 2 -> percentile();
            case 3 ->
                    "mad(%s)".formatted(dice.pick("v", "n", "m", "f", "price", "wide")) + filter();
            case 4 ->
                    dice.pick(
                            "count(*)",
                            "sum(m)",
                            "min(ts)",
                            "bit_or(m)",
                            "sum(price)",
                            "sum(DISTINCT n)",
                            "round(avg(m) - median(m), 6)",
                            "sum(count(DISTINCT n)) OVER ()",
                            "median(wide)");
            default ->
                    dice.pick(
                            "histogram(part)",
                            "max(m, 3)",
                            "bit_xor(m)",
                            "median(ts)",
                            "first(host ORDER BY m, ts)",
                            "string_agg(msg, '' ORDER BY ts)",
                            "list(DISTINCT n ORDER BY n)");
        };
    }

    @Test
    void theKeysOfDistinctValuesDoNotMultiply(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "aggregate_keys", 20_000)) {
            for (String aggregates :
                    List.of(
                            "count(DISTINCT m), count(DISTINCT n), count(DISTINCT msg), count(*)",
                            "median(v), count(DISTINCT m), count(DISTINCT host)",
                            "mad(v), round(mad(m), 1)")) {
                for (String groups : List.of("", " GROUP BY part > 0")) {
                    String query = "SELECT %s FROM t%s".formatted(aggregates, groups);
                    assertThat(session.rowsSent(query)).as(query).isBetween(1L, 2_999L);
                    check(session, query);
                }
            }
            String query =
                    "SELECT part, quantile_cont(v, [0.1, 0.5]), bit_xor(m) FROM t GROUP BY 1";
            assertThat(session.runOnce("EXPLAIN ANALYZE " + query).rows().getFirst())
                    .contains("| STAGES |");
            check(session, query);
        }
    }

    private void check(CaseSession session, String query) throws Exception {
        assertThat(session.checkAgainstDuckDb(query, dice).error()).as(query).isEmpty();
    }
}
