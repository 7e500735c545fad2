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

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.core.time.IsoTimeParser;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.SelectPlan;
import terrane.query.result.CollectedRows;
import terrane.query.sql.Cluster;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.system.InformationSchemaSource;
import terrane.query.sql.system.VirtualRow;
import terrane.query.value.TypeCoercion;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Times in conditions, with zones, fractions and as integers: which rows the real DuckDB finds,
/// with and without conditions pushed down.
class TimeTextTest {
    /// Rows 1 to 5 of each table; midnight at +08:00 is row 2, midnight in UTC row 4.
    private static final List<String> TIMES =
            List.of(
                    "2019-12-31T15:59:59.999Z",
                    "2019-12-31T16:00:00Z",
                    "2019-12-31T17:00:00.001Z",
                    "2020-01-01T00:00:00Z",
                    "2020-01-01T01:00:00Z");

    /// Rows 6 and 7 of the table of nanoseconds.
    private static final List<String> NANOSECONDS =
            List.of("2020-01-01T02:00:00.123456789Z", "2020-01-01T02:00:00.12345679Z");

    /// What `$M` stands for in the queries below: row 2.
    private static final String MIDNIGHT = "'2020-01-01T00:00:00+08:00'";

    private static final String CONDITIONS =
            """
            ts >= $M|2345
            ts > $M|345
            ts < '2020-01-01 00:00:00+0800'|1
            ts <= '2020-01-01 00:00+08'|12
            ts = '2020-01-01+08:00'|2
            ts <> $M|1345
            $M < ts|345
            ts >= '2020-01-01T00:00:00Z'|45
            ts >= '2020-01-01 00:00:00'|45
            ts >= '2019-12-31T19:00:00-05:00'|45
            ts = '2019-12-31T23:59:59.999+08:00'|1
            ts between $M and '2020-01-01T00:00:00Z'|234
            ts not between $M and '2020-01-01T00:00:00Z'|15
            ts in ($M, '2020-01-01 01:00:00')|25
            ts not in ($M, '2020-01-01T01:00:00Z')|134
            not ts >= $M|1
            ts is distinct from $M|1345
            ts < $M or ts > '2020-01-01T08:00:00+08:00'|15
            case when ts > $M then id > 4 else true end|125
            case ts when $M then true else false end|2
            ts = $M::timestamp|2
            (ts, id) = ($M, 2)|2
            ts = '2020/1/1 1:00 Asia/Tokyo'|2
            ts = timestamp $M|2
            ts = cast($M as timestamp)|2
            ts = try_cast($M as timestamp_ms)|2
            ts = coalesce(null, timestamp $M)|2
            ts = greatest(ts, $M)|2345
            ts >= date_trunc('day', timestamp '2020-01-01T07:00:00+08:00')|12345
            date_trunc('hour', ts) = $M|2
            ts + interval 1 hour = '2020-01-01T01:00:00+08:00'|2
            date_diff('hour', $M, ts) = 9|5
            $M - ts = interval 0 second|2
            ts = (select max(ts) from t where ts <= $M)|2
            id in (select id from t b where b.ts = $M)|2
            s = $M|3
            s = $M and ts > $M|3
            concat(s, '') in ($M)|3
            length($M) = 25 and ts = $M|2
            ts = $M and length($M) = 25|2
            date_diff('hour', ts, $M) = 0 and ts >= $M and length('2020-01-01 Z') = 12|2
            list_contains([ts], $M)|2
            ts in (values ($M::timestamp))|2
            ts in (select x from (values (timestamp '2020-01-01'), ($M)) v(x))|24
            ts > '2019-12-31 17:00:00.0005'|345
            ts <= '2019-12-31 17:00:00.0005'|12
            ts > '2020-01-01T01:00:00.0005+08:00'|345
            ts < '2020-01-01T01:00:00.001000001+08:00'|123
            ts <= '9999-12-31T23:59:59.999999999Z'|12345
            ts > '9999-12-31T23:59:59-08:00'|
            """;

    private static final String QUERIES =
            """
            select a.id from t a join t b on a.id = b.id and b.ts = $M|2
            select a.id from t a join nanos b on a.id = b.id where a.ts = $M and b.ts = $M|2
            select a.id from t a left join t b on a.id = b.id and b.ts > $M where b.id is null|12
            select id from t group by id having max(ts) = $M|2
            select id from (select id, ts as x from t) where x = $M|2
            with c as (select id, ts as x from t) select id from c where x = $M|2
            select count(*) filter (where ts > $M) from t|3
            select count(*) from t group by ts > $M order by ts > $M|23
            select count(*), ts > $M as late from t group by ts > $M order by late|23
            select id from t order by ts < $M desc, id limit 1|1
            select id from t where ts = $M union all select id from nanos where ts = $M|22
            with recursive r as (select ts from t union select $M) select count(*) from r|5
            select $M|2020-01-01T00:00:00+08:00
            select $M::timestamptz = '2019-12-31 16:00:00+00'|true
            select count(*) from information_schema.cluster_info where start_time > $M|0
            select public.t.id from public.t where public.t.ts = $M|2
            """;

    private static final String REFUSALS =
            """
            select 1 from t where ts > '2020-01-01 00:00 Mars/Base'|TYPE_MISMATCH|write '2026-11
            select 1 from t where ts > '2020-01-01T00:00+25:00'|TYPE_MISMATCH|write '2026-11
            select timestamp '2020-01-01 00:00:00 XYZ'|TYPE_MISMATCH|write '2026-11
            select date_diff('day', ts, '2020-01-01 0:00 XYZ') from t|TYPE_MISMATCH|write '2026-11
            select 1 from days where day > $M|TYPE_MISMATCH|write '2026-11-22'
            select id from t where ts > 9223372036854775807|TYPE_MISMATCH|between the years
            select id from t where ts > $M and hots = 1|COLUMN_NOT_FOUND|"hots" not found
            select id from t where id + 'a' > 1 and ts > $M|QUERY_FAILED|
            select id from t where date_trunc('hour', ts) > 5|INVALID_QUERY|explicit cast
            """;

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
        for (var name : List.of("t", "nanos")) {
            var table =
                    cluster.create(
                            "create table %s (ts timestamp(%d) time index, id bigint, s string)"
                                    .formatted(name, name.equals("t") ? 3 : 9));
            var times =
                    name.equals("t")
                            ? TIMES
                            : IntStream.range(0, 7)
                                    .mapToObj(i -> i < 5 ? TIMES.get(i) : NANOSECONDS.get(i - 5))
                                    .toList();
            for (int i = 0; i < times.size(); i++) {
                var time = IsoTimeParser.parseInstant(times.get(i)).orElseThrow();
                cluster.insert(
                        name,
                        TypeCoercion.inUnit(time, table.schema().timeIndex().type()).orElseThrow(),
                        i + 1L,
                        i == 2 ? "2020-01-01T00:00:00+08:00" : Optional.empty());
            }
        }
        cluster.create("create table days (ts timestamp time index, day date)");
    }

    private List<List<Object>> rows(String sql) throws InterruptedException {
        String whole = sql.replace("$M", MIDNIGHT);
        var plan = new SelectPlanner(database).plan(whole, TableName.SCHEMA, cluster.tables());
        cluster.narrows = true;
        var narrowed = run(plan);
        cluster.narrows = false;
        assertThat(narrowed).as("conditions are pushed down").isEqualTo(run(plan));
        return narrowed;
    }

    @SuppressWarnings("NullAway") // no query here has a null in its answer
    private List<List<Object>> run(SelectPlan plan) throws InterruptedException {
        var rows = new CollectedRows();
        new SelectExecutor(database)
                .execute(
                        plan,
                        cluster.tables(),
                        cluster,
                        new NoPeers(),
                        SelectExecutor.TIMEOUT,
                        rows);
        return rows.result().rows();
    }

    private String ids(String sql) throws InterruptedException {
        return rows(sql).stream()
                .map(row -> row.getFirst().toString())
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', emptyValue = "", textBlock = CONDITIONS)
    void aTimeInAConditionIsTheInstantThatItNames(String condition, String ids) throws Exception {
        String expected = ids == null ? "" : ids;

        assertThat(ids("select id from t where " + condition + " order by id")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
                    ts = '2020-01-01T10:00:00.123456789+08:00'|6
                    ts > '2020-01-01T10:00:00.123456789+08:00'|7
                    ts < '2020-01-01T10:00:00.123456790+08:00'|123456
                    ts = '2020-01-01 02:00:00.123456789'|6
                    ts = timestamp '2020-01-01 02:00:00.123456789'|6
                    ts = '2020-01-01T10:00:00.123456789+08:00'::timestamp|6
                    ts >= cast('2020-01-01T10:00:00.12345679+08:00' as timestamp)|7
                    ts in ('2020-01-01T10:00:00.123456789+08:00', '2020-01-01T00:00:00+08:00')|26
                    ts between '2020-01-01T02:00:00.1234Z' and '2020-01-01T02:00:00.123456789Z'|6
                    ts = 1577844000123456789|6
                    ts > 1577844000123456789|7
                    """)
    void noNanosecondIsLost(String condition, String ids) throws Exception {
        assertThat(ids("select id from nanos where " + condition + " order by id")).isEqualTo(ids);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            textBlock =
                    """
                    ts >= 1577836800000|45
                    1577836800000 > ts|123
                    ts between 1577808000000 and 1577836800000|234
                    ts in (1577808000000, 1577836800000)|24
                    ts > -1|12345
                    ts > 1577836800000 and id > 2|5
                    """)
    void anIntegerIsATimeInTheUnitOfItsColumn(String condition, String ids) throws Exception {
        assertThat(ids("select id from t where " + condition + " order by id")).isEqualTo(ids);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = QUERIES)
    void aTimeIsReadWhereverItStands(String sql, String answer) throws Exception {
        assertThat(ids(sql)).isEqualTo(answer);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = REFUSALS)
    void aTimeThatCannotBeReadIsRefused(String sql, ErrorCode code, String message) {
        var refused = catchThrowableOfType(TerraneException.class, () -> rows(sql));

        assertThat(refused.code()).isEqualTo(code);
        assertThat(refused).hasMessageContaining(message == null ? "" : message);
        assertThat(refused.text()).doesNotContain("__terrane");
    }

    @Test
    void manyRowsOfTextStayText() throws Exception {
        String values =
                IntStream.range(0, 3_000)
                        .mapToObj(i -> "('2020-01-01T00:00:00+08:00', " + i + ")")
                        .collect(Collectors.joining(", "));

        assertThat(ids("select max(a) from (values " + values + ") v(a, b)"))
                .isEqualTo("2020-01-01T00:00:00+08:00");
    }

    @Test
    void aLongListOfTimesIsReadAtOnce() throws Exception {
        String list =
                IntStream.range(0, 5_000)
                        .mapToObj(i ->
                                "'2020-01-01T%02d:%02d:00+08:00'".formatted(i / 60 % 24, i % 60))
                        .collect(Collectors.joining(", "));

        assertThat(ids("select id from t where ts in (" + list + ") order by id")).isEqualTo("245");
    }

    /// For queries that ask for nothing of a cluster's state.
    private static final class NoPeers implements InformationSchemaSource {
        @Override
        public List<VirtualRow.RegionPeer> regionPeers() {
            return List.of();
        }

        @Override
        public List<VirtualRow.RegionStatistic> regionStatistics() {
            return List.of();
        }

        @Override
        public List<VirtualRow.PlannedMove> balancePlan() {
            return List.of();
        }

        @Override
        public List<VirtualRow.Member> members() {
            return List.of();
        }

        @Override
        public List<VirtualRow.MaintenanceMode> maintenance() {
            return List.of();
        }

        @Override
        public List<VirtualRow.Procedure> procedures() {
            return List.of();
        }

        @Override
        public List<VirtualRow.RegionMigration> regionMigrations() {
            return List.of();
        }

        @Override
        public List<VirtualRow.RunningQuery> processes() {
            return List.of();
        }

        @Override
        public List<VirtualRow.Event> events() {
            return List.of();
        }

        @Override
        public List<VirtualRow.SlowQuery> slowQueries() {
            return List.of();
        }
    }
}
