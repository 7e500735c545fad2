package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Among enough series for an index, conditions that leave a tag or a label only some ranges of
/// texts read few rows, and lose none.
@ExtendWith(CaseCluster.Shared.class)
class TagRangePropertyTest {
    /// In the order of their UTF-8, which is not that of their UTF-16.
    private static final List<String> BEGINNINGS = List.of("%", "d", "d_", "é", "\uFFFD", "😀");

    private static CaseSession session;
    private final Dice dice = new Dice();

    /// `made` has the rows. Some are in a file, and some in memory. A label is never empty.
    @BeforeAll
    static void fill(CaseCluster cluster) throws Exception {
        session = cluster.open("tag_ranges");
        session.execute(
                """
                CREATE VIEW made AS SELECT CASE i %% 5000 WHEN 0 THEN NULL WHEN 1 THEN ''
                  ELSE ['%s'][i %% 6 + 1] || i %% 36000 END AS k, nullif('s' || i %% 7, 's0') AS s,
                  epoch_ms(i) AS ts, i::DOUBLE AS v FROM range(40000) r(i);
                CREATE VIEW labelled AS SELECT * REPLACE (nullif(k, '') AS k) FROM made
                  WHERE v < 6000 OR v >= 38000;
                CREATE TABLE t (k STRING, s STRING, ts TIMESTAMP TIME INDEX, v DOUBLE,
                  PRIMARY KEY (s, k));
                CREATE TABLE phy (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric
                  WITH (physical_metric_table = '');
                CREATE TABLE metric (ts TIMESTAMP TIME INDEX, v DOUBLE, k STRING, s STRING,
                  PRIMARY KEY (k, s)) ENGINE = metric WITH (on_physical_table = 'phy');
                CREATE TABLE owners (k STRING PRIMARY KEY, since TIMESTAMP TIME INDEX, n INT);
                CREATE VIEW joined AS SELECT t.*, n FROM t LEFT JOIN owners USING (k);
                INSERT INTO owners SELECT k, 0, v FROM made WHERE v < 36000;
                INSERT INTO t SELECT * FROM made WHERE v < 39900;
                INSERT INTO metric (k, s, ts, v) SELECT * FROM labelled WHERE v < 39900;
                ADMIN flush_table('owners'); ADMIN flush_table('t'); ADMIN flush_table('phy');
                INSERT INTO t SELECT * FROM made WHERE v >= 39900;
                INSERT INTO metric (k, s, ts, v) SELECT * FROM labelled WHERE v >= 39900
                """
                        .formatted(String.join("', '", BEGINNINGS)));
    }

    @AfterAll
    static void close() throws Exception {
        session.close();
    }

    @Test
    void randomConditionsKeepTheirRows() throws Exception {
        for (int round = 0; round < Dice.rounds(60); round++) {
            String query =
                    dice.pick(
                                    "SELECT count(*), sum(v) FROM $T WHERE %s",
                                    "SELECT count(*), sum(v) FROM $T WHERE %s",
                                    "SELECT k, v FROM $T WHERE %s ORDER BY ts DESC LIMIT 9",
                                    "SELECT s, max(v) FROM $T WHERE %s GROUP BY s ORDER BY s")
                            .formatted(condition(2));
            boolean hasLabels = dice.below(3) == 0;
            var expected = session.runOnce(query.replace("$T", hasLabels ? "labelled" : "made"));

            assertThat(expected.error()).as(query).isEmpty();
            assertThat(session.runOnce(query.replace("$T", hasLabels ? "metric" : "t")).rows())
                    .as("%s, of labels: %s, with %s", query, hasLabels, dice)
                    .isEqualTo(expected.rows());
        }
    }

    private String condition(int depth) {
        if (depth > 0 && dice.below(3) > 0) {
            return dice.pick(
                            "($1 OR $2)",
                            "($1 OR $2)",
                            "($1 AND $2)",
                            "(NOT ($1))",
                            "(NOT (NOT ($1) AND NOT ($2)))",
                            "CASE WHEN $1 THEN $2 ELSE k < '%1' END")
                    .replace("$1", condition(depth - 1))
                    .replace("$2", condition(depth - 1));
        }
        String text = dice.below(9) == 0 ? "" : dice.pick(BEGINNINGS) + dice.below(400);
        return dice.pick(
                        "k BETWEEN '$k' AND '$k5'",
                        "(k > '$k' AND k < '$k7')",
                        "(NOT k < '$k1' AND '$k3' >= k)",
                        "k <= '%$n'",
                        "k > '😀99$n'",
                        "k = '$k'",
                        "k IS NULL",
                        "starts_with(k, '$k')",
                        "k LIKE '$k_'",
                        "left(k, $n) = '$k'",
                        "substr(k, 1, $n) IN ('$k', '$k1', 'd')",
                        "left(lower(k), $n) <> '$k'",
                        "left(k, $n) IS NULL",
                        "coalesce(k, '') = '$k'",
                        "coalesce(k, '$k') IN ('$k', 'd1')",
                        "coalesce(k, '') LIKE '$k%'",
                        "left(coalesce(k, ''), $n) = '$k'",
                        "coalesce(left(k, $n), 'x') = 'x'",
                        "list_contains(['$k', '$k1', '$k2'], k)",
                        list("k ~ '^(", "$k%d", "|", ")$'"),
                        list("k ~ '^(?:", "$k%d", "|", "|x)'"),
                        list("(", "k LIKE '$k%d%%'", " OR ", " OR k LIKE '_77')"),
                        list("(", "k = '$k%d' OR s = 'x'", " OR ", ")"),
                        "s < 's2'",
                        "v > 20000")
                .replace("$k", text)
                .replace("$n", String.valueOf(dice.below(6)));
    }

    /// More than a scan tries one after the other.
    private String list(String before, String form, String between, String behind) {
        return Stream.generate(() -> form.formatted(dice.below(300)))
                .limit(9 + dice.below(150))
                .collect(Collectors.joining(between, before, behind));
    }

    @Test
    void longListsReadFewRows() throws Exception {
        var values = IntStream.range(0, 200).mapToObj(i -> "d" + (18_001 + 90 * i)).toList();
        var conditions =
                List.of(
                        "k IN ('%s')".formatted(String.join("', '", values)),
                        "k ~ '^(%s)$'".formatted(String.join("|", values)),
                        "k LIKE '%s%%'"
                                .formatted(String.join("%' OR k LIKE '", values.subList(0, 130))));
        for (String condition : conditions) {
            assertThat(rowsRead("SELECT s, max(v + 1) FROM t WHERE " + condition + " GROUP BY s"))
                    .as(condition)
                    .isBetween(100L, 400L);
        }
    }

    @Test
    void usualConditionsReadFewRows() throws Exception {
        String conditions =
                """
                k BETWEEN 'd123' AND 'd124'
                k >= 'd123' AND k < 'd124'
                k <= '%1010'
                k = 'd7' OR k LIKE 'd123%'
                left(k, 4) = 'd123'
                substring(k FROM 1 FOR 4) = 'd123'
                coalesce(k, '') = 'd7'
                list_contains(['d1', 'd7'], k)
                """;
        for (String condition : conditions.lines().toList()) {
            for (String table : List.of("t", "metric", "joined")) {
                String query = "SELECT k, v FROM %s WHERE %s".formatted(table, condition);
                String reference = table.equals("metric") ? "labelled" : "made";

                assertThat(rowsRead(query)).as(query).isBetween(1L, 400L);
                assertThat(session.runOnce(query).rows())
                        .as(query)
                        .containsExactlyInAnyOrderElementsOf(
                                session.runOnce(query.replace("FROM " + table, "FROM " + reference))
                                        .rows());
            }
        }
    }

    private static long rowsRead(String query) throws Exception {
        return session.runOnce("EXPLAIN ANALYZE " + query).rows().stream()
                .skip(1)
                .mapToLong(row -> Long.parseLong(row.split("\\|", -1)[6].strip()))
                .sum();
    }
}
