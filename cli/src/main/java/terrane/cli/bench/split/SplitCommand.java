package terrane.cli.bench.split;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.bench.BenchClusterOptions;
import terrane.cli.process.ExitCode;
import terrane.core.time.Durations;

import java.util.concurrent.Callable;

/// `terrane bench split`.
@Command(
        name = "split",
        mixinStandardHelpOptions = true,
        description = {
            "Moves a region, splits it and merges the halves, again and again while clients write"
                    + " to its table. Measures how long each keeps the slowest writer waiting, and"
                    + " counts the rows.",
            "%nThe gap of a split includes the move of one half, and that of a merge the move"
                    + " back.",
            "%nThe exit code is 1 if a write or a procedure failed, or if a row was lost or"
                    + " doubled. The benchmark then ends early, and keeps the table bench_split."
        },
        footer = {"", ExitCode.HELP})
public final class SplitCommand implements Callable<Integer> {
    /// The metasrv must still remember all procedures of a table when its rows are counted.
    private static final int TABLE_ROUNDS_MAX = 100;

    @Mixin private BenchClusterOptions options = new BenchClusterOptions();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            description = "each has a migration, a split and a merge; default 100")
    private int rounds = 100;

    @Option(
            names = "--rounds-per-table",
            paramLabel = "N",
            description =
                    "count the rows and begin a new table after so many, because each merge"
                            + " rewrites the table; default 5")
    private int tableRounds = 5;

    @Option(names = "--writers", paramLabel = "N", description = "how many writers; default 4")
    private int writers = 4;

    @Option(
            names = "--rows",
            paramLabel = "N",
            description = "rows in each request, each of another host; default 100")
    private int rows = 100;

    @Option(
            names = "--load",
            paramLabel = "PERCENT",
            description =
                    "how much the clients write, in percent of what they could write; default 50")
    private int load = 50;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            defaultValue = "20s",
            description =
                    "how long to write as much as possible first; its second half gives the maximal"
                            + " load; default ${DEFAULT-VALUE}")
    private String warmUp = "";

    @Option(names = "--json", description = "print one JSON object, for scripts")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        var plan =
                new SplitBench.Plan(
                        OptionRange.check("--rounds", rounds, 1, 100_000),
                        OptionRange.check("--rounds-per-table", tableRounds, 1, TABLE_ROUNDS_MAX),
                        OptionRange.check("--writers", writers, 1, 1_000),
                        OptionRange.check("--rows", rows, 2, 10_000),
                        OptionRange.check("--load", load, 1, 100),
                        Durations.parse("--warm-up", warmUp));
        try (var cluster = options.open()) {
            var report = SplitBench.run(cluster, plan, System.err::println);
            System.out.println(json ? report.json() : report.text());
            return report.isClean() ? ExitCode.OK : ExitCode.FAILED;
        }
    }
}
