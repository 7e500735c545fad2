package terrane.cli.bench;

import org.HdrHistogram.Histogram;

import terrane.cli.bench.BenchClusterOptions.BenchCluster;
import terrane.cli.client.LineProtocolClient;
import terrane.cli.client.MetricsClient;
import terrane.cli.client.SqlClient;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// Writes as fast as the cluster takes it, and waits until the rows are flushed and compacted.
final class IngestBench implements AutoCloseable {
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    /// Datanodes look for work every second.
    private static final Duration IDLE_TIME = Duration.ofSeconds(3);

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);
    private static final Duration COMPACTION_TIMEOUT = Duration.ofMinutes(3);
    private static final double NANOS_PER_SECOND = 1e9;

    private final Load load;
    private final Clock clock;
    private final Consumer<String> progress;
    private final SqlClient sql;
    private final LineProtocolClient client;
    private final MetricsClient metrics;
    private final IngestWriter.Totals totals = new IngestWriter.Totals();
    private final List<IngestWriter> writers = new ArrayList<>();

    /// The datanodes' metrics before the first row.
    private Map<String, Double> before = Map.of();

    private double filesPerWindowMax;

    /// @param hosts each is a series
    /// @param rows in each request
    /// @param connections each sends a request when the last one is answered
    record Load(
            String table,
            int hosts,
            TsbsCpuStream.Order order,
            int rows,
            int connections,
            Duration warmUp,
            Duration duration) {}

    /// The totals at one moment.
    private record Moment(long nanos, long rows, long textBytes, long refusals) {}

    /// @param progress receives a line every few seconds
    IngestBench(BenchCluster cluster, Load load, Consumer<String> progress)
            throws InterruptedException {
        this.load = load;
        this.clock = cluster.clock();
        this.progress = progress;
        this.sql = new SqlClient(cluster.frontend());
        this.client = new LineProtocolClient(cluster.frontend());
        this.metrics = MetricsClient.ofDatanodes(sql);
        int first = 0;
        for (int i = 0; i < load.connections(); i++) {
            int end = (int) ((long) load.hosts() * (i + 1) / load.connections());
            var data =
                    new TsbsCpuStream(load.table(), first, end - first, load.order(), load.rows());
            writers.add(new IngestWriter(client, data, totals, Duration.ZERO, clock));
            first = end;
        }
    }

    IngestReport run() throws InterruptedException {
        sql.run("DROP TABLE IF EXISTS " + load.table() + " NOW", "public");
        before = metrics.read();
        Moment began;
        Moment ended;
        var latencies = new Histogram(3);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var running = new ArrayList<Future<?>>();
            for (var writer : writers) {
                running.add(
                        threads.submit(() -> {
                            writer.run();
                            return null;
                        }));
            }
            progress.accept("warming up for %d s".formatted(load.warmUp().toSeconds()));
            clock.sleep(load.warmUp());
            totals.latencyNanos().reset();
            began = now();
            watch(began, latencies);
            ended = now();
            writers.forEach(IngestWriter::stop);
            for (var writer : running) {
                writer.get();
            }
        } catch (ExecutionException e) {
            throw new IllegalStateException("a writer failed", e.getCause());
        }
        progress.accept("waiting for flushes and compactions");
        sql.run("ADMIN flush_table('" + load.table() + "')", "public");
        var after = awaitCompactions();
        long stored =
                sql.query("SELECT count(*) FROM " + load.table())
                        .rows()
                        .getFirst()
                        .getFirst()
                        .asLong();
        var storage = IngestReport.Storage.of(before, after, filesPerWindowMax);
        return report(began, ended, latencies, stored, storage);
    }

    private Moment now() {
        return new Moment(
                clock.nanos(),
                totals.counter().rows(),
                totals.textBytes().get(),
                totals.refusals().get());
    }

    /// Reports progress until the time is over.
    private void watch(Moment began, Histogram latencies) throws InterruptedException {
        long endNanos = began.nanos() + load.duration().toNanos();
        var last = began;
        while (!clock.passed(endNanos)) {
            var left = clock.until(endNanos);
            clock.sleep(left.compareTo(PROGRESS_INTERVAL) < 0 ? left : PROGRESS_INTERVAL);
            var now = now();
            filesPerWindowMax =
                    Math.max(
                            filesPerWindowMax,
                            IngestReport.Storage.filesPerWindow(before, metrics.read()));
            var recent = totals.latencyNanos().getIntervalHistogram();
            latencies.add(recent);
            progress.accept(
                    String.format(
                            Locale.ROOT,
                            "%4.0f s %,13d rows %,10.0f rows/s, p99 %.0f ms, refused %d",
                            (now.nanos() - began.nanos()) / NANOS_PER_SECOND,
                            now.rows() - began.rows(),
                            (now.rows() - last.rows())
                                    * NANOS_PER_SECOND
                                    / (now.nanos() - last.nanos()),
                            LatencySummary.of(recent).p99(),
                            now.refusals() - last.refusals()));
            last = now;
        }
    }

    /// Blocks until the datanodes have had nothing to merge for a while.
    ///
    /// @return their metrics
    private Map<String, Double> awaitCompactions() throws InterruptedException {
        long deadline = clock.nanosAfter(COMPACTION_TIMEOUT);
        var last = metrics.read();
        long idleSince = clock.nanos();
        while (clock.nanos() - idleSince < IDLE_TIME.toNanos()) {
            if (clock.passed(deadline)) {
                progress.accept("compactions are still running; the figures are without the rest");
                return last;
            }
            clock.sleep(CHECK_INTERVAL);
            var now = metrics.read();
            if (isBusy(last, now)) {
                idleSince = clock.nanos();
            }
            last = now;
        }
        return last;
    }

    private static boolean isBusy(Map<String, Double> before, Map<String, Double> after) {
        var files = "terrane_datanode_compacted_files_total";
        return after.getOrDefault("terrane_datanode_running_compactions", 0.0) > 0
                || !after.getOrDefault(files, 0.0).equals(before.getOrDefault(files, 0.0));
    }

    private IngestReport report(
            Moment began,
            Moment ended,
            Histogram latencies,
            long stored,
            IngestReport.Storage storage) {
        double seconds = (ended.nanos() - began.nanos()) / NANOS_PER_SECOND;
        long rows = ended.rows() - began.rows();
        return new IngestReport(
                seconds,
                rows,
                rows / seconds,
                ended.textBytes() - began.textBytes(),
                LatencySummary.of(latencies),
                ended.refusals() - began.refusals(),
                totals.counter().failures(),
                totals.counter().firstError().orElse(""),
                Math.max(0, totals.counter().rows() - stored),
                storage);
    }

    @Override
    public void close() {
        metrics.close();
        client.close();
        sql.close();
    }
}
