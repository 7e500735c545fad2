package terrane.cli.bench.query;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.bench.BenchClusterOptions;
import terrane.cli.bench.split.OptionRange;
import terrane.cli.process.ExitCode;

import java.util.concurrent.Callable;

/// `terrane bench wide`.
@Command(
        name = "wide",
        mixinStandardHelpOptions = true,
        description = {
            "Writes as many values to a narrow table and to one of many fields, of which each row"
                + " has a few, and asks both the same queries. Replaces the tables bench_narrow and"
                + " bench_wide.",
            "%nThe exit code is not 0 if a write or a query failed."
        },
        footer = {"", ExitCode.HELP})
public final class WideCommand implements Callable<Integer> {
    @Mixin private BenchClusterOptions options = new BenchClusterOptions();

    @Option(names = "--fields", paramLabel = "N", description = "of the wide table; default 1000")
    private int fields = 1_000;

    @Option(names = "--values", paramLabel = "N", description = "in each row; default 5")
    private int values = 5;

    @Option(names = "--rows", paramLabel = "N", description = "in each table; default 400000")
    private int rows = 400_000;

    @Override
    public Integer call() throws InterruptedException {
        OptionRange.check("--fields", fields, 1, 4_000);
        OptionRange.check("--values", values, 1, fields);
        OptionRange.check("--rows", rows, 1, 1_000_000_000);
        try (var cluster = options.open()) {
            var bench = new WideBench(cluster.frontend(), cluster.clock(), rows, values);
            System.err.println("warming up");
            var _ = bench.run("bench_narrow", values);
            System.err.println("measuring the narrow table");
            var narrow = bench.run("bench_narrow", values);
            System.err.println("measuring the wide table");
            var wide = bench.run("bench_wide", fields);
            TableBench.print("narrow", narrow, "wide", wide);
            return ExitCode.OK;
        }
    }
}
