package terrane.cli.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import terrane.cli.bench.BenchClusterOptions.BenchCluster;
import terrane.cli.bench.metrics.ShortMetricsRun;
import terrane.cli.bench.query.LogBench;
import terrane.cli.bench.split.SplitBench;
import terrane.cli.client.AdminClient;
import terrane.cli.client.SqlClient;
import terrane.cli.process.ExitCode;
import terrane.core.FormatLevel;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/// `terrane bench all`. After a build, `bin/terrane` records the classes and profiles of one run,
/// so that later clusters start with them.
@Command(
        name = "all",
        mixinStandardHelpOptions = true,
        description = {
            "Runs migration, split, ingest, query, logs and metrics for some seconds on one"
                + " cluster, to see whether it works. Figures to compare come from each benchmark"
                + " by itself.",
            "%nThe exit code is 1 if one of them failed."
        },
        footer = {"", ExitCode.HELP})
final class AllCommand implements Callable<Integer> {
    private static final String TABLE = "bench_all";
    private static final IngestBench.Load INGESTION =
            new IngestBench.Load(
                    TABLE,
                    2_000,
                    TsbsCpuStream.Order.STEADY,
                    5_000,
                    2,
                    Duration.ofSeconds(5),
                    Duration.ofSeconds(5));

    private static final QueryBench.Rows ROWS = new QueryBench.Rows(TABLE, 200, 4_320, 1);
    private static final QueryBench.Load QUERIES = new QueryBench.Load(1, 25, 0);
    private static final QueryBench.Load ORDINARY_QUERIES = new QueryBench.Load(1, 10, 0);

    /// The frontend combines what the regions reply.
    private static final QueryBench.Rows SEVERAL_REGIONS =
            new QueryBench.Rows(TABLE + "_regions", 200, 720, 4);

    private static final int LOG_LINES = 150_000;

    private static final Duration MIGRATION_WARM_UP = Duration.ofSeconds(2);
    private static final int MIGRATIONS = 8;
    private static final MigrationBench.Load MIGRATION_LOAD = new MigrationBench.Load(4, 100, 100);

    private static final SplitBench.Plan SPLITS =
            new SplitBench.Plan(2, 2, 4, 100, 50, Duration.ofSeconds(1));

    @Mixin private BenchClusterOptions options = new BenchClusterOptions();

    @Override
    public Integer call() throws InterruptedException {
        try (var cluster = options.open()) {
            boolean isClean =
                    ingest(cluster)
                            && query(cluster, ROWS, QueryBench.Suite.TSBS, QUERIES)
                            && query(cluster, ROWS, QueryBench.Suite.ORDINARY, ORDINARY_QUERIES)
                            && query(cluster, SEVERAL_REGIONS, QueryBench.Suite.TSBS, QUERIES)
                            && ShortMetricsRun.run(
                                    cluster.frontend(), cluster.clock(), System.err::println)
                            && migrate(cluster)
                            && split(cluster);
            if (isClean) {
                searchLogs(cluster);
            }
            return isClean ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    private static boolean ingest(BenchCluster cluster) throws InterruptedException {
        Consumer<String> progress = System.err::println;
        try (var bench = new IngestBench(cluster, INGESTION, progress)) {
            var report = bench.run();
            System.out.println(report.text());
            return report.isClean();
        }
    }

    private static boolean query(
            BenchCluster cluster,
            QueryBench.Rows rows,
            QueryBench.Suite suite,
            QueryBench.Load load)
            throws InterruptedException {
        Consumer<String> progress = System.err::println;
        try (var bench = new QueryBench(cluster, rows, progress)) {
            bench.load();
            var report = bench.run(bench.names(List.of(), suite), load);
            System.out.println(report.text());
            return report.isClean();
        }
    }

    /// A failure is an exception.
    private static void searchLogs(BenchCluster cluster) throws InterruptedException {
        var bench = new LogBench(cluster.frontend(), cluster.clock(), LOG_LINES);
        bench.run(TABLE + "_logs", /* hasIndexes= */ false)
                .forEach((step, millis) -> System.out.printf("logs, %s: %.0f ms%n", step, millis));
    }

    private static boolean migrate(BenchCluster cluster) throws InterruptedException {
        try (var admin = new AdminClient(cluster.metasrvs(), cluster.clock());
                var sql = new SqlClient(cluster.frontend())) {
            var report =
                    new MigrationBench(cluster, admin, sql)
                            .run(MIGRATION_WARM_UP, MIGRATIONS, MIGRATION_LOAD);
            System.out.println(report.text());
            return report.isClean();
        }
    }

    /// Leaves it out on a cluster that cannot split yet, or has no second datanode.
    private static boolean split(BenchCluster cluster) throws InterruptedException {
        try (var admin = new AdminClient(cluster.metasrvs(), cluster.clock());
                var sql = new SqlClient(cluster.frontend())) {
            if (!admin.canRepartition() || RegionMover.datanodes(sql).size() < 2) {
                System.err.println(
                        "no splits: they need format level %s and two datanodes"
                                .formatted(FormatLevel.REPARTITION));
                return true;
            }
        }
        var report = SplitBench.run(cluster, SPLITS, System.err::println);
        System.out.println(report.text());
        return report.isClean();
    }
}
