package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// A random page of sorted rows is the one that DuckDB finds by sorting the whole table.
@ExtendWith(CaseCluster.Shared.class)
class PagePropertyTest {
    private static final int QUERIES = 20;
    private static final int ROWS = 50_000;

    private static final List<String> KEYS =
            List.of(
                    "host",
                    "upper(host)",
                    "ts",
                    "ts::date",
                    "d",
                    "d",
                    "-d",
                    "f",
                    "small",
                    "big",
                    "u",
                    "amount",
                    "msg",
                    "ok",
                    "seen",
                    "seen - ts",
                    "encode(msg)",
                    "ln(small + 1)",
                    "small::HUGEINT * big",
                    "d > 0");

    private static final String TABLE =
            """
            CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX, n BIGINT, d DOUBLE,
            f FLOAT, small INT, big BIGINT, u BIGINT UNSIGNED, amount DECIMAL(12, 3), msg STRING,
            ok BOOLEAN, seen TIMESTAMP(3))
            PARTITION ON COLUMNS (host) (host < 'h2', host >= 'h2')
            """;

    /// Each edge of a type has more rows than a search would sort.
    private static final String INSERT =
            """
            INSERT INTO t SELECT nullif('h' || (i % 5), 'h3'),
            make_timestamp_ns((i - 9000) * 4000000007), i,
            (['nan', 'inf', '-inf', '0.0', '-0.0', NULL]::DOUBLE[]
                || [exp(i % 700), i / 7.0, -1e-300 * i, 1e303 * i])[i * 7 % 10 + 1],
            nullif(i % 11, 3) * 0.1, nullif(i % 7, 2),
            CASE WHEN i % 2 = 0 THEN 9223372036854775807 - i % 9 ELSE -i * i END,
            18446744073709551615 - i % 13, (i % 9000 - 4000) / 3000.0,
            ['it''s', '', NULL, 'ä"\\' || i, repeat('x', 60) || i, '😀' || chr(10)][i % 6 + 1],
            nullif(i % 3, 2) = 1, make_timestamp(nullif(i % 8, 0) * 400000)
            FROM range(50000) AS r(i) WHERE
            """;

    private final Dice dice = new Dice();

    @Test
    void eachWayToAPageGivesItsRows(CaseCluster cluster) throws IOException, InterruptedException {
        var methods = new ArrayList<String>();
        try (var session = cluster.open("page_property")) {
            session.execute(TABLE);
            session.execute(INSERT + "i % 9 > 0");
            session.execute("ADMIN flush_table('t')");
            session.execute(INSERT + "i % 9 < 2");
            session.execute("DELETE FROM t WHERE n % 101 = 0");
            for (int round = 0; round < Dice.rounds(QUERIES); round++) {
                String zone = "SET time_zone = '%s'; ".formatted(dice.pick(Dice.ZONES));
                String query = query();

                var expected = session.runOnce(zone + "SET direct_scan = false; " + query);

                assertThat(expected.error()).as(query).isEmpty();
                assertThat(session.runOnce(zone + query))
                        .as("with %s: %s%s", dice, zone, query)
                        .isEqualTo(expected);
                String run = session.runOnce(zone + "EXPLAIN ANALYZE " + query).rows().getFirst();
                assertThat(run)
                        .as(query)
                        .doesNotContain("KEYSET is not possible", "STAGES is not possible");
                methods.add(run);
            }
        }
        for (String method : List.of("| KEYSET |", "| STAGES |")) {
            assertThat(methods)
                    .filteredOn(run -> run.contains(method))
                    .hasSizeGreaterThan(Dice.rounds(QUERIES) / 8);
        }
    }

    @Test
    void pagesByANegatedKeyAreRightBesideNan(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("page_nan")) {
            session.execute(TABLE + "; " + INSERT + "true");
            for (String page :
                    List.of(
                            "-d, ln(small + 1), n LIMIT 5 OFFSET 44000",
                            "-d, ln(small + 1), n LIMIT 5 OFFSET 39000",
                            "-d DESC, ln(small + 1), n LIMIT 5 OFFSET 17000")) {
                String query = "SELECT n FROM t ORDER BY " + page;
                assertThat(session.runOnce(query))
                        .as(query)
                        .isEqualTo(session.runOnce("SET direct_scan = false; " + query));
            }
        }
    }

    @Test
    void numberedPagesFitTogetherAlthoughKeysAreEqual(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("page_ties")) {
            session.execute(TABLE);
            session.execute(INSERT + "i < 600");
            var rows = new ArrayList<String>();
            for (int page = 0; page < 6; page++) {
                String query =
                        "SELECT n FROM (SELECT *, row_number() OVER (ORDER BY small) AS r FROM t)"
                                + " WHERE r > %1$d * 100 AND r <= %1$d * 100 + 100".formatted(page);
                rows.addAll(session.runOnce(query).rows());
            }
            assertThat(rows).hasSize(600).doesNotHaveDuplicates();
        }
    }

    private String order() {
        var keys = new ArrayList<String>();
        for (int i = dice.below(3); i >= 0; i--) {
            keys.add(
                    dice.pick(KEYS)
                            + dice.pick("", " DESC")
                            + dice.pick("", "", " NULLS FIRST", " NULLS LAST"));
        }
        return "ORDER BY %s, n".formatted(String.join(", ", keys));
    }

    private String query() {
        String rows =
                "FROM "
                        + dice.pick(
                                "t", "t AS a", "(SELECT * FROM t WHERE host IS DISTINCT FROM 'h1')")
                        + dice.pick("", "", " WHERE n % 20 > 0", " WHERE n::VARCHAR !~ '77'");
        String order = order();
        int offset = dice.below(6) == 0 ? dice.below(100) : 16_384 + dice.below(ROWS - 16_384);
        int count = 1 + dice.below(40);
        String limit =
                dice.pick("LIMIT %d OFFSET %d", "LIMIT '%d' OFFSET 1 * %d")
                        .formatted(count, offset);
        String page = "SELECT * %s %s %s".formatted(rows, order, limit);
        return switch (dice.below(10)) {
            case 0 -> "SELECT n %s %s LIMIT 9000 OFFSET %d".formatted(rows, order, offset);
            case 1 -> "SELECT n + 1 FROM (SELECT * %s %s) %s".formatted(rows, order, limit);
            case 2 -> "SELECT *, d::VARCHAR FROM (%s) ORDER BY n".formatted(page);
            case 3 ->
                    "WITH p AS (%s) SELECT p.*, t.n FROM p JOIN t USING (host, ts) ORDER BY t.n"
                            .formatted(page);
            case 4 ->
                    "SELECT n, count(*) OVER (), sum(small) OVER () %s %s %s"
                            .formatted(rows, order, limit);
            case 5 ->
                    ("WITH p AS (SELECT *, row_number() OVER (%s) AS r, count(d) OVER () %s)"
                                    + " SELECT * FROM p WHERE %d < r AND r <= %d + %d ORDER BY r")
                            .formatted(order, rows, offset, offset, count);
            case 6 ->
                    "SELECT row_number() OVER (%s), msg %s %s %s"
                            .formatted(order, rows, dice.pick(order, "ORDER BY 1"), limit);
            default -> page;
        };
    }
}
