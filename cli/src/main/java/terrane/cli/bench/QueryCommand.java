package terrane.cli.bench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.bench.BenchClusterOptions.BenchCluster;
import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/// `terrane bench query`.
@Command(
        name = "query",
        mixinStandardHelpOptions = true,
        description = {
            "Asks the queries of the TSBS cpu-only workload, as dashboards do, and reports their"
                    + " latencies. Writes the rows first, unless the table has them already.",
            "%nThe exit code is 1 if a query or a write failed."
        },
        footer = {"", ExitCode.HELP})
final class QueryCommand implements Callable<Integer> {
    private static final int CLIENTS_MAX = 256;
    private static final int REGIONS_MAX = 64;

    /// What clients notice in the first queries after it.
    private enum Event {
        RESTART,
        MOVE
    }

    @Mixin private BenchClusterOptions options = new BenchClusterOptions();

    @Option(
            names = "--table",
            paramLabel = "NAME",
            defaultValue = "bench_query",
            description =
                    "is dropped and written again if it has another number of rows or regions;"
                            + " default ${DEFAULT-VALUE}")
    private String table = "";

    @Option(
            names = "--hosts",
            paramLabel = "N",
            defaultValue = "2000",
            description = "how many hosts have reported, each a series; default ${DEFAULT-VALUE}")
    private int hosts;

    @Option(
            names = "--ticks",
            paramLabel = "N",
            defaultValue = "5000",
            description = "how many rows each host has, 10 s apart; default ${DEFAULT-VALUE}")
    private int ticks;

    @Option(
            names = "--regions",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "how many regions the table has, each with its part of the hosts; default"
                            + " ${DEFAULT-VALUE}")
    private int regions;

    @Option(
            names = "--after",
            paramLabel = "EVENT",
            description = {
                "what happens before the queries, to see what the first ones take:",
                "restart: the cluster stops and starts again; needs --processes",
                "move: each region moves to another datanode, after some queries"
            })
    private @Nullable Event after;

    @Option(
            names = "--only",
            paramLabel = "QUERY",
            split = ",",
            description =
                    "the queries to ask, by the names that the result shows; default all of"
                            + " --suite")
    private List<String> only = new ArrayList<>();

    @Option(
            names = "--suite",
            paramLabel = "NAME",
            defaultValue = "tsbs",
            description = {
                "which queries to ask without --only; default ${DEFAULT-VALUE}",
                "tsbs: those of dashboards",
                "ordinary: HAVING, OR, expressions, top-n, subqueries and joins",
                "all: both"
            })
    private QueryBench.Suite suite = QueryBench.Suite.TSBS;

    @Option(
            names = "--cold",
            description =
                    "empty the datanodes' caches before each query, and let each read of a data"
                            + " file take 30 ms, as from S3")
    private boolean cold;

    @Option(
            names = "--late",
            description =
                    "drop the table and write it again, with one request of a hundred late and"
                            + " another one twice")
    private boolean late;

    @Option(
            names = "--runs",
            paramLabel = "N",
            defaultValue = "20",
            description = "how often each client asks each query; default ${DEFAULT-VALUE}")
    private int runs;

    @Option(
            names = "--clients",
            paramLabel = "N",
            defaultValue = "1",
            description =
                    "how many clients ask at a time, each one query after the other; default"
                            + " ${DEFAULT-VALUE}")
    private int clients;

    @Option(
            names = "--write-rate",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "how many rows to write per second into the same table meanwhile; default"
                            + " ${DEFAULT-VALUE}")
    private int writeRate;

    @Option(names = "--json", description = "print one JSON object, for scripts")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        check("--hosts", 1, hosts, Integer.MAX_VALUE);
        check("--ticks", 1, ticks, Integer.MAX_VALUE);
        check("--regions", 1, regions, Math.min(hosts, REGIONS_MAX));
        check("--runs", 1, runs, Integer.MAX_VALUE);
        check("--clients", 1, clients, CLIENTS_MAX);
        check("--write-rate", 0, writeRate, Integer.MAX_VALUE);
        if (after == Event.RESTART && !options.canRestart()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "--after restart needs --processes, and a cluster that the benchmark starts; or"
                            + " restart yours, and run the benchmark without --after");
        }
        var rows = new QueryBench.Rows(table, hosts, ticks, regions);
        try (var cluster = cold ? openCold() : options.open()) {
            var names = prepare(cluster, rows);
            if (after == Event.RESTART) {
                cluster.restart();
            }
            Consumer<String> progress = System.err::println;
            try (var bench = new QueryBench(cluster, rows, progress)) {
                var load = new QueryBench.Load(clients, runs, writeRate);
                var report = bench.run(names, load);
                System.out.println(json ? report.json() : report.text());
                return report.isClean() ? ExitCode.OK : ExitCode.FAILED;
            }
        }
    }

    private BenchCluster openCold() throws InterruptedException {
        if (clients > 1 || writeRate > 0 || after != null) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "--cold measures one query at a time; leave out --clients, --write-rate and"
                            + " --after");
        }
        return options.openCold();
    }

    /// @return the queries to ask
    private List<String> prepare(BenchCluster cluster, QueryBench.Rows rows)
            throws InterruptedException {
        Consumer<String> progress = System.err::println;
        try (var bench = new QueryBench(cluster, rows, progress)) {
            var names = bench.names(only, suite);
            if (late) {
                bench.reload(/* hasLateRows= */ true);
            } else {
                bench.load();
            }
            if (cold) {
                bench.flushAndMerge();
            }
            if (after == Event.MOVE) {
                bench.move(names);
            }
            return names;
        }
    }

    private static void check(String option, int least, int value, int most) {
        if (value < least || value > most) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s must be from %d to %d, not %d",
                    option,
                    least,
                    most,
                    value);
        }
    }
}
