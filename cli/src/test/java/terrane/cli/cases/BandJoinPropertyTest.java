package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/// A join by a distance of times has the same rows with buckets as without, and a subquery for the
/// nearest row as an ASOF join.
@ExtendWith(CaseCluster.Shared.class)
class BandJoinPropertyTest {
    private static final String NOTE = "has buckets as keys";

    private final Dice dice = new Dice();

    /// The times lie around 1970, and `seen` has nulls. `s` is on one datanode.
    private CaseSession open(CaseCluster cluster, String name) throws Exception {
        var session = cluster.open(name);
        session.execute(
                """
                CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP(9) TIME INDEX, n INT,
                  seen TIMESTAMP(3), day DATE)
                PARTITION ON COLUMNS (host) (host < 'h1', host >= 'h1');
                CREATE TABLE s (host STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX, n INT,
                  seen TIMESTAMP(3), day DATE)
                """);
        for (String table : List.of("t", "s")) {
            session.execute(
                    """
                    INSERT INTO %s SELECT 'h' || i %% 3,
                      make_timestamp_ns((i - 700) * 1000000000 + if(r %% 2 = 0, 0, r * 9001)),
                      r %% 10, make_timestamp(nullif(r %% 50, 0) * 7000000),
                      DATE '1970-01-01' + (i // 9)::INT
                    FROM (SELECT i, (hash(i + %d) %% 100000)::BIGINT AS r FROM range(1500) a(i))
                    """
                            .formatted(table, dice.below(999)));
        }
        return session;
    }

    @Test
    void randomJoinsAreDuckDbs(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "band_joins")) {
            for (int round = 0; round < Dice.rounds(50); round++) {
                String query =
                        "SET timezone = '%s'; SELECT count(*), sum(hash(q)) FROM (%s) q"
                                .formatted(dice.pick("UTC", "UTC", "Asia/Kathmandu"), join());
                assertThat(session.checkAgainstDuckDb(query, dice).error()).as(query).isEmpty();
            }
        }
    }

    private String join() {
        String on =
                band().replace("$", dice.pick("ts", "ts", "ts", "seen"))
                        + dice.pick("", " AND a.host = b.host", " AND a.host = b.host")
                        + dice.pick("", "", " AND b.n > 2", " AND a.n < b.n");
        String kind = dice.pick("", "LEFT", "RIGHT", "FULL", "SEMI", "ANTI");
        return dice.pick(
                        "SELECT * FROM %1$s a %4$s JOIN %2$s b ON %3$s",
                        "SELECT a.*, 1 AS one FROM %1$s a %4$s JOIN %2$s b ON %3$s WHERE a.n > 0",
                        "SELECT b.* EXCLUDE (n), a.ts AS other FROM %1$s a, %2$s b WHERE %3$s",
                        "SELECT * FROM %1$s a LEFT JOIN %2$s b USING (host) WHERE %3$s",
                        "SELECT b, a.n FROM %1$s a JOIN %2$s b ON %3$s",
                        "SELECT a.ts, sum(b.n) FROM %1$s a LEFT JOIN %2$s b ON %3$s GROUP BY 1",
                        "SELECT ts FROM %1$s a WHERE EXISTS (SELECT * FROM %2$s b WHERE %3$s)",
                        "SELECT ts FROM %1$s a WHERE NOT EXISTS (SELECT 1 FROM %2$s b WHERE %3$s)",
                        "SELECT ts, (SELECT count(*) FROM %2$s b WHERE %3$s) FROM %1$s a",
                        "SELECT a.ts, l.* FROM %1$s a, LATERAL (SELECT b.n FROM %2$s b WHERE %3$s"
                                + " ORDER BY b.ts LIMIT 2) l",
                        "WITH c AS (SELECT * FROM %2$s) SELECT a.n, b.ts FROM c a JOIN c b ON %3$s",
                        "SELECT a.ts, b.ts, c.ts FROM %1$s a JOIN %2$s b ON %3$s LEFT JOIN s c ON"
                                + " c.ts BETWEEN b.ts AND b.ts + INTERVAL 2 SECONDS")
                .formatted(relation(), relation(), on, kind);
    }

    private String relation() {
        return dice.pick("t", "s", "s", "(SELECT * FROM t WHERE n <> 4)");
    }

    private String band() {
        return dice.pick(
                        "b.$ BETWEEN a.ts - %1$s AND a.ts",
                        "a.ts BETWEEN b.$ + %1$s AND b.$ + INTERVAL 12 SECONDS",
                        "b.$ > a.ts AND b.$ <= a.ts + %1$s",
                        "b.$ >= a.ts AND b.$ - a.ts <= %1$s",
                        "a.ts - b.$ BETWEEN '0 seconds' AND '00:00:06'",
                        "abs(extract(epoch FROM a.ts - b.$)) <= %2$s",
                        "abs(epoch(a.ts) - epoch(b.$)) / 2 < %2$s",
                        "abs(date_diff('second', a.ts, b.$)) <= %2$s",
                        "date_diff('minute', a.ts, b.$) BETWEEN 1 AND 1",
                        "to_unixtime(b.$) - to_unixtime(a.ts) BETWEEN -1 AND %2$s",
                        "(epoch_ms(b.$) - epoch_ms(a.ts)) / -1000 BETWEEN 0 AND %2$s",
                        "b.$ >= date_trunc('minute', a.ts) AND b.$ < a.ts",
                        "b.$::TIMESTAMPTZ BETWEEN a.ts::TIMESTAMPTZ - %1$s AND a.ts::TIMESTAMPTZ",
                        "b.day BETWEEN a.day - INTERVAL 1 DAY AND a.day",
                        // These are no bands of times.
                        "b.day BETWEEN a.day - 1 AND a.day",
                        "b.day - a.day BETWEEN '0' AND '1'",
                        "b.n - a.n BETWEEN 9 AND 10")
                .formatted(
                        dice.pick("INTERVAL 3 SECONDS", "INTERVAL '9 s'", "INTERVAL '2500 ms'"),
                        dice.pick("0", "3", "4.5"));
    }

    @Test
    void nearestRowsOfSubqueriesAreDuckDbs(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "nearest_subqueries")) {
            int joined = 0;
            for (int round = 0; round < Dice.rounds(40); round++) {
                String query = "SELECT count(*), sum(hash(q)) FROM (%s) q".formatted(nearest());
                assertThat(session.checkAgainstDuckDb(query, dice).error()).as(query).isEmpty();
                var analysis = session.runOnce("EXPLAIN ANALYZE " + query).rows().getFirst();
                joined += analysis.contains("has become an ASOF join") ? 1 : 0;
            }
            assertThat(joined).isGreaterThan(Dice.rounds(40) / 3);
        }
    }

    private String nearest() {
        String sign = dice.pick("<", "<=", ">", ">=");
        String rows =
                "FROM %s b WHERE %s %s %s%s%s"
                        .formatted(
                                relation(),
                                dice.pick("b.ts", "ts"),
                                sign,
                                dice.pick("a.ts", "a.ts", "a.seen", "a.ts + INTERVAL 3 SECONDS"),
                                dice.pick(
                                        "",
                                        " AND a.host = b.host",
                                        " AND host = a.host AND n = a.n"),
                                dice.pick("", " AND b.n > 2", " AND reverse(b.n::STRING) > '2'"));
        String first =
                "%s ORDER BY ts %s LIMIT %s"
                        .formatted(
                                rows,
                                sign.startsWith("<") == (dice.below(8) > 0) ? "DESC" : "ASC",
                                dice.pick("1", "1", "1", "1", "1 OFFSET 1"));
        String scalar =
                dice.below(2) == 0
                        ? "(SELECT %s %s)"
                                .formatted(
                                        dice.pick("b.n", "seen", "n - a.n", "coalesce(n, 7)", "1"),
                                        first)
                        : "(SELECT %s %s)"
                                .formatted(
                                        dice.pick(
                                                "max(ts)",
                                                "min(b.ts)",
                                                "count(*)",
                                                "count(seen)",
                                                "sum(n) - a.n",
                                                "max(n) + count(*)",
                                                "count(DISTINCT n)"),
                                        rows);
        return dice.pick(
                        "SELECT *, %2$s FROM %1$s a WHERE n > 0",
                        "SELECT a.ts, %2$s AS x, %2$s AS y FROM %1$s a WHERE n > 0",
                        "SELECT host, count(%2$s) FROM %1$s a WHERE n > 0 GROUP BY 1",
                        "SELECT ts FROM %1$s a WHERE n > 0 AND hash(%2$s) %% 2 = 0",
                        "SELECT * FROM %1$s a, LATERAL (SELECT n AS m, seen %3$s) l WHERE n > 0",
                        "SELECT a.ts, l.* FROM %1$s a LEFT JOIN LATERAL (SELECT * %3$s) l ON true"
                                + " WHERE a.n > 0")
                .formatted(relation(), scalar, first);
    }

    @Test
    void usualFormsGetBuckets(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "band_forms")) {
            for (String band :
                    List.of(
                            "b.ts BETWEEN a.ts - INTERVAL '500 milliseconds' AND a.ts",
                            "b.ts > a.ts AND b.ts - a.ts <= '5 seconds'",
                            "abs(extract(epoch FROM a.ts - b.ts)) / 60 < 0.1",
                            "abs(date_diff('second', a.ts, b.ts)) <= 5")) {
                for (String form :
                        List.of(
                                "SELECT a.ts, b.ts FROM t a LEFT JOIN t b ON b.n > 0 AND %s",
                                "SELECT ts FROM t a WHERE NOT EXISTS (FROM t b WHERE n > 0 AND %s)",
                                "SELECT (SELECT max(n) FROM t b WHERE n > 0 AND %s) FROM t a")) {
                    String query = form.formatted(band);
                    assertThat(session.runOnce("EXPLAIN ANALYZE " + query).rows().getFirst())
                            .as(query)
                            .contains(NOTE);
                }
            }
        }
    }
}
