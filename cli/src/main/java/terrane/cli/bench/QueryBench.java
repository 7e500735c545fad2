package terrane.cli.bench;

import org.HdrHistogram.ConcurrentHistogram;

import terrane.cli.bench.BenchClusterOptions.BenchCluster;
import terrane.cli.bench.query.OrdinaryQueries;
import terrane.cli.bench.query.RemoteStorage;
import terrane.cli.client.AdminClient;
import terrane.cli.client.LineProtocolClient;
import terrane.cli.client.QueryClient;
import terrane.cli.client.SqlClient;
import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes the rows of [TsbsCpuStream] into a table and asks [TsbsQueries] or [OrdinaryQueries].
public final class QueryBench implements AutoCloseable {
    private static final int ROWS_PER_REQUEST = 5_000;

    /// With the default number of hosts, a late request waits for an hour of rows.
    private static final int LATE_ONE_IN = 50;

    private static final int WAITING_REQUESTS = 3;

    /// One writer would lose time whenever a request takes longer than usual.
    private static final int WRITERS = 2;

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    /// Each query is asked a few times before it counts. The first of them is reported by itself.
    private static final int WARM_UP_RUNS = 3;

    /// Loads the client's classes before the first query.
    private static final int HEALTH_CHECKS = 20;

    /// Slow queries are asked less often.
    private static final Duration QUERY_TIME_MAX = Duration.ofSeconds(30);

    private static final double NANOS_PER_SECOND = 1e9;

    private final BenchCluster cluster;
    private final Rows rows;
    private final Consumer<String> progress;
    private final Clock clock;
    private final SqlClient sql;
    private final QueryClient client;
    private final LineProtocolClient lines;
    private final TsbsQueries queries;
    private final Map<String, String> ordinary;

    /// Which queries to ask.
    enum Suite {
        TSBS,
        ORDINARY,
        ALL
    }

    /// What the table has.
    ///
    /// @param ticks how many rows each host has
    /// @param regions each has about as many hosts
    public record Rows(String table, int hosts, int ticks, int regions) {
        long count() {
            return (long) hosts * ticks;
        }

        /// Each string is the first host of a region, apart from the first region.
        private List<String> firstHosts() {
            var names = IntStream.range(0, hosts).mapToObj(i -> "host_" + i).sorted().toList();
            return IntStream.range(1, regions)
                    .mapToObj(i -> names.get((int) ((long) i * hosts / regions)))
                    .toList();
        }

        public String createTable() {
            var columns = new StringBuilder();
            TsbsCpuData.TAGS.forEach(tag -> columns.append(tag).append(" STRING, "));
            List.of(TsbsCpuData.FIELDS).forEach(name -> columns.append(name).append(" BIGINT, "));
            var tags = String.join(", ", TsbsCpuData.TAGS);
            return ("CREATE TABLE %s (%sgreptime_timestamp TIMESTAMP(9) TIME INDEX,"
                            + " PRIMARY KEY (%s))%s")
                    .formatted(table, columns, tags, partitions());
        }

        private String partitions() {
            if (regions == 1) {
                return "";
            }
            return TsbsCpuData.partitions(firstHosts());
        }
    }

    /// How to ask.
    ///
    /// @param clients how many ask at a time
    /// @param runs how often each client asks each query
    /// @param writeRate how many rows are written per second meanwhile; 0 if none
    record Load(int clients, int runs, int writeRate) {}

    /// @param progress receives a line now and then
    QueryBench(BenchCluster cluster, Rows rows, Consumer<String> progress) {
        this.cluster = cluster;
        this.rows = rows;
        this.progress = progress;
        this.clock = cluster.clock();
        this.sql = new SqlClient(cluster.frontend());
        this.client = new QueryClient(cluster.frontend());
        this.lines = new LineProtocolClient(cluster.frontend());
        this.queries =
                new TsbsQueries(rows.table(), rows.hosts(), rows.ticks(), Randomness.system());
        this.ordinary = OrdinaryQueries.of(rows.table());
    }

    /// Returns the queries to ask.
    ///
    /// @param wanted of any suite; if empty, all of the given one
    List<String> names(List<String> wanted, Suite suite) {
        var all = Stream.concat(queries.names().stream(), ordinary.keySet().stream()).toList();
        for (var name : wanted) {
            if (!all.contains(name)) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "--only does not know the query '%s'; there are: %s",
                        name,
                        String.join(", ", all));
            }
        }
        return !wanted.isEmpty()
                ? wanted
                : switch (suite) {
                    case TSBS -> queries.names();
                    case ORDINARY -> List.copyOf(ordinary.keySet());
                    case ALL -> all;
                };
    }

    private String sql(String name) {
        var text = ordinary.get(name);
        return text != null ? text : queries.sql(name);
    }

    /// Leaves no rows in memory, and nothing to merge while the queries run.
    void flushAndMerge() throws InterruptedException {
        for (var function : List.of("flush_table", "compact_table")) {
            sql.run("ADMIN %s(%s)".formatted(function, Quoting.text(rows.table())), "public");
        }
    }

    /// Writes the rows, unless the table has as many in as many regions.
    void load() throws InterruptedException {
        if (RegionMover.regions(sql, rows.table()).size() == rows.regions()
                && storedRows() == rows.count()) {
            progress.accept("the table has its %,d rows already".formatted(rows.count()));
            return;
        }
        reload(/* hasLateRows= */ false);
    }

    /// Drops the table and writes the rows.
    ///
    /// @param hasLateRows whether one request of a hundred comes late, and another one twice
    void reload(boolean hasLateRows) throws InterruptedException {
        sql.run("DROP TABLE IF EXISTS " + rows.table() + " NOW", "public");
        sql.run(rows.createTable(), "public");
        var data = stream(0, rows.hosts(), rowsPerRequest(rows.count()));
        long next = clock.nanosAfter(PROGRESS_INTERVAL);
        var late = new ArrayDeque<byte[]>();
        for (long written = 0; written < rows.count(); written += data.rowCount()) {
            int size = data.advance();
            long request = written / data.rowCount() + 1;
            if (hasLateRows && request % LATE_ONE_IN == 0) {
                late.add(Arrays.copyOf(data.lines(), size));
                writeLate(late, WAITING_REQUESTS);
            }
            if (!hasLateRows || request % (2L * LATE_ONE_IN) != 0) {
                write(data.lines(), size);
            }
            if (clock.passed(next)) {
                progress.accept("writing: %,d of %,d rows".formatted(written, rows.count()));
                next = clock.nanosAfter(PROGRESS_INTERVAL);
            }
        }
        writeLate(late, 0);
    }

    private void writeLate(Deque<byte[]> requests, int left) throws InterruptedException {
        while (requests.size() > left) {
            byte[] text = requests.remove();
            write(text, text.length);
        }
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

    private TsbsCpuStream stream(int firstHost, int hosts, int rowsPerRequest) {
        return new TsbsCpuStream(
                rows.table(), firstHost, hosts, TsbsCpuStream.Order.STEADY, rowsPerRequest);
    }

    /// The largest part of all rows that is no larger than a request should be.
    private static int rowsPerRequest(long rows) {
        int size = (int) Math.min(rows, ROWS_PER_REQUEST);
        while (rows % size != 0) {
            size--;
        }
        return size;
    }

    private long storedRows() throws InterruptedException {
        var count = "SELECT count(*) FROM " + rows.table();
        return sql.query(count).rows().getFirst().getFirst().asLong();
    }

    /// Asks queries, and then moves each region of the table to the next datanode.
    void move(List<String> names) throws InterruptedException {
        for (var name : names) {
            for (int i = 0; i < WARM_UP_RUNS; i++) {
                client.run(sql(name));
            }
        }
        try (var admin = new AdminClient(cluster.metasrvs(), clock)) {
            var datanodes = RegionMover.datanodes(sql);
            for (var region : RegionMover.regions(sql, rows.table())) {
                var mover = new RegionMover(admin, sql, region);
                var source = mover.leader();
                var target = RegionMover.next(datanodes, source);
                var id = mover.move(source, target);
                if (id.isEmpty() || !mover.await(id.get(), clock).isDone()) {
                    throw TerraneException.unavailable(
                            ErrorCode.NOT_READY,
                            "region %s did not move from datanode %s to %s; see 'terrane procedure"
                                    + " list'",
                            region,
                            source,
                            target);
                }
                progress.accept(
                        "moved region %s from datanode %s to %s".formatted(region, source, target));
            }
        }
    }

    QueryReport run(List<String> names, Load load) throws InterruptedException {
        for (int i = 0; i < HEALTH_CHECKS; i++) {
            client.checkHealth();
        }
        var results = new ArrayList<QueryReport.Query>();
        var totals = new IngestWriter.Totals();
        long began = clock.nanos();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var writers = writers(load.writeRate(), totals);
            var writing = new ArrayList<Future<?>>();
            for (var writer : writers) {
                writing.add(
                        threads.submit(() -> {
                            writer.run();
                            return null;
                        }));
            }
            try {
                for (var name : names) {
                    results.add(run(name, load));
                    progress.accept(results.getLast().text());
                }
            } finally {
                writers.forEach(IngestWriter::stop);
            }
            for (var writer : writing) {
                writer.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a writer failed", e.getCause());
        }
        double seconds = (clock.nanos() - began) / NANOS_PER_SECOND;
        return new QueryReport(
                rows.count(),
                rows.hosts(),
                rows.regions(),
                load.clients(),
                totals.counter().rows() / seconds,
                totals.counter().failures(),
                results);
    }

    /// They write the rows that follow those of the table.
    private List<IngestWriter> writers(int rate, IngestWriter.Totals totals) {
        var writers = new ArrayList<IngestWriter>();
        if (rate == 0) {
            return writers;
        }
        int count = Math.min(WRITERS, rows.hosts());
        double seconds = (double) ROWS_PER_REQUEST * count / rate;
        var interval = Duration.ofNanos((long) (seconds * NANOS_PER_SECOND));
        int first = 0;
        for (int i = 1; i <= count; i++) {
            int end = (int) ((long) rows.hosts() * i / count);
            var data = stream(first, end - first, ROWS_PER_REQUEST);
            data.skip(rows.ticks());
            writers.add(new IngestWriter(lines, data, totals, interval, clock));
            first = end;
        }
        return writers;
    }

    private QueryReport.Query run(String name, Load load) throws InterruptedException {
        var latencies = new ConcurrentHistogram(3);
        var bytes = new AtomicLong();
        long first = 0;
        try {
            for (int i = 0; i < WARM_UP_RUNS; i++) {
                cluster.dropCachesIfCold();
                long began = clock.nanos();
                client.run(sql(name));
                first = i == 0 ? clock.nanos() - began : first;
            }
            var before = cluster.fetched();
            long began = clock.nanos();
            askAtOnce(load.clients(), () -> ask(name, load.runs(), latencies, bytes));
            double seconds = (clock.nanos() - began) / NANOS_PER_SECOND;
            long count = latencies.getTotalCount();
            return new QueryReport.Query(
                    name,
                    LatencySummary.millis(first),
                    LatencySummary.of(latencies),
                    count / seconds,
                    bytes.get() / count,
                    "",
                    before.map(earlier -> cluster.fetched().orElseThrow().minus(earlier))
                            .map(all ->
                                    new RemoteStorage.Fetched(
                                            Math.ceilDiv(all.requests(), count),
                                            all.bytes() / count))
                            .orElse(null));
        } catch (TerraneException e) {
            return new QueryReport.Query(
                    name,
                    LatencySummary.millis(first),
                    LatencySummary.of(latencies),
                    0,
                    0,
                    e.text(),
                    null);
        }
    }

    private static void askAtOnce(int clients, Runnable client) throws InterruptedException {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var running = new ArrayList<Future<?>>();
            for (int i = 0; i < clients; i++) {
                running.add(threads.submit(client));
            }
            for (var each : running) {
                each.get();
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TerraneException known
                    ? known
                    : new IllegalStateException("a client failed", e.getCause());
        }
    }

    private void ask(String name, int runs, ConcurrentHistogram latencies, AtomicLong bytes) {
        long end = clock.nanosAfter(QUERY_TIME_MAX);
        for (int i = 0; i < runs && (i == 0 || !clock.passed(end)); i++) {
            var query = sql(name);
            cluster.dropCachesIfCold();
            long began = clock.nanos();
            long size = client.run(query);
            latencies.recordValue(clock.nanos() - began);
            bytes.addAndGet(size);
        }
    }

    @Override
    public void close() {
        lines.close();
        client.close();
        sql.close();
    }
}
