package terrane.cli.bench.split;

import terrane.cli.bench.BenchClusterOptions.BenchCluster;
import terrane.cli.bench.LatencySummary;
import terrane.cli.bench.QueryBench;
import terrane.cli.bench.TsbsCpuStream;
import terrane.cli.bench.TsbsQueries;
import terrane.cli.bench.split.PartitionsReport.Pair;
import terrane.cli.client.LineProtocolClient;
import terrane.cli.client.QueryClient;
import terrane.cli.client.SqlClient;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Compares a table of one region with one that is partitioned by hash. The tables take turns, so
/// that a machine that gets faster or slower treats them alike.
final class PartitionsBench implements AutoCloseable {
    private static final String ONE = "bench_one_region";
    private static final String MANY = "bench_many_regions";

    /// Those of TSBS that read one host.
    private static final List<String> DASHBOARD =
            List.of(
                    "single-groupby-1-1-1",
                    "single-groupby-1-1-12",
                    "single-groupby-5-1-1",
                    "single-groupby-5-1-12",
                    "cpu-max-all-1",
                    "high-cpu-1");

    /// @param bySplits whether the partitioned table begins with two regions
    /// @param rows in each request
    /// @param passes how often each table is written and measured
    /// @param runs how often each query is measured
    record Plan(
            int regions, boolean bySplits, int hosts, int hours, int rows, int passes, int runs) {
        /// How many rows each host has, at least.
        int ticks() {
            return (int) (Duration.ofHours(hours).toMillis() / TsbsCpuStream.INTERVAL_MILLIS);
        }

        /// Of each table, in whole requests.
        long rowCount() {
            return Math.ceilDiv((long) hosts * ticks(), rows) * rows;
        }
    }

    private final BenchCluster cluster;
    private final Plan plan;
    private final Consumer<String> progress;
    private final Clock clock;
    private final SqlClient sql;
    private final LineProtocolClient lines;
    private final QueryClient queries;

    /// @param progress receives a line now and then
    PartitionsBench(BenchCluster cluster, Plan plan, Consumer<String> progress) {
        this.cluster = cluster;
        this.plan = plan;
        this.progress = progress;
        this.clock = cluster.clock();
        this.sql = new SqlClient(cluster.frontend());
        this.lines = new LineProtocolClient(cluster.frontend());
        this.queries = new QueryClient(cluster.frontend());
    }

    /// Keeps the tables if they lack rows.
    PartitionsReport run() throws InterruptedException {
        var cpu = measureIngestion();
        progress.accept("asking queries");
        var times = new LinkedHashMap<String, Pair>();
        DASHBOARD.forEach(this::measureQuery); // warms up

        DASHBOARD.forEach(name -> times.put(name, measureQuery(name)));
        var report =
                new PartitionsReport(
                        plan.regions(),
                        plan.rowCount(),
                        Pair.of(count(ONE), count(MANY)),
                        withSum(cpu, "total"),
                        withSum(times, "dashboard"));
        if (report.isClean()) {
            drop(ONE);
            drop(MANY);
        }
        return report;
    }

    private static Map<String, Pair> withSum(Map<String, Pair> figures, String name) {
        var all = new LinkedHashMap<>(figures);
        figures.values().stream().reduce(Pair::plus).ifPresent(sum -> all.put(name, sum));
        return all;
    }

    private Map<String, Pair> measureIngestion() throws InterruptedException {
        var micros = new TreeMap<String, Pair>();
        double rows = (double) plan.rowCount() * plan.passes();
        for (int pass = 0; pass <= plan.passes(); pass++) {
            progress.accept(
                    pass == 0 ? "warming up" : "pass %d of %d".formatted(pass, plan.passes()));
            create(ONE, "");
            var one = ingest(ONE);
            createPartitioned();
            var many = ingest(MANY);
            if (pass > 0) {
                one.forEach((role, time) ->
                        micros.merge(
                                role,
                                Pair.of(
                                        time.toNanos() / 1e3 / rows,
                                        many.getOrDefault(role, Duration.ZERO).toNanos()
                                                / 1e3
                                                / rows),
                                Pair::plus));
            }
        }
        return micros;
    }

    private void create(String table, String partitions) throws InterruptedException {
        drop(table);
        sql.run(
                new QueryBench.Rows(table, plan.hosts(), plan.ticks(), 1).createTable()
                        + partitions,
                "public");
    }

    private void createPartitioned() throws InterruptedException {
        int first = plan.bySplits() ? 2 : plan.regions();
        create(MANY, " PARTITION BY HASH (hostname) PARTITIONS " + first);
        for (int regions = first; regions < plan.regions(); regions++) {
            splitOldestRegion();
        }
    }

    private void splitOldestRegion() throws InterruptedException {
        var region =
                value(
                        "SELECT min(region_id) FROM information_schema.region_peers"
                                + " WHERE table_schema = 'public' AND table_name = '%s'"
                                        .formatted(MANY));
        sql.run("ADMIN split_region(%s) WITH (wait = true)".formatted(region.asString()), "public");
    }

    private JsonNode value(String statement) throws InterruptedException {
        return sql.query(statement).rows().getFirst().getFirst();
    }

    /// Returns the processor time of each role. It includes the flush and the compaction, which
    /// would otherwise run during the turn of the other table.
    private Map<String, Duration> ingest(String table) throws InterruptedException {
        var data =
                new TsbsCpuStream(table, 0, plan.hosts(), TsbsCpuStream.Order.STEADY, plan.rows());
        var before = cluster.cpuTimes();
        for (long written = 0; written < plan.rowCount(); written += data.rowCount()) {
            int size = data.advance();
            write(data.lines(), size);
        }
        sql.run(
                "ADMIN flush_table('%1$s'); ADMIN compact_table('%1$s')".formatted(table),
                "public");
        var used = new TreeMap<>(cluster.cpuTimes());
        used.replaceAll((role, time) -> time.minus(before.getOrDefault(role, Duration.ZERO)));
        return used;
    }

    private void write(byte[] text, int size) throws InterruptedException {
        var reply = lines.write(text, size);
        while (reply.retryDelay().isPresent()) {
            clock.sleep(reply.retryDelay().get());
            reply = lines.write(text, size);
        }
        if (!reply.isAcknowledged()) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY, "the rows cannot be written: %s", reply.error());
        }
    }

    /// Both tables get the same queries, each time of another host and time.
    private Pair measureQuery(String name) {
        var texts = new TsbsQueries(ONE, plan.hosts(), plan.ticks(), Randomness.system());
        var one = new ArrayList<Long>();
        var many = new ArrayList<Long>();
        for (int run = 0; run < plan.runs(); run++) {
            var text = texts.sql(name);
            one.add(time(text));
            many.add(time(text.replace(ONE, MANY)));
        }
        return Pair.of(LatencySummary.of(one).p50(), LatencySummary.of(many).p50());
    }

    private long time(String query) {
        long began = clock.nanos();
        var _ = queries.run(query);
        return clock.nanos() - began;
    }

    private double count(String table) throws InterruptedException {
        return value("SELECT count(*) FROM " + table).asDouble();
    }

    private void drop(String table) throws InterruptedException {
        sql.run("DROP TABLE IF EXISTS " + table + " NOW", "public");
    }

    @Override
    public void close() {
        queries.close();
        lines.close();
        sql.close();
    }
}
