package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/// Scans that look up the values of a joined relation, or the totals of a window, answer as DuckDB
/// does. The numbers are quarters, so that their sums are exact in any order.
@ExtendWith(CaseCluster.Shared.class)
class LookupPropertyTest {
    private static final String INSERT =
            """
            INSERT INTO t SELECT CASE i %% 7 WHEN 0 THEN NULL WHEN 6 THEN '' ELSE 'h' || i %% 7 END,
              nullif(i %% 3, 0), TIMESTAMP '1969-12-31 23:00:00' + to_seconds(i // 21 * 97),
              CASE WHEN r %% 17 > 0 THEN (r %% 400 - 150) / 4 END, nullif(r %% 11, 0) - 4,
              CASE r %% 5 WHEN 0 THEN NULL ELSE 'h' || r %% 5 END
            FROM (SELECT i, (hash(i + %d) %% 100000)::BIGINT AS r FROM range(%d, %d) a(i))
            """;

    private final Dice dice = new Dice();

    private CaseSession open(CaseCluster cluster, String name, int digits) throws Exception {
        var session = cluster.open(name);
        session.execute(
                """
                CREATE TABLE t (host STRING, part INT, ts TIMESTAMP(%d) TIME INDEX, v DOUBLE,
                  n INT, state STRING, PRIMARY KEY (host, part))
                PARTITION ON COLUMNS (host) (host < 'h3', host >= 'h3');
                CREATE TABLE d (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, w DOUBLE, k INT);
                INSERT INTO d VALUES ('h1', 0, 2.5, 1), ('h2', 0, NULL, 2), ('h4', 0, -0.25, 2),
                  (NULL, 0, 8, NULL), ('', 0, 'nan', 0), ('other', 0, 1, 7);
                CREATE VIEW shifted AS
                  SELECT host, part, ts, v + 1 AS v, n, state FROM t WHERE n <> 3
                """
                        .formatted(digits));
        session.execute(INSERT.formatted(dice.below(99), 0, 1_500) + "; ADMIN flush_table('t')");
        session.execute(INSERT.formatted(100, 1_200, 2_100));
        session.execute("DELETE FROM t WHERE n = 5");
        return session;
    }

    @Test
    void joinsHaveTheAnswersOfDuckDb(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "lookup_joins", 9)) {
            for (int round = 0; round < Dice.rounds(45); round++) {
                check(session, select(join(), "a.v", "s.w"));
            }
        }
    }

    /// Of a table `a` and a relation `s` with the columns `w` and `k`.
    private String join() {
        String table = dice.pick("t", "t", "shifted") + " a";
        String[] partner = partner().split("\\|", -1);
        String relation = partner[0] + " s";
        String condition = partner[1];
        if (condition.startsWith("ON") && dice.below(4) == 0) {
            condition +=
                    dice.pick(" AND a.v > s.w", " AND s.k > 0", " AND a.n < 2", " AND a.n = s.k");
        }
        String kind = dice.pick("", "", "LEFT", "LEFT", "RIGHT", "FULL");
        String pair =
                dice.below(4) == 0
                        ? "%s %s JOIN %s %s".formatted(relation, kind, table, condition)
                        : "%s %s JOIN %s %s".formatted(table, kind, relation, condition);
        return pair
                + dice.pick(
                        "",
                        "",
                        "",
                        "",
                        " JOIN range(3) r(i) ON i <= a.part",
                        " LEFT JOIN d e ON e.k = s.k");
    }

    private String partner() {
        String totals =
                "(SELECT %s, max(v) / 2 AS w, min(n) AS k FROM t WHERE v < 50 GROUP BY ALL)";
        return dice.pick(
                "d|ON a.host = s.host",
                "d|USING (host)",
                "d|ON s.host IS NOT DISTINCT FROM a.host",
                "d|ON a.state = s.host",
                "d|ON a.part = s.k",
                "(SELECT host, k, 1.25 AS w FROM d)|ON a.n + 1 = s.k",
                "(FROM (VALUES ('h1', 3, 1), ('h1', 3, 1), ('h5', -9, 2)) v(host, w, k))|USING"
                        + " (host)",
                totals.formatted("host") + "|USING (host)",
                totals.formatted("host, part") + "|ON a.host = s.host AND s.part = a.part",
                totals.formatted("host, part") + "|USING (host)",
                totals.formatted("ts") + "|USING (ts)",
                totals.formatted("ts, part") + "|ON a.ts = s.ts",
                totals.formatted("n") + "|ON a.n IS NOT DISTINCT FROM s.n",
                totals.formatted("date_trunc('hour', ts) AS h")
                        + "|ON date_trunc('hour', a.ts) = h",
                totals.formatted("date_bin('7 minutes', ts) AS h")
                        + "|ON h = date_bin('7 minutes', a.ts)",
                totals.formatted("ts AS h") + "|ON h = time_bucket('1 minute', a.ts)",
                totals.formatted("host") + "|ON a.host = s.host AND a.v / 2 = s.w",
                totals.formatted("host, part") + "|ON a.host = s.host AND a.n = s.k",
                "(SELECT max(v) / 2 AS w, min(n) AS k FROM t)|ON true",
                "(SELECT max(v) AS w, min(n) AS k FROM t WHERE n > 99)|ON true");
    }

    /// @param value of a row
    /// @param other that it is compared with
    private String select(String from, String value, String other) {
        String mixed =
                dice.pick(
                                "%s - %s",
                                "abs(%s - %s)",
                                "%s * coalesce(%s, 3) + 0",
                                "greatest(%s, %s)",
                                "if(%s > %s, 1, 0)")
                        .formatted(value, other);
        String where =
                dice.pick(
                                "true",
                                "%s > 10",
                                "%s < 5 OR a.n = 1",
                                "%s IS NULL",
                                "%s > 0 AND a.host <> 'h1'")
                        .formatted(mixed);
        return dice.pick(
                        "SELECT a.host, a.ts, %1$s FROM %2$s WHERE %3$s",
                        "SELECT count(*), sum(%1$s), min(%1$s) FROM %2$s WHERE %3$s",
                        "SELECT a.host, count(%1$s), max(%1$s), count(*) FROM %2$s WHERE %3$s GROUP"
                                + " BY 1",
                        "SELECT %4$s, sum(%1$s), median(%1$s) FROM %2$s WHERE %3$s GROUP BY 1",
                        "SELECT a.part, sum(%1$s), sum(%4$s), max(%4$s) FROM %2$s WHERE %3$s GROUP"
                                + " BY 1",
                        "SELECT floor((%1$s) / 8), count(*) FROM %2$s WHERE %3$s GROUP BY 1",
                        "SELECT DISTINCT a.host FROM %2$s WHERE %3$s",
                        "SELECT %1$s AS x FROM %2$s WHERE %3$s ORDER BY x DESC NULLS LAST LIMIT 4",
                        "SELECT %4$s FROM %2$s WHERE %3$s ORDER BY %4$s LIMIT 1")
                .formatted(mixed, from, where, other);
    }

    @Test
    void totalsOfWindowsAreDuckDbs(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "lookup_windows", 3)) {
            for (int round = 0; round < Dice.rounds(40); round++) {
                String rows =
                        "(SELECT *, %s AS total, %s AS w, total + w AS added FROM %s WHERE %s %s) a"
                                .formatted(
                                        total(),
                                        total(),
                                        dice.pick("t", "shifted"),
                                        dice.pick("true", "n > -2", "reverse(host) < '5'"),
                                        dice.pick(
                                                "",
                                                "",
                                                "QUALIFY v * 4 < w",
                                                "QUALIFY v < " + total()));
                check(session, select(rows, "v", dice.pick("total", "a.added")));
            }
        }
    }

    @Test
    void otherWindowsWithoutAnOrderAreNoTotals(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "lookup_numbers", 3)) {
            for (String call :
                    List.of(
                            "row_number()",
                            "rank()",
                            "cume_dist()",
                            "ntile(3)",
                            "lag(1)",
                            "first_value(7)")) {
                check(
                        session,
                        ("SELECT x, count(*) FROM (SELECT %s"
                                        + " OVER (PARTITION BY state) AS x FROM t) GROUP BY 1")
                                .formatted(call));
            }
            check(
                    session,
                    "SELECT x, count(*) FROM (SELECT count(*) OVER (PARTITION BY state ROWS"
                            + " UNBOUNDED PRECEDING) AS x FROM t) GROUP BY 1");
        }
    }

    private String total() {
        return "%s%s OVER (%s)"
                .formatted(
                        dice.pick(
                                "max(v)",
                                "sum(n)",
                                "count(*)",
                                "count(DISTINCT n)",
                                "median(v)",
                                "sum(v)"),
                        dice.pick("", "", " FILTER (n > 0)"),
                        dice.pick(
                                "",
                                "PARTITION BY part",
                                "PARTITION BY state",
                                "PARTITION BY ts",
                                "PARTITION BY n, part",
                                "PARTITION BY v",
                                "PARTITION BY upper(state)",
                                "PARTITION BY date_trunc('hour', ts)"));
    }

    @Test
    void regionsSendOnlyWhatTheValuesLeave(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "lookup_rows", 3)) {
            for (String query :
                    List.of(
                            "SELECT t.* FROM t JOIN d USING (host) WHERE abs(v - w) BETWEEN 60 AND"
                                    + " 99",
                            "SELECT part, sum(v * w) FROM t LEFT JOIN d USING (host) GROUP BY 1",
                            "SELECT * FROM t, (SELECT max(v) AS top FROM t) WHERE top - v < 1",
                            "SELECT * FROM t QUALIFY max(v) OVER (PARTITION BY part) - v < 1",
                            "SELECT * FROM t QUALIFY max(v) OVER (PARTITION BY state) - v < 1",
                            "SELECT host, sum(x) FROM (SELECT host, v - min(v) OVER (PARTITION BY"
                                    + " date_trunc('hour', ts)) AS x FROM t) GROUP BY 1",
                            "SELECT * FROM t a WHERE abs(v - (SELECT min(v) FROM t b WHERE b.host ="
                                    + " a.host)) < 1")) {
                assertThat(session.rowsSent(query)).as(query).isBetween(1L, 150L);
                check(session, query);
            }
        }
    }

    @Test
    void labelsAndTheTagsOfFlatScansAreKeys(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "lookup_series", 3)) {
            session.execute(
                    """
                    CREATE TABLE phy (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric
                      WITH ('physical_metric_table' = '');
                    CREATE TABLE metric (ts TIMESTAMP TIME INDEX, v DOUBLE, host STRING, id STRING,
                      PRIMARY KEY (host, id)) ENGINE = metric WITH ('on_physical_table' = 'phy');
                    INSERT INTO metric (ts, v, host, id) SELECT ts, v, host, part::STRING FROM t;
                    CREATE TABLE devices (ts TIMESTAMP TIME INDEX, v DOUBLE, host STRING, id INT,
                      PRIMARY KEY (host, id));
                    INSERT INTO devices SELECT i, i % 400 / 4, nullif('h' || i % 6, 'h0'), i
                      FROM range(40000) r(i);
                    ADMIN flush_table('devices')
                    """);
            for (String table : List.of("metric", "devices")) {
                String query =
                        ("SELECT host, sum(v * w), count(*) FROM %s LEFT JOIN d"
                                        + " USING (host) WHERE coalesce(v - k, 9) > 5 GROUP BY 1")
                                .formatted(table);
                assertThat(session.rowsSent(query)).as(query).isBetween(1L, 50L);
                check(session, query);
                check(
                        session,
                        "SELECT id FROM %s QUALIFY max(v) OVER (PARTITION BY upper(host)) - v < 1"
                                .formatted(table));
            }
        }
    }

    @Test
    void localDaysAreJoinedAsDuckDbDoes(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "lookup_zones", 3)) {
            for (String zone : List.of("+05:45", "Asia/Kolkata", "Europe/Berlin")) {
                session.execute("SET time_zone = '%s'".formatted(zone));
                for (String bucket : List.of("date_trunc('day', ts)", "date_bin('1 hour', ts)")) {
                    check(
                            session,
                            ("SELECT host, sum(x) FROM (SELECT host, v - min(n)"
                                            + " OVER (PARTITION BY %s) * count(*)"
                                            + " OVER (PARTITION BY %1$s) AS x FROM t) GROUP BY 1")
                                    .formatted(bucket));
                }
            }
        }
    }

    /// The statement is cut again without lookups.
    @Test
    void partnerWithTooManyKeysIsJoinedByDuckDb(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "lookup_large", 3)) {
            String query =
                    "SELECT count(*), sum(v * w) FROM t JOIN (SELECT 'h' || i AS host, i AS w FROM"
                            + " range(%d) r(i)) USING (host)";
            // Four uses of a large lookup do not fit into a message.
            String repeated =
                    query.replace("sum(v * w)", "sum(v * w), max(v + w), max(v - w), min(n + w)");
            assertThat(session.rowsSent(query.formatted(120_000))).isBetween(1L, 50L);
            check(session, query.formatted(120_000));
            for (String large : List.of(query.formatted(140_000), repeated.formatted(120_000))) {
                assertThat(session.rowsSent(large)).as(large).isGreaterThan(500);
                check(session, large);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 9})
    void bucketsAreKeysInEachUnitOfTime(int digits, CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "lookup_units_" + digits, digits)) {
            for (String bucket : List.of("date_trunc('hour', ts)", "date_bin('2 hours', ts)")) {
                String query =
                        ("SELECT count(*), sum(v - m) FROM t JOIN (SELECT %s AS b, max(n) AS m"
                                        + " FROM t GROUP BY 1) ON b = %1$s WHERE v > m / 2")
                                .formatted(bucket);
                assertThat(session.rowsSent(query)).as(query).isBetween(1L, 200L);
                check(session, query);
            }
        }
    }

    private void check(CaseSession session, String query) throws Exception {
        assertThat(session.checkAgainstDuckDb(query, dice).error()).as(query).isEmpty();
    }
}
