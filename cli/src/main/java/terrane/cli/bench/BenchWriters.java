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
final class BenchWriters implements AutoCloseable {
    private final LineProtocolClient client;
    private final WriteCounter counter = new WriteCounter();
    private final List<ClosedLoopWriter> writers = new ArrayList<>();
    private final List<Future<?>> running = new ArrayList<>();
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    /// @param count how many writers
    /// @param rows in each request
    BenchWriters(Address frontend, String table, int count, int rows, Clock clock) {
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

    void start() {
        for (var writer : writers) {
            running.add(
                    threads.submit(() -> {
                        writer.run();
                        return null;
                    }));
        }
    }

    /// Has all writers together send at most so many rows in a second from now on.
    void limit(double rowsPerSecond, int rowsPerRequest) {
        double seconds = writers.size() * rowsPerRequest / rowsPerSecond;
        var interval = Duration.ofNanos(Math.round(seconds * 1e9));
        writers.forEach(writer -> writer.pace(interval));
    }

    /// Waits, and returns how many rows were written in a second meanwhile.
    double measure(Duration time, Clock clock) throws InterruptedException {
        long rows = rows();
        long began = clock.nanos();
        clock.sleep(time);
        return (rows() - rows) * 1e9 / Math.max(1, clock.nanos() - began);
    }

    /// How many rows were acknowledged so far.
    long rows() {
        return counter.rows();
    }

    /// Blocks until each writer has the reply to its last request.
    void stop() throws InterruptedException {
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

    Histogram latencyNanos() {
        var all = new Histogram(3);
        writers.forEach(writer -> all.add(writer.latencyNanos()));
        return all;
    }

    long failedRequests() {
        return counter.failures();
    }

    /// Compares the acknowledged rows with those in the table.
    ///
    /// @param lost acknowledged rows that the table lacks; rows of failed requests may hide some
    /// @param doubled rows that the table has more than once
    record RowCount(
            long acknowledged, long failedRequests, long lost, long doubled, String firstError) {}

    /// @param table in append mode, because otherwise it hides rows that were written twice
    RowCount count(SqlClient sql, String table) throws InterruptedException {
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
