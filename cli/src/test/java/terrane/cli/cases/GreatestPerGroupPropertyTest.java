package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// The scans find the rows that have no later or greater one, and the answers are DuckDB's.
@ExtendWith(CaseCluster.Shared.class)
class GreatestPerGroupPropertyTest {
    private static CaseSession session;

    private final Dice dice = new Dice();

    @BeforeAll
    static void fill(CaseCluster cluster) throws Exception {
        session = DeviceTables.open(cluster, "greatest_per_group");
        session.execute(
                """
                CREATE TABLE other (ts TIMESTAMP TIME INDEX, v DOUBLE, dev STRING PRIMARY KEY)
                  ENGINE = metric WITH ('on_physical_table' = 'phy');
                INSERT INTO other (ts, v, dev) SELECT ts, n, dev FROM t WHERE n > 1;
                CREATE VIEW newest AS SELECT * FROM t a
                  WHERE NOT EXISTS (SELECT 1 FROM t WHERE dev = a.dev AND ts > a.ts)
                """);
    }

    @AfterAll
    static void close() throws Exception {
        session.close();
    }

    /// The device without a name has no rivals.
    @Test
    void fewRowsAreSent() throws Exception {
        var queries =
                """
                SELECT * FROM newest
                SELECT * FROM t a WHERE (SELECT count(*) FROM t WHERE dev = a.dev AND ts > a.ts) < 3
                SELECT * FROM t a ANTI JOIN t b ON b.dev = a.dev \
                AND (b.v > a.v OR (b.v = a.v AND b.ts > a.ts))
                SELECT owner, sum(v) FROM newest JOIN d USING (dev) WHERE v > 3 GROUP BY 1
                SELECT a.* FROM metric a LEFT JOIN metric b ON a.dev = b.dev AND a.ts < b.ts \
                WHERE b.ts IS NULL
                SELECT * FROM named a WHERE n > 1 AND NOT EXISTS \
                (SELECT * FROM named b WHERE b.n > 1 AND b.dev = a.dev AND b.v < a.v)
                """;
        for (String query : queries.lines().toList()) {
            assertThat(session.rowsSent(query)).as(query).isBetween(1L, 2L * DeviceTables.READINGS);
            assertThat(session.checkAgainstDuckDb(query, dice).error()).as(query).isEmpty();
        }
    }

    @Test
    void randomStatementsAreDuckDbs() throws Exception {
        for (int round = 0; round < Dice.rounds(60); round++) {
            String own = dice.pick("t", "named", "metric", "(SELECT dev, ts, n AS v FROM t)");
            String rivals = dice.pick(own, own, own, own, "t", "other");
            String shared = dice.pick("true", "$.v < 20", "$.ts < '1970-01-01'", "$.dev > 'd2'");
            String pairs =
                    String.join(
                            " AND ",
                            dice.pick(
                                    "b.dev = a.dev",
                                    "a.dev = b.dev",
                                    "true",
                                    "hour(b.ts) = hour(a.ts)",
                                    "b.v = a.v",
                                    "b.dev <> a.dev"),
                            dice.pick(
                                    "b.ts > a.ts",
                                    "a.ts > b.ts",
                                    "b.v > a.v",
                                    "a.v < b.v",
                                    "-b.v > -a.v",
                                    "b.v >= a.v",
                                    "(b.v > a.v OR (b.v = a.v AND b.ts < a.ts))",
                                    "(b.ts < a.ts OR (b.ts = a.ts AND b.v > a.v))",
                                    "(b.v, b.ts) > (a.v, a.ts)",
                                    "b.v > a.v + 1"),
                            dice.pick(shared, shared, "true").replace("$", "b"));
            String kept =
                    dice.pick(shared, shared, "true").replace("$", "a")
                            + dice.pick(
                                    "",
                                    " AND a.v > 9",
                                    " AND a.ts < '1970-01-01 01:00'",
                                    " AND a.dev = 'd7'");
            String rest =
                    dice.pick(
                            "WHERE %3$s AND NOT EXISTS (SELECT 1 FROM %1$s b WHERE %2$s)",
                            "WHERE %3$s AND (SELECT count(*) FROM %1$s b WHERE %2$s) "
                                    + dice.pick("< 3", "<= 1", "= 0", "< 0", "= 1"),
                            "ANTI JOIN %1$s b ON %2$s WHERE %3$s",
                            "LEFT JOIN %1$s b ON %2$s WHERE %3$s AND "
                                    + dice.pick("b.ts", "b.dev", "b.v")
                                    + " IS NULL");
            String query =
                    "SELECT %s FROM %s a %s"
                            .formatted(
                                    dice.pick("*", "a.dev, a.ts", "count(*), sum(a.v)"),
                                    dice.pick("", "", "teams CROSS JOIN ") + own,
                                    rest.formatted(rivals, pairs, kept));
            assertThat(session.checkAgainstDuckDb(query, dice).error()).as(query).isEmpty();
        }
    }
}
