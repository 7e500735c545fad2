package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Stream;

/// Statements with very many groups by tags and buckets of time answer as DuckDB does, and the
/// datanodes send few rows for them.
@ExtendWith(CaseCluster.Shared.class)
class BucketPropertyTest {
    /// Takes a version and a condition. A device has two series, which never have one time. Every
    /// third sample comes a few seconds after the one before. The times begin before 1970.
    private static final String INSERT =
            """
            INSERT INTO t (dev, site, part, ts, v, n, msg)
            SELECT nullif('d' || d, 'd5'), 's' || d %% 3, r %% 2,
              TIMESTAMP '1969-12-31 20:00:00'
                + to_seconds(r * 70 - (r %% 3 = 0)::INT * 65 + d %% 7),
              (d * 31 + r * r + x) %% 1000 / 4.0, nullif((d + r + x) %% 5, 0),
              nullif('m' || r %% 9, 'm0')
            FROM range(80) a(d), range(720) b(r), (SELECT %d AS x) WHERE %s
            """;

    private static final List<String> BUCKETS =
            List.of(
                    "date_trunc('minute', ts)",
                    "date_bin('45 seconds', ts, TIMESTAMP '2020-01-01 00:00:07')",
                    "time_bucket(INTERVAL 1 MINUTE, ts)",
                    "floor(extract(epoch FROM ts) / 60) * 60");

    /// The datanodes send few rows for these. `@` is a bucket, and `$` the table with a condition.
    private static final List<String> SMALL =
            """
            @ m, count(DISTINCT dev) FROM $ GROUP BY m
            @, site, count(DISTINCT dev) FILTER (n > 2), sum(v), count(*) FROM $ GROUP BY ALL
            dev, count(DISTINCT @) FROM $ GROUP BY dev
            @, count(DISTINCT CASE WHEN v > 99 THEN dev END), count(DISTINCT dev) FROM $ GROUP BY 1
            dev, @ AS ts, avg(v) AS v, count(n), min(ts) FROM $ GROUP BY 1, 2 HAVING avg(v) > 248
            m, sum(a), sum(b), count(c) FROM (SELECT dev, @ m, max(v) - min(v) a, \
            sum(n) FILTER (v > 99) b, stddev(v) c FROM $ GROUP BY 1, 2) GROUP BY m
            dev, @, first_value(n), last_value(msg ORDER BY ts), arg_max(n, ts), \
            first(v ORDER BY ts DESC) c FROM $ GROUP BY ALL HAVING c < 2
            count(*) FROM (SELECT DISTINCT dev, @ FROM $)
            sum(a), count(b) FROM (SELECT mad(v) a, mad(n) FILTER (v > 99) b FROM $ GROUP BY dev, @)
            dev, @, median(n), quantile_disc(v, [0.2, 0.7]), approx_quantile(v, 0.5) \
            FILTER (n > 1) FROM $ GROUP BY 1, 2 \
            HAVING percentile_cont(0.9) WITHIN GROUP (ORDER BY v) > 245
            part, msg, sum(v) FROM (SELECT DISTINCT ON (dev, @) * FROM $ \
            ORDER BY dev, @, ts DESC) GROUP BY ALL
            sum(v) FROM (SELECT *, row_number() OVER (PARTITION BY @, dev ORDER BY ts) r FROM $) \
            WHERE r = 1 AND part = 1 AND ts > '1969-12-31T20:10:31Z'
            dev, sum(a), sum(b) FROM (SELECT dev, ts, lead(v) OVER w a, sum(n) OVER w b FROM $ \
            WINDOW w AS (PARTITION BY dev, date_trunc('hour', ts) ORDER BY ts)) \
            WHERE ts BETWEEN '1969-12-31T22:20:00Z' AND '1970-01-01T03:10:00Z' GROUP BY dev
            """
                    .lines()
                    .toList();

    /// These look alike, but need more than the scan's buckets, or other ones.
    private static final List<String> OTHERS =
            """
            @, count(DISTINCT dev), count(DISTINCT site) FROM $ GROUP BY 1
            @, count(DISTINCT dev) FROM $ GROUP BY ROLLUP (1)
            @, count(DISTINCT left(dev, 2)) FROM $ GROUP BY 1
            dev, @, grouping(dev) FROM $ GROUP BY 1, 2 HAVING max(v) < 1
            dev, @, sum(v) AS v FROM $ GROUP BY 1, 2 HAVING v > 480
            dev, minute(ts) FROM $ GROUP BY 1, 2 HAVING sum(v) > 2000
            sum(c * c) FROM (SELECT count(*) c FROM $ GROUP BY dev, ts)
            sum(abs(d)) FROM (SELECT max(v) - lag(max(v)) OVER (PARTITION BY dev ORDER BY @) d \
            FROM $ GROUP BY dev, @)
            count(*), sum(c) FROM range(99) a(i) LEFT JOIN (SELECT dev, @, count(*) c FROM $ \
            GROUP BY ALL) ON dev = 'd' || i AND c > 1
            sum(a), count(*) FROM (SELECT ts, max(v) RANGE '1m' a FROM $ ALIGN '1m' BY (dev))
            sum(a) FROM (SELECT count(*) OVER (PARTITION BY dev, ts::DATE) a FROM $)
            sum(a) FROM (SELECT count(*) OVER (PARTITION BY dev, date_trunc('week', ts)) a FROM $)
            sum(a) FROM (SELECT count(*) OVER (PARTITION BY site, @) a FROM $)
            """
                    .lines()
                    .toList();

    private final Dice dice = new Dice();

    @ParameterizedTest
    @CsvSource({"9, 0", "0, 1"})
    void answersAreDuckDbs(int digits, int half, CaseCluster cluster) throws Exception {
        try (var session = cluster.open("buckets_" + digits)) {
            session.execute(
                    """
                    CREATE TABLE t (dev STRING, site STRING, part INT, ts TIMESTAMP(%d) TIME INDEX,
                      v DOUBLE, n BIGINT, msg STRING, PRIMARY KEY (dev, site, part))
                    PARTITION ON COLUMNS (dev) (dev < 'd9', dev >= 'd9')
                    """
                            .formatted(digits));
            session.execute(INSERT.formatted(0, "r < 600") + "; ADMIN flush_table('t')");
            session.execute(INSERT.formatted(1, "r >= 600 OR r % 97 = 0"));
            session.execute("DELETE FROM t WHERE v = 7");
            var all = Stream.concat(SMALL.stream(), OTHERS.stream()).toList();
            for (int step = half; step < Dice.steps(all.size()); step += 2) {
                String query = sql(all.get(step % all.size()));
                if (step % all.size() < SMALL.size()) {
                    assertThat(session.rowsOfPieces(query))
                            .as("%s with %s", query, dice)
                            .isBetween(1L, 8_000L);
                }
                check(session, query);
            }
            // The series of a device come to lie in two regions.
            session.execute(
                    "ADMIN flush_table('t'); ALTER TABLE t SPLIT PARTITION (dev >= 'd9') INTO (dev"
                            + " >= 'd9' AND part < 1, dev >= 'd9' AND part >= 1)");
            check(session, sql(SMALL.get(half)));
        }
    }

    /// The list of the tag's values has more than `LastRowPiece.FEW` of them.
    @Test
    void manyValuesOfATagDoNotPreventBuckets(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("buckets_of_many")) {
            session.execute(
                    """
                    CREATE TABLE t (dev STRING PRIMARY KEY, ts TIMESTAMP(3) TIME INDEX, v DOUBLE);
                    INSERT INTO t SELECT 'd' || d, TIMESTAMP '2024-01-01' + to_seconds(r * 50),
                      (d * 31 + r * r) % 1000 FROM range(5000) a(d), range(60) b(r);
                    ADMIN flush_table('t')
                    """);
            String queries =
                    """
                    SELECT @ m, count(DISTINCT dev) FROM t WHERE upper(dev) <> 'D7' GROUP BY m
                    SELECT dev, @, median(v) FROM t WHERE upper(dev) <> 'D7' GROUP BY 1, 2 \
                    HAVING median(v) > 995
                    SELECT m, c / (SELECT sum(v) FROM (SELECT last_value(v ORDER BY ts) v FROM t \
                    GROUP BY dev)) FROM (SELECT @ m, count(DISTINCT dev) c FROM t GROUP BY m)
                    """;
            for (String query : queries.replace("@", BUCKETS.getFirst()).lines().toList()) {
                assertThat(session.rowsOfPieces(query)).as(query).isBetween(1L, 12_000L);
                check(session, query);
            }
        }
    }

    private String sql(String query) {
        String condition =
                dice.pick("true", "v <> 9", "upper(dev) <> 'D7'", "ts > '1969-12-31T20:03:20Z'");
        return "SELECT "
                + query.replace("@", dice.pick(BUCKETS)).replace("$", "t WHERE " + condition);
    }

    private void check(CaseSession session, String query) throws Exception {
        String zoned = "SET time_zone = '%s'; %s".formatted(dice.pick(Dice.ZONES), query);
        var expected = session.runOnce("SET direct_scan = false; " + zoned);
        assertThat(expected.error()).as(zoned).isEmpty();
        var answer = session.runOnce(zoned);
        assertThat(answer.types()).as(zoned).isEqualTo(expected.types());
        assertThat(answer.rows().stream().sorted().toList())
                .as("%s with %s", zoned, dice)
                .isEqualTo(expected.rows().stream().sorted().toList());
    }
}
