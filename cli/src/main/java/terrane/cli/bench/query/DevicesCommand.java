package terrane.cli.bench.query;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.bench.BenchClusterOptions;
import terrane.cli.bench.split.OptionRange;
import terrane.cli.process.ExitCode;

import java.util.concurrent.Callable;

/// `terrane bench devices`.
@Command(
        name = "devices",
        mixinStandardHelpOptions = true,
        description = {
            "Writes as many rows to a table of a thousand series and to one of many, and asks both"
                    + " the same queries. Replaces the tables bench_few and bench_many.",
            "%nThe exit code is not 0 if a write or a query failed."
        },
        footer = {"", ExitCode.HELP})
public final class DevicesCommand implements Callable<Integer> {
    private static final int FEW_DEVICES = 1_000;

    @Mixin private BenchClusterOptions options = new BenchClusterOptions();

    @Option(
            names = "--devices",
            paramLabel = "N",
            description = "the series of the second table; default 1000000")
    private int devices = 1_000_000;

    @Option(names = "--rows", paramLabel = "N", description = "in each table; default 4000000")
    private int rows = 4_000_000;

    @Override
    public Integer call() throws InterruptedException {
        OptionRange.check("--rows", rows, 1, 1_000_000_000);
        OptionRange.check("--devices", devices, 1, rows);
        try (var cluster = options.open()) {
            var bench = new DeviceBench(cluster.frontend(), cluster.clock(), rows);
            System.err.println("measuring few devices");
            var few = bench.run("bench_few", FEW_DEVICES);
            System.err.println("measuring many devices");
            TableBench.print("few", few, "many", bench.run("bench_many", devices));
            return ExitCode.OK;
        }
    }
}
