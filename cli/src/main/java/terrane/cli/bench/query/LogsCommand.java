package terrane.cli.bench.query;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.bench.BenchClusterOptions;
import terrane.cli.bench.split.OptionRange;
import terrane.cli.process.ExitCode;

import java.util.concurrent.Callable;

/// `terrane bench logs`.
@Command(
        name = "logs",
        mixinStandardHelpOptions = true,
        description = {
            "Writes the same lines of logs to a table without indexes and to one with them, and"
                    + " searches both. Replaces the tables bench_logs and bench_logs_indexed.",
            "%nThe exit code is not 0 if a write or a query failed."
        },
        footer = {"", ExitCode.HELP})
public final class LogsCommand implements Callable<Integer> {
    @Mixin private BenchClusterOptions options = new BenchClusterOptions();

    @Option(names = "--rows", paramLabel = "N", description = "in each table; default 3000000")
    private int rows = 3_000_000;

    @Override
    public Integer call() throws InterruptedException {
        OptionRange.check("--rows", rows, 1, 1_000_000_000);
        try (var cluster = options.open()) {
            var bench = new LogBench(cluster.frontend(), cluster.clock(), rows);
            System.err.println("measuring without indexes");
            var plain = bench.run("bench_logs", /* hasIndexes= */ false);
            System.err.println("measuring with indexes");
            var indexed = bench.run("bench_logs_indexed", /* hasIndexes= */ true);
            TableBench.print("plain", plain, "indexed", indexed);
            return ExitCode.OK;
        }
    }
}
