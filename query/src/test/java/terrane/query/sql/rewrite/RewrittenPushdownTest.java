package terrane.query.sql.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.scan.TimeRange;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.plan.SelectPlan;
import terrane.query.sql.Cluster;
import terrane.query.sql.SelectPlanner;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;

/// Regions still get the conditions that rules have rewritten.
class RewrittenPushdownTest {
    @TempDir private static Path folder;
    private static DuckDatabase database;
    private final Cluster cluster = new Cluster();

    @BeforeAll
    static void start() {
        var limits = new DuckDatabase.Limits(folder, 256L << 20, 2);
        database = DuckDatabase.open(limits, new SystemClock());
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    @BeforeEach
    void fill() {
        cluster.create(
                "create table m (host string primary key, ts timestamp(3) time index, n bigint)");
    }

    private SelectPlan plan(String sql, ZoneId zone) throws InterruptedException {
        return new SelectPlanner(database).plan(sql, TableName.SCHEMA, zone, cluster.tables());
    }

    @Test
    void timeBeforeNowLimitsAScanOfNanoseconds() throws Exception {
        cluster.create("create table ns (ts timestamp(9) time index, n bigint)");

        var plan = plan("select n from ns where ts > now() - interval '1 hour'", ZoneOffset.UTC);

        assertThat(plan.scans().getFirst().spec().times().from()).isPositive();
    }

    @Test
    void aDayOrABucketOfTheTimeLimitsAScan() throws Exception {
        long day = Instant.parse("2026-01-02T00:00:00Z").toEpochMilli();
        long slack = Duration.ofDays(4).toMillis();
        for (var zone : List.of(ZoneOffset.UTC, ZoneOffset.ofHours(-5), ZoneId.of("Asia/Tokyo"))) {
            for (var condition :
                    List.of(
                            "ts::date = '2026-01-02'",
                            "ts::date in ('2026-01-01', '2026-01-02')",
                            "ts = '2026-01-02' or not (ts < '2026-01-01' or ts > '2026-01-02')",
                            "extract(epoch from ts) between 1767312000 and 1767313000",
                            "epoch_ms(ts) = 1767312000000",
                            "date_trunc('day', ts) = date '2026-01-02'",
                            "date_bin('5m', ts) between '2026-01-02' and '2026-01-02 12:00'",
                            "'2026-01-02' = ts + interval '1 hour'")) {
                var times =
                        plan("select n from m where " + condition, zone)
                                .scans()
                                .getFirst()
                                .spec()
                                .times();
                assertThat(times.from()).as(condition).isBetween(day - slack, day + slack);
                assertThat(times.to()).as(condition).isBetween(day - slack, day + slack);
            }
            for (var condition :
                    List.of(
                            "ts >= current_date",
                            "now() - ts < interval '1 hour'",
                            "date(ts) = current_date - 1",
                            "ts >= date_trunc('month', now())",
                            "year(ts) >= 2026")) {
                var times =
                        plan("select n from m where " + condition, zone)
                                .scans()
                                .getFirst()
                                .spec()
                                .times();
                assertThat(times.from()).as("%s in %s", condition, zone).isPositive();
            }
        }
    }

    @Test
    void rangeQueryReadsOnlyTheTimesOfItsCondition() throws Exception {
        var plan =
                plan(
                        "select max(n) range '10s' from m where ts >= 5000 and host = 'a' align"
                                + " '5s'",
                        ZoneOffset.UTC);
        var spec = plan.scans().getFirst().spec();
        assertThat(spec.times()).isEqualTo(new TimeRange(5_000, Long.MAX_VALUE));
        assertThat(spec.predicates()).hasSize(1);
    }

    @Test
    void rangeOfGrafanaIsPushedDownInAnyZoneAndDespiteAnAlias() throws Exception {
        var plan =
                plan(
                        "select n as ts from m where m.ts between from_unixtime(5) and"
                                + " from_unixtime(9)",
                        ZoneOffset.ofHours(8));
        assertThat(plan.scans().getFirst().spec().times()).isEqualTo(new TimeRange(5_000, 9_000));
    }
}
