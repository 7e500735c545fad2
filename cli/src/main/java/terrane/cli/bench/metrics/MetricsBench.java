package terrane.cli.bench.metrics;

import terrane.cli.client.PrometheusClient;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/// Writes the samples of a fleet to a server as fast as it takes them, and asks queries of them.
final class MetricsBench {
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /// How long a server may tell a request to come again.
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    /// What a dashboard shows by default.
    static final Duration RANGE = Duration.ofHours(1);

    private static final int STEPS_MAX = 240;

    /// Some servers show a new series only after some seconds.
    private static final int HIDDEN_SCRAPES = 20;

    private static final int ERROR_CHARS_MAX = 500;

    private final Fleet fleet;
    private final PrometheusClient client;
    private final Clock clock;
    private final Consumer<String> progress;
    private final LongAdder repeatedRequests = new LongAdder();
    private final LongAdder writerCpuNanos = new LongAdder();

    MetricsBench(Fleet fleet, PrometheusClient client, Clock clock, Consumer<String> progress) {
        this.fleet = fleet;
        this.client = client;
        this.clock = clock;
        this.progress = progress;
    }

    /// @param connections each has its hosts, and sends a request when the last one is answered
    /// @param requestSamples in each request
    record Senders(int connections, int requestSamples) {}

    /// Blocks until the server has acknowledged the scrapes `from` to `to - 1`.
    ///
    /// @return how long that took
    /// @throws TerraneException if it refuses a request
    Duration write(int from, int to, Senders senders) throws InterruptedException {
        long began = clock.nanos();
        // Only platform threads have a processor time.
        var threads = Threads.nativePool("bench-writer", senders.connections);
        try {
            var writers = new ExecutorCompletionService<Long>(threads);
            for (int i = 0; i < senders.connections; i++) {
                int connection = i;
                var _ = writers.submit(() -> write(from, to, senders, connection));
            }
            for (int i = 0; i < senders.connections; i++) {
                writerCpuNanos.add(writers.take().get());
            }
        } catch (ExecutionException e) {
            throw failure(e, "a writer failed");
        } finally {
            threads.shutdownNow();
        }
        return Duration.ofNanos(clock.nanos() - began);
    }

    private static RuntimeException failure(ExecutionException e, String text) {
        return e.getCause() instanceof TerraneException known
                ? known
                : new IllegalStateException(text, e.getCause());
    }

    /// @return the processor time that it took
    private long write(int from, int to, Senders senders, int connection)
            throws IOException, InterruptedException {
        var threads = ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadCpuTime();
        var writer = new FleetWriter(fleet, senders.requestSamples, this::send);
        long nextLine = clock.nanosAfter(PROGRESS_INTERVAL);
        for (int scrape = from; scrape < to; scrape++) {
            for (int place = connection; place < fleet.hosts(); place += senders.connections) {
                writer.scrape(place, scrape);
            }
            if (connection == 0 && scrape < fleet.scrapes() && clock.passed(nextLine)) {
                progress.accept("written: %d of %d scrapes".formatted(scrape + 1, fleet.scrapes()));
                nextLine = clock.nanosAfter(PROGRESS_INTERVAL);
            }
        }
        writer.flush();
        return threads.getCurrentThreadCpuTime() - before;
    }

    /// Repeats what Prometheus would.
    private void send(byte[] request, int length) throws InterruptedException {
        long deadline = clock.nanosAfter(WRITE_TIMEOUT);
        for (var response = client.write(request, length);
                !response.isSuccessful();
                response = client.write(request, length)) {
            if ((response.status() < 500 && response.status() != 429) || clock.passed(deadline)) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "the server refuses the samples: %s",
                        error(response));
            }
            repeatedRequests.increment();
            clock.sleep(RETRY_DELAY);
        }
    }

    private static String error(PrometheusClient.Response response) {
        var body = response.body().strip();
        return "HTTP %d %s"
                .formatted(
                        response.status(),
                        body.substring(0, Math.min(body.length(), ERROR_CHARS_MAX)));
    }

    long repeatedRequests() {
        return repeatedRequests.sum();
    }

    /// What the threads that made and sent the requests have taken.
    Duration writerCpuTime() {
        return Duration.ofNanos(writerCpuNanos.sum());
    }

    /// Asks the queries of a resource one after the other, in each round for another host.
    ///
    /// @param range before the last sample that they show
    MetricsReport.Queries ask(String file, int rounds, Duration range) {
        return ask(file, rounds, range, fleet::scrapes);
    }

    /// As [#ask], while further scrapes are written as fast as the server takes them.
    MetricsReport.UnderLoad askUnderLoad(String file, int rounds, Duration range, Senders senders)
            throws InterruptedException {
        var written = new AtomicInteger(fleet.scrapes());
        var reader = Threads.nativePool("bench-reader", 1);
        try {
            long began = clock.nanos();
            var queries = reader.submit(() -> ask(file, rounds, range, written::get));
            do {
                var _ = write(written.get(), written.get() + 1, senders);
                written.incrementAndGet();
            } while (!queries.isDone());
            long samples = fleet.activeSeries() * (written.get() - fleet.scrapes());
            return new MetricsReport.UnderLoad(
                    queries.get(), samples * 1e9 / (clock.nanos() - began));
        } catch (ExecutionException e) {
            throw failure(e, "a reader failed");
        } finally {
            reader.shutdownNow();
        }
    }

    /// @param written how many scrapes the server has at the moment
    private MetricsReport.Queries ask(
            String file, int rounds, Duration range, IntSupplier written) {
        var queries = HostSeries.lines(file);
        var millis = new ArrayList<Double>();
        var errors = new ArrayList<String>();
        for (int round = 0; round < rounds; round++) {
            var now = fleet.after(written.getAsInt());
            long end = now.end().getEpochSecond();
            long seconds = Math.min(range.toSeconds(), now.length().toSeconds());
            long step = Math.max(Fleet.INTERVAL.toSeconds(), seconds / STEPS_MAX);
            var times = "start=%d&end=%d&step=%d".formatted(end - seconds, end, step);
            int shown = Math.max(fleet.scrapes(), now.scrapes() - HIDDEN_SCRAPES);
            long host = fleet.host((int) (round * 37L % fleet.hosts()), shown - 1);
            long began = clock.nanos();
            for (var template : queries) {
                var query =
                        template.replace("$host", "instance=\"" + Fleet.instance(host) + '"')
                                .replace("$range", seconds + "s");
                var response = client.query("query_range", query, times);
                if (!response.isSuccessful()) {
                    errors.add(query + ": " + error(response));
                } else if (!response.body().contains("\"values\"")
                        && !response.body().contains("\"histograms\"")) {
                    errors.add(query + ": the result is empty");
                }
            }
            millis.add((clock.nanos() - began) / 1e6);
            progress.accept(String.format(Locale.ROOT, "%s: %,.0f ms", file, millis.getLast()));
        }
        return new MetricsReport.Queries(
                queries.size(),
                List.copyOf(millis),
                millis.stream().sorted().toList().get(rounds / 2),
                errors.size(),
                errors.isEmpty() ? "" : errors.getFirst());
    }

    /// How many samples of one metric the server has too few; negative if it has too many.
    long missingSamples() {
        var query =
                "sum(count_over_time(node_load1{job=\"bench\"}[%ds]))"
                        .formatted(fleet.length().toSeconds() + 1);
        var response = client.query("query", query, "time=" + fleet.end().getEpochSecond());
        if (!response.isSuccessful()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the server cannot count the samples: %s",
                    error(response));
        }
        var count = JsonMapper.shared().readTree(response.body()).at("/data/result/0/value/1");
        return (long) fleet.hosts() * fleet.scrapes() - (long) count.asDouble(0);
    }
}
