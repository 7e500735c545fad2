package terrane.query.execute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.duckdb.DuckSession;
import terrane.query.execute.pass.GroupPasses;
import terrane.query.result.CollectedRows;
import terrane.query.sql.tree.SqlAst;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Statements have the same columns and rows with passes and without.
class GroupPassesTest {

    private static final String DIVIDED =
            """
            SELECT k, median(v), mad(v), count(*), count(DISTINCT msg), max(v, 2) FROM $ GROUP BY k
            SELECT k + 1 AS j, quantile_cont(v, [0.1, 0.9]) FILTER (i > 99) FROM $ GROUP BY j
            SELECT 7, t.k, host, string_agg(msg, '|' ORDER BY i DESC) FROM $ GROUP BY ALL
            SELECT list(DISTINCT msg ORDER BY msg), list(i), first(v ORDER BY i) FROM $ GROUP BY k
            SELECT percentile_disc(0.3) WITHIN GROUP (ORDER BY v DESC) FROM $ GROUP BY k
            SELECT k, approx_quantile(v, 0.5), list(i) FROM $ GROUP BY k
            SELECT count(*), median(v) FROM $ GROUP BY z
            SELECT k, max(v) FROM $ GROUP BY k HAVING median(v) > 15 ORDER BY min(i) LIMIT 99
            SELECT hll_count(__hll_state(list(__hll_token(msg)))) + k, sum(v) FROM $ GROUP BY k
            SELECT k, median(v) AS m, m * 2 FROM $ GROUP BY 1 HAVING m > 9 ORDER BY m, 1 LIMIT 9
            SELECT k, median(v) AS v FROM $ GROUP BY k ORDER BY v DESC, k LIMIT 5 OFFSET 2
            SELECT k FROM $ GROUP BY k QUALIFY rank() OVER (ORDER BY median(v)) < 9
            SELECT DISTINCT ON (host) host, k FROM $ GROUP BY 1, 2 ORDER BY host, median(v), k
            SELECT array_to_string(list_transform(list(i), lambda x: x + k), '') FROM $ GROUP BY k
            SELECT k, unnest(list(i)) FROM $ WHERE v > (SELECT avg(v) FROM $) GROUP BY k
            SELECT median(v) FROM $ WHERE i < 0 GROUP BY k
            SELECT m, list(k ORDER BY k) FROM (SELECT k, median(v) m FROM $ GROUP BY k) GROUP BY m
            WITH a AS (FROM $), b AS (SELECT k, v - lag(v) OVER (ORDER BY i) d FROM a) \
            SELECT k, median(d) FROM b GROUP BY k
            WITH a AS (SELECT k, median(v) m FROM $ GROUP BY k) FROM a x, a y WHERE x.k = y.k + 1
            SELECT a.k, median(b.v) FROM $ a LEFT JOIN $ b ON a.i = b.i + 9 GROUP BY a.k
            SELECT median(v) FROM $ GROUP BY k UNION ALL SELECT mad(v) FROM $ GROUP BY host
            SELECT i FROM $ WHERE k IN (SELECT k FROM $ GROUP BY k HAVING median(v) > 20)
            SELECT 1, median(v), count(*) FROM $ WHERE i < 0 GROUP BY ALL
            """;

    private static final String WHOLE =
            """
            SELECT k, avg(v) FROM $ GROUP BY k
            SELECT 1, list(v) FROM $ WHERE i < 0 GROUP BY ALL
            SELECT k, median(v) FROM $ GROUP BY ROLLUP (k)
            SELECT median(v) FROM $ GROUP BY if(i > 9, host, upper(host)) COLLATE nocase
            SELECT wavg(k, k) FROM $ GROUP BY k HAVING median(v) > 9
            SELECT list_transform(list(i), lambda k: k) FROM $ GROUP BY k
            SELECT k, median(v) AS v FROM $ GROUP BY k HAVING v > 9
            SELECT (SELECT median(v) FROM $ WHERE k = n GROUP BY k) AS m FROM range(9) r(n)
            WITH a AS (FROM $) SELECT median(v) FROM a WHERE i IN (SELECT k FROM a) GROUP BY k
            """;

    /// Of many types, and with values that repeat, are null or are not finite.
    private static final String PERCENTILES =
            """
            median(v), mad(v), avg(i), count(DISTINCT msg), quantile_cont(v, 0.777)
            median(w), mad(w), quantile_cont(w, [0, 0.123, 0.5, 1]), quantile_disc(w, [0.07, 1])
            quantile_cont(w, -0.31), quantile_disc(w, [-0.31, 0]), quantile(w, 0.29::DOUBLE)
            percentile_cont(0.3) WITHIN GROUP (ORDER BY w DESC), median(DISTINCT v)
            percentile_disc([0, 0.3]) WITHIN GROUP (ORDER BY w DESC), mad(i), median(i)
            percentile_cont(0.9) WITHIN GROUP (ORDER BY i) FILTER (v > 3), median(z + 0)
            quantile_cont(w, [0.5]) FILTER (i < 0), median(w) FILTER (i < 0), mad(w) FILTER (i < 0)
            quantile_cont(w::FLOAT, 0.37), mad(w::FLOAT), quantile_cont(w::DECIMAL(18, 3), 0.37)
            round(__weighted_quantile(list([w, v]), 0.37), 6), __weighted_quantile(list([w, v]), 1)
            __weighted_quantile(list([w, v]) FILTER (i < 0), 1)
            __weighted_quantile(list([w, v]), 0)
            mad(w::DECIMAL(9, 1)), quantile_cont(w::DECIMAL(30, 3), 0.61), median(host || i)
            quantile_cont(make_timestamp(i * i), 0.41), median(to_seconds(w)), median(i % 2 = 0)
            """;

    @TempDir private static Path folder;
    private static DuckDatabase database;
    private final GroupPasses passes = new GroupPasses();

    @BeforeAll
    static void open() {
        database =
                DuckDatabase.open(new DuckDatabase.Limits(folder, 64L << 20, 1), new SystemClock());
    }

    @AfterAll
    static void close() {
        database.close();
    }

    private static DuckSession session(int groups, int rows) throws InterruptedException {
        var session = database.session(database.clock().nanosAfter(Duration.ofMinutes(10)));
        var _ =
                session.run(() -> {
                    session.execute(
                            """
                            CREATE TEMP TABLE t AS SELECT i, nullif(i * 7 %% %d, 3) AS k,
                              'h' || i %% 5 AS host, 'm' || i %% 13 AS msg,
                              nullif(i * i %% 101, 0) / 4 AS v, sin(i) * 1000 AS w,
                              ['0', '-0.0', 'nan', '-nan'][1 + i %% 4]::DOUBLE AS z
                            FROM range(%d) r(i)
                            """
                                    .formatted(groups, rows));
                    return true;
                });
        return session;
    }

    private static String printed(DuckSession session, String sql) throws InterruptedException {
        return SqlAst.print(session, SqlAst.parse(session, sql.replace("$", "temp.main.t")));
    }

    private static List<String> answer(DuckSession session, String sql)
            throws InterruptedException {
        var rows = new CollectedRows();
        var _ = new Results(session, () -> {}, () -> true, rows).read(sql);
        return Stream.concat(Stream.of(rows.result().columns()), rows.result().rows().stream())
                .map(Object::toString)
                .sorted()
                .toList();
    }

    @Test
    void passesChangeNoAnswer() throws Exception {
        try (var session = session(2_003, 9_000)) {
            for (String written : DIVIDED.lines().toList()) {
                String sql = printed(session, written);
                String rest = passes.prepare(session, sql, 2_000_000);
                assertThat(rest).as(written).doesNotContain("GROUP BY");
                assertThat(answer(session, rest)).as(written).isEqualTo(answer(session, sql));
            }
        }
    }

    @Test
    void otherStatementsAndFewRowsStayAsTheyAre() throws Exception {
        try (var session = session(20, 90)) {
            for (String written : WHOLE.lines().toList()) {
                String sql = printed(session, written);
                assertThat(answer(session, sql)).hasSizeGreaterThan(1);
                assertThat(passes.prepare(session, sql, Long.MAX_VALUE)).isEqualTo(sql);
            }
            String sql = printed(session, DIVIDED.lines().findFirst().orElseThrow());
            assertThat(passes.prepare(session, sql, 90)).isEqualTo(sql);
        }
    }

    @Test
    void groupsThatDoNotFitAtOnceFitInPasses() throws Exception {
        try (var session = session(150_001, 450_000)) {
            String query =
                    "SELECT count(*), sum(q * k) AS s FROM (SELECT k, %s q FROM $ GROUP BY k)";
            String sql = printed(session, query.formatted("approx_quantile(v, 1)"));
            assertThatThrownBy(() -> answer(session, sql)).hasMessageContaining("more memory");
            assertThat(answer(session, passes.prepare(session, sql, 450_000)))
                    .isEqualTo(answer(session, printed(session, query.formatted("max(v)"))));
        }
    }

    /// The passes believe that the memory is small.
    @Test
    void sortsFindThePercentilesThatTheAggregatesDo() throws Exception {
        for (String calls : PERCENTILES.lines().toList()) {
            for (String groups : List.of("", "GROUP BY k", "GROUP BY if(i < 99, i, -1), z = 0")) {
                try (var session = session(4, 20_001)) {
                    String sql = printed(session, "SELECT %s FROM $ %s".formatted(calls, groups));
                    var expected = answer(session, sql);
                    assertThat(answer(session, passes.prepare(session, sql, 20_001, 30_000)))
                            .as(sql)
                            .isEqualTo(expected);
                    assertThat(hasSorted(session)).as(sql).isTrue();
                }
            }
        }
    }

    private static boolean hasSorted(DuckSession session) throws InterruptedException {
        var tables = "duckdb_tables() WHERE starts_with(table_name, '__terrane_percentile')";
        return session.run(() -> session.count(tables)) > 0;
    }

    @Test
    void afterAFailureCommonTablesWithSeveralReadersAreStored() throws Exception {
        try (var session = session(20, 90)) {
            String sql =
                    printed(
                            session,
                            """
                            WITH a AS (FROM $ WHERE i > 9), b AS (SELECT v + 1 AS v FROM a)
                            SELECT count(*) AS n FROM a, b WHERE a.v > (SELECT median(v) FROM b)
                            """);
            assertThat(passes.prepare(session, sql, Long.MAX_VALUE)).isEqualTo(sql);
            String rest = passes.prepareAfterFailure(session, sql);
            assertThat(rest).doesNotContain("SELECT median");
            assertThat(answer(session, rest)).isEqualTo(answer(session, sql));
        }
    }

    @Test
    void percentilesOfOneGroupNeedNotFit() throws Exception {
        try (var session = session(3, 3_000)) {
            String sql =
                    printed(
                            session,
                            "SELECT median(a.i * 3000 + b.i) AS m, count(*) FROM $ a, $ b");
            assertThatThrownBy(() -> answer(session, sql)).hasMessageContaining("more memory");
            assertThat(answer(session, passes.prepare(session, sql, Long.MAX_VALUE)))
                    .contains("[4499999.5, 9000000]");
        }
    }

    /// The sizes of lists are not measured.
    @Test
    void passesShrinkUntilTheyFitOrHaveOneGroup() throws Exception {
        try (var session = session(50_021, 100_000)) {
            String query =
                    "SELECT sum(len(l)) AS n FROM (SELECT list([repeat(msg, 300)]) l FROM $ GROUP"
                            + " BY %s)";
            assertThat(
                            answer(
                                    session,
                                    passes.prepare(
                                            session,
                                            printed(session, query.formatted("k")),
                                            Long.MAX_VALUE)))
                    .contains("[100000]");
            assertThatThrownBy(() ->
                            passes.prepare(
                                    session,
                                    printed(session, query.formatted("i < 0")),
                                    Long.MAX_VALUE))
                    .hasMessageContaining("the values of a group need more memory");
        }
    }
}
