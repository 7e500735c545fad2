package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.cli.bench.query.DeviceBench;
import terrane.core.time.SystemClock;

import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/// A table of many short series, with repeated and deleted rows in files and in memory, answers as
/// DuckDB does over a table without tags that got the surviving rows once.
@ExtendWith(CaseCluster.Shared.class)
class FlatScanPropertyTest {
    private static final String TABLE =
            """
            CREATE TABLE %s (dev STRING, site STRING, rare STRING, rack INT, ok BOOLEAN,
              ts TIMESTAMP(%d) TIME INDEX, id BIGINT, v DOUBLE, n BIGINT, msg STRING %s WITH (%s)
            """;

    private static final String KEYS =
            """
            , PRIMARY KEY (dev, site, rare, rack, ok))
            PARTITION ON COLUMNS (dev) (dev < 'e', dev >= 'e')
            """;

    /// Takes the table, the version of a row, its `n`, and a condition. All rows lie in two hours.
    private static final String INSERT =
            """
            INSERT INTO %s SELECT 'd' || d, nullif('s' || d %% 7, 's6'),
              CASE WHEN d %% 500 = 0 THEN 'r' || d %% 3 END, nullif(d %% 50 - 9, 3), d %% 3 = 0,
              TIMESTAMP '2026-03-29' + to_seconds(d * 7919 %% 3500 * 2 + i // 36000), i,
              i * 31 %% 1000 / 4 + %s, %s, nullif('m' || i %% 5, 'm0')
            FROM (SELECT i, i %% 36000 AS d FROM range(50000) r(i)) WHERE %s
            """;

    private static final List<String> CONDITIONS =
            """
            true
            site = 's3'
            site IS NULL OR rack < 0
            rack IN (1, 2, -4) AND v > 100
            rare IS NOT NULL
            ok AND dev LIKE 'd1%'
            dev LIKE 'd123_4%' OR starts_with(dev, 'd777') AND v > 9 OR dev = 'd5151'
            dev ~ '^d10[13]' AND site LIKE 's%'
            dev LIKE 'd99%' OR rack = 7
            dev LIKE 'd\\131%' AND dev NOT LIKE 'd1313%'
            dev >= 'd35' AND site <> 's1'
            ts >= '2026-03-29T00:20:00Z' AND ts < '2026-03-29T01:10:01Z'
            msg = 'm1' AND rack IS NULL
            """
                    .lines()
                    .toList();

    private static final List<String> QUERIES =
            """
            count(*), min(ts), max(ts), sum(v) FROM $
            site, count(*), avg(v), max(v) FROM $ GROUP BY site
            rack, ok, rare, sum(v + rack), count(msg) FROM $ GROUP BY ALL
            site, sum(n), count(n) FROM $ GROUP BY site
            date_bin('7 minutes', ts), site, min(v), max(ts) FROM $ GROUP BY ALL
            date_trunc('hour', ts), ok, median(v) FROM $ GROUP BY ALL
            DISTINCT site, rare FROM $
            count(DISTINCT dev), sum(hash(dev, site, rare, rack, ok, ts, v, msg) % 1000) FROM $
            dev, sum(v) FROM $ GROUP BY dev ORDER BY 2 DESC, 1 LIMIT 5
            dev, site, rare, rack, ok, ts, msg FROM $ AND v > 245
            * FROM $ AND id % 997 = 0
            dev, ts, rack FROM $ ORDER BY ts DESC, dev LIMIT 30
            dev, rare, v FROM $ ORDER BY site, v DESC, id LIMIT 9
            DISTINCT ON (rack) rack, dev, ts FROM $ ORDER BY rack, ts DESC, id
            DISTINCT ON (1) date_trunc('minute', ts), dev FROM $ ORDER BY 1, v, id
            DISTINCT ON (ok) ok, dev AS x FROM $ ORDER BY ok, md5(dev) DESC, x, ts
            sum(v) FROM (SELECT DISTINCT ON (dev) dev, v FROM $ ORDER BY dev, ts DESC)
            sum(x) FROM (SELECT lag(v) OVER (PARTITION BY dev ORDER BY ts) AS x FROM $)
            """
                    .lines()
                    .toList();

    private final Dice dice = new Dice();

    @ParameterizedTest
    @CsvSource({"last_row, 9, 0", "last_non_null, 0, 1", "append, 3, 2"})
    void answersAreThoseWithoutTags(String mode, int digits, int variant, CaseCluster cluster)
            throws Exception {
        try (var session = cluster.open("flat_" + mode)) {
            String append = "append_mode = 'true'";
            String options = mode.equals("append") ? append : "merge_mode = '" + mode + "'";
            session.execute(TABLE.formatted("t", digits, KEYS, options));
            session.execute(TABLE.formatted("plain", digits, ")", append));
            session.execute(INSERT.formatted("t", 0, "i", true));
            if (mode.equals("append")) {
                session.execute(INSERT.formatted("plain", 0, "i", true));
            } else {
                addVersions(session, mode);
            }
            var run = session.runOnce("EXPLAIN ANALYZE SELECT site, max(v) FROM t GROUP BY site");
            assertThat(run.rows().getFirst()).contains("| PUSHDOWN |", "short series");
            check(session, variant);
            if (mode.equals("append")) {
                session.execute("ADMIN flush_table('t')");
                checkLabels(session);
            }
            if (mode.equals("last_row")) {
                session.execute("ADMIN flush_table('t')");
                session.execute(
                        "ALTER TABLE t SPLIT PARTITION (dev < 'e') INTO (dev < 'd2', dev >= 'd2'"
                                + " AND dev < 'e')");
                check(session, variant + 1);
            }
        }
    }

    private static void addVersions(CaseSession session, String mode) throws Exception {
        session.execute("ADMIN flush_table('t')");
        session.execute(INSERT.formatted("t", 1, "i", "i % 13 = 0"));
        session.execute("DELETE FROM t WHERE id % 101 = 0");
        session.execute("ADMIN flush_table('t')");
        for (int version = 2; version <= 3; version++) {
            session.execute(INSERT.formatted("t", version, "NULL", "i % 11 = 0"));
        }
        session.execute("DELETE FROM t WHERE id % 103 = 0");
        String keepsOld = mode.equals("last_row") ? "false" : "i % 101 > 0";
        session.execute(
                INSERT.formatted(
                        "plain",
                        "CASE WHEN i % 11 = 0 THEN 3 WHEN i % 13 = 0 THEN 1 ELSE 0 END",
                        "CASE WHEN i % 11 > 0 OR " + keepsOld + " THEN i END",
                        "i % 103 > 0 AND (i % 101 > 0 OR i % 11 = 0)"));
    }

    private void check(CaseSession session, int variant) throws Exception {
        for (int round = 0; round < Dice.steps(QUERIES.size()); round++) {
            if (!Dice.tries(round, variant)) {
                continue;
            }
            String query =
                    "SET time_zone = '%s'; SELECT %s"
                            .formatted(dice.pick(Dice.ZONES), QUERIES.get(round % QUERIES.size()));
            String condition = dice.pick(CONDITIONS);
            String where =
                    " WHERE " + (condition.contains(" OR ") ? "(" + condition + ")" : condition);
            var expected =
                    session.runOnce(
                            "SET direct_scan = false; " + query.replace("$", "plain" + where));
            assertThat(expected.error()).as(query).isEmpty();
            var answer = session.runOnce(query.replace("$", "t" + where));
            assertThat(PushdownPropertyTest.difference(answer, expected, query))
                    .as("%s,%s, with %s", query, where, dice)
                    .isEmpty();
        }
        checkLabels(session);
        String rows = "SELECT dev, site, rack, ts, v, msg FROM %s WHERE v > 150";
        assertThat(csv(session, rows.formatted("t")))
                .isEqualTo(csv(session, rows.formatted("plain")))
                .hasSizeGreaterThan(19_000);
    }

    private static void checkLabels(CaseSession session) throws Exception {
        var selectors =
                Map.of(
                        "t",
                        "true",
                        "t{site=\"\",rare!=\"r1\"}",
                        "site IS NULL AND rare IS DISTINCT FROM 'r1'",
                        "t{rack=\"8\"}",
                        "rack = 8",
                        "t{dev=~\"d10.\"}",
                        "dev LIKE 'd10_'");
        for (var selector : selectors.entrySet()) {
            var names = new TreeSet<>(List.of("__field__", "__name__", "dev", "ok"));
            for (var tag : List.of("site", "rare", "rack")) {
                var values =
                        csv(
                                session,
                                "SELECT DISTINCT %1$s FROM plain WHERE %1$s IS NOT NULL AND %2$s"
                                        .formatted(tag, selector.getValue()));
                assertThat(listed(session, "label/" + tag + "/values", selector.getKey()))
                        .as("%s of %s", tag, selector)
                        .isEqualTo(values);
                names.addAll(values.isEmpty() ? List.of() : List.of(tag));
            }
            assertThat(listed(session, "labels", selector.getKey()))
                    .containsExactlyElementsOf(names);
        }
        assertThat(listed(session, "label/__field__/values", "t")).containsExactly("id", "n", "v");
    }

    private static List<String> listed(CaseSession session, String path, String selector)
            throws Exception {
        var reply =
                session.get(
                        "/v1/prometheus/api/v1/%s?db=%s&match%%5B%%5D=%s"
                                .formatted(path, session.database(), CaseSession.encode(selector)));
        return CaseSession.JSON
                .readTree(reply.body())
                .get("data")
                .valueStream()
                .map(each -> each.asString())
                .toList();
    }

    /// Datanodes write this format themselves, in several parts.
    private static List<String> csv(CaseSession session, String query) throws Exception {
        String path = "/v1/sql?format=csv&db=" + session.database() + "&sql=";
        return session.get(path + CaseSession.encode(query)).body().lines().sorted().toList();
    }

    @Test
    void benchmarkWritesItsDevices(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("devices_bench")) {
            var millis =
                    new DeviceBench(cluster.address(), new SystemClock(), 300)
                            .run("bench_devices", 70);
            assertThat(millis).containsKeys("write", "flush", "by site, flushed");
            assertThat(
                            session.run(
                                            "SELECT count(*), count(DISTINCT device) FROM"
                                                    + " public.bench_devices")
                                    .rows())
                    .containsExactly("| 300 | 70 |");
            session.execute("DROP TABLE public.bench_devices NOW");
        }
    }
}
