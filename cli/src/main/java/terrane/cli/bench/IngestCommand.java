package terrane.cli.bench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Durations;

import java.util.concurrent.Callable;
import java.util.function.Consumer;

/// `terrane bench ingest`.
@Command(
        name = "ingest",
        mixinStandardHelpOptions = true,
        description = {
            "Writes line protocol of the TSBS cpu-only workload as fast as the cluster takes it."
                    + " Reports the acknowledged rows, the latency of requests, and what flushes"
                    + " and compactions cost.",
            "%nThe exit code is 1 if a write failed or a row was lost. Refused requests are sent"
                    + " again."
        },
        footer = {"", ExitCode.HELP})
final class IngestCommand implements Callable<Integer> {
    /// A body of some 50 MB, below the frontend's limit.
    private static final int ROWS_MAX = 150_000;

    private static final int CONNECTIONS_MAX = 1_024;

    @Mixin private BenchClusterOptions options = new BenchClusterOptions();

    @Option(
            names = "--table",
            paramLabel = "NAME",
            defaultValue = "bench_ingest",
            description = "is dropped first; default ${DEFAULT-VALUE}")
    private String table = "";

    @Option(
            names = "--hosts",
            paramLabel = "N",
            defaultValue = "5000",
            description = "how many hosts report, each a series; default ${DEFAULT-VALUE}")
    private int hosts;

    @Option(
            names = "--order",
            paramLabel = "ORDER",
            defaultValue = "steady",
            description =
                    "steady: hosts always report in the same order; random: in another one each"
                            + " time; backfill: the times of a month come in no order; default"
                            + " ${DEFAULT-VALUE}")
    private TsbsCpuStream.Order order = TsbsCpuStream.Order.STEADY;

    @Option(
            names = "--rows",
            paramLabel = "N",
            defaultValue = "5000",
            description = "rows in each request; default ${DEFAULT-VALUE}")
    private int rows;

    @Option(
            names = {"--connections", "--clients"},
            paramLabel = "N",
            defaultValue = "2",
            description =
                    "how many clients write at a time, each one request after the other; default"
                            + " ${DEFAULT-VALUE}")
    private int connections;

    /// In the first minute the JVM compiles.
    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "how long to write before measuring; default ${DEFAULT-VALUE}")
    private String warmUp = "";

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "60s",
            description = "how long to measure; default ${DEFAULT-VALUE}")
    private String duration = "";

    @Option(names = "--seconds", paramLabel = "N", description = "instead of --duration")
    private @Nullable Integer seconds;

    @Option(names = "--json", description = "print one JSON object, for scripts")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        var load = load();
        Consumer<String> progress = System.err::println;
        try (var cluster = options.open();
                var bench = new IngestBench(cluster, load, progress)) {
            var report = bench.run();
            System.out.println(json ? report.json() : report.text());
            return report.isClean() ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    private IngestBench.Load load() {
        check("--rows", rows, ROWS_MAX);
        check("--connections", connections, CONNECTIONS_MAX);
        check("--hosts", hosts, Integer.MAX_VALUE);
        if (hosts < connections) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "each connection writes hosts of its own, so --hosts must be at least"
                            + " --connections: hosts=%d connections=%d",
                    hosts,
                    connections);
        }
        return new IngestBench.Load(
                table,
                hosts,
                order,
                rows,
                connections,
                Durations.parse("--warm-up", warmUp),
                seconds == null
                        ? Durations.parse("--duration", duration)
                        : Durations.parse("--seconds", seconds + "s"));
    }

    private static void check(String option, int value, int most) {
        if (value < 1 || value > most) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s must be from 1 to %d, not %d",
                    option,
                    most,
                    value);
        }
    }
}
