package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;

/// A random statement with a LIMIT by time gives the same rows in intervals as at once.
@ExtendWith(CaseCluster.Shared.class)
class IntervalPropertyTest {
    private static final int QUERIES = 40;
    private static final int ROWS = 60_000;

    /// Hours before clocks go back in Berlin, and before 1970.
    private static final List<Long> BEGINS = List.of(1_761_429_600L, -7_000L);

    private static final List<String> KEYS =
            List.of(
                    "ts",
                    "ts",
                    "date_trunc('minute', ts)",
                    "date_trunc('hour', ts)",
                    "date_bin('7 seconds', ts)",
                    "ts::date",
                    "ts + INTERVAL '90 minutes'",
                    "epoch_ms(ts)",
                    "extract(epoch FROM ts)");

    private final Dice dice = new Dice();

    @Test
    void intervalsChangeNoAnswer(CaseCluster cluster) throws IOException, InterruptedException {
        int inIntervals = 0;
        int divided = 0;
        try (var session = cluster.open("interval_property")) {
            for (int table = 0; table < BEGINS.size(); table++) {
                create(session, table);
            }
            for (int round = 0; round < Dice.rounds(QUERIES); round++) {
                String zone = "SET time_zone = '%s'; ".formatted(dice.pick(Dice.ZONES));
                String query = query("t" + dice.below(BEGINS.size()));

                var expected = session.runOnce(zone + "SET direct_scan = false; " + query);
                var answer = session.runOnce(zone + query);

                assertThat(expected.error()).as(query).isEmpty();
                assertThat(answer).as("with %s: %s%s", dice, zone, query).isEqualTo(expected);
                var requests = session.runOnce(zone + "EXPLAIN ANALYZE " + query).rows();
                inIntervals += requests.getFirst().contains("| INTERVALS |") ? 1 : 0;
                divided +=
                        requests.stream().filter(row -> row.contains("| ROWS |")).count() > 2
                                ? 1
                                : 0;
            }
        }
        assertThat(inIntervals).isGreaterThan(Dice.rounds(QUERIES) / 2);
        assertThat(divided).isGreaterThan(Dice.rounds(QUERIES) / 4);
    }

    @Test
    void intervalsKeysetsAndStagesFollowSplitsAndMerges(CaseCluster cluster) throws Exception {
        String query =
                """
                (SELECT n FROM t0 WHERE n::VARCHAR ~ '777$' ORDER BY ts, n LIMIT 99 OFFSET 9)
                UNION ALL (SELECT n FROM t0 ORDER BY host, n LIMIT 2 OFFSET 25000)
                UNION ALL SELECT count(*) FROM t0 ORDER BY n
                """;
        String halves = "(host < 'h1', host >= 'h1' AND host < 'h2')";
        try (var session = cluster.open("interval_splits");
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            create(session, 0);
            var expected = session.runOnce("SET direct_scan = false; " + query);
            var changes =
                    threads.submit(() -> {
                        for (int round = 0; round < 3; round++) {
                            session.execute(
                                    "ALTER TABLE t0 SPLIT PARTITION (host < 'h2') INTO " + halves);
                            session.execute("ALTER TABLE t0 MERGE PARTITION " + halves);
                        }
                        return true;
                    });
            do {
                assertThat(session.runOnce("SET query_timeout = '20s'; " + query))
                        .isEqualTo(expected);
            } while (!changes.isDone());
            assertThat(changes.get()).isTrue();
            assertThat(expected.rows()).hasSize(54);
        }
    }

    /// Rows lie densely at both ends, so that the first intervals are short.
    private void create(CaseSession session, int number) throws IOException, InterruptedException {
        session.execute(
                """
                CREATE TABLE t%d (host STRING PRIMARY KEY, ts TIMESTAMP(%s) TIME INDEX, n BIGINT)
                PARTITION ON COLUMNS (host) (host < 'h2', host >= 'h2')
                WITH (append_mode = 'true')
                """
                        .formatted(number, dice.pick("0", "3", "6", "9")));
        String insert =
                """
                INSERT INTO t%1$d SELECT 'h' || (i %% 4), make_timestamp(%2$d * 1000000::BIGINT
                + i * 1000 + (least(greatest(i, 10000), 50000) - 10000) * 9000000), i
                FROM range(%3$d) AS r(i) WHERE %4$s
                """;
        session.execute(insert.formatted(number, BEGINS.get(number), ROWS, "i % 3 > 0"));
        session.execute("ADMIN flush_table('t%d')".formatted(number));
        session.execute(insert.formatted(number, BEGINS.get(number), ROWS, "i % 3 = 0"));
    }

    private String query(String table) {
        String key = dice.pick(KEYS);
        String from = dice.pick(table, "(SELECT * FROM %s WHERE n > 9)".formatted(table), "w");
        String rows =
                "FROM %s WHERE %s"
                        .formatted(
                                from,
                                dice.pick(
                                        "n::VARCHAR ~ '777$'",
                                        "n::VARCHAR ~ '^2' AND host <> 'h1'",
                                        "reverse(n::VARCHAR) < '5'"));
        String order = "ORDER BY %s %s".formatted(dice.pick("k", "1"), dice.pick("ASC", "DESC"));
        String limit = "LIMIT %d OFFSET %d".formatted(1 + dice.below(200), dice.below(3) * 20);
        String select =
                switch (dice.below(4)) {
                    case 0 ->
                            ("SELECT %s AS k, host, sum(n * 2) %s GROUP BY ALL"
                                            + " HAVING count(*) <> 2 %s, host %s")
                                    .formatted(key, rows, order, limit);
                    case 1 -> "SELECT DISTINCT %s AS k %s %s %s".formatted(key, rows, order, limit);
                    case 2 ->
                            "SELECT %s AS k, n %s %s, n LIMIT 50 OFFSET %d"
                                    .formatted(key, rows, order, dice.below(ROWS / 2));
                    default -> "SELECT %s AS k, * %s %s, n %s".formatted(key, rows, order, limit);
                };
        var whole =
                from.equals("w")
                        ? "WITH w AS (SELECT * FROM %s) %s".formatted(table, select)
                        : select;
        return dice.below(4) > 0
                ? whole
                : "SELECT *, 1 FROM (%s) AS wrapped LIMIT %d".formatted(whole, dice.below(150));
    }
}
