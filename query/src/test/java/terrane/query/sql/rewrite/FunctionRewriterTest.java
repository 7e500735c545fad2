package terrane.query.sql.rewrite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.query.execute.SelectDatabase;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.SelectPlan;
import terrane.query.result.CollectedRows;
import terrane.query.result.QueryResult;
import terrane.query.sql.Cluster;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.SelectTest;

import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;

/// Runs GreptimeDB's functions and RANGE queries in the real DuckDB.
class FunctionRewriterTest {
    private static final Object NULL = Optional.empty();

    private static final String ANSWERS =
            """
            select 7 / 2, 7 / 2.0, 1 / 0.0 > 5, n / 2 from m where n = 5|[[3, 3.5, true, 2]]
            select n from m where host = 'a' order by n desc|[[null], [5], [1]]
            select a / 2 from (select n + 1 as a from m where n = 2) s|[[1]]
            select first_value(n), last_value(n) from m where host = 'a'|[[1, null]]
            select last_value(n order by n) from m where host = 'a'|[[null]]
            select date_add('2023-12-06'::date, '3 month 5 day')::varchar|[[2024-03-11]]
            select (date '2000-10-30' + interval '1 day')::varchar, 1 + 1|[[2000-10-31, 2]]
            select n from m where n = 5 order by 'text', n|[[5]]
            select date_sub(ts, interval '1 second')::bigint from m where n = 5|[[4000]]
            select date_format(ts, '%M:%S:%3f') from m where n = 5|[[00:05:000]]
            select date_format(ts, '%S%.3f') from m where n = 5|[[05.000]]
            select to_char(ts, '%Y-%m-%d %S') from m where n = 5|[[1970-01-01 05]]
            select date_bin('4s', ts)::timestamp_ms::bigint from m where n = 5|[[4000]]
            select to_unixtime('1970-01-01T08:00:05+08:00'), to_unixtime(7)|[[5, 7]]
            select 5::TimestampSecond::int64|[[5]]
            select arrow_cast(5, 'Timestamp(ms)')::varchar|[[1970-01-01 00:00:00.005]]
            select '1.5'::FLOAT64, arrow_cast('3', 'Int64')|[[1.5, 3]]
            select elt(2, 'a', 'b'), field('b', 'a', 'b'), field('c', 'a')|[[b, 2, 0]]
            select 'a_b' like '%\\_%', 'ab' not like '%\\_%'|[[true, true]]
            select octet_length('é'), isnull(null), insert('abc', 2, 1, 'x')|[[2, true, axc]]
            select format(12345.678, 2), format('{}', 1)|[[12,345.68, 1]]
            select matches_term('a cat', 'cat'), 'concat' @@ 'cat'|[[true, false]]
            select matches('a b c', 'x OR (a AND c)'), matches('a b', 'a -b')|[[true, false]]
            select approx_distinct(host), count_hash(host), approx_median(n) from m|[[2, 2, 2.0]]
            select approx_percentile_cont(0.5) within group (order by n) from m|[[2.0]]
            select json_get_int('{"a": {"b": true}}', 'a["b"]')|[[1]]
            select vec_to_string(vec_add('[1, 2]', '[0.5, 1]')), vec_dim('[1]')|[[[1.5,3], 1]]
            select vec_to_string(vec_sum(v)) from (values ('[1]'), ('[2]')) t(v)|[[[3]]]
            select approx_percentile_cont_with_weight(w, 0.5) within group (order by v) from\
             (values (10.0,2), (20, 3), (null, 9), (30, 1)) t(v, w)|[[18.333333333333332]]
            select approx_percentile_cont_with_weight(n, 1, 1) from m|[[5]]
            select approx_percentile_cont_with_weight(n, 0, 0.5) from m|[[null]]
            select round(anomaly_score_zscore(n) over (), 2) from m order by n limit 1|[[0.98]]
            select round(anomaly_score_mad(n) over (order by n), 2) from m order by n\
            |[[null], [null], [2.02], [null]]
            select anomaly_score_iqr(n, 0.25) over () from m order by n\
            |[[0.0], [0.0], [0.5], [null]]
            select (interval 'P1DT2H')::varchar, '-PT1.5S'::interval::varchar\
            |[[1 day 02:00:00, -00:00:01.5]]
            select json_get('["a", 2]', '[0]')::int, json_get('["a", 2]', '[1]')::int|[[null, 2]]
            select json_path_match('{"a": [10]}', '$.a[0] >= 9'),\
             json_path_match('{"a": "x"}', '$.a != "x"')|[[true, false]]
            select arrow_typeof(n), len(string_to_array('ab', '')) from m limit 1|[[Int64, 1]]
            select count(*), max(number) from numbers|[[100, 99]]
            select number from numbers limit 2|[[0], [1]]
            select count(*) from (select number from numbers limit 2000) x|[[2000]]
            with numbers as (select 1 as a) select * from numbers|[[1]]
            """;

    private static final String RANGES =
            """
            min(n) RANGE '5s' FROM m ALIGN '5s'|a 0 1;a 5 5;a 15 null;b 0 2
            count(n) RANGE '10s' FROM m ALIGN '5s'|a -5 1;a 0 2;a 5 1;a 10 0;a 15 0;b -5 1;b 0 1
            min(n) RANGE '5s' FILL PREV FROM m ALIGN '5s'|a 0 1;a 5 5;a 10 5;a 15 5;b 0 2
            sum(n) RANGE '2s' FILL LINEAR FROM m WHERE n<>2 ALIGN '2s'|a 0 1.0;a 2 3.0;a 4 5.0
            min(n) RANGE '5s' FROM m ALIGN '5s' FILL 7|a 0 1;a 5 5;a 10 7;a 15 7;b 0 2
            (max(n) + min(n)) RANGE '5s' * 2 FROM m ALIGN '5s'|a 0 4;a 5 20;a 15 null;b 0 8
            max(n) RANGE '5s' FROM m WHERE ts < 5 ALIGN '5s' TO '1970-01-01 00:00:02'|a -3 1;b -3 2
            max(n) RANGE (INTERVAL '5s') FROM m t ALIGN '5s' BY (t.host)|a 0 1;a 5 5;a 15 null;b 0 2
            """;

    private static final String REFUSALS =
            """
            select min(n) from m align '5s'|INVALID_QUERY|needs a RANGE
            select min(n) range '0s' from m align '5s'|INVALID_QUERY|at least one millisecond
            select min(n) range '5s' from m align (interval '1 year')|INVALID_QUERY|no fixed length
            select min(min(n) range '5s') range '5s' from m align '5s'|INVALID_QUERY|within another
            select 1 range '5s' from m align '5s'|INVALID_QUERY|behind an aggregate
            select min(n) range '5s' fill x from m align '5s'|INVALID_QUERY|FILL takes
            select n range '5s' from m|INVALID_SQL|
            select matches(host, '(a') from m|INVALID_QUERY|not closed
            select arrow_cast(1, 'List(Int64)')|INVALID_QUERY|CAST
            select min(getenv('HOME')) range '5s' from m align '5s'|UNSUPPORTED|not allowed
            select date_add(getenv('HOME')::date, '1 day')|UNSUPPORTED|not allowed
            """;

    @TempDir private static Path folder;
    private static SelectDatabase database;
    private final Cluster cluster = new Cluster();

    @BeforeAll
    static void start() {
        var limits = new SelectDatabase.Limits(folder, 256L << 20, 2);
        database = new SelectDatabase(limits, new SystemClock());
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    @BeforeEach
    void fill() {
        cluster.create(
                "create table m (host string primary key, ts timestamp(3) time index, n bigint)");
        cluster.insert("m", "a", 0L, 1L);
        cluster.insert("m", "a", 5_000L, 5L);
        cluster.insert("m", "a", 15_000L, NULL);
        cluster.insert("m", "b", 0L, 2L);
    }

    private SelectPlan plan(String sql, ZoneId zone) throws InterruptedException {
        return new SelectPlanner(database).plan(sql, TableName.SCHEMA, zone, cluster.tables());
    }

    private QueryResult run(String sql, ZoneId zone) throws InterruptedException {
        var rows = new CollectedRows();
        new SelectExecutor(database)
                .execute(
                        plan(sql, zone),
                        cluster.tables(),
                        cluster,
                        new SelectTest.Peers(),
                        SelectExecutor.TIMEOUT,
                        rows);
        return rows.result();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = ANSWERS)
    void functionsAnswerAsInGreptimeDb(String sql, String rows) throws Exception {
        assertThat(run(sql, ZoneOffset.UTC).rows().toString()).isEqualTo(rows);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ts < now()",
                "ts < now() - '5 minutes'",
                "ts < (select current_timestamp())",
                "ts < current_timestamp - interval '1 day'",
                "ts between now() - interval '100 years' and now()",
                "date_trunc('day', now()) > ts",
                "ts > to_timestamp(5)",
                "ts > '1970-01-01 01:00:05+01'::timestamptz",
                "now() - ts > interval '1 day'",
                "ts - (now() - now()) > '1970-01-01 00:00:05'",
                "coalesce(ts, now()) > to_timestamp_seconds(5)",
                "date_diff('day', ts, now()) > 1"
            })
    void nanosecondsMixWithTimesThatHaveAZone(String where) throws Exception {
        cluster.create("create table ns (ts timestamp(9) time index, n bigint)");
        cluster.insert("ns", 5_000_000_000L + 1_000, 1L);

        assertThat(run("select n from ns where " + where, ZoneOffset.UTC).rows())
                .hasToString("[[1]]");
    }

    @Test
    void timeBeforeNowLimitsAScanOfNanoseconds() throws Exception {
        cluster.create("create table ns (ts timestamp(9) time index, n bigint)");

        var plan = plan("select n from ns where ts > now() - interval '1 hour'", ZoneOffset.UTC);

        assertThat(plan.scans().getFirst().spec().times().from()).isPositive();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = RANGES)
    void rangeAggregatesTheRowsFromEachSlotOn(String query, String rows) throws Exception {
        var found = new StringBuilder();
        String sql = "SELECT host, ts, " + query + " ORDER BY host, ts";
        for (var row : run(sql, ZoneOffset.UTC).rows()) {
            found.append(found.isEmpty() ? "" : ";").append(row.get(0)).append(' ');
            found.append((Long) row.get(1) / 1_000).append(' ').append(row.get(2));
        }
        assertThat(found).hasToString(rows);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = REFUSALS)
    void wrongAndForbiddenCallsAreRejected(String sql, ErrorCode code, String message) {
        var refused = catchThrowableOfType(TerraneException.class, () -> run(sql, ZoneOffset.UTC));
        assertThat(refused.code()).as(refused.text()).isEqualTo(code);
        assertThat(refused).hasMessageContaining(message == null ? "" : message);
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

    @ParameterizedTest
    @ValueSource(strings = {"+08:00", "Asia/Shanghai"})
    void timesAreFormattedInTheZoneOfTheSession(String zone) throws Exception {
        String sql = "select date_format(ts, '%d %H'), date_format('2020-01-31'::date, '%d %H')";
        assertThat(run(sql + " from m where n = 5", ZoneId.of(zone)).rows())
                .hasToString("[[01 08, 31 00]]");
    }

    @Test
    void columnsKeepTheNamesOfTheirExpressions() throws Exception {
        var result = run("select n / 2, max(n) over () from m", ZoneOffset.UTC);
        assertThat(result.columns().getFirst().name()).isEqualTo("(n / 2)");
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
