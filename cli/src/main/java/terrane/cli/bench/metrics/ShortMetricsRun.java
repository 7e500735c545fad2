package terrane.cli.bench.metrics;

import terrane.cli.client.SqlClient;
import terrane.core.Address;
import terrane.core.table.TableName;
import terrane.core.time.Clock;

import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;

/// The part of `terrane bench all` that writes samples and asks PromQL, for some seconds.
public final class ShortMetricsRun {
    private static final String DATABASE = "bench_all_metrics";
    private static final int HOSTS = 20;

    /// Half of them are in a file, and half in memory.
    private static final int SCRAPES = 120;

    private static final int ROUNDS = 8;
    private static final MetricsBench.Senders SENDERS = new MetricsBench.Senders(2, 2_000);

    private ShortMetricsRun() {}

    /// @param lines receives the progress, and what has failed
    /// @return whether all samples arrived and all queries were answered
    public static boolean run(Address frontend, Clock clock, Consumer<String> lines)
            throws InterruptedException {
        var end = clock.now().truncatedTo(ChronoUnit.MINUTES);
        var fleet = new Fleet(HostSeries.all(), HOSTS, SCRAPES, 0, end);
        try (var sql = new SqlClient(frontend);
                var client = MetricsCommand.client(frontend, DATABASE)) {
            sql.run(
                    "DROP DATABASE IF EXISTS %1$s; CREATE DATABASE %1$s".formatted(DATABASE),
                    TableName.SCHEMA);
            var bench = new MetricsBench(fleet, client, clock, lines);
            var _ = bench.write(0, SCRAPES / 2, SENDERS);
            ClusterMeter.settle(sql, DATABASE);
            var _ = bench.write(SCRAPES / 2, SCRAPES, SENDERS);
            int failed =
                    bench.ask("dashboard.promql", ROUNDS, MetricsBench.RANGE).failed()
                            + bench.ask("fleet.promql", ROUNDS, MetricsBench.RANGE).failed();
            long missing = bench.missingSamples();
            lines.accept(
                    "metrics: %d queries failed, %d samples missing".formatted(failed, missing));
            sql.run("DROP DATABASE " + DATABASE, TableName.SCHEMA);
            return failed == 0 && missing == 0;
        }
    }
}
