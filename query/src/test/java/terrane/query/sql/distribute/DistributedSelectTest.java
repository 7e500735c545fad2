package terrane.query.sql.distribute;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.ipc.ArrowStreamWriter;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.query.execute.Chunk;
import terrane.query.execute.ChunkStream;
import terrane.query.execute.SelectExecutor;
import terrane.query.plan.ParsedQuery;
import terrane.query.plan.SelectPlan;
import terrane.query.result.CollectedRows;
import terrane.query.result.QueryResult;
import terrane.query.result.RowSink;
import terrane.query.sql.Cluster;
import terrane.query.sql.SelectPlanner;
import terrane.query.sql.SelectTest;
import terrane.query.sql.dialect.SessionVariables;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/// Runs queries over a table whose rows are on three datanodes, whole and divided, with the real
/// DuckDB. Both ways must have the same result.
class DistributedSelectTest {
    private static final int DATANODES = 3;
    private static final int SEEDS = Boolean.getBoolean("terrane.soak") ? 1_000 : 50;
    private static final Object NULL = Optional.empty();

    private static final String TABLE =
            """
            create table cpu (host string, dc string, ts timestamp(3) time index, load double,
              n bigint, up boolean, primary key (host, dc))
            partition on columns (host) (host < 'b', host >= 'b' and host < 'd', host >= 'd')
            """;

    /// The datanodes answer these alone; the frontend at most sorts, limits or removes duplicates.
    private static final String WHOLE =
            """
            select host, median(load) from cpu group by host
            select * from cpu where load * 2 > n
            select n + 1 as m, host from cpu order by load desc, ts, host limit 7 offset 3
            select n, host from cpu order by 1 desc nulls last, 2, ts limit 4
            select distinct dc from cpu
            select distinct dc, up from cpu order by up desc, 1 limit 3
            select *, -n as m from cpu order by m, ts, host limit 5
            select distinct on (host) host, n from cpu order by host, ts desc
            select distinct on (host) host, n from cpu order by host desc, ts desc limit 2
            select host, ts, n - lag(n) over (partition by host order by ts, dc) from cpu
            select host, count(distinct n) c, string_agg(dc, '' order by ts) from cpu group by 1
            select host, date_trunc('hour', ts) as t, quantile_cont(n, 0.5) from cpu group by all
            select c.host, max(load) as load from cpu c group by c.host order by load desc, host
            select host as h, avg(n) from cpu group by h having max(n) > 3 order by 2, h limit 2
            select * from cpu order by all limit 9
            select host, host, n as host from cpu order by ts, cpu.host, n, dc limit 6
            select host, sum(n) over (partition by host) from cpu group by host, n
            select n, host from cpu where ts > now() - interval 1 hour
            select h, median(n) from (select host as h, n from cpu where up) v group by v.h
            select avg(m) from (select host, median(n) as m from cpu group by host)
            select sum(n) from (select * from cpu order by load, ts limit 9)
            select count(*) from (select distinct dc from cpu)
            """;

    /// The datanodes compute parts of the aggregates.
    private static final String PARTIAL =
            """
            select count(*), count(n), sum(n), min(ts), max(host), avg(load), avg(n) from cpu
            select dc, avg(n) * 2 as a, round(stddev(n), 6) from cpu group by dc order by a desc, dc
            select dc, avg(n) as a from cpu where up group by 1 having a > 3 order by 2, 1 limit 2
            select date_trunc('hour', ts) as t, sum(load) / count(*) from cpu group by t order by t
            select hour(ts) as ts, max(n) from cpu group by hour(ts) order by ts
            select upper(dc) || '!', arg_max(n, ts), arg_min(host, ts) from cpu group by upper(dc)
            select dc, rank() over (order by sum(n) desc, dc) from cpu group by dc
            select dc, sum(n) as s, sum(n) // 7 from cpu group by all
            select dc, sum(n) as s, s + 1 from cpu group by dc
            select sum(n) filter (where load > 2), count(*) filter (where up), bool_or(up) from cpu
            select n % 3, count(*) from cpu group by n % 3 having max(load) > 1 order by 1
            select distinct sum(n) > 100 as big from cpu group by dc order by big
            select case when dc = 'eu' then 1 else 2 end as k, max(n) - min(n) from cpu group by k
            select max(n) from cpu where host = 'nowhere'
            select cpu.dc, approx_count_distinct(host) from cpu group by dc order by all
            select max(n) as n from cpu order by n
            select sum(n) as s, count(*) as s from cpu
            select dc from cpu group by dc
            select 1, count(*) from cpu where n > 99 group by all
            select round(geomean(n + 1), 6), wavg(load, n), round(skewness(n), 6) from cpu
            select dc, round(product(1 + n / 100), 6), first(dc), last(dc) from cpu group by 1
            select dc, count(distinct host), count(distinct host) filter (up) from cpu group by dc
            select count(distinct host), avg(n) from cpu where n > 99
            select first(host), last(host), product(1) from cpu where host like 'c%'
            select list_max([n, 20]) as m, array_pop_back([min(n), 1]), count(*) from cpu group by m
            select host, sum(m) from (select dc as host, n + 1 as m from cpu where up) group by 1
            select c, count(*) from (select dc, count(*) as c from cpu group by dc) group by c
            with a as (from cpu where n > 3), b as (select dc, avg(n) from a group by dc) from b
            with a as (select dc, max(ts) as t from cpu group by dc) from a join a b on a.t < b.t
            select i from range(60) r(i) where i not in (select max(n) from cpu group by dc)
            select dc, count(*) from cpu group by dc union all select 'none', 0
            """;

    @TempDir private static Path folder;
    private static DuckDatabase database;
    private static SelectPlanner planner;
    private static final Cluster WHOLE_TABLE = new Cluster();
    private static final List<Cluster> PARTS =
            IntStream.range(0, DATANODES).mapToObj(_ -> new Cluster()).toList();

    @BeforeAll
    static void fill() {
        var limits = new DuckDatabase.Limits(folder, 512L << 20, 2);
        database = DuckDatabase.open(limits, new SystemClock());
        planner = new SelectPlanner(database);
        WHOLE_TABLE.create(TABLE);
        PARTS.forEach(part -> part.create(TABLE));
        var random = new Random(7);
        for (long i = 0; i < 120; i++) {
            String host = "abcdef".charAt(random.nextInt(6)) + "";
            Object load = random.nextInt(8) == 0 ? NULL : (Object) (random.nextInt(40) / 4.0);
            Object n = random.nextInt(8) == 0 ? NULL : (Object) (long) random.nextInt(50);
            Object dc = random.nextInt(8) == 0 ? NULL : List.of("eu", "us", "as").get((int) i % 3);
            Object[] row = {host, dc, i * 400_000, load, n, (long) random.nextInt(2)};
            WHOLE_TABLE.insert("cpu", row);
            PARTS.get(host.compareTo("b") < 0 ? 0 : host.compareTo("d") < 0 ? 1 : 2)
                    .insert("cpu", row);
        }
    }

    @AfterAll
    static void stop() {
        database.close();
    }

    private static SelectPlan plan(String sql) throws InterruptedException {
        return planner.plan(sql, TableName.SCHEMA, WHOLE_TABLE.tables());
    }

    private static QueryResult runWhole(SelectPlan plan) throws InterruptedException {
        var rows = new CollectedRows();
        run(plan, WHOLE_TABLE, rows);
        return rows.result();
    }

    private static void run(SelectPlan plan, Cluster cluster, RowSink sink)
            throws InterruptedException {
        new SelectExecutor(database)
                .execute(
                        plan,
                        cluster.tables(),
                        cluster,
                        new SelectTest.Peers(),
                        SelectExecutor.TIMEOUT,
                        sink);
    }

    /// Runs a query as the datanodes and the frontend do.
    private static QueryResult runDivided(SelectPlan plan, DistributedSelect select)
            throws InterruptedException {
        var part = new SelectPlan(select.datanodeSql(), plan.scans(), List.of(), true);
        var sent = new SentRows();
        for (var datanode : PARTS) {
            run(part, datanode, sent);
        }
        var executor = new SelectExecutor(database);
        var rows = new CollectedRows();
        if (select.frontendSql().isPresent()) {
            executor.execute(plan, select, sent.stream(), SelectExecutor.TIMEOUT, rows);
        } else {
            executor.pass(sent.chunks.getFirst().arrow(), 0, rows);
            for (var chunk : sent.chunks) {
                if (chunk.rowCount() > 0) {
                    executor.pass(chunk.arrow(), chunk.rowCount(), rows);
                }
            }
        }
        return rows.result();
    }

    /// Keeps rows as datanodes send them.
    private static final class SentRows implements RowSink {
        private final List<Chunk> chunks = new ArrayList<>();

        ChunkStream stream() {
            Iterator<Chunk> left = chunks.iterator();
            return new ChunkStream() {
                @Override
                public Optional<Chunk> next() {
                    return left.hasNext() ? Optional.of(left.next()) : Optional.empty();
                }

                @Override
                public void close() {}
            };
        }

        @Override
        public void begin(Schema columns) {
            try (var empty = VectorSchemaRoot.create(columns, database.allocator())) {
                add(empty);
            }
        }

        @Override
        public void add(VectorSchemaRoot rows) {
            var bytes = new ByteArrayOutputStream();
            try (var writer = new ArrowStreamWriter(rows, null, bytes)) {
                writer.writeBatch();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            chunks.add(new Chunk(rows.getRowCount(), bytes.toByteArray()));
        }

        @Override
        public void flush() {}

        @Override
        public void end() {}

        @Override
        public boolean hasSent() {
            return false;
        }
    }

    private static boolean isPartial(DistributedSelect select) {
        return select.datanodeSql().matches("(?s).*__(group|part)_.*");
    }

    private static void compare(String sql, boolean isPartial) throws InterruptedException {
        var plan = plan(sql);
        var select = planner.distribute(plan);
        assertThat(select.reason()).as(sql).isEmpty();
        assertThat(isPartial(select.query().orElseThrow())).as(sql).isEqualTo(isPartial);
        compare(sql, plan, select.query().orElseThrow());
    }

    private static void compare(String sql, SelectPlan plan, DistributedSelect select)
            throws InterruptedException {
        var expected = runWhole(plan);
        var found = runDivided(plan, select);
        String text = "%s%n%s%n%s".formatted(sql, select.datanodeSql(), select.frontendSql());
        assertThat(found.columns()).as(text).isEqualTo(expected.columns());
        if (sql.replaceAll("\\([^()]*\\)", "").contains("order by")) {
            assertThat(found.rows()).as(text).isEqualTo(expected.rows());
        } else {
            assertThat(found.rows()).as(text).containsExactlyInAnyOrderElementsOf(expected.rows());
        }
    }

    @Test
    void groupsWithinARegionAreComputedByItsDatanode() throws Exception {
        for (String sql : WHOLE.lines().toList()) {
            compare(sql, false);
        }
    }

    @Test
    void otherGroupsAreCombinedFromParts() throws Exception {
        for (String sql : PARTIAL.lines().toList()) {
            compare(sql, true);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select median(n) from cpu",
                "select count(*) from (select distinct n from cpu)",
                "select max(c) from (select count(*) as c from cpu group by n)",
                "select count(distinct n) from cpu",
                "select dc, count(distinct upper(host)) from cpu group by dc",
                "select string_agg(dc, '' order by ts) from cpu",
                "select sum(n) from (select n, random() as t from cpu) group by t",
                "select (select max(n) from cpu where n < i) as m from range(3) r(i)",
                "select max(d) from (select n - lag(n) over (order by ts) as d from cpu)",
                "select median(n) from (select dc as host, n from cpu) group by host",
                "with a as (select n from cpu) select count(*) from a, a b",
                "select n, row_number() over (order by ts) from cpu",
                "select distinct on (dc) dc, n from cpu order by dc, ts",
                "select dc, sum(n) from cpu group by rollup (dc)",
                "select n, random() from cpu",
                "select n from cpu where n > (select 3)",
                "select n from cpu limit 10%",
                "select -n as n from cpu order by abs(n)",
                "select first(n) from (select * from cpu order by ts)",
                "select nothing from cpu"
            })
    void otherQueriesNeedAllRowsAtTheFrontend(String sql) throws Exception {
        ParsedQuery<DistributedSelect> select = planner.distribute(plan(sql));
        assertThat(select.query()).isEmpty();
        assertThat(select.reason()).isNotEmpty();
    }

    @Test
    void starsOfSubqueriesFetchOnlyColumnsThatAreNamed() throws Exception {
        var counts =
                Map.of(
                        "select median(n) from (select * from cpu where up)", 2,
                        "with a as (from cpu), b as (from a) select median(n) from b", 1,
                        "select median(n) from (select distinct * from cpu)", 6,
                        "select count(distinct c) from (select * from cpu) c", 6);
        for (var each : counts.entrySet()) {
            var select =
                    planner.analyze(
                            each.getKey(),
                            TableName.SCHEMA,
                            ZoneOffset.UTC,
                            WHOLE_TABLE.tables(),
                            new SessionVariables());
            var narrow = planner.plan(planner.withoutUnusedColumns(select));

            assertThat(narrow.scans().getFirst().spec().columnIds())
                    .as(each.getKey())
                    .hasSize(each.getValue());
            assertThat(runWhole(narrow)).isEqualTo(runWhole(planner.plan(select)));
        }
    }

    private static final List<String> KEYS =
            List.of("host", "dc", "up", "n % 3", "date_trunc('hour', ts)", "upper(dc)", "load > 3");

    private static final List<String> AGGREGATES =
            List.of(
                    "count(*)",
                    "count(load)",
                    "sum(n)",
                    "sum(load)",
                    "avg(n)",
                    "avg(load + n)",
                    "min(ts)",
                    "max(dc)",
                    "max(n) - min(n)",
                    "arg_max(n, ts)",
                    "bool_and(up)",
                    "sum(n) filter (where up)",
                    "coalesce(avg(load), -1)",
                    "median(n)",
                    "count(distinct dc)");

    private static final List<String> CONDITIONS =
            List.of(
                    "host < 'e'",
                    "dc = 'eu'",
                    "dc is not null",
                    "n > 10 or load < 3",
                    "ts < '1970-01-01 06:00:00'",
                    "host in ('a', 'f')",
                    "n * 2 > load");

    /// Some elements in a random order.
    private static List<String> some(List<String> all, int max, Random random) {
        var picked = new HashSet<String>();
        for (int i = random.nextInt(max + 1); i > 0; i--) {
            picked.add(all.get(random.nextInt(all.size())));
        }
        return List.copyOf(picked);
    }

    /// Sorted by all of its columns, so that there is one right result.
    private static String randomQuery(Random random) {
        var keys = some(KEYS, 3, random);
        var items = new ArrayList<>(keys);
        boolean isAggregated = random.nextInt(4) > 0;
        items.addAll(some(isAggregated ? AGGREGATES : KEYS, 4, random));
        if (items.isEmpty()) {
            items.add(isAggregated ? "count(*)" : "*");
        }
        var sql = new StringBuilder("select ");
        sql.append(!isAggregated && random.nextInt(3) == 0 ? "distinct " : "");
        sql.append(String.join(", ", items)).append(" from cpu");
        var conditions = some(CONDITIONS, 2, random);
        sql.append(conditions.isEmpty() ? "" : " where " + String.join(" and ", conditions));
        if (isAggregated && !keys.isEmpty()) {
            sql.append(" group by ").append(String.join(", ", keys));
            sql.append(random.nextInt(4) == 0 ? " having count(*) > 2" : "");
        }
        sql.append(" order by all");
        sql.append(random.nextBoolean() ? " desc" : "");
        sql.append(random.nextBoolean() ? " nulls first" : "");
        if (random.nextBoolean()) {
            sql.append(" limit ").append(random.nextInt(20));
            sql.append(random.nextBoolean() ? " offset " + random.nextInt(5) : "");
        }
        return sql.toString();
    }

    @Test
    void randomQueriesHaveTheSameResultWholeAndDivided() throws Exception {
        int[] counts = new int[3];
        for (int seed = 0; seed < SEEDS; seed++) {
            String sql = randomQuery(new Random(seed));
            var plan = plan(sql);
            var select = planner.distribute(plan).query();
            if (select.isPresent()) {
                compare(sql, plan, select.get());
            }
            counts[select.map(query -> isPartial(query) ? 1 : 2).orElse(0)]++;
        }
        assertThat(Arrays.stream(counts).boxed())
                .as("none, partial, whole")
                .allMatch(n -> n > SEEDS / 12);
    }
}
