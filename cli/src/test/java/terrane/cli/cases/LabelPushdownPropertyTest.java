package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Random statements over a logical table give what DuckDB gives over an ordinary one with the same
/// rows.
@ExtendWith(CaseCluster.Shared.class)
class LabelPushdownPropertyTest {
    private static final String COLUMNS =
            "(ts TIMESTAMP(3) TIME INDEX, v DOUBLE, a STRING, ab STRING, c STRING, PRIMARY KEY (a,"
                    + " ab, c))";
    private static final List<String> LABELS = List.of("a", "ab", "c");
    private static final List<String> VALUES =
            List.of("NULL", "'x'", "'xy'", "'X'", "'\"a\":\"x'", "'é%'", "'\\u0041' || chr(1)");
    private static final List<String> CONDITIONS =
            List.of(
                    "$L = $V",
                    "$L <> $V",
                    "$L IN ($V, $V)",
                    "$L NOT IN ($V, 'x')",
                    "$L IS NULL",
                    "$L > $V",
                    "$L LIKE 'x%'",
                    "$L NOT LIKE '_'",
                    "$L = ''",
                    "$L IS DISTINCT FROM $V",
                    "lower($L) = 'x'",
                    "upper($L) = 'X'",
                    "$L ILIKE 'X%'",
                    "$L !~ '^[xa]'",
                    "$L ~ '^(x|a|)$'",
                    "$L ~ '^x|^a'",
                    "$L = $L",
                    "v > 40",
                    "ts > 100",
                    "NOT ($C)",
                    "($C OR $C)",
                    "($C AND $C)");
    private static final List<String> KEYS =
            List.of(
                    "$L",
                    "$L",
                    "upper($L)",
                    "coalesce($L, $L)",
                    "$L || (v > 50)",
                    "($C)",
                    "date_bin('50 milliseconds', ts)",
                    "list_transform([$L], lambda e: e || $L)::VARCHAR");
    private static final List<String> QUERIES =
            List.of(
                    "SELECT $K, count(*), sum(v) FROM $T WHERE $C GROUP BY 1",
                    "SELECT $K, $K, max($L), count($L), count(DISTINCT $L) FROM $T GROUP BY 1, 2",
                    "SELECT $L, last_value($L ORDER BY ts), sum(length($L) * v) FROM $T GROUP BY 1",
                    "SELECT sum(v) FILTER (WHERE $C), avg(CASE WHEN $C THEN v END) FROM $T",
                    "SELECT DISTINCT $K FROM $T WHERE $C",
                    "SELECT ts, v, a, ab, c FROM $T WHERE $C",
                    "SELECT t.$L, u.$L, u.v FROM $T t JOIN $T u USING ($L, ts) WHERE t.v > 80",
                    "SELECT * FROM $T PIVOT (sum(v) FOR a IN ('x', 'X') GROUP BY c)",
                    "SELECT ts FROM $T WHERE $C ORDER BY $L, $L DESC, ts LIMIT 9",
                    "SELECT ts FROM $T WHERE $C QUALIFY rank() OVER (PARTITION BY $L ORDER BY v) <"
                            + " 3",
                    "SELECT a, ab, c, v FROM $T WHERE $C ORDER BY v, ts LIMIT 7",
                    "SELECT DISTINCT ON ($L) ts FROM $T WHERE $C ORDER BY ts",
                    "SELECT ts, p FROM (SELECT *, lag(v) OVER ($W) AS p FROM $T WHERE $C) WHERE $C",
                    "SELECT $L, sum(p) FROM (SELECT *, sum(v) OVER ($W) AS p FROM $T) WHERE $C"
                            + " GROUP BY 1",
                    "SELECT t.$L, sum(t.v) FROM $T t LEFT JOIN (VALUES ('x'), ('x')) o(k) ON t.$L ="
                            + " k GROUP BY 1",
                    "SELECT k, count(t.$L), sum(t.v) FROM (VALUES ('x'), ('no')) o(k) LEFT JOIN $T"
                            + " t ON t.$L = k GROUP BY 1");
    private static final Map<String, List<String>> RULES =
            Map.of(
                    "L",
                    LABELS,
                    "V",
                    VALUES,
                    "C",
                    CONDITIONS,
                    "K",
                    KEYS,
                    "W",
                    List.of(
                            "PARTITION BY a, ab, c ORDER BY ts",
                            "PARTITION BY $L, $L ORDER BY ts"));
    private static final Pattern RULE = Pattern.compile("\\$([LVCKW])");

    private final Dice dice = new Dice();

    @Test
    void labelsGiveWhatTagsGive(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("label_pushdown_property")) {
            fill(session);
            for (int round = 0; round < Dice.rounds(40); round++) {
                var query = expand(QUERIES.get(round % QUERIES.size()));
                var expected =
                        run(session, "SET direct_scan = false; " + query.replace("$T", "plain"));
                assertThat(run(session, query.replace("$T", "metric")).rows())
                        .as("%s with %s", query, dice)
                        .containsExactlyInAnyOrderElementsOf(expected.rows());
            }
            assertThat(
                            run(
                                            session,
                                            "EXPLAIN SELECT a, sum(v) FROM metric WHERE c LIKE 'x%'"
                                                    + " GROUP BY a")
                                    .rows())
                    .anyMatch(row -> row.contains("groups by a with") && row.contains("(c LIKE"));
        }
    }

    @Test
    void piecesSendLabelsAsColumnsUnlessTheyWouldShow(CaseCluster cluster) throws Exception {
        var queries =
                """
                SELECT * FROM phy WHERE $ = 'x' OR v > 90
                SELECT $ FROM phy WHERE v > 90
                SELECT $ AS a, __labels FROM phy WHERE v > 90
                SELECT $ AS a, count(*) FROM phy GROUP BY __labels
                SELECT $ AS a, (SELECT count(*) WHERE $ = 'x') AS n FROM phy WHERE v > 90
                SELECT $ AS a, p::VARCHAR AS whole FROM phy p WHERE v > 90
                SELECT p.v, q.__labels FROM phy p JOIN phy q USING (ts) \
                WHERE json_extract_string(p.__labels, '/c') || p.v > 'x'
                SELECT a, __labels FROM metric JOIN phy USING (ts) WHERE metric.v > 90
                """;
        try (var session = cluster.open("label_columns")) {
            fill(session);
            for (String line : queries.lines().toList()) {
                String query = line.replace("$", "json_extract_string(__labels, '/a')");
                var answer = session.checkAgainstDuckDb(query, dice);
                assertThat(answer.error()).as(query).isEmpty();
                assertThat(answer.columns())
                        .isEqualTo(run(session, "SET direct_scan = false; " + query).columns());
            }
            var join = "EXPLAIN SELECT t.a, u.v FROM metric t JOIN metric u USING (c, ts)";
            assertThat(String.join("\n", run(session, join).rows()))
                    .contains("with the labels a, c")
                    .doesNotContain("json_extract_string");
        }
    }

    @Test
    void aLargeMetricIsReadInRangesThatHaveEachSeriesOnce(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("label_ranges")) {
            create(session);
            var insert =
                    "INSERT INTO metric (ts, v, a, c) SELECT %d, %d, 'é' || i, 'c' || i %% 2 FROM"
                            + " range(%s) r(i)";
            run(session, insert.formatted(1, 1, "70000"));
            run(session, "ADMIN flush_table('phy')");
            run(session, insert.formatted(2, 3, "0, 80000, 5"));
            run(session, "ADMIN flush_table('phy')");
            run(session, insert.formatted(2, 5, "0, 90000, 10"));
            assertThat(run(session, "SELECT c, count(*), sum(v) FROM metric GROUP BY c").rows())
                    .containsExactlyInAnyOrder(
                            "| c0 | 44000 | 80000.0 |", "| c1 | 43000 | 59000.0 |");
            var steps = "SELECT v - lag(v) OVER (PARTITION BY a ORDER BY ts) AS d FROM metric";
            assertThat(run(session, "SELECT count(*), sum(d) FROM (" + steps + ")").rows())
                    .containsExactly("| 87000 | 42000.0 |");
            assertThat(
                            run(
                                            session,
                                            "SELECT DISTINCT ON (c) c, v FROM metric ORDER BY c, ts"
                                                    + " DESC")
                                    .rows())
                    .containsExactly("| c0 | 5.0 |", "| c1 | 3.0 |");
            assertThat(
                            run(
                                            session,
                                            "SELECT sum(v) FROM metric WHERE a LIKE '_6999_' OR a ="
                                                    + " 'é0'")
                                    .rows())
                    .containsExactly("| 24.0 |");
        }
    }

    /// With the condition, the first rounds have no row.
    @Test
    void aGroupForEachSeriesOfALargeMetricIsSentInRounds(CaseCluster cluster) throws Exception {
        var answers =
                Map.of(
                        "SELECT a, max(v) AS v FROM metric GROUP BY a", "| 120000 | 119999.0 |",
                        "SELECT DISTINCT ON (a) v FROM metric ORDER BY a, ts DESC",
                                "| 120000 | 119999.0 |",
                        "SELECT a, max(v) AS v FROM metric WHERE v * v = 9999800001 GROUP BY a",
                                "| 1 | 99999.0 |");
        try (var session = cluster.open("label_rounds")) {
            create(session);
            run(
                    session,
                    "INSERT INTO metric (ts, v, a, c) SELECT 1, i, 'a' || i, 'c' FROM range(120000)"
                            + " r(i)");
            for (var step : List.of("SELECT 1", "ADMIN flush_table('phy')")) {
                run(session, step);
                for (var each : answers.entrySet()) {
                    var query = "SELECT count(*), max(v) FROM (" + each.getKey() + ")";
                    assertThat(run(session, query).rows())
                            .as(query)
                            .containsExactly(each.getValue());
                }
                assertThat(
                                run(session, "EXPLAIN ANALYZE SELECT count(DISTINCT a) FROM metric")
                                        .rows()
                                        .getFirst())
                        .contains("PUSHDOWN");
            }
        }
    }

    private static void create(CaseSession session) throws Exception {
        run(
                session,
                "CREATE TABLE phy (ts TIMESTAMP(3) TIME INDEX, v DOUBLE) ENGINE = metric WITH"
                        + " ('physical_metric_table' = '')");
        run(
                session,
                "CREATE TABLE metric "
                        + COLUMNS
                        + " ENGINE = metric WITH ('on_physical_table' = 'phy')");
    }

    private void fill(CaseSession session) throws Exception {
        create(session);
        run(session, "CREATE TABLE plain " + COLUMNS);
        var series = Stream.generate(() -> expand("$V, $V, $V")).limit(20).toList();
        for (int from = 0; from < 300; from += 100) {
            run(session, "ADMIN flush_table('phy')");
            var rows =
                    IntStream.range(from, from + 100)
                            .mapToObj(time ->
                                    "(%d, %d, %s)"
                                            .formatted(time, dice.below(100), dice.pick(series)))
                            .collect(Collectors.joining(", "));
            for (var table : List.of("metric", "plain")) {
                run(session, "INSERT INTO %s (ts, v, a, ab, c) VALUES %s".formatted(table, rows));
            }
        }
    }

    private String expand(String text) {
        return RULE.matcher(text)
                .replaceAll(rule ->
                        Matcher.quoteReplacement(
                                expand(dice.pick(RULES.getOrDefault(rule.group(1), List.of())))));
    }

    private static Answer run(CaseSession session, String sql) throws Exception {
        var answer = session.runOnce(sql);
        assertThat(answer.error()).as(sql).isEmpty();
        return answer;
    }

    /// Each day has a file and new series, so a range cannot keep the groups of all days.
    @Test
    void rangesFollowALargeMetricThroughAllItsFiles(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("label_chains")) {
            create(session);
            run(
                    session,
                    "INSERT INTO metric (ts, v, a, c) SELECT to_timestamp(d * 864000), d, 'a' || i,"
                            + " 'c' || d % 3 FROM range(66000) r(i), range(5) s(d)");
            run(session, "ADMIN flush_table('phy')");
            var answers =
                    Map.of(
                            "SELECT sum(v) AS v FROM metric GROUP BY a", "| 66000 | 660000.0 |",
                            "SELECT sum(v) AS v FROM metric GROUP BY a, c", "| 198000 | 660000.0 |",
                            "SELECT DISTINCT ON (a, c) v FROM metric ORDER BY a, c, ts DESC",
                                    "| 198000 | 594000.0 |");
            for (var each : answers.entrySet()) {
                var query = "SELECT count(*), sum(v) FROM (" + each.getKey() + ")";
                assertThat(run(session, query).rows()).as(query).containsExactly(each.getValue());
                assertThat(run(session, "EXPLAIN ANALYZE " + query).rows().getFirst())
                        .as(query)
                        .contains("| PUSHDOWN");
            }
        }
    }
}
