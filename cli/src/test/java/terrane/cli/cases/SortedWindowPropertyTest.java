package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/// Windows with any keys and order, and the many small groups that become such windows, answer as
/// DuckDB does. The datanodes send few rows for them.
@ExtendWith(CaseCluster.Shared.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SortedWindowPropertyTest {
    /// Takes a table, its numbers of devices and times, a version and a condition. A device has two
    /// series, and these have some times in common.
    private static final String INSERT =
            """
            INSERT INTO %s (dev, site, part, ts, v, z, n, msg)
            SELECT nullif('d' || d, 'd5'), nullif('s' || (d + r %% 2) %% 3, 's0'), r %% 2,
              TIMESTAMP '1969-12-31 20:00:00' + to_seconds((r - (r %% 10 = 1)::INT) * 700 + d %% 7),
              nullif((d * 31 + r * r + x) %% 100, 7) / 4.0,
              ['nan', '-0.0', '0.0', '-inf', 'inf', '-1.5', '2', NULL][(r + d) %% 8 + 1]::DOUBLE,
              nullif((d + r * r // 3 + x) %% 5, 0) - 2,
              ['', 'b', 'B', 'é', '𝄞', 'ﬁ', NULL][(r * r + d) %% 7 + 1]
            FROM range(%d) a(d), range(%d) b(r), (SELECT %d AS x) WHERE %s
            """;

    private static final String STATE =
            "CASE WHEN v > 20 THEN '𝄞''s' WHEN v > 15 THEN 'ﬁ' WHEN n = 1 THEN NULL ELSE 'a' END";

    private static final List<String> KEYS =
            List.of(
                    "n",
                    "z",
                    "msg",
                    "site",
                    "part",
                    "v > 9",
                    "floor(v / 5)",
                    "hour(ts)",
                    "isodow(ts)",
                    "ts::DATE",
                    "date_trunc('hour', ts)",
                    "(ts - INTERVAL 6 HOUR)::DATE",
                    STATE);

    /// Rows with equal sort keys have one value of these.
    private static final List<String> OF_PEERS =
            """
            rank() OVER (@)
            dense_rank() OVER (@)
            percent_rank() OVER (@)
            cume_dist() OVER (@)
            sum(v) OVER (@)
            count(n) FILTER (v > 5) OVER (@ RANGE BETWEEN CURRENT ROW AND UNBOUNDED FOLLOWING)
            max(v) OVER (@ GROUPS BETWEEN 2 PRECEDING AND 1 PRECEDING)
            avg(n) OVER (@ GROUPS BETWEEN CURRENT ROW AND 1 FOLLOWING)
            median(v) OVER (@)
            count_if(n > 1) OVER (@ GROUPS CURRENT ROW)
            bool_and(v > 2) OVER (@ RANGE CURRENT ROW)
            count(DISTINCT z) OVER (@)
            count(DISTINCT msg) FILTER (v > 5) OVER (@ GROUPS BETWEEN 1 PRECEDING AND \
              UNBOUNDED FOLLOWING)
            """
                    .lines()
                    .toList();

    /// These need an order without ties.
    private static final List<String> OF_ROWS =
            """
            row_number() OVER (@)
            ntile(3) OVER (@)
            ntile(40) OVER (@)
            lag(v, 2, -1) OVER (@)
            (lead(msg) OVER (@) < 'b')
            lag(n IGNORE NULLS) OVER (@)
            nth_value(v, 3) OVER (@)
            nth_value(n, 2) OVER (@ ROWS BETWEEN UNBOUNDED PRECEDING AND UNBOUNDED FOLLOWING)
            last_value(n) OVER (@ ROWS BETWEEN 1 FOLLOWING AND 3 FOLLOWING)
            bool_or(n > 1) OVER (@ ROWS 2 PRECEDING)
            var_pop(v) OVER (@ ROWS 4 PRECEDING)
            (lag(%1$s) OVER (@) <> %1$s)
            (lead(%1$s) OVER (@) IN ('a', 'b'))
            corr(v, n) OVER (@ ROWS 5 PRECEDING)
            covar_samp(n, v) FILTER (part = 0) OVER (@)
            covar_pop(n, v) OVER (@ ROWS 1 PRECEDING)
            regr_slope(v, n) OVER (@ ROWS BETWEEN 2 PRECEDING AND 2 FOLLOWING)
            regr_intercept(v, n) OVER (@ ROWS 3 PRECEDING)
            regr_r2(v, n) OVER (@ ROWS 3 PRECEDING)
            count(DISTINCT n) OVER (@ ROWS 4 PRECEDING)
            count(DISTINCT site) FILTER (n > 0) OVER (@ ROWS BETWEEN 3 PRECEDING AND 2 FOLLOWING)
            """
                    .formatted(STATE)
                    .lines()
                    .toList();

    /// `#` is a decimal, and `@` a decimal or a time.
    private static final List<String> TYPED =
            List.of(
                    "sum(#)",
                    "sum(#) FILTER (v > 9)",
                    "avg(#)",
                    "min(@)",
                    "max(@)",
                    "lag(@)",
                    "last_value(@ IGNORE NULLS)",
                    "any_value(@)");

    /// Each has more than 32,768 groups of few rows in a region. `$` is the table with a condition.
    private static final List<String> SMALL_GROUPS =
            """
            SELECT dev, max(c), sum(a) FROM (SELECT dev, g, count(*) c, max(v) a FROM (SELECT *, \
              count_if(v < 22) OVER (PARTITION BY dev ORDER BY ts, part) g FROM $) GROUP BY 1, 2) \
              GROUP BY 1
            WITH a AS (SELECT *, lag(v) OVER (PARTITION BY dev ORDER BY ts, part) p FROM $), \
              b AS (SELECT *, sum((v <> p)::INT) OVER (PARTITION BY dev ORDER BY ts, part) g \
              FROM a), c AS (SELECT site, dev, g, min(ts) f, max(ts) l, count(msg) m FROM b \
              WHERE p IS DISTINCT FROM 0.25 GROUP BY ALL HAVING count(*) < 9) \
              SELECT site, l - f, sum(m) FROM c GROUP BY ALL
            SELECT c, count(*) FROM (SELECT count(*) c FROM $ GROUP BY dev, v, z, msg, hour(ts)) \
              GROUP BY 1
            SELECT a, b, sum(c), sum(d), sum(epoch(e)) FROM (SELECT min(msg) a, \
              max(%s) b, arg_max(n, v * 1e6 + epoch(ts) + part / 2) c, \
              count(msg) d, arg_min(ts, epoch(ts) + n) e \
              FROM $ GROUP BY dev, date_trunc('minute', ts)) GROUP BY ALL
            SELECT dev, count(DISTINCT epoch(ts) + v) FROM $ GROUP BY 1
            SELECT n, count(DISTINCT epoch(ts) + v) FILTER (z > 0), dev, sum(v) FROM $ GROUP BY ALL
            SELECT count(*), sum(v) FROM (SELECT DISTINCT dev, v, z, n, msg, hour(ts) FROM $)
            SELECT sum(v) FROM (SELECT DISTINCT ON (dev, date_trunc('minute', ts)) * FROM $ \
              ORDER BY dev, date_trunc('minute', ts), v DESC)
            SELECT r, sum(v) FROM (SELECT *, rank() OVER (PARTITION BY dev, \
              date_trunc('minute', ts) ORDER BY n) r FROM $) WHERE r <= 2 GROUP BY 1
            SELECT dev, sum(a * a) FROM (SELECT dev, date_trunc('minute', ts), sum(d) a FROM \
              (SELECT *, max(v) OVER (PARTITION BY dev ORDER BY ts) - v d FROM $) GROUP BY 1, 2) \
              GROUP BY 1
            """
                    .formatted(STATE)
                    .lines()
                    .toList();

    /// These look alike, but the scan cannot do all of them.
    private static final List<String> OTHERS =
            """
            SELECT count(*), sum(c * c) FROM (SELECT count(*) c FROM (SELECT *, \
              sum(v) OVER (PARTITION BY dev ORDER BY ts) + length(dev) * n g FROM $) GROUP BY g, z)
            SELECT sum(c * c) FROM (SELECT count(*) c FROM $ GROUP BY site, ts, v, z)
            SELECT sum(c) FROM (SELECT dev, ts, v, count(*) c FROM $ GROUP BY ROLLUP (1, 2, 3))
            SELECT count(*), sum(c) FROM range(99) a(i) LEFT JOIN (SELECT dev, ts, v, count(*) c \
              FROM $ GROUP BY ALL) ON dev = 'd' || i AND c > 1
            SELECT sum(abs(d)) FROM (SELECT v - lag(v) OVER (PARTITION BY dev ORDER BY ts, part) d \
              FROM (SELECT *, rank() OVER (PARTITION BY dev ORDER BY v) r FROM $) WHERE r % 3 = 0)
            SELECT sum(r) FROM (SELECT rank() OVER (PARTITION BY dev ORDER BY s) r FROM \
              (SELECT dev, sum(v) s FROM $ GROUP BY dev, ts, n))
            SELECT sum(r) FROM (SELECT rank() OVER (PARTITION BY dev ORDER BY msg COLLATE nocase) \
              r FROM $)
            SELECT sum(r) FROM (SELECT count(*) OVER (PARTITION BY dev ORDER BY v \
              RANGE 2 PRECEDING) r FROM $)
            """
                    .lines()
                    .toList();

    /// `d` is the difference of two times, and `s` a text that a `CASE` chooses.
    private static final List<String> COMPUTED_KEYS =
            """
            d, count(*) FROM $ GROUP BY 1
            dev, median(d), quantile_disc(d, 0.9) FROM $ GROUP BY 1
            median(ts - TIMESTAMP '1970-01-01 00:00:00.000001'), median(d) FILTER (n > 0) FROM $
            d FROM $ ORDER BY d DESC NULLS LAST LIMIT 3
            s, p, count(*) FROM $ WHERE s IS DISTINCT FROM p AND s <> 'a' GROUP BY ALL
            s, v FROM $ WHERE p IS NULL ORDER BY s, v LIMIT 40
            """
                    .lines()
                    .toList();

    /// Their aggregates read only the first rows of each group.
    private static final List<String> OF_FIRST_ROWS =
            """
            dev, (array_agg(v ORDER BY ts DESC, part))[1:3] FROM $ GROUP BY dev
            dev, site, (list(msg ORDER BY z, ts, part))[2], first(n ORDER BY z, ts, part) FROM $ \
              GROUP BY ALL HAVING (list(n ORDER BY z, ts, part))[4] > 0
            ts::DATE, last(ts ORDER BY n NULLS FIRST, ts) FROM $ GROUP BY 1
            upper(dev), max(v, 2) FROM $ GROUP BY ALL
            min(v + n, 4) FROM $
            """
                    .lines()
                    .toList();

    /// These need further rows.
    private static final List<String> OF_MORE_ROWS =
            """
            dev, (array_agg(ts ORDER BY ts))[-2], first(ts ORDER BY ts) FROM $ GROUP BY 1
            dev, (list(ts ORDER BY ts))[3:][9], (list(ts ORDER BY ts))[:2] FROM $ GROUP BY 1
            dev, (list(ts ORDER BY ts))[2], (list(ts ORDER BY ts DESC))[2] FROM $ GROUP BY 1
            dev, (array_agg(ts ORDER BY ts) FILTER (n = 2))[1:2] FROM $ GROUP BY 1
            dev, max(v, 3), count(*) FROM $ GROUP BY 1
            dev, max(v, 3) FROM $ AND hash(n) % 2 = 0 GROUP BY 1
            """
                    .lines()
                    .toList();

    private final Dice dice = new Dice();
    private CaseSession session;

    @BeforeAll
    void open(CaseCluster cluster) throws Exception {
        session = cluster.open("sorted_windows");
    }

    @AfterAll
    void close() throws Exception {
        session.close();
    }

    private void fill(String table, int digits, int devices, int times) throws Exception {
        session.execute(
                """
                CREATE TABLE %s (dev STRING, site STRING, part INT, ts TIMESTAMP(%d) TIME INDEX,
                  v DOUBLE, z DOUBLE, n BIGINT, msg STRING, PRIMARY KEY (dev, site, part))
                PARTITION ON COLUMNS (dev) (dev < 'd9', dev >= 'd9')
                """
                        .formatted(table, digits));
        session.execute(INSERT.formatted(table, devices, times, 0, "r % 50 < 45"));
        session.execute("ADMIN flush_table('%s')".formatted(table));
        session.execute(INSERT.formatted(table, devices, times, 1, "r % 50 >= 44"));
        session.execute("DELETE FROM %s WHERE v = 9".formatted(table));
    }

    @Test
    void windowsAreDuckDbs() throws Exception {
        fill("few", 9, 12, 300);
        int count = OF_PEERS.size() + OF_ROWS.size();
        for (int step = 0; step < Dice.steps(count); step++) {
            String windows =
                    "%s a, %s b".formatted(window(step % count), window(dice.below(count)));
            // The weights tell the rows apart.
            checkSmall(
                    """
                    SELECT dev, count(a), count(b), sum(isfinite(a::DOUBLE)::INT),
                      round(pi() + sum((a::DOUBLE + 0.01) * (epoch(ts) %% 13 + part + 20))
                        FILTER (isfinite(a::DOUBLE)), 3),
                      round(pi() + sum(b::DOUBLE * (epoch(ts) %% 11))
                        FILTER (isfinite(b::DOUBLE)), 3)
                    FROM (SELECT *, %s FROM few WHERE %s) WHERE %s GROUP BY dev
                    """
                            .formatted(
                                    windows,
                                    condition(),
                                    dice.pick("true", "part = 1", "ts > '1970-01-01T09:20:00Z'")),
                    100);
        }
    }

    @Test
    void distinctValuesOfFramesAreDuckDbs() throws Exception {
        fill("visits", 3, 12, 300);
        for (int step = 0; step < Dice.rounds(30); step++) {
            boolean isByRows = dice.below(2) == 0;
            int first = dice.below(12) - 9;
            String frame =
                    "ts%s BETWEEN %s AND %s"
                            .formatted(
                                    dice.pick("", " DESC") + (isByRows ? ", part ROWS" : " RANGE"),
                                    dice.below(6) == 0
                                            ? "UNBOUNDED PRECEDING"
                                            : bound(first, isByRows),
                                    dice.below(6) == 0
                                            ? "UNBOUNDED FOLLOWING"
                                            : bound(first + dice.below(9), isByRows));
            checkSmall(
                    """
                    SELECT dev, sum(a), sum(a * (epoch(ts)::BIGINT %% 13 + part + 20))
                    FROM (SELECT *, count(DISTINCT %s) %s OVER (PARTITION BY dev%s ORDER BY %s) a
                    FROM visits WHERE %s) GROUP BY dev
                    """
                            .formatted(
                                    dice.pick("n", "z", "msg", "site", "floor(v / 5)", "v > 9"),
                                    dice.pick("", "", "FILTER (v < 17)"),
                                    dice.pick("", "", ", n", ", ts::DATE"),
                                    frame,
                                    condition()),
                    100);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3, 9})
    void decimalsAndComputedTimesKeepTheirTypes(int digits) throws Exception {
        String table = "prices_" + digits;
        fill(table, digits, 12, 100);
        session.execute("ALTER TABLE %s ADD COLUMN p DECIMAL(9, 2)".formatted(table));
        session.execute(
                "INSERT INTO %1$s SELECT * REPLACE (v * n AS p) FROM %1$s WHERE part = 0"
                        .formatted(table));
        for (String call : TYPED) {
            String value =
                    call.contains("#")
                            ? dice.pick("p", "n * 0.5", "p * n + 0.001")
                            : dice.pick(
                                    "p * 1.5",
                                    "CASE WHEN v > 20 THEN ts END",
                                    "ts::DATE",
                                    "ts + INTERVAL 1 HOUR");
            checkSmall(
                    """
                    SELECT dev, ts, part, a FROM (SELECT *, %s OVER (PARTITION BY dev
                    ORDER BY ts%s, part ROWS 5 PRECEDING) a FROM %s) WHERE n = 1
                    """
                            .formatted(
                                    call.replaceAll("[#@]", value), dice.pick("", " DESC"), table),
                    400);
        }
    }

    /// The times of a series lie 700 s apart.
    private static String bound(int steps, boolean isByRows) {
        int count = Math.abs(steps);
        return (isByRows ? count + "" : "INTERVAL %d SECOND".formatted(700 * count))
                + (steps < 0 ? " PRECEDING" : " FOLLOWING");
    }

    private String window(int number) {
        boolean takesTies = number < OF_PEERS.size();
        var keys = dice.pick("", ", @", ", @", ", @, @");
        var order =
                takesTies
                        ? dice.pick("@#", "@#", "@#, @#", "ts#")
                        : dice.pick("@#, ts, part", "ts#, part", "@#, @#, part, ts#");
        var clause = new StringBuilder();
        for (char part : "PARTITION BY dev%s ORDER BY %s".formatted(keys, order).toCharArray()) {
            clause.append(
                    switch (part) {
                        case '@' -> dice.pick(KEYS);
                        case '#' -> dice.pick("", " DESC", " NULLS FIRST", " DESC NULLS LAST");
                        default -> String.valueOf(part);
                    });
        }
        return (takesTies ? OF_PEERS.get(number) : OF_ROWS.get(number - OF_PEERS.size()))
                .replace("@", clause);
    }

    private String condition() {
        return dice.pick("true", "v <> 8", "upper(dev) <> 'D7'", "ts > '1969-12-31T21:03:20Z'");
    }

    @Test
    void durationsAndChosenTextsAreKeys() throws Exception {
        fill("gaps", 6, 12, 300);
        String rows =
                """
                (SELECT *, ts - lag(ts, 150) OVER w d, lag(s) OVER w p
                FROM (SELECT *, %s s FROM gaps) WINDOW w AS (PARTITION BY dev ORDER BY ts, part))
                """
                        .formatted(STATE);
        for (String query : COMPUTED_KEYS) {
            checkSmall("SELECT " + query.replace("$", rows), 200);
        }
    }

    @Test
    void aggregatesOfFirstRowsGetOnlyThese() throws Exception {
        fill("firsts", 0, 12, 300);
        for (String query : OF_FIRST_ROWS) {
            checkSmall("SELECT " + query.replace("$", "firsts WHERE " + condition()), 400);
        }
        for (String query : OF_MORE_ROWS) {
            check("SELECT " + query.replace("$", "firsts WHERE " + condition()), "UTC");
        }
    }

    @Test
    void smallGroupsAreDuckDbs() throws Exception {
        fill("many", 3, 80, 720);
        for (int step = 0; step < Dice.steps(SMALL_GROUPS.size()); step++) {
            var query = SMALL_GROUPS.get(step % SMALL_GROUPS.size());
            checkSmall(query.replace("$", "many WHERE " + condition()), 2_000);
        }
        for (String query : OTHERS) {
            check(query.replace("$", "many WHERE " + condition()), "UTC");
        }
        // The series of a device come to lie in two regions.
        session.execute(
                """
                ADMIN flush_table('many'); ALTER TABLE many SPLIT PARTITION (dev >= 'd9')
                INTO (dev >= 'd9' AND part < 1, dev >= 'd9' AND part >= 1)
                """);
        check(dice.pick(SMALL_GROUPS).replace("$", "many"), "UTC");
        String ranks =
                "SELECT max(r) FROM (SELECT rank() OVER (PARTITION BY dev ORDER BY v) r"
                        + " FROM many WHERE ";
        checkSmall(ranks + "dev < 'd9' OR part = 0)", 10);
        check(ranks + "true)", "UTC");
        assertThat(session.runOnce("EXPLAIN ANALYZE " + ranks + "true)").rows().getFirst())
                .contains("may lie in several regions");
    }

    private void checkSmall(String query, long rowsMax) throws Exception {
        check(query, dice.pick(Dice.ZONES).getId());
        assertThat(session.rowsSent(query)).as("%s with %s", query, dice).isBetween(1L, rowsMax);
    }

    private void check(String query, String zone) throws Exception {
        String zoned = "SET time_zone = '%s'; %s".formatted(zone, query);
        var expected = session.runOnce("SET direct_scan = false; " + zoned);
        assertThat(expected.error()).as(zoned).isEmpty();
        var answer = session.runOnce(zoned);
        assertThat(answer.types()).as(zoned).isEqualTo(expected.types());
        assertThat(answer.rows().stream().sorted().toList())
                .as("%s with %s", zoned, dice)
                .isEqualTo(expected.rows().stream().sorted().toList());
    }
}
