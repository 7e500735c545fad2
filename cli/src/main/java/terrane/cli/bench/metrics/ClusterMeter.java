package terrane.cli.bench.metrics;

import terrane.cli.client.MetricsClient;
import terrane.cli.client.SqlClient;
import terrane.cli.process.ResidentMemory;
import terrane.core.table.MetricTables;

import java.time.Duration;
import java.util.stream.Stream;

/// Measures what a cluster takes that this process has started, its broker included.
final class ClusterMeter {
    private ClusterMeter() {}

    private static Stream<ProcessHandle> processes() {
        var own = ProcessHandle.current();
        return Stream.concat(Stream.of(own), own.descendants());
    }

    static Duration cpuTime() {
        return processes()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    static long residentBytes() {
        return processes().mapToLong(process -> ResidentMemory.currentBytes(process.pid())).sum();
    }

    /// Of all records so far.
    static double logBytes(MetricsClient datanodes) throws InterruptedException {
        return datanodes.read().getOrDefault("terrane_wal_written_bytes_total", 0.0);
    }

    /// Of the data files of all tables.
    static double fileBytes(MetricsClient datanodes) throws InterruptedException {
        return datanodes.read().getOrDefault("terrane_datanode_data_bytes", 0.0);
    }

    /// Blocks until the samples of a database are in files, and these are merged.
    static void settle(SqlClient sql, String database) throws InterruptedException {
        sql.run(
                "ADMIN flush_table('%1$s'); ADMIN compact_table('%1$s')"
                        .formatted(MetricTables.DEFAULT_NAME),
                database);
    }
}
