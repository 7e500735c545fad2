package terrane.query.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.plan.TableLookup;
import terrane.query.sql.dialect.SessionVariables;
import terrane.query.sql.template.SharedSelect;

import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;

class PlanCacheTest {
    private static final String SQL = "SELECT sum(n + 1) FROM t WHERE ts > now() - INTERVAL '1h'";

    private static DuckDatabase database;
    private static SelectPlanner planner;

    private Instant now = Instant.EPOCH;
    private TableLookup tables = tables("BIGINT");
    private PlanCache plans;

    @BeforeAll
    static void open(@TempDir Path folder) {
        database =
                DuckDatabase.open(new DuckDatabase.Limits(folder, 64L << 20, 1), new SystemClock());
        planner = new SelectPlanner(database);
    }

    @BeforeEach
    void forget() {
        plans = new PlanCache(planner, () -> now, 32 << 20);
    }

    @AfterAll
    static void close() {
        database.close();
    }

    private static TableLookup tables(String type) {
        var cluster = new Cluster();
        cluster.create(
                "CREATE TABLE t (k STRING PRIMARY KEY, ts TIMESTAMP TIME INDEX, n " + type + ")");
        return cluster.tables();
    }

    private AnalyzedSelect plan(String sql) throws InterruptedException {
        return plans.analyze(sql, "public", ZoneOffset.UTC, tables, new SessionVariables());
    }

    @Test
    void aRepeatedStatementIsPlannedAndCutOnce() throws InterruptedException {
        var first = plan(SQL);
        var cut = planner.cut(first, true);

        assertThat(cut.query()).isPresent();
        assertThat(plan(SQL)).isSameAs(first);
        assertThat(planner.cut(plan(SQL), true)).isSameAs(cut);
    }

    @Test
    void anotherTableOrZoneHasAnotherPlan() throws InterruptedException {
        var first = plan(SQL);
        var berlin = ZoneId.of("Europe/Berlin");

        assertThat(plans.analyze(SQL, "public", berlin, tables, new SessionVariables()))
                .isNotSameAs(first);
        tables = tables("DOUBLE");
        assertThat(plan(SQL).unprinted.scans().getFirst().table())
                .isEqualTo(tables.all().getFirst());
    }

    @Test
    void aClientThatMayNotReadTheTableGetsNoPlanOfAnother() throws InterruptedException {
        var _ = plan(SQL);
        tables =
                new TableLookup() {
                    @Override
                    public Optional<Table> table(TableName name) {
                        throw TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "not allowed");
                    }

                    @Override
                    public List<Table> all() {
                        return List.of();
                    }
                };

        assertThatThrownBy(() -> plan(SQL)).hasMessageContaining("not allowed");
    }

    @Test
    void aPlanEndsWithItsAgeAndWhenTheClockIsSetBack() throws InterruptedException {
        var first = plan(SQL);
        now = now.plus(PlanCache.AGE_MAX).plusMillis(1);
        var second = plan(SQL);
        now = now.minusMillis(1);

        assertThat(second).isNotSameAs(first);
        assertThat(plan(SQL)).isNotSameAs(second);
    }

    @Test
    void valuesOfTheSessionOrOfTheClockAreNotKept() throws InterruptedException {
        String range = "SELECT ts, max(n) RANGE '1m' FROM t ALIGN '1m' ";
        for (var sql :
                List.of(
                        "SELECT current_user, n FROM t",
                        "SELECT current_setting('application_name'), n FROM t",
                        "SELECT n FROM t, information_schema.tables",
                        range + "TO NOW",
                        range + "TO (now() - INTERVAL '5s')")) {
            assertThat(plan(sql)).as(sql).isNotSameAs(plan(sql));
        }
        assertThat(plan(range)).isSameAs(plan(range));
    }

    private Optional<SharedSelect> template(String sql, int day) throws InterruptedException {
        String range = "$1 >= '2026-01-0%d' AND $1 < TIMESTAMP '2026-02-0%1$d'".formatted(day);
        String filled = sql.replaceAll("([\\w.]+)@", range);
        return plans.analyzeTemplate(
                filled, "public", ZoneOffset.UTC, tables, new SessionVariables());
    }

    @Test
    void statementsForOtherTimesShareAPlanAndReadTheirOwn() throws InterruptedException {
        for (var sql :
                List.of(
                        "SELECT sum(n + 1) FROM t WHERE ts@",
                        "SELECT date_bin('1m', ts) AS ts, sum(n + 1) FROM t WHERE ts@ GROUP BY 1",
                        "SELECT max(m) FROM (SELECT ts AS x, n + 1 AS m FROM t) WHERE x@ AND m > 1",
                        "SELECT max(m) FROM (SELECT * FROM (SELECT ts, n AS m FROM t)) WHERE ts@",
                        "SELECT count(*) FROM t WHERE ts@ AND n = (SELECT max(n) FROM t WHERE ts@)",
                        "SELECT sum(a.n) FROM t a JOIN t b USING (k) WHERE a.ts@ AND b.ts@")) {
            var first = template(sql, 1).orElseThrow();
            var second = template(sql, 2).orElseThrow();
            var cut = planner.cut(second.select(), true).query().orElseThrow();

            assertThat(second.select()).as(sql).isSameAs(first.select());
            assertThat(second.bind(cut).orElseThrow().pieces())
                    .extracting(piece -> piece.request().rows().times())
                    .containsOnly(new TimeRange(1_767_312_000_000L, 1_769_990_399_999L));
        }
    }

    @Test
    void aTableThatDescribesTheSeriesStaysWhole() throws InterruptedException {
        var cluster = new Cluster();
        cluster.create(
                "CREATE TABLE t (k STRING, j STRING, ts TIMESTAMP TIME INDEX, n INT, PRIMARY KEY"
                        + " (k, j))");
        cluster.create("CREATE TABLE d (k STRING PRIMARY KEY, since TIMESTAMP TIME INDEX, o INT)");
        tables = cluster.tables();
        String join = "SELECT o, sum(n) FROM t JOIN d USING (k) WHERE %s GROUP BY o";

        var timed = template(join.formatted("ts@"), 1).orElseThrow();
        var cut = planner.cut(timed.select(), true).query().orElseThrow();

        assertThat(timed.bind(cut).orElseThrow().pieces())
                .hasSizeGreaterThan(1)
                .allMatch(piece ->
                        piece.request().rows().times().equals(TimeRange.ALL)
                                == piece.table().name().table().equals("d"));
        assertThat(template(join.formatted("since@"), 1)).isEmpty();
    }

    @Test
    void conditionsThatDoMoreThanBoundAllTablesHaveNoTemplate() throws InterruptedException {
        for (var sql :
                List.of(
                        "SELECT sum(n) FROM t WHERE ts@ OR n = 1",
                        "SELECT sum(n) FROM t WHERE ts@ AND n = (SELECT max(n) FROM t)",
                        "SELECT (SELECT max(n) FROM t WHERE ts@)",
                        "SELECT sum(n) FROM t WHERE ts@ + INTERVAL 1 DAY * 2",
                        "SELECT sum(n) FROM t WHERE ts@ AND n > 20000000000",
                        "SELECT 1 FROM t a JOIN t b USING (k) WHERE ts@",
                        "SELECT 1 FROM t a JOIN t b USING (k) WHERE a.ts@",
                        "SELECT n FROM t WHERE ts@ USING SAMPLE 5",
                        "SELECT n FROM t TABLESAMPLE 5 WHERE ts@",
                        "SELECT n FROM t a(ts, x, n) WHERE ts@",
                        "SELECT 1 FROM t a LEFT JOIN t b USING (k) WHERE a.ts@ AND b.ts@",
                        "SELECT 1 FROM t a POSITIONAL JOIN t b WHERE a.ts@ AND b.ts@",
                        "SELECT n FROM (FROM t LIMIT 3) WHERE ts@",
                        "WITH t AS (SELECT now() AS ts) SELECT 1 FROM t WHERE ts@",
                        "SELECT current_user FROM t WHERE ts@",
                        "SELECT n FROM nothing WHERE ts@")) {
            assertThat(template(sql, 1).flatMap(SharedSelect::times)).as(sql).isEmpty();
        }
    }

    @Test
    void aTemplateEndsWithItsAgeAndWithItsTable() throws InterruptedException {
        String sql = "SELECT sum(n + 1) FROM t WHERE ts@";
        var first = template(sql, 1).orElseThrow().select();
        now = now.plus(PlanCache.TEMPLATE_AGE_MAX);
        assertThat(template(sql, 2).orElseThrow().select()).isSameAs(first);
        now = now.plusMillis(1);
        var second = template(sql, 3).orElseThrow().select();
        tables = tables("DOUBLE");

        assertThat(second).isNotSameAs(first);
        assertThat(template(sql, 3).orElseThrow().select()).isNotSameAs(second);
    }

    @Test
    void theLeastRecentlyUsedPlansMakeRoom() throws InterruptedException {
        plans = new PlanCache(planner, () -> now, 20 * plan(SQL).sizeBytes());
        var used = plan(SQL);
        var unused = plan(SQL + " ");
        for (int i = 2; i < 25; i++) {
            var _ = plan(SQL + " ".repeat(i));
            assertThat(plan(SQL)).isSameAs(used);
        }

        assertThat(plan(SQL + " ")).isNotSameAs(unused);
    }
}
