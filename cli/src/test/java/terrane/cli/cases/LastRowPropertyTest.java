package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.stream.Stream;

/// While thousands of devices are written, deleted, flushed and merged at random, the queries of
/// their last rows answer as DuckDB does.
@ExtendWith(CaseCluster.Shared.class)
class LastRowPropertyTest {
    private static final int DEVICES = 6_000;

    /// Takes a round, a version and a condition. No two series have one time. Some devices change
    /// their site, and in round 5 one changes its region.
    private static final String INSERT =
            """
            INSERT INTO t (site, dev, unit, ts, v, n, f, msg)
            SELECT nullif('s' || (d + (d %% 40 = 0)::INT * r) %% 7, 's6'), 'd' || d,
              CASE WHEN d = 9 AND r = 5 THEN 9000 ELSE d END,
              TIMESTAMP '2026-03-29' + to_seconds(r * 7200 + d * 7919 %% 6000),
              (d * 31 + r * 7 + x) %% 1000 / 4.0, nullif((d + r + x) %% 29, 0), d %% 9 * 0.5,
              nullif('m' || (d + r + x) %% 50, 'm0')
            FROM (SELECT i AS d, %d AS r, %d AS x FROM range(6000) a(i)) WHERE %s
            """;

    private static final List<String> CONDITIONS =
            """
            true
            true
            site <> 's3'
            (site IS NULL OR unit % 9 > 0)
            site IN ('s0', 's1', 's2', 's3', 's4', 's5')
            ts > '2026-03-29T02:10:00Z'
            ts < '2026-03-29T04:50:00Z'
            ts BETWEEN '2026-03-29T00:30:00Z' AND '2026-03-29T07:00:00Z'
            n IS NOT NULL
            upper(dev) <> 'D7'
            v > 20 AND ts <= now()
            """
                    .lines()
                    .toList();

    /// The datanodes send few rows for these. `#` is the last row of each device.
    private static final List<String> SMALL =
            """
            * FROM # WHERE v < 3
            site, count(*), sum(v), sum(n), max(ts), count(msg), sum(f) FROM # GROUP BY site
            dev, msg FROM # ORDER BY v DESC, ts LIMIT 7
            date_trunc('hour', ts), median(v) FROM # WHERE ts < '2026-03-29T05:00:00Z' GROUP BY 1
            DISTINCT ON (1, 2) dev AS a, site, n FROM $ ORDER BY a, site, ts DESC LIMIT 9
            r, sum(n) FROM (SELECT *, row_number() OVER (PARTITION BY unit ORDER BY ts DESC) r \
              FROM $) WHERE r = 1 GROUP BY r
            * FROM $ QUALIFY row_number() OVER (PARTITION BY dev ORDER BY ts DESC) = 1 AND v > 248
            dev, max(ts) FROM $ GROUP BY dev ORDER BY 2 LIMIT 5
            dev, last_value(v ORDER BY ts) AS v, last_value(n) + 1 FROM $ GROUP BY 1 HAVING v < 2
            unit, arg_max(n, ts) AS n, max(ts) FROM $ GROUP BY ALL ORDER BY n DESC, 1 LIMIT 9
            site, count(DISTINCT dev) + 1 FROM $ GROUP BY site
            count(*) FROM (SELECT DISTINCT dev, site FROM $)
            """
                    .lines()
                    .toList();

    private static final List<String> OTHERS =
            """
            * FROM #
            sum(v) FROM # WHERE site = 's1' AND dev >= 'd3'
            count(*), sum(v) FROM range(7000) a(i) LEFT JOIN # l ON l.unit = i AND n > 4
            count(*) FROM # a JOIN # b ON a.unit = b.unit + 1 WHERE a.v > b.v
            sum(x) FROM (SELECT lag(v) OVER (PARTITION BY site ORDER BY ts) x FROM #)
            DISTINCT ON (site) site, dev, n + 1 FROM $ ORDER BY site, ts DESC
            site, max(ts), arg_max(n, ts) + 1 FROM $ GROUP BY site
            dev, last_value(v) * 2 AS v FROM $ GROUP BY dev HAVING v < 9
            dev, arg_max(n, ts) AS n FROM $ GROUP BY dev HAVING n = 28
            dev, last_value(v) AS n FROM $ GROUP BY dev ORDER BY last_value(n), dev LIMIT 5
            count(DISTINCT dev), count(DISTINCT site) FROM $
            dev, grouping(dev), max(ts) FROM $ GROUP BY dev
            sum(v) FROM # WHERE reverse(dev) < '2'
            sum(v) FROM t WHERE dev IN (SELECT dev FROM # WHERE v < 9)
            site, count(DISTINCT dev) FROM $ GROUP BY ROLLUP (site)
            """
                    .lines()
                    .toList();

    private final Dice dice = new Dice();
    private int round = 2;

    @ParameterizedTest
    @CsvSource({"last_row, 9, 0", "last_non_null, 0, 1", "append, 3, 2"})
    void answersAreDuckDbs(String mode, int digits, int variant, CaseCluster cluster)
            throws Exception {
        try (var session = cluster.open("last_" + mode)) {
            boolean keepsAll = mode.equals("append");
            session.execute(
                    """
                    CREATE TABLE t (site STRING, dev STRING, unit INT, ts TIMESTAMP(%d) TIME INDEX,
                      v DOUBLE, n BIGINT, f FLOAT, msg STRING, PRIMARY KEY (site, dev, unit))
                    PARTITION ON COLUMNS (unit) (unit < 5500, unit >= 5500) WITH (%s)
                    """
                            .formatted(
                                    digits,
                                    keepsAll
                                            ? "append_mode = 'true'"
                                            : "merge_mode = '" + mode + "'"));
            session.execute(INSERT.formatted(0, 0, true) + "; ADMIN flush_table('t')");
            session.execute(INSERT.formatted(1, 0, "d % 10 > 0"));
            for (String query : SMALL) {
                assertThat(session.rowsSent(sql(query, "true")))
                        .as(query)
                        .isBetween(1L, DEVICES / 5L);
            }
            var all = Stream.concat(SMALL.stream(), OTHERS.stream()).toList();
            for (int step = 0; step < Dice.steps(all.size()); step++) {
                if (!Dice.tries(step, variant)) {
                    continue;
                }
                session.execute(change(keepsAll ? 0 : step));
                check(session, sql(SMALL.get(1), "true"));
                check(session, sql(all.get(step % all.size()), dice.pick(CONDITIONS)));
            }
            session.execute(
                    "ALTER TABLE t ADD COLUMN k INT DEFAULT 7; ALTER TABLE t ADD COLUMN z STRING"
                            + " PRIMARY KEY");
            check(session, sql("sum(k), count(z) FROM #", "true"));
            session.execute(
                    "ALTER TABLE t SPLIT PARTITION (unit < 5500) INTO (unit < 200, unit >= 200 AND"
                            + " unit < 5500)");
            check(session, sql(SMALL.get(5), "true"));
            session.execute("TRUNCATE t; " + INSERT.formatted(0, 3, "d % 20 > 0"));
            check(session, sql(SMALL.get(5), "true"));
        }
    }

    /// @param version 0 if the table keeps all rows
    private String change(int version) {
        String some = "%% %d = 1".formatted(dice.pick(List.of(2, 4, 31, 97)));
        return switch (dice.pick(List.of("new", "new", "again", "delete", "flush", "compact"))) {
            case "new" -> INSERT.formatted(round++, version, "d " + some);
            case "flush" -> "ADMIN flush_table('t')";
            case "compact" -> "ADMIN flush_table('t'); ADMIN compact_table('t')";
            case String kind when kind.equals("delete") && version > 0 ->
                    dice.pick(
                                    List.of(
                                            "DELETE FROM t WHERE unit %% 200 = %d",
                                            "DELETE FROM t WHERE n = %d %% 29"))
                            .formatted(version);
            default -> INSERT.formatted(round - dice.pick(List.of(1, 1, 2)), version, "d " + some);
        };
    }

    private static String sql(String query, String condition) {
        return "SELECT "
                + query.replace("#", "(SELECT DISTINCT ON (dev) * FROM $ ORDER BY dev, ts DESC)")
                        .replace("$", "t WHERE " + condition);
    }

    private void check(CaseSession session, String query) throws Exception {
        var expected = session.runOnce("SET direct_scan = false; " + query);
        assertThat(expected.error()).as(query).isEmpty();
        // With a condition on tags, only the second run remembers the rows.
        for (int run = 0; run < 2; run++) {
            assertThat(PushdownPropertyTest.difference(session.runOnce(query), expected, query))
                    .as("%s, with %s", query, dice)
                    .isEmpty();
        }
    }
}
