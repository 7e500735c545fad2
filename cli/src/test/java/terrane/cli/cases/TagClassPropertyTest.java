package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

/// Statements about what a function or a joined table says of each device answer as DuckDB does,
/// and do not get a group for each device. The numbers are quarters, so their sums are exact.
@ExtendWith(CaseCluster.Shared.class)
class TagClassPropertyTest {
    private static final String COLUMNS =
            "(dev STRING, part INT, site STRING, ts TIMESTAMP TIME INDEX, v DOUBLE, n INT,"
                    + " PRIMARY KEY (dev, part, site))";

    /// Takes a version and a condition. One device is null and one is empty.
    private static final String INSERT =
            """
            INSERT INTO t SELECT CASE d WHEN 5 THEN NULL WHEN 6 THEN '' ELSE 'd' || d END,
              nullif(d %% 400, 9), 's' || d %% 3, TIMESTAMP '1969-12-31 23:30:00' + to_minutes(r),
              (d * 31 + r * r * 7 + %d) %% 10007 / 4.0, nullif((d + r * r) %% 50, 0)
            FROM range(1200) a(d), range(100) b(r) WHERE %s
            """;

    /// Some devices have no row in `d`, some two equal ones, and some two different ones.
    private static final String DEVICES =
            """
            CREATE TABLE d (dev STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, owner STRING, k INT,
              w DOUBLE, place STRING);
            INSERT INTO d SELECT CASE i WHEN 5 THEN NULL WHEN 6 THEN '' ELSE 'd' || i END, copy,
              CASE (i + copy * (i % 2)) % 5 WHEN 0 THEN NULL WHEN 1 THEN '-' WHEN 2 THEN ''
                ELSE 'o' || i % 2 END,
              nullif(i % 3, 0), (i + copy) % 2 / 2.0, 's' || i % 6 // 2
            FROM range(1250) a(i), range(2) b(copy) WHERE i % 11 > 0 AND (copy = 0 OR i % 7 = 0);
            CREATE TABLE teams (owner STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, team STRING);
            INSERT INTO teams VALUES ('o0', 0, 'a'), ('o1', 0, 'b'), ('o1', 1, 'c'), ('', 0, 'a');
            CREATE VIEW named AS SELECT * REPLACE (v + 1 AS v) FROM t WHERE length(dev) <> 3
            """;

    /// Each has few classes. `$` is a table.
    private static final List<String> WITH_CLASSES =
            """
            right(dev, 1), ts, sum(v) FROM $ GROUP BY ALL
            length(dev), ts, count(DISTINCT right(dev, 1)) FROM $ GROUP BY ALL
            ts, sum(v) FROM $ WHERE reverse(dev) < '5' GROUP BY ALL
            owner, a.ts, sum(v * w), sum(w) FROM $ a, (FROM d WHERE ts = '1970-01-01') s \
            WHERE a.dev = s.dev GROUP BY ALL
            owner, a.ts, sum(v), sum(k), sum(k * -1.25), avg(k * 0.5) FROM $ a \
            LEFT JOIN d USING (dev) GROUP BY ALL
            team, a.ts, max(v) FROM $ a JOIN d USING (dev) JOIN teams USING (owner) GROUP BY ALL
            ts, sum(v) FROM $ a WHERE NOT EXISTS (FROM d WHERE d.dev = a.dev AND k = 1) GROUP BY ts
            """
                    .lines()
                    .toList();

    private final Dice dice = new Dice();

    private CaseSession open(CaseCluster cluster, String name) throws Exception {
        var session = cluster.open(name);
        session.execute("CREATE TABLE t " + COLUMNS + ";" + DEVICES);
        session.execute(INSERT.formatted(0, "d < 1150") + "; ADMIN flush_table('t')");
        session.execute(INSERT.formatted(1, "d >= 1150 OR d % 97 = 0"));
        return session;
    }

    @Test
    void groupsAreByClasses(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "tag_classes")) {
            session.execute(
                    """
                    CREATE TABLE phy (ts TIMESTAMP TIME INDEX, v DOUBLE) ENGINE = metric
                      WITH ('physical_metric_table' = '');
                    CREATE TABLE metric (ts TIMESTAMP TIME INDEX, v DOUBLE, dev STRING, site STRING,
                      PRIMARY KEY (dev, site)) ENGINE = metric WITH ('on_physical_table' = 'phy');
                    INSERT INTO metric (ts, v, dev, site) SELECT ts, v, dev, site || i
                    FROM t, range(2) r(i);
                    INSERT INTO metric (ts, v, dev, site) SELECT ts + INTERVAL 30 SECOND, v, dev, ''
                    FROM t
                    """);
            for (String query : WITH_CLASSES) {
                checkFew(session, query.replace("$", "t"));
                checkFew(session, query.replace("$", "metric"));
            }
            checkFew(session, "part // 100, ts, sum(v) FROM t GROUP BY ALL");
            checkFew(
                    session,
                    "ts, sum(v) FROM t WHERE dev NOT IN (SELECT dev FROM d WHERE k = 1)"
                            + " GROUP BY ts");
        }
    }

    @Test
    void randomGroupsAreDuckDbs(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "tag_class_groups")) {
            for (int round = 0; round < Dice.rounds(30); round++) {
                String from = from();
                boolean isJoined = from.contains(" s ") && !from.matches(".*(SEMI|ANTI).*");
                String key = dice.below(3) > 0 && isJoined ? ofPartner() : ofTags();
                check(
                        session,
                        "%s AS g, a.ts, %s, %s FROM %s WHERE %s GROUP BY 1, 2"
                                .formatted(
                                        key,
                                        aggregate(isJoined),
                                        aggregate(isJoined),
                                        from,
                                        condition(isJoined)));
            }
        }
    }

    @Test
    void firstRowsPassJoinsByTags(CaseCluster cluster) throws Exception {
        try (var session = open(cluster, "tag_class_first_rows")) {
            checkFew(
                    session,
                    "DISTINCT ON (owner) owner, v FROM t JOIN d USING (dev)"
                            + " ORDER BY owner, t.ts DESC, v");
            checkFew(session, "owner, max(v, 3) FROM t JOIN d USING (dev) GROUP BY owner");
            for (int round = 0; round < Dice.rounds(20); round++) {
                String from = from();
                boolean isJoined = from.contains(" s ") && !from.matches(".*(SEMI|ANTI).*");
                String key = isJoined ? ofPartner() : ofTags();
                String rest = "FROM %s WHERE %s".formatted(from, condition(isJoined));
                String rank = dice.pick("row_number", "rank", "dense_rank");
                boolean isByPartner = isJoined && dice.below(3) == 0;
                String query =
                        dice.pick(
                                "$key AS g, $v $rest QUALIFY $rank() OVER (PARTITION BY $key"
                                        + " ORDER BY $v) < 4",
                                "$key AS g, (list($v ORDER BY $time DESC, $v))[1:3] $rest"
                                        + " GROUP BY 1",
                                "DISTINCT ON (1) $key AS g, $v $rest ORDER BY 1, $time DESC, $v");
                check(
                        session,
                        query.replace("$key", key)
                                .replace("$rest", rest)
                                .replace("$rank", rank)
                                .replace("$time", isByPartner ? "s.ts" : "a.ts")
                                .replace("$v", isByPartner ? "s.w" : "v"));
            }
        }
    }

    @Test
    void partnerWhoseValuesAreLookedUpKeepsAllRows(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("tag_class_partners")) {
            session.execute(
                    """
                    CREATE TABLE t %s;
                    CREATE TABLE d (dev STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, w DOUBLE);
                    INSERT INTO t VALUES ('a', 1, 's', 0, 5, 1);
                    INSERT INTO d VALUES ('a', 0, 1), ('a', 1, 9)
                    """
                            .formatted(COLUMNS));
            String from = " FROM t JOIN d USING (dev) WHERE v > w ";

            check(session, "DISTINCT ON (dev) dev, w" + from + "ORDER BY dev, d.ts DESC");
            check(session, "dev, (list(w ORDER BY d.ts DESC))[1:1]" + from + "GROUP BY dev");
        }
    }

    @Test
    void joinsByTimeTryNoGroupsForTheColumnsOfTheirPartner(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("tag_class_times")) {
            session.execute("CREATE TABLE t " + COLUMNS);
            String query =
                    "EXPLAIN SELECT avg(a.v - b.v) FROM t a ASOF JOIN t b"
                            + " ON a.dev = b.dev AND a.ts > b.ts";

            assertThat(session.runOnce(query).rows())
                    .anyMatch(row -> row.contains("rows of t"))
                    .noneMatch(row -> row.contains("groups by"));
        }
    }

    /// A table `a`, mostly with a relation `s`.
    private String from() {
        String table = dice.pick("t", "t", "named") + " a";
        String partner =
                dice.pick(
                        "d s USING (dev)",
                        "d s ON a.dev = s.dev",
                        "d s ON a.dev IS NOT DISTINCT FROM s.dev",
                        "d s ON a.dev = s.dev AND a.site = s.place",
                        "d s ON a.dev = s.dev AND s.k > length(a.dev) - 3",
                        "d s ON a.dev = s.dev AND a.n > 9 * s.k",
                        "(SELECT *, substr(dev, 2)::INT AS i FROM d WHERE dev > '') s"
                                + " ON a.part = s.i",
                        "(SELECT DISTINCT ON (dev) * FROM d ORDER BY dev, ts DESC) s USING (dev)");
        String kind = dice.pick("", "", "", "LEFT", "LEFT", "RIGHT", "FULL", "SEMI", "ANTI");
        String third =
                dice.pick(
                        "",
                        "",
                        "",
                        " LEFT JOIN (SELECT dev AS other FROM d WHERE k = 1) x ON other = a.dev",
                        kind.matches("SEMI|ANTI") ? "" : " LEFT JOIN teams x ON x.owner = s.owner");
        return dice.below(5) == 0
                ? table
                : "%s %s JOIN %s%s".formatted(table, kind, partner, third);
    }

    private String ofTags() {
        return dice.pick(
                "right(a.dev, 1)",
                "a.dev IS NULL",
                "a.site || length(a.dev)",
                "nullif(substr(a.dev, 4), '')",
                "a.part % 3",
                "a.dev.reverse().substr(1, 1)",
                "CASE WHEN a.dev LIKE '%7' THEN a.site WHEN a.part > 99 THEN '-' END");
    }

    private String ofPartner() {
        return dice.pick(
                "s.owner",
                "s.owner",
                "s.owner.upper()",
                "coalesce(s.owner, right(a.dev, 1))",
                "s.dev IS NULL",
                "s.k + s.w",
                "s.k > a.part % 3");
    }

    private String aggregate(boolean isJoined) {
        return isJoined && dice.below(2) == 0
                ? dice.pick(
                        "sum(s.k)",
                        "avg(s.w)",
                        "sum(s.k * -1.25)",
                        "count(s.place)",
                        "max(s.place)",
                        "sum(v * s.w)",
                        "median(s.k)",
                        "count(*) FILTER (s.k = 1)",
                        "count(DISTINCT s.place)")
                : dice.pick(
                        "sum(v)",
                        "count(*)",
                        "min(n)",
                        "median(v)",
                        "sum(length(a.dev))",
                        "max(right(a.dev, 2))",
                        "sum(v) FILTER (reverse(a.dev) < '3')");
    }

    private String condition(boolean isJoined) {
        return isJoined && dice.below(3) == 0
                ? dice.pick(
                        "s.k IS NULL",
                        "a.n > 99 * s.w",
                        "s.k = 1 OR a.site = 's0'",
                        "s.place <> a.site")
                : dice.pick(
                        "true",
                        "true",
                        "n <> 7",
                        "reverse(a.dev) > '1'",
                        "a.dev IN (SELECT dev FROM d WHERE k > 0)",
                        "a.dev NOT IN (SELECT dev FROM d WHERE k = 1)",
                        "a.dev IS NULL OR a.dev NOT IN (SELECT dev FROM d WHERE k = 2)");
    }

    private void checkFew(CaseSession session, String query) throws Exception {
        assertThat(session.rowsSent("SELECT " + query)).as(query).isBetween(1L, 20_000L);
        check(session, query);
    }

    /// Compares a sum over the rows, which are too many to print.
    private void check(CaseSession session, String query) throws Exception {
        String sum = "SELECT count(*), sum(hash(q::STRING)) FROM (SELECT %s) q".formatted(query);
        var expected = session.runOnce("SET direct_scan = false; " + sum);
        assertThat(expected.error()).as(query).isEmpty();
        assertThat(session.runOnce(sum).rows())
                .as("%s with %s", query, dice)
                .isEqualTo(expected.rows());
    }
}
