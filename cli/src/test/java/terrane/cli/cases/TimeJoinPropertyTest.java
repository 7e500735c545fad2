package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

/// Joins by time answer as DuckDB does, although scans leave out the rows without a partner, and
/// group those that have the same partners. No two rows of a table have one time, so that each ASOF
/// join has one answer.
@ExtendWith(CaseCluster.Shared.class)
class TimeJoinPropertyTest {
    /// A third of the times are whole seconds, and the others lie one unit beside one.
    private static final String INSERT =
            """
            INSERT INTO %s
              SELECT CASE i %% 7 WHEN 0 THEN NULL WHEN 6 THEN '' ELSE 'h' || i %% 7 END,
              nullif(i %% 3, 0), make_timestamp_ns(s * 1000000000 + (i // 5 %% 3 - 1) * %d),
              CASE WHEN r %% 17 > 0 THEN (r %% 400 - 150) / 4 END, nullif(r %% 11, 0) - 4,
              CASE r %% 5 WHEN 0 THEN NULL ELSE 'h' || r %% 5 END,
              CASE WHEN r %% 13 > 0 THEN make_timestamp((s + r %% 400 - 40) * 1000000) END
            FROM (SELECT i, i * 4 - 3000 AS s, (hash(i + %d) %% 100000)::BIGINT AS r
              FROM range(%d, %d) a(i)) WHERE hash(i, 1) %% %d = 0
            """;

    private final Dice dice = new Dice();

    /// With a dense table `t` and a sparse one `e`.
    private CaseSession open(CaseCluster cluster, String name, int dense, int sparse)
            throws Exception {
        var session = cluster.open("%s_%d_%d".formatted(name, dense, sparse));
        fill(session, "t", dense, 1);
        fill(session, "e", sparse, 40);
        return session;
    }

    private void fill(CaseSession session, String table, int digits, int step) throws Exception {
        long unit = Math.powExact(10L, 9 - digits);
        session.execute(
                """
                CREATE TABLE %s (host STRING, part INT, ts TIMESTAMP(%d) TIME INDEX,
                  v DOUBLE, n INT, state STRING, until TIMESTAMP(3), PRIMARY KEY (host, part))
                PARTITION ON COLUMNS (host) (host < 'h3', host >= 'h3')
                """
                        .formatted(table, digits));
        session.execute(INSERT.formatted(table, unit, dice.below(99), 0, 1_500, step));
        session.execute("ADMIN flush_table('%s')".formatted(table));
        session.execute(INSERT.formatted(table, unit, 100, 1_200, 2_100, step));
        session.execute("DELETE FROM %s WHERE n = 5".formatted(table));
    }

    @ParameterizedTest
    @CsvSource({"9,3", "3,9", "0,6", "3,0"})
    void joinsHaveTheAnswersOfDuckDb(int dense, int sparse, CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "time_joins", dense, sparse)) {
            session.execute("SET time_zone = '%s'".formatted(dice.pick(Dice.ZONES)));
            int rounds = Dice.rounds(20);
            int cut = 0;
            for (int round = 0; round < rounds; round++) {
                String query =
                        switch (round % 3) {
                            case 0 -> select(asOfJoin());
                            case 1 -> select(rangeJoin());
                            default -> withSubquery();
                        };
                check(session, query);
                cut += session.rowsSent(query) >= 0 ? 1 : 0;
            }
            assertThat(cut).isGreaterThan(rounds * 2 / 3);
        }
    }

    private String relation(String table) {
        return dice.pick(
                        "%s",
                        "%s",
                        "%s",
                        "(FROM %s WHERE v > 0)",
                        "(FROM %s WHERE reverse(host) < '5' AND n <> 2)",
                        "(FROM %s WHERE bit_count(n) = 1)",
                        "(FROM %s WHERE bit_count(v::INT) > 1)",
                        "(FROM %s WHERE hash(ts) %% 2 = 0)",
                        "(FROM %s x WHERE EXISTS (FROM e WHERE e.n = x.n AND e.v > x.v))",
                        "(FROM (SELECT * EXCLUDE (n), n + 1 AS n FROM %s) WHERE bit_count(n) = 1)",
                        "(FROM %s WHERE ts >= '1970-01-01 00:30:00Z')",
                        "(FROM %s WHERE n > 99)",
                        "(FROM %s ORDER BY ts DESC LIMIT 30)")
                .formatted(table);
    }

    private String keys() {
        return dice.pick(
                "a.host = b.host AND ",
                "a.host = b.host AND ",
                "b.host = a.host AND a.part = b.part AND ",
                "a.host IS NOT DISTINCT FROM b.host AND ",
                "a.state = b.host AND ",
                "a.host = b.state AND ",
                "upper(a.host) = upper(b.host) AND ",
                "a.n = b.n AND ",
                "a.part = b.n AND a.host <> b.host AND ",
                "");
    }

    private String asOfJoin() {
        String[] tables = dice.pick("e t", "e t", "t e", "t t").split(" ", -1);
        String time = dice.pick("a.ts", "a.ts", "a.until", "a.ts - INTERVAL 8 SECOND");
        String condition =
                switch (dice.below(6)) {
                    case 0 -> dice.pick("USING (host, ts)", "USING (ts)", "USING (n, part, ts)");
                    case 1 -> "ON %sb.ts %s %s".formatted(keys(), inequality(), time);
                    default ->
                            "ON %s%s %s %s"
                                    .formatted(
                                            keys(),
                                            time,
                                            inequality(),
                                            dice.pick("b.ts", "b.ts", "b.ts + INTERVAL 1 MINUTE"));
                };
        return "%s a ASOF %s JOIN %s b %s"
                .formatted(
                        relation(tables[0]), dice.pick("", "LEFT"), relation(tables[1]), condition);
    }

    private String inequality() {
        return dice.pick("<", "<=", ">", ">=");
    }

    private String rangeJoin() {
        String[] tables = dice.pick("e t", "t e").split(" ", -1);
        String times =
                dice.pick(
                        "%1$s.ts = %2$s.ts",
                        "%1$s.ts = %2$s.ts + INTERVAL 28 SECOND",
                        "%1$s.ts BETWEEN %2$s.ts AND %2$s.until",
                        "%1$s.ts > %2$s.ts AND %1$s.ts < %2$s.until",
                        "%1$s.ts >= %2$s.ts AND (%2$s.until IS NULL OR %1$s.ts <= %2$s.until)",
                        "%1$s.ts >= %2$s.ts AND %1$s.ts < coalesce(%2$s.until, 'infinity')",
                        "%1$s.ts BETWEEN %2$s.ts - INTERVAL 1 MINUTE AND %2$s.ts",
                        "%2$s.ts BETWEEN %1$s.ts - INTERVAL 1 MINUTE AND %1$s.ts",
                        "date_trunc('minute', %1$s.ts) = date_trunc('minute', %2$s.until)",
                        "%1$s.ts >= %2$s.ts::DATE AND %2$s.n = 1",
                        "%1$s.ts < %2$s.until::TIMESTAMPTZ AND %2$s.n = 2");
        String condition =
                keys()
                        + (tables[0].equals("t")
                                ? times.formatted("a", "b")
                                : times.formatted("b", "a"));
        return "%s a %s JOIN %s b ON %s"
                .formatted(
                        relation(tables[0]),
                        dice.pick("", "", "", "LEFT", "LEFT", "RIGHT"),
                        relation(tables[1]),
                        condition);
    }

    private String withSubquery() {
        String rows =
                "%s b WHERE %sb.ts %s %s%s"
                        .formatted(
                                relation("t"),
                                keys(),
                                inequality(),
                                dice.pick("a.ts", "a.until"),
                                dice.pick(
                                        "",
                                        "",
                                        "",
                                        " AND b.v > a.v",
                                        " AND b.n >= a.n",
                                        " AND second(b.ts) <> a.n",
                                        " AND b.ts >= a.ts - INTERVAL 1 MINUTE"));
        String order = dice.pick("b.ts", "b.ts DESC", "ts DESC", "b.n, b.ts");
        String first = "FROM %s ORDER BY %s LIMIT".formatted(rows, order);
        return dice.pick(
                        "SELECT a.ts, (SELECT b.v %2$s 1) FROM %1$s",
                        "SELECT a.ts, (SELECT b.ts %2$s 1 OFFSET 2) FROM %1$s WHERE a.v > 0",
                        "SELECT count(*) FROM %1$s WHERE a.v > (SELECT b.v %2$s 1)",
                        "SELECT a.ts, x.* FROM %1$s, LATERAL (SELECT * %2$s 3) x",
                        "SELECT a.n, sum(x) FROM %1$s LEFT JOIN LATERAL (SELECT b.v AS x %2$s 2) ON"
                                + " true GROUP BY 1",
                        "SELECT a.ts, (SELECT max(b.ts) FROM %3$s) FROM %1$s",
                        "SELECT a.ts, (SELECT min(b.ts) FROM %3$s) FROM %1$s",
                        "SELECT a.ts, (SELECT sum(b.v) FROM %3$s) FROM %1$s ORDER BY a.ts LIMIT 4",
                        "SELECT a.ts FROM %1$s WHERE EXISTS (FROM %3$s)",
                        "SELECT count(*), sum(a.v) FROM %1$s WHERE NOT EXISTS (FROM %3$s)")
                .formatted(relation("e") + " a", first, rows);
    }

    private String select(String from) {
        String where =
                dice.pick(
                        "true",
                        "true",
                        "a.v > 40",
                        "b.v > 0",
                        "a.host = 'h2'",
                        "a.ts > '1970-01-01 01:00:00Z'",
                        "b.ts IS NULL OR a.ts > b.until",
                        "a.ts < coalesce(b.until, TIMESTAMP '1970-01-01 00:10:00')",
                        "b.ts BETWEEN '1969-12-31 23:40:00Z' AND '1970-01-01 00:10:00Z'");
        return dice.pick(
                        "SELECT a.ts, b.ts, b.v FROM %s WHERE %s",
                        "SELECT count(*), sum(a.v), max(a.ts) FROM %s WHERE %s",
                        "SELECT b.ts, count(*), sum(a.v), count(b.n) FROM %s WHERE %s GROUP BY 1",
                        "SELECT a.ts, count(*), sum(b.v), min(b.ts) FROM %s WHERE %s GROUP BY 1",
                        "SELECT b.state, median(a.v), sum(a.v - b.v) FROM %s WHERE %s GROUP BY 1",
                        "SELECT a.ts <= b.until, sum(a.v) FROM %s WHERE %s GROUP BY 1",
                        "SELECT date_trunc('hour', a.ts), b.n, sum(a.v) FROM %s WHERE %s GROUP BY"
                                + " ALL",
                        "SELECT DISTINCT a.host, b.ts FROM %s WHERE %s",
                        "SELECT a.ts FROM %s WHERE %s ORDER BY a.ts DESC LIMIT 5",
                        "SELECT b.ts FROM %s WHERE %s ORDER BY b.ts LIMIT 5")
                .formatted(from, where);
    }

    @Test
    void regionsSendOnlyPartnersAndPeriods(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "time_rows", 9, 3)) {
            // So that it seems the larger one.
            session.execute("ALTER TABLE t ADD COLUMN rack STRING PRIMARY KEY");
            for (String query :
                    List.of(
                            "SELECT * FROM e ASOF JOIN t USING (host, ts)",
                            "SELECT t.v FROM e ASOF LEFT JOIN (FROM t WHERE v > 0) t"
                                    + " ON e.state = t.state AND t.ts > e.ts",
                            "SELECT b.v FROM t a ASOF JOIN t b USING (host, ts)"
                                    + " WHERE a.ts > '1970-01-01 01:27:00'",
                            "SELECT t.v FROM range(TIMESTAMP '1970-01-01', TIMESTAMP '1970-01-02',"
                                    + " INTERVAL 1 HOUR) g(ts) ASOF JOIN t USING (ts)",
                            "SELECT e.n, sum(t.v) FROM t ASOF JOIN e USING"
                                    + " (host, ts) GROUP BY 1",
                            "SELECT e.n, sum(t.v) FROM t LEFT JOIN e ON t.host = e.host AND t.ts"
                                    + " BETWEEN e.ts AND e.until GROUP BY 1",
                            "SELECT t.v FROM e JOIN t ON t.host = e.host AND e.ts BETWEEN t.ts -"
                                    + " INTERVAL 1 MINUTE AND t.ts",
                            "SELECT (SELECT v FROM t WHERE host = e.host AND ts < e.ts ORDER BY ts"
                                    + " DESC LIMIT 1) FROM e",
                            "SELECT x.* FROM e, LATERAL (FROM t WHERE host = e.host AND ts > e.ts"
                                    + " ORDER BY ts LIMIT 2) x",
                            "SELECT (SELECT sum(v) FROM t WHERE host = e.host AND ts BETWEEN e.ts"
                                    + " AND e.ts + INTERVAL 1 MINUTE) FROM e",
                            "SELECT v FROM t WHERE (host, ts) IN (SELECT host, ts FROM e)")) {
                assertThat(session.rowsSent(query)).as(query).isBetween(1L, 350L);
                check(session, query);
            }
        }
    }

    @Test
    void planShowsPeriodsAndNearestRows(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "time_plan", 3, 3)) {
            var plan =
                    session.runOnce("EXPLAIN SELECT sum(t.v) FROM t ASOF JOIN e USING (host, ts)");
            assertThat(String.join("\n", plan.rows()))
                    .contains("groups by host, period($1)", "nearest($2)");
        }
    }

    /// Otherwise a row that is written in between would be a second last one. The condition on `v`
    /// keeps the query from using ranks.
    @Test
    void rowsWithoutALaterOneAreOfOneSnapshot(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "time_last", 3, 3)) {
            String query =
                    "SELECT sum(v) FROM t a WHERE NOT EXISTS (FROM t WHERE host = a.host AND ts >"
                            + " a.ts AND v > 0)";
            assertThat(String.join("\n", session.runOnce("EXPLAIN " + query).rows()))
                    .contains("max(ts)")
                    .doesNotContain("$1");
            check(session, query);
        }
    }

    /// The pairs of each row and its later ones would be too many for DuckDB, and with the
    /// condition on `v` no rank finds these rows.
    @Test
    void aLargeTableHasRowsWithoutALaterOne(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("time_last_large")) {
            session.execute(
                    """
                    CREATE TABLE t (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v INT);
                    INSERT INTO t SELECT 'h' || i % 2, i, i FROM range(2200000) r(i);
                    INSERT INTO t VALUES (NULL, 1, -1), (NULL, 2, -2)
                    """);
            String query =
                    "SELECT v FROM t a WHERE NOT EXISTS (FROM t WHERE host = a.host AND ts > a.ts"
                            + " AND v > 0) ORDER BY v";

            assertThat(session.runOnce("EXPLAIN ANALYZE " + query).rows().getFirst())
                    .contains("| DATANODE |");
            assertThat(session.runOnce(query).rows())
                    .containsExactly("| -2 |", "| -1 |", "| 2199998 |", "| 2199999 |");
        }
    }

    /// Neither the tags nor the order of the tables tell which of them has fewer rows. The rows
    /// that are counted are sent too.
    @Test
    void tableWithFewerRowsNarrowsTheOther(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("time_counts")) {
            session.execute(
                    """
                    CREATE TABLE cpu (host STRING, rack STRING, ts TIMESTAMP TIME INDEX, v DOUBLE,
                      PRIMARY KEY (host, rack));
                    CREATE TABLE mem (host STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, v DOUBLE);
                    INSERT INTO cpu SELECT 'h' || i % 10, 'r', i // 10, i % 997
                      FROM range(300000) r(i);
                    INSERT INTO mem SELECT host, ts, v + 1 FROM cpu
                    """);
            for (String join :
                    List.of("cpu a JOIN mem b", "mem a JOIN cpu b", "mem a JOIN mem b")) {
                for (String rest :
                        List.of(
                                "WHERE a.v = 7",
                                "WHERE b.ts > 29900",
                                "ORDER BY a.ts DESC LIMIT 10")) {
                    String query =
                            "SELECT a.v + b.v FROM %s USING (host, ts) %s".formatted(join, rest);
                    assertThat(session.rowsSent(query)).as(query).isBetween(1L, 200_000L);
                    check(session, query);
                }
            }
            // More times than a request has room for, and more groups than are worth it.
            for (String join :
                    List.of("ASOF JOIN mem b USING (host, ts)", "JOIN mem b USING (host, ts)")) {
                for (String sum : List.of("a.v", "b.v", "a.v * b.v")) {
                    String query =
                            "SELECT sum(%s) FROM cpu a %s WHERE a.ts > 23000".formatted(sum, join);
                    assertThat(session.rowsSent(query)).as(query).isPositive();
                    check(session, query);
                }
            }
        }
    }

    @Test
    void bothSidesOfFullJoinsGetConditionsOnTheirKeys(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "time_full", 3, 3)) {
            String late = "ts > '1970-01-01 01:27:00'";
            for (String from :
                    List.of(
                            "t a FULL JOIN e b USING (host, ts)",
                            "(FROM t WHERE v > 0) a FULL JOIN (FROM t WHERE n > 0) b USING (ts,"
                                    + " host)",
                            "e c LEFT JOIN t a USING (host, ts) FULL JOIN t b USING (host, ts)",
                            "e c ASOF LEFT JOIN t a USING (host, ts) FULL JOIN e b USING (host,"
                                    + " ts)")) {
                for (String where :
                        List.of(
                                late,
                                "host IS NULL AND " + late,
                                "a." + late,
                                "a.ts IS NULL OR " + late)) {
                    check(
                            session,
                            "SELECT host, ts, a.v, b.v FROM %s WHERE %s".formatted(from, where));
                }
            }
            assertThat(session.rowsSent("FROM t FULL JOIN e USING (host, ts) WHERE " + late))
                    .isBetween(1L, 100L);
        }
    }

    @Test
    void sidesOfAFullJoinEndAtOneMoment(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("time_clock")) {
            session.execute(
                    """
                    CREATE TABLE a (ts TIMESTAMP TIME INDEX, v INT);
                    CREATE TABLE b (ts TIMESTAMP TIME INDEX, w INT);
                    INSERT INTO a SELECT now() + to_milliseconds(i), 1
                      FROM range(-9000, 30000) r(i);
                    INSERT INTO b SELECT * FROM a
                    """);
            String query =
                    "FROM a FULL JOIN b USING (ts) WHERE ts BETWEEN now() - INTERVAL 2 SECOND AND"
                            + " now()";
            for (int round = 0; round < 5; round++) {
                assertThat(session.runOnce("SELECT count(v) = count(w) " + query).rows())
                        .containsExactly("| true |");
            }
            assertThat(session.rowsSent(query)).isBetween(0L, 70_000L);
        }
    }

    @Test
    void rowsOfWholeKeysAreDistinctWithoutGroups(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "time_distinct", 3, 3)) {
            String query = "SELECT count(*), sum(v) FROM (SELECT DISTINCT * FROM t)";
            assertThat(session.rowsSent(query)).isBetween(1L, 20L);
            check(session, query);
        }
    }

    @Test
    void labelsAndTheTagsOfFlatScansHavePeriods(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "time_series", 3, 3)) {
            session.execute(
                    """
                    CREATE TABLE phy (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric
                      WITH ('physical_metric_table' = '');
                    CREATE TABLE metric (ts TIMESTAMP TIME INDEX, v DOUBLE, host STRING, id STRING,
                      PRIMARY KEY (host, id)) ENGINE = metric WITH ('on_physical_table' = 'phy');
                    INSERT INTO metric (ts, v, host, id) SELECT ts, v, host, part::STRING FROM t;
                    CREATE TABLE devices (ts TIMESTAMP TIME INDEX, v DOUBLE, host STRING, id INT,
                      PRIMARY KEY (host, id));
                    INSERT INTO devices SELECT i * 100, i % 400 / 4, nullif('h' || i % 6, 'h0'),
                      i * 7919 % 40000 FROM range(40000) r(i);
                    ADMIN flush_table('devices')
                    """);
            for (String table : List.of("metric", "devices")) {
                for (String form :
                        List.of(
                                "SELECT e.ts, m.v FROM e ASOF JOIN %s m USING (host, ts)",
                                "SELECT e.n, sum(m.v) FROM %s m ASOF JOIN e USING (host, ts) GROUP"
                                        + " BY 1",
                                "SELECT m.v FROM e JOIN %s m ON m.host = e.host AND m.ts BETWEEN"
                                        + " e.ts AND e.ts + INTERVAL 1 SECOND")) {
                    String query = form.formatted(table);
                    assertThat(session.rowsSent(query))
                            .as(query)
                            .isBetween(1L, table.equals("metric") ? 400L : 20_000L);
                    check(session, query);
                }
            }
        }
    }

    @Test
    void nearestRowsAreThoseThatTheSubqueryWouldTake(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "time_nearest", 3, 3)) {
            for (String subquery :
                    List.of(
                            "SELECT v FROM t WHERE e.ts BETWEEN ts AND ts +"
                                + " to_seconds(if(second(ts) < 5, 900, 0)) ORDER BY ts DESC LIMIT"
                                + " 1",
                            "SELECT -v AS ts FROM t WHERE t.ts < e.ts ORDER BY ts DESC LIMIT 1",
                            "SELECT bit_count(n) AS bits FROM t WHERE bits = 2 AND ts < e.ts ORDER"
                                    + " BY ts DESC LIMIT 1",
                            "SELECT max(ts) FILTER (v > 50) FROM t WHERE ts < e.ts",
                            "SELECT count(*) OVER () FROM t WHERE ts < e.ts ORDER BY ts DESC LIMIT"
                                    + " 1",
                            "SELECT max((SELECT max(ts) FROM t WHERE ts < e.ts)) FROM (SELECT ts +"
                                    + " INTERVAL 1 DAY AS ts FROM e) e")) {
                check(session, "SELECT ts, (%s) FROM e".formatted(subquery));
            }
        }
    }

    @Test
    void searchForNearestRowsEndsWhenEachKeyHasThem(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("time_steps")) {
            // The rows of key k lie 3^k seconds apart.
            session.execute(
                    """
                    CREATE TABLE t (k INT, name STRING, ts TIMESTAMP(9) TIME INDEX, v INT)
                      WITH (append_mode = 'true');
                    INSERT INTO t SELECT k, 'k' || k,
                      make_timestamp(((i * 3 ** k)::BIGINT * 1000000) + k), i
                      FROM range(16) a(k), range(-200, 200) b(i) WHERE i <> 0;
                    ADMIN flush_table('t')
                    """);
            String keys =
                    "(SELECT 'k' || i AS name, TIMESTAMP '1970-01-01' AS ts FROM range(%d) r(i)) e";
            for (int count : List.of(2, 6, 9, 13, 18)) {
                for (String order : List.of("< e.ts ORDER BY ts DESC", "> e.ts ORDER BY ts")) {
                    for (String rest : List.of("", "AND v % 2 = 0", "AND bit_count(v) % 2 = 0")) {
                        check(
                                session,
                                ("SELECT e.name, v FROM %s, LATERAL (FROM t"
                                                + " WHERE name = e.name %s AND ts %s LIMIT 3)")
                                        .formatted(keys.formatted(count), rest, order));
                    }
                }
            }
            var rows =
                    session.runOnce(
                                    "EXPLAIN ANALYZE SELECT v FROM %s ASOF JOIN t USING (name, ts)"
                                            .formatted(keys.formatted(2)))
                            .rows();
            assertThat(
                            rows.stream()
                                    .skip(1)
                                    .mapToLong(
                                            row -> Long.parseLong(row.split("\\|", -1)[6].strip()))
                                    .sum())
                    .as("rows read")
                    .isBetween(1L, 1_000L);
        }
    }

    @Test
    void rowsWithoutAPartnerHaveNoPeriods(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "time_filled", 3, 3)) {
            check(
                    session,
                    "SELECT sum(t.v) FROM t LEFT JOIN (FROM e WHERE host = 'h1') e USING (host)"
                            + " WHERE t.ts < coalesce(e.ts, TIMESTAMP '1970-01-01')");
        }
    }

    @Test
    void timesBeyondThoseOfTheTableAreBounds(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "time_extremes", 3, 3)) {
            for (String times :
                    List.of(
                            "('infinity'), ('1970-01-01 00:01:00.0005'), (NULL)",
                            "('-infinity'), ('1969-12-31 23:59:00.0005')",
                            "('0001-01-01'), ('9999-12-31')",
                            "(NULL)")) {
                for (String sign : List.of("<", "<=", ">", ">=")) {
                    String g =
                            "(SELECT x::TIMESTAMP AS x FROM (VALUES %s) v(x)) g".formatted(times);
                    check(
                            session,
                            "SELECT x::TEXT, ts FROM %s ASOF LEFT JOIN t ON x %s ts"
                                    .formatted(g, sign));
                    check(
                            session,
                            "SELECT x::TEXT, sum(v) FROM %s JOIN t ON x %s ts GROUP BY 1"
                                    .formatted(g, sign));
                }
            }
        }
    }

    private void check(CaseSession session, String query) throws Exception {
        assertThat(session.checkAgainstDuckDb(query, dice).error()).as(query).isEmpty();
    }
}
