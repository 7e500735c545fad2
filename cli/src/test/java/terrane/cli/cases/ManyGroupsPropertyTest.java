package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/// Statements about each of more devices than a thread has room for answer as DuckDB does, and stay
/// in the scans.
@ExtendWith(CaseCluster.Shared.class)
class ManyGroupsPropertyTest {
    /// Takes a version and a condition. The device does not lead the key, and every tenth has two
    /// series. The times begin before 1970.
    private static final String INSERT =
            """
            INSERT INTO t (site, dev, ts, v, n, msg)
            SELECT 's' || (d + (d %% 10 = 0 AND r %% 2 = 0)::INT) %% 7, nullif('d' || d, 'd5'),
              TIMESTAMP '1969-12-31 23:30:00' + to_seconds(r * 60 + d %% 7),
              (d * 31 + r * r * 7 + x) %% 10007 / 4.0, nullif((d + r * r + x) %% 50, 0),
              nullif('m' || r %% 9, 'm0')
            FROM range(18000) a(d), range(40) b(r), (SELECT %d AS x) WHERE %s
            """;

    /// `$` is the table with a condition.
    private static final List<String> QUERIES =
            """
            count(*), sum(m), sum(q[1]), sum(a) FROM (SELECT dev, median(v) m, \
            quantile_disc(v, [0.1, 0.9]) q, max(n) a FROM $ GROUP BY dev)
            dev, mad(v) m, mad(n) FILTER (v > 999), count(*) FROM $ GROUP BY dev \
            ORDER BY m DESC, dev LIMIT 9
            count(*), sum(v) FROM (FROM $) JOIN (SELECT dev, quantile_cont(v, 0.75) p FROM t \
            GROUP BY dev) USING (dev) WHERE v > p
            count(*), sum(v) FROM (SELECT dev, median(v) p FROM t GROUP BY dev) JOIN (FROM $) \
            USING (dev) WHERE v < p
            count(*), sum(n) FROM (FROM $) a \
            WHERE v = (SELECT max(v) FROM t b WHERE b.dev = a.dev)
            count(*), sum(v), count(msg) FROM (SELECT *, row_number() OVER (PARTITION BY dev \
            ORDER BY ts DESC) r FROM $) WHERE r <= 6
            count(*), sum(n), max(msg) FROM (SELECT *, rank() OVER (PARTITION BY dev \
            ORDER BY v) r FROM $) WHERE r <= 3
            count(*), sum(v) FROM (SELECT v, mad(v) OVER (PARTITION BY dev) m, \
            median(v) OVER (PARTITION BY dev) c FROM $) WHERE abs(v - c) > 2 * m
            count(*), sum(d) FROM (SELECT v - lag(v) OVER (PARTITION BY dev ORDER BY ts) d \
            FROM $) WHERE d > 99
            """
                    .lines()
                    .toList();

    private final Dice dice = new Dice();

    @Test
    void answersAreDuckDbs(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("many_groups")) {
            session.execute(
                    """
                    CREATE TABLE t (site STRING, dev STRING, ts TIMESTAMP(9) TIME INDEX, v DOUBLE,
                      n BIGINT, msg STRING, PRIMARY KEY (site, dev))
                    """);
            session.execute(INSERT.formatted(0, "r < 36 AND d < 17000"));
            session.execute("ADMIN flush_table('t')");
            session.execute(INSERT.formatted(1, "r >= 36 OR d >= 17000 OR d % 97 = 0"));
            session.execute("DELETE FROM t WHERE v = 7");
            for (int step = 0; step < Dice.steps(QUERIES.size()); step++) {
                String query = sql(QUERIES.get(step % QUERIES.size()));
                assertThat(session.rowsSent(query))
                        .as("%s with %s", query, dice)
                        .isBetween(1L, 130_000L);
                check(session, query);
            }
            // The series of some devices come to lie in two regions.
            session.execute(
                    "ADMIN flush_table('t'); ALTER TABLE t PARTITION ON COLUMNS (site) (site <"
                            + " 's6', site >= 's6')");
            check(session, sql(dice.pick(QUERIES.subList(0, 4))));
        }
    }

    @Test
    void largeResultsOfPiecesAreSentIfTheirTableIsFarLarger(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("many_rows")) {
            session.execute(
                    """
                    CREATE TABLE t (dev STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n BIGINT,
                      a STRING, b STRING);
                    INSERT INTO t SELECT 'd' || i // 54000, i % 54000, i, 'a', 'b'
                    FROM range(5400000) r(i);
                    ADMIN flush_table('t')
                    """);
            String rows = "SELECT len(list(n)) FROM t WHERE n %% %d = 0";
            assertThat(session.rowsSent(rows.formatted(20))).isEqualTo(270_000);
            assertThat(session.rowsSent(rows.formatted(10))).isEqualTo(-1);
            check(session, rows.formatted(20));

            // Texts leave a thread room for about 30,000 groups.
            String groups =
                    "SELECT count(*), sum(s * s) FROM (SELECT sum(n) s FROM t"
                            + " GROUP BY n // 60, a, b)";
            assertThat(session.rowsSent(groups)).isEqualTo(90_000);
            check(session, groups);
        }
    }

    private String sql(String query) {
        String condition =
                dice.pick("true", "v <> 9", "upper(dev) <> 'D7'", "ts > '1969-12-31T23:31:20Z'");
        return "SELECT " + query.replace("$", "t WHERE " + condition);
    }

    private void check(CaseSession session, String query) throws Exception {
        var expected = session.runOnce("SET direct_scan = false; " + query);
        assertThat(expected.error()).as(query).isEmpty();
        var answer = session.runOnce(query);
        assertThat(answer.types()).as(query).isEqualTo(expected.types());
        assertThat(answer.rows()).as("%s with %s", query, dice).isEqualTo(expected.rows());
    }
}
