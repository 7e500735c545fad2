package terrane.cli.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.client.AdminClient;
import terrane.cli.client.SqlClient;
import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Durations;

import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

import java.util.concurrent.Callable;

/// `terrane bench drain`.
@Command(
        name = "drain",
        mixinStandardHelpOptions = true,
        description = {
            "Drains the datanode with the lowest id while clients write to its regions, and lets"
                    + " them return. On an existing cluster the regions of other tables move too.",
            "%nThe exit code is 1 if a write failed, or if a row was lost or doubled."
        },
        footer = {"", ExitCode.HELP})
final class DrainCommand implements Callable<Integer> {
    @Mixin private BenchClusterOptions options = new BenchClusterOptions();

    @Option(names = "--regions", paramLabel = "N", description = "of each datanode; default 64")
    private int regions = 64;

    @Option(names = "--drains", paramLabel = "N", description = "how many; default 3")
    private int drains = 3;

    @Option(
            names = "--load",
            paramLabel = "PERCENT",
            description = "how much the clients write, in percent of what they could; default 50")
    private int load = 50;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            defaultValue = "20s",
            description = "how long to write before the first drain; default ${DEFAULT-VALUE}")
    private String warmUp = "";

    @Option(names = "--json", description = "print one JSON object, for scripts")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        if (load < 1 || load > 100 || regions < 2 || drains < 1) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "--load is from 1 to 100, --regions at least 2, and --drains at least 1");
        }
        var asked =
                new DrainBench.Load(regions, load, drains, Durations.parse("--warm-up", warmUp));
        try (var cluster = options.open();
                var admin = new AdminClient(cluster.metasrvs(), cluster.clock());
                var sql = new SqlClient(cluster.frontend())) {
            var report = new DrainBench(cluster, admin, sql).run(asked);
            var mapper =
                    JsonMapper.builder()
                            .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                            .build();
            System.out.println(json ? mapper.writeValueAsString(report) : report.text());
            return report.isClean() ? ExitCode.OK : ExitCode.FAILED;
        }
    }
}
