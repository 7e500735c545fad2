package terrane.cli.bench;

import org.HdrHistogram.Histogram;

import terrane.cli.client.LineProtocolClient;
import terrane.cli.client.SqlClient;
import terrane.core.Address;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Several [closed-loop writers][ClosedLoopWriter] of one table.
public final class BenchWriters implements AutoCloseable {
    private final LineProtocolClient client;
    private final WriteCounter counter = new WriteCounter();
    private final List<ClosedLoopWriter> writers = new ArrayList<>();
    private final List<Future<?>> running = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// @param count how many writers
    /// @param rows in each request
    public BenchWriters(Address frontend, String table, int count, int rows, Clock clock) {
        this(
                frontend,
                IntStream.range(0, count)
                        .mapToObj(i -> List.of(new TsbsCpuData(table, i * rows, rows, 0)))
                        .toList(),
                clock);
    }

    /// @param hosts for each writer the groups that it writes in turn
    BenchWriters(Address frontend, List<List<TsbsCpuData>> hosts, Clock clock) {
        this.client = new LineProtocolClient(frontend);
        hosts.forEach(own -> writers.add(new ClosedLoopWriter(client, own, counter, clock)));
    }

    public void start() {
        for (var writer : writers) {
            running.add(
                    threads.submit(() -> {
                        writer.run();
                        return null;
                    }));
        }
    }

    /// Has all writers together send at most so many rows in a second from now on.
    public void limit(double rowsPerSecond, int rowsPerRequest) {
        double seconds = writers.size() * rowsPerRequest / rowsPerSecond;
        var interval = Duration.ofNanos(Math.round(seconds * 1e9));
        writers.forEach(writer -> writer.pace(interval));
    }

    /// Waits, and returns how many rows were written in a second meanwhile.
    public double measure(Duration time, Clock clock) throws InterruptedException {
        long rows = rows();
        long began = clock.nanos();
        clock.sleep(time);
        return (rows() - rows) * 1e9 / Math.max(1, clock.nanos() - began);
    }

    /// How many rows were acknowledged so far.
    public long rows() {
        return counter.rows();
    }

    /// Blocks until each writer has the reply to its last request.
    public void stop() throws InterruptedException {
        writers.forEach(ClosedLoopWriter::stop);
        for (var writer : running) {
            try {
                writer.get();
            } catch (ExecutionException e) {
                throw new IllegalStateException("a writer failed", e.getCause());
            }
        }
    }

    /// One for each writer.
    List<AckTimeline> timelines() {
        return writers.stream().map(ClosedLoopWriter::timeline).toList();
    }

    /// The longest time between two acknowledgements of a writer that lies in this span, at least
    /// partly. Call it after [#stop].
    public long longestGap(long fromNanos, long toNanos) {
        return timelines().stream()
                .mapToLong(each -> each.longestGap(fromNanos, toNanos))
                .max()
                .orElse(0);
    }

    /// As [#longestGap], but only of those that end in the span, and between whose acknowledgements
    /// the regions or their leaders have changed.
    public long longestGapAtLeaderChange(long fromNanos, long toNanos) {
        return timelines().stream()
                .mapToLong(each -> each.longestGapAtLeaderChange(fromNanos, toNanos))
                .max()
                .orElse(0);
    }

    Histogram latencyNanos() {
        var all = new Histogram(3);
        writers.forEach(writer -> all.add(writer.latencyNanos()));
        return all;
    }

    public long failedRequests() {
        return counter.failures();
    }

    /// Compares the acknowledged rows with those in the table.
    ///
    /// @param lost acknowledged rows that the table lacks; rows of failed requests may hide some
    /// @param doubled rows that the table has more than once
    public record RowCount(
            long acknowledged, long failedRequests, long lost, long doubled, String firstError) {
        public RowCount plus(RowCount other) {
            return new RowCount(
                    acknowledged + other.acknowledged,
                    failedRequests + other.failedRequests,
                    lost + other.lost,
                    doubled + other.doubled,
                    firstError.isEmpty() ? other.firstError : firstError);
        }
    }

    /// @param table in append mode, because otherwise it hides rows that were written twice
    public RowCount count(SqlClient sql, String table) throws InterruptedException {
        var row =
                sql.query(
                                "SELECT count(*), count(DISTINCT (hostname, greptime_timestamp))"
                                        + " FROM "
                                        + table)
                        .rows()
                        .getFirst();
        long stored = row.get(0).asLong();
        long distinct = row.get(1).asLong();
        return new RowCount(
                counter.rows(),
                counter.failures(),
                Math.max(0, counter.rows() - distinct),
                stored - distinct,
                counter.firstError().orElse(""));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        client.close();
    }
}
