package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.List;

/// A statement that DuckDB answers reads only the times that it needs, and gives the same rows as
/// over all of them. Its bounds stand beside views, or have subqueries.
@ExtendWith(CaseCluster.Shared.class)
class TimeRangePropertyTest {
    private static final int QUERIES = 60;

    /// No piece is cut off a recursive statement, so DuckDB gets the rows.
    private static final String WITH =
            """
            WITH RECURSIVE r(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM r WHERE i < 2),
            last AS (SELECT max(ts) AS x FROM t)
            """;

    private static final List<String> RELATIONS =
            List.of(
                    "t",
                    "v",
                    "m",
                    "(SELECT ts + INTERVAL '90 minutes' AS ts, host, n FROM v)",
                    "(SELECT * FROM t ORDER BY n LIMIT 50)",
                    "(SELECT ts, host, sum(n) OVER (ORDER BY n) AS n FROM t)");

    private static final List<String> BOUNDS =
            List.of(
                    "'2025-10-26 02:30:00'",
                    "(SELECT max(ts) FROM t) - INTERVAL '3 hours'",
                    "(SELECT min(ts) + INTERVAL '1 day' FROM v)",
                    "(SELECT max(ts)::date FROM t)",
                    "(SELECT ts FROM t WHERE n = 77)",
                    "(SELECT ts FROM t WHERE n < 0)",
                    "(SELECT min(ts) FROM t WHERE ts > (SELECT max(ts) FROM m WHERE n < 99))",
                    "(SELECT x FROM last) - INTERVAL '20 hours'",
                    "(SELECT min(ts) FROM t WHERE host = a.host) + INTERVAL '5 hours'",
                    "(SELECT TIMESTAMPTZ '2025-10-26T01:00:00Z')");

    private static final List<String> JOINS =
            List.of(
                    "",
                    "",
                    "JOIN v AS b ON a.n = b.n + 60",
                    "LEFT JOIN v AS b ON a.n = b.n + 60",
                    "RIGHT JOIN v AS b ON a.n = b.n + 60",
                    "FULL JOIN t AS b ON a.n = b.n + 60",
                    "ASOF JOIN v AS b ON a.host = b.host AND a.ts > b.ts + INTERVAL '4 hours'");

    /// Each leaves a part of the last two hours.
    private static final List<String> LAST_FILE =
            List.of(
                    "> '2025-10-27 00:30:00'",
                    "> (SELECT max(ts) FROM t) - INTERVAL '1 hour'",
                    "BETWEEN (SELECT x - INTERVAL '1 hour' FROM last) AND (SELECT x FROM last)");

    /// Columns of EXPLAIN ANALYZE.
    private static final int METHOD = 2;

    private static final int ROWS_READ = 5;

    private final Dice dice = new Dice();

    /// Has a row every ten minutes, around the night in which clocks go back in Berlin.
    private static void create(CaseSession session, String digits)
            throws IOException, InterruptedException {
        session.execute(
                """
                CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP(%s) TIME INDEX, n DOUBLE)
                PARTITION ON COLUMNS (host) (host < 'h2', host >= 'h2');
                CREATE TABLE p (ts TIMESTAMP TIME INDEX, n DOUBLE)
                ENGINE = metric WITH (physical_metric_table = '');
                CREATE TABLE m (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n DOUBLE)
                ENGINE = metric WITH (on_physical_table = 'p');
                CREATE VIEW v AS SELECT * FROM t WHERE n <> 5;
                INSERT INTO t SELECT 'h' || (i %% 4),
                make_timestamp_ns((1761350400 + i * 600) * 1000000000 + i), i FROM range(300) r(i);
                INSERT INTO m (host, ts, n) SELECT host, date_trunc('second', ts), n FROM t;
                ADMIN flush_table('t'); ADMIN flush_table('p')
                """
                        .formatted(digits));
    }

    private String condition(boolean hasJoin) {
        String time = hasJoin ? dice.pick("a.ts", "a.ts", "b.ts") : dice.pick("ts", "a.ts::date");
        String bound = dice.pick(BOUNDS);
        return switch (dice.below(5)) {
            case 0 -> "%s BETWEEN %s AND %s".formatted(time, bound, dice.pick(BOUNDS));
            case 1 -> "%s >= %s".formatted(bound, time);
            case 2 -> "(%s > %s OR a.n = 3)".formatted(time, bound);
            default -> "%s %s %s".formatted(time, dice.pick(">", ">=", "<", "=", "<>"), bound);
        };
    }

    private String query() {
        String join = dice.pick(JOINS);
        return "%s SELECT count(*), sum(a.n), min(a.ts), %s FROM r, %s AS a %s WHERE %s"
                .formatted(
                        WITH,
                        dice.pick("max(a.ts)", "(SELECT count(*) FROM v)"),
                        dice.pick(RELATIONS),
                        join,
                        condition(!join.isEmpty()));
    }

    @Test
    void rangesChangeNoAnswer(CaseCluster cluster) throws IOException, InterruptedException {
        try (var session = cluster.open("time_range_property")) {
            create(session, dice.pick("0", "3", "6", "9"));
            for (int round = 0; round < Dice.rounds(QUERIES); round++) {
                String zone = "SET time_zone = '%s'; ".formatted(dice.pick(Dice.ZONES));
                String query = query();

                var expected = session.runOnce(zone + "SET direct_scan = false; " + query);

                assertThat(expected.error()).as(query).isEmpty();
                assertThat(session.runOnce(zone + query))
                        .as("with %s: %s%s", dice, zone, query)
                        .isEqualTo(expected);
            }
        }
    }

    /// What the regions have read for DuckDB, and not for the pieces of a stage.
    private static long rowsRead(CaseSession session, String query)
            throws IOException, InterruptedException {
        return session.runOnce("EXPLAIN ANALYZE " + query).rows().stream()
                .skip(1)
                .map(row -> row.split(" \\| "))
                .filter(cells -> !cells[METHOD].equals("PUSHDOWN"))
                .mapToLong(cells -> Long.parseLong(cells[ROWS_READ]))
                .sum();
    }

    @Test
    void duckDbReadsOnlyTheTimesThatItNeeds(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("time_range_rows")) {
            create(session, "9");
            for (String table : List.of("t", "v", "m")) {
                String select = "%s SELECT sum(n) FROM r, %s WHERE ts ".formatted(WITH, table);
                for (String bound : LAST_FILE) {
                    assertThat(rowsRead(session, select + bound)).as(select + bound).isEqualTo(12);
                }
            }
        }
    }

    @Test
    void aStatementThatWritesKnowsItsBoundBeforeItsFirstRow(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("time_range_writes")) {
            create(session, "9");
            session.execute(
                    """
                    INSERT INTO t %s SELECT host, ts + INTERVAL '1 day' * i, n FROM r, t
                    WHERE ts > (SELECT max(ts) FROM t) - INTERVAL '25 minutes'
                    """
                            .formatted(WITH));

            assertThat(session.runOnce("SELECT count(*) FROM t").rows()).containsExactly("| 306 |");
        }
    }

    @Test
    void aBoundWithSeveralRowsIsAMistake(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("time_range_mistake")) {
            create(session, "3");
            String query = WITH + "SELECT count(*) FROM r, t WHERE ts > (SELECT ts FROM t)";

            assertThat(session.runOnce(query).error().orElseThrow()).contains("More than one row");
        }
    }
}
