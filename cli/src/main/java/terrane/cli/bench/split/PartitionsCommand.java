package terrane.cli.bench.split;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.bench.BenchClusterOptions;
import terrane.cli.process.ExitCode;

import java.util.concurrent.Callable;
import java.util.function.Consumer;

/// `terrane bench partitions`.
@Command(
        name = "partitions",
        mixinStandardHelpOptions = true,
        description = {
            "Writes the same rows to a table of one region and to one that is partitioned by the"
                    + " hash of the host. Compares the processor time of a row, with its flush and"
                    + " compaction, and the time of one host's dashboard queries.",
            "%nWith --processes it gives the processor time of each role; with --frontend, none.",
            "%nThe exit code is 1 if a table does not have exactly the rows that were written."
        },
        footer = {"", ExitCode.HELP})
public final class PartitionsCommand implements Callable<Integer> {
    @Mixin private BenchClusterOptions options = new BenchClusterOptions();

    @Option(
            names = "--regions",
            paramLabel = "N",
            description = "of the partitioned table; default 16")
    private int regions = 16;

    @Option(
            names = "--by-splits",
            description = "make the regions by splitting two, as a table that grows does")
    private boolean bySplits;

    @Option(
            names = "--hosts",
            paramLabel = "N",
            description = "each has a row every ten seconds; default 1000")
    private int hosts = 1_000;

    @Option(
            names = "--hours",
            paramLabel = "N",
            description = "how many hours of rows each host has; default 12")
    private int hours = 12;

    @Option(names = "--rows", paramLabel = "N", description = "rows in each request; default 5000")
    private int rows = 5_000;

    @Option(
            names = "--passes",
            paramLabel = "N",
            description =
                    "how often each table is written anew, after one pass to warm up; default 2")
    private int passes = 2;

    @Option(
            names = "--runs",
            paramLabel = "N",
            description =
                    "how often each query is timed, after as many runs to warm up; default 200")
    private int runs = 200;

    @Option(names = "--json", description = "print one JSON object, for scripts")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        var plan =
                new PartitionsBench.Plan(
                        OptionRange.check("--regions", regions, 2, 1_024),
                        bySplits,
                        OptionRange.check("--hosts", hosts, 1, 1_000_000),
                        OptionRange.check("--hours", hours, 1, 720),
                        OptionRange.check("--rows", rows, 1, 100_000),
                        OptionRange.check("--passes", passes, 1, 100),
                        OptionRange.check("--runs", runs, 1, 100_000));
        Consumer<String> progress = System.err::println;
        try (var cluster = options.open();
                var bench = new PartitionsBench(cluster, plan, progress)) {
            var report = bench.run();
            System.out.println(json ? report.json() : report.text());
            return report.isClean() ? ExitCode.OK : ExitCode.FAILED;
        }
    }
}
