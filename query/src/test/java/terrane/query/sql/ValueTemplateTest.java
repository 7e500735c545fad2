package terrane.query.sql;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.plan.CutSelect;
import terrane.query.plan.TableLookup;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.template.SharedSelect;
import terrane.query.sql.template.ValueTemplate;

import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class ValueTemplateTest {
    private static DuckDatabase database;
    private static SelectPlanner planner;
    private static TableLookup tables;

    private Instant now = Instant.EPOCH;
    private PlanCache plans;

    @BeforeEach
    void forget() {
        plans = new PlanCache(planner, () -> now, 32 << 20);
    }

    @BeforeAll
    static void open(@TempDir Path folder) {
        database =
                DuckDatabase.open(new DuckDatabase.Limits(folder, 64L << 20, 1), new SystemClock());
        planner = new SelectPlanner(database);
        var cluster = new Cluster();
        cluster.create(
                "CREATE TABLE t (k STRING, id INT, ts TIMESTAMP TIME INDEX, n BIGINT, v DOUBLE,"
                        + " note STRING, tiny TINYINT, big BIGINT UNSIGNED, PRIMARY KEY (k, id))");
        cluster.create("CREATE TABLE d (k STRING PRIMARY KEY, since TIMESTAMP TIME INDEX, o INT)");
        tables = cluster.tables();
    }

    @AfterAll
    static void close() {
        database.close();
    }

    private Optional<SharedSelect> shared(String sql) throws InterruptedException {
        return plans.analyzeTemplate(sql, "public", ZoneOffset.UTC, tables, new SessionVariables());
    }

    private static CutSelect cut(AnalyzedSelect select) throws InterruptedException {
        return planner.cut(select, true).query().orElseThrow();
    }

    private static CutSelect ownCut(String sql) throws InterruptedException {
        return cut(planner.analyze(sql, "public", ZoneOffset.UTC, tables, new SessionVariables()));
    }

    private static String fill(String shape, String text, int number) {
        return "SELECT " + shape.replace("$k", "'" + text + "'").replace("$n", "" + number);
    }

    @Test
    void aSharedCutWithTheValuesIsTheCutOfTheStatement() throws InterruptedException {
        String shapes =
                """
                sum(n + 1) FROM t WHERE k = $k
                sum(n + 1) FROM t WHERE id = $n AND (note = $k OR NOT n = 5000000000)
                max(v * 2) FROM t WHERE k IN ($k, ('z'), 'y'::text) AND id NOT IN ($n, 3)
                sum(n + 1) FROM t WHERE (k = $k AND id = $n) OR (k = 'z' AND id = 3)
                sum(n + 1) FROM t WHERE tiny = $n AND big = $n
                sum(n + 1) FROM t WHERE k = $k AND k = 'other' AND k LIKE 'a%'
                sum(CASE WHEN k = 'a' THEN 1 END) FILTER (WHERE id = 1) FROM t WHERE k = $k
                v - lag(v) OVER (ORDER BY ts) FROM t WHERE k = $k AND id = $n
                ts, v + 1 FROM t WHERE k = $k OR sin(hash(note)) > 0 ORDER BY v LIMIT 3
                ts, max(v) RANGE '1m' FROM t WHERE k = $k ALIGN '1m' BY (k)
                m FROM (SELECT k AS host, max(v) AS m FROM t GROUP BY k) WHERE host = $k
                sum(v) FROM (SELECT * FROM (SELECT t.* FROM t)) s WHERE s.k = $k
                o, sum(n) FROM t JOIN d USING (k) WHERE k = $k GROUP BY o
                sum(n) FROM t LEFT JOIN d ON t.k = d.k WHERE d.o = $n
                count(*) FROM t WHERE k = $k AND v > (SELECT avg(v) FROM t WHERE k = $k)
                sum(n) FROM d LEFT JOIN t ON t.k = d.k AND t.k = $k
                count(*) FROM t WHERE k IN (SELECT k FROM d WHERE o = $n ORDER BY 1) AND k = $k
                sum(n + 1) FROM t WHERE k = $k AND ts > now() - INTERVAL '1h'
                """;
        for (String shape : shapes.lines().toList()) {
            String sql = fill(shape, "ä $1 %", 70_000);
            var first = shared(fill(shape, "a", 1)).orElseThrow(() -> new AssertionError(shape));
            var second = shared(sql).orElseThrow();

            assertThat(second.select()).as(shape).isSameAs(first.select());
            assertThat(second.bind(cut(second.select())).map(ValueTemplateTest::withoutStart))
                    .as(shape)
                    .contains(withoutStart(ownCut(sql)));
        }
    }

    /// A range by `now()` begins when it was planned.
    private static String withoutStart(CutSelect cut) {
        return cut.toString().replaceAll("from=\\d{13}", "");
    }

    @Test
    void aValueFromWhichAPlanMayFollowStaysInTheStatement() throws InterruptedException {
        String shapes =
                """
                sum(n + 1) FROM t WHERE ts = '2026-01-01'
                sum(n + 1) FROM t WHERE v = $n
                sum(n + 1) FROM t WHERE id = '5'
                sum(n + 1) FROM t WHERE id IN ($n, 1.5)
                sum(n + 1) FROM t WHERE id = $n + 1
                sum(n + 1) FROM t WHERE k = $k || 'b'
                sum(n + 1) FROM t WHERE k = $k::varchar(3)
                sum(n + 1) FROM t WHERE k = $k COLLATE nocase
                sum(n + 1) FROM t WHERE k = '' OR k = 'O''Brien' OR k = 'a"b' OR k = 'a\\b'
                sum(n + 1) FROM t WHERE k = $k AND note <> '__terrane_value_000'
                sum(n + 1) FROM t WHERE id = $n AND n <> 918273000
                sum(n + 1) FROM t WHERE k = $k AND CASE WHEN note = $k THEN true END
                (SELECT max(v) FROM t WHERE k = $k)
                count(*) FROM (SELECT CASE WHEN v > 1 THEN 'a' END AS k FROM t) WHERE k = $k
                count(*) FROM (SELECT * REPLACE (lower(k) AS k) FROM t) WHERE k = $k
                count(*) FROM (SELECT dayname(ts) FROM t) s(k) WHERE k = $k
                count(*) FROM (SELECT k FROM t UNION ALL SELECT 'a') WHERE k = $k
                count(*) FROM t JOIN (SELECT 'a' AS k) USING (k) WHERE k = $k
                dayname(ts) AS day FROM t WHERE day = $k
                count(*) FROM t WHERE k = $k AND current_user <> ''
                count(*) FROM information_schema.tables WHERE table_name = $k
                count(*) FROM nothing WHERE k = $k
                """;
        for (String shape : shapes.lines().toList()) {
            assertThat(shared(fill(shape, "a", 1))).as(shape).isEmpty();
        }
    }

    @Test
    void valuesAndTimesAreSharedTogetherOrAlone() throws InterruptedException {
        String sql = "SELECT sum(n + 1) FROM t WHERE %s = 'a' AND ts >= '2026-01-01'%s";

        var both = shared(sql.formatted("k", "")).orElseThrow();
        var onlyTimes = shared(sql.formatted("v", "").replace("'a'", "1")).orElseThrow();
        var onlyValues = shared(sql.formatted("k", " OR n > 1")).orElseThrow();

        assertThat(List.of(both, onlyTimes, onlyValues))
                .extracting(each -> each.values().values().size() + " " + each.times().isPresent())
                .containsExactly("1 true", "0 true", "1 false");
    }

    @Test
    void aStatementThatLooksLikeATemplateLendsItNoPlan() throws InterruptedException {
        String sql =
                "SELECT count(*) FROM (SELECT ts, CASE WHEN v > 1 THEN 'a' END AS k FROM t)"
                        + " WHERE k = '%s' AND ts >= '2026-01-01'";
        var _ = shared(sql.formatted("__terrane_value_000")).orElseThrow();

        assertThat(shared(sql.formatted("a")).orElseThrow().values().values()).isEmpty();
    }

    @Test
    void aPlanWithoutAbsoluteTimesAgesAsThatOfAStatement() throws InterruptedException {
        String sql = "SELECT sum(n + 1) FROM t WHERE k = 'a' AND ts > now() - INTERVAL '1h'";
        var first = shared(sql).orElseThrow().select();
        now = now.plus(PlanCache.AGE_MAX).plusMillis(1);

        assertThat(shared(sql).orElseThrow().select()).isNotSameAs(first);
    }

    @Test
    void aStatementWithTooManyValuesHasNoMarkers() {
        assertThat(ValueTemplate.of(listing(1_000)).values()).hasSize(1_000);
        assertThat(ValueTemplate.of(listing(1_001)).sql()).isEqualTo(listing(1_001));
    }

    private static String listing(int count) {
        return IntStream.range(0, count)
                .mapToObj("'%d'"::formatted)
                .collect(Collectors.joining(", ", "SELECT 1 FROM t WHERE k IN (", ")"));
    }
}
