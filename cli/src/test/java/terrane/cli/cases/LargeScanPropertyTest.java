package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Scans give what DuckDB gives where they skip row groups by their statistics, and where a
/// percentile takes several rounds.
@ExtendWith(CaseCluster.Shared.class)
class LargeScanPropertyTest {
    private static final String CREATE =
            "CREATE TABLE t (ts TIMESTAMP(3) TIME INDEX, h STRING PRIMARY KEY, d DOUBLE, f"
                    + " FLOAT, n BIGINT, u INT UNSIGNED, b BOOLEAN, s STRING)";

    /// The values change with the series, so that the row groups of a file differ.
    private static final String INSERT =
"""
INSERT INTO t (ts, h, d, f, n, u, b, s)
SELECT $time, 'h' || i // 50000,
  CASE WHEN i = 130000 THEN 'NaN'::DOUBLE WHEN i % 1000 = 1 THEN 0.0 ELSE ($x) / 1000 END,
  CASE WHEN i > 125000 THEN ($x) // 1000 / 2 END,
  CASE WHEN i % 90000 <> 89999 THEN ($x) // 1000 END,
  4294967295 - i * 14000, i > 250000,
  CASE WHEN i < 240000 THEN repeat(chr((120 + i // 2000)::INT), 1 + i % 2 * 99) END
FROM range($rows) r(i)
""";

    private static final Map<String, List<String>> RULES =
            Map.of(
                    "N",
                    List.of(
                            "d",
                            "d",
                            "f",
                            "n",
                            "n",
                            "u",
                            "added",
                            "(n + $K)",
                            "($K - d)",
                            "(d * $K)",
                            "abs(n)",
                            "abs(d - $K)",
                            "(n // 7)",
                            "(d / -3)",
                            "(n * n)",
                            "(d + n)"),
                    "K",
                    List.of(
                            "0",
                            "-100",
                            "-99",
                            "22",
                            "23",
                            "99.5",
                            "145",
                            "146",
                            "199",
                            "200",
                            "500",
                            "7",
                            "3000000000"),
                    "O",
                    List.of("<", "<=", "=", "<>", ">=", ">"),
                    "S",
                    List.of("'x'", "'é'", "''", "'ÿ'", "repeat('x', 100)", "repeat('ï', 100)"),
                    "C",
                    List.of(
                            "$N $O $K",
                            "$N $O $K",
                            "$N $O $K",
                            "$N $O $N",
                            "$N BETWEEN $K AND $K",
                            "$N IS NULL",
                            "$N IS NOT NULL",
                            "b",
                            "s $O $S",
                            "s IN ($S, $S)",
                            "s IS NULL",
                            "ts < 25000",
                            "NOT ($C)",
                            "($C OR $C)",
                            "$C AND $C"),
                    "F",
                    List.of("d", "f", "n", "u", "added"),
                    "D",
                    List.of("", "DESC", "NULLS FIRST", "DESC NULLS LAST"),
                    "P",
                    List.of(
                            "median($N)",
                            "quantile_disc(d, 0.99)",
                            "quantile_cont(d * 3, [0.001, 0.5, 0.9])",
                            "median(d) FILTER (WHERE $C)"),
                    "T",
                    List.of("ts >= 0", "ts < 1200004", "ts > 333333", "h = 'h1'", "h > 'h2'"),
                    "G",
                    List.of("h", "b", "n % 3", "length(s)", "date_bin('20 seconds', ts)"));

    private static final List<String> QUERIES =
            List.of(
                    "SELECT count(*), sum(n) FROM t WHERE $C",
                    "SELECT h, max($F), count($F) FROM t WHERE $F $O $K GROUP BY h ORDER BY h",
                    "SELECT min($F), max($F), count($F), count(s) FROM t",
                    "SELECT max($F) FROM t WHERE $C",
                    "SELECT h, ts, s FROM t WHERE $C ORDER BY $N $D, ts, h LIMIT 5",
                    "SELECT h, ts FROM t WHERE $C ORDER BY ts DESC, h LIMIT 5",
                    "SELECT s, count(*) FROM t WHERE $C GROUP BY s ORDER BY s",
                    "SELECT $G, $P, $P FROM t GROUP BY 1 ORDER BY 1",
                    "SELECT count(*) FROM t WHERE d > (SELECT median(d) FROM t WHERE $C)");

    /// Some long series and many short ones. No two rows have one time, and no interval is regular.
    private static final String INSERT_EVENTS =
"""
INSERT INTO t (ts, h, d, f, n, u, b, s)
SELECT i * 10 + (hash(i) % 9)::INT, 'h' || CASE WHEN i % 5 = 0 THEN i % 700 ELSE i % 3 END,
  CASE WHEN i % 97 > 0 THEN (hash(i, 1) % 30000)::INT / 100 - (i // 90000) * 100 END,
  i % 400 / 2, (hash(i, 2) % 250)::INT, i, i % 1000 < 3,
  CASE WHEN i % 3 = 2 THEN repeat('y', 90) || i ELSE ['x', 'é', '', NULL][1 + i % 4] END
FROM range($rows) r(i)
""";

    private static final List<String> QUERIES_OF_EVENTS =
            List.of(
                    "SELECT * FROM t WHERE $T ORDER BY ts $D LIMIT $limit",
                    "SELECT * FROM t WHERE $T AND $F $O $K ORDER BY ts $D LIMIT $limit",
                    "SELECT * FROM t WHERE $T AND s $O $S ORDER BY ts $D LIMIT $limit",
                    "SELECT ts AS e, $N, s FROM t WHERE $T AND $C ORDER BY ts DESC LIMIT $limit",
                    "SELECT DISTINCT ON (h) * FROM t WHERE $T AND $C ORDER BY h, ts DESC",
                    "SELECT h, ts FROM t WHERE $C QUALIFY rank() OVER (PARTITION BY h ORDER BY ts"
                            + " DESC) <= 3 ORDER BY ts",
                    "SELECT * FROM t WHERE ts BETWEEN 700000 AND 703000 ORDER BY ts",
                    "SELECT h, arg_max(s, ts), arg_min(d, ts) FROM t WHERE $T GROUP BY h ORDER BY"
                            + " h",
                    "SELECT n, min(d), max(d), count(s) FROM t WHERE $T AND $C GROUP BY n ORDER BY"
                            + " n");

    /// Their groups are many, and lie all over the rows.
    private static final List<String> QUERIES_BY_FIELDS =
            List.of(
                    "SELECT n, $P FROM t GROUP BY n ORDER BY n",
                    "SELECT f, date_bin('5 minutes', ts), $P FROM t GROUP BY 1, 2 ORDER BY 1, 2",
                    "SELECT DISTINCT ON (n) * FROM t WHERE $C ORDER BY n, $F $D, ts $D",
                    "SELECT n, b, ts, s FROM t WHERE $T QUALIFY row_number() OVER (PARTITION BY n,"
                            + " b ORDER BY $F $D, s $D, ts) <= 3 ORDER BY ts",
                    "SELECT count(*), sum(u) FROM (SELECT DISTINCT ON (s) u FROM t ORDER BY s, ts"
                            + " $D)");

    private static final Pattern RULE = Pattern.compile("\\$([A-Z])");

    private final Dice dice = new Dice();

    @Test
    void skippingAndRoundsChangeNoAnswer(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("large_scan_property")) {
            run(session, CREATE);
            insert(session, "i % 50000", "i - 100000", "300000");
            run(session, "ADMIN flush_table('t'); ALTER TABLE t ADD COLUMN added BIGINT DEFAULT 7");
            compare(session, QUERIES);
            // These hide the extremes of the first file.
            insert(session, "i % 50000", "7000", "0, 1500");
            insert(session, "i % 50000", "7000", "298000, 300000");
            run(session, "ADMIN flush_table('t')");
            insert(session, "i + 50000", "500000 - i", "0, 300000, 701");
            run(session, "DELETE FROM t WHERE h = 'h2' AND ts = 30000");
            compare(session, QUERIES);
        }
    }

    @Test
    void findsTheFirstAndNewestOfIrregularEvents(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("large_scan_events")) {
            run(session, CREATE);
            run(session, INSERT_EVENTS.replace("$rows", "140000"));
            run(session, "ADMIN flush_table('t'); ALTER TABLE t ADD COLUMN added BIGINT DEFAULT 7");
            compare(session, QUERIES_OF_EVENTS);
            run(session, INSERT_EVENTS.replace("$rows", "140000, 141000"));
            run(session, "DELETE FROM t WHERE h = 'h1' AND ts > 1398000");
            compare(session, QUERIES_OF_EVENTS);
            compare(session, QUERIES_BY_FIELDS);
        }
    }

    @Test
    void nothingIsMadeOfANearPercentile(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("percentile_rounds")) {
            run(
                    session,
                    "CREATE TABLE t (ts TIMESTAMP(3) TIME INDEX, d DOUBLE); INSERT INTO t SELECT i,"
                            + " i FROM range(50003) r(i)");
            var query = "SELECT CAST((median(d) - 25001) * 1000 AS TINYINT) FROM t";
            assertThat(run(session, query).rows()).containsExactly("| 0 |");
            assertThat(run(session, "EXPLAIN ANALYZE " + query).rows())
                    .hasSize(3)
                    .allMatch(row -> row.contains("| PUSHDOWN |"));
            for (var name :
                    List.of(
                            "__quantile_of_ranks('', 0.5)",
                            "__float_quantile_of_ranks('', 0.5)",
                            "__centered_quantile_of_ranks('', 0.5)",
                            "__discrete_quantile_of_ranks('', 0.5, '')")) {
                assertThat(session.runOnce("SELECT " + name).error())
                        .isEqualTo(
                                session.runOnce("SELECT getenv('x')")
                                        .error()
                                        .map(text ->
                                                text.replace(
                                                        "getenv",
                                                        name.substring(0, name.indexOf('(')))));
            }
        }
    }

    private static void insert(CaseSession session, String time, String value, String rows)
            throws Exception {
        run(session, INSERT.replace("$time", time).replace("$x", value).replace("$rows", rows));
    }

    private void compare(CaseSession session, List<String> queries) throws Exception {
        for (int round = 0; round < Math.max(queries.size(), Dice.rounds(45)); round++) {
            var query =
                    expand(queries.get(round % queries.size()))
                            .replace("$limit", dice.pick(List.of("1", "7", "100", "300", "1500")));
            var expected = rows(session, "SET direct_scan = false; " + query);
            assertThat(rows(session, query)).as("%s with %s", query, dice).isEqualTo(expected);
        }
    }

    /// Either zero may have a rank.
    private static List<String> rows(CaseSession session, String sql) throws Exception {
        return run(session, sql).rows().stream().map(row -> row.replace("-0.0 ", "0.0 ")).toList();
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
}
