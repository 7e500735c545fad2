package terrane.cli.bench;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import terrane.cli.config.Settings;
import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Durations;

import java.nio.file.Path;
import java.util.concurrent.Callable;

/// `terrane bench metasrv`.
@Command(
        name = "metasrv",
        mixinStandardHelpOptions = true,
        description = {
            "Starts three metasrvs and many simulated datanodes, which send the heartbeats of real"
                    + " ones. Measures how busy the metasrv leader is. Then kills it, and measures"
                    + " how long it takes until the next one has renewed all leases.",
            "%nThe exit code is 1 if a lease expired."
        },
        footer = {"", ExitCode.HELP})
final class MetasrvCommand implements Callable<Integer> {
    /// The metasrvs and this process have a connection and some buffers for each.
    private static final int DATANODES_MAX = 2_000;

    private static final int REGIONS_MAX = 200_000;

    @Option(
            names = "--datanodes",
            paramLabel = "N",
            defaultValue = "1000",
            description = "how many datanodes; default ${DEFAULT-VALUE}")
    private int datanodes;

    @Option(
            names = "--regions",
            paramLabel = "N",
            defaultValue = "100000",
            description = "how many regions they lead together; default ${DEFAULT-VALUE}")
    private int regions;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            defaultValue = "60s",
            description = "how long to wait before measuring; default ${DEFAULT-VALUE}")
    private String warmUp = "";

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "40s",
            description = "how long to measure; default ${DEFAULT-VALUE}")
    private String duration = "";

    @Option(
            names = "--lease",
            paramLabel = "TIME",
            description = "the setting lease.duration; default ${DEFAULT-VALUE}")
    private String lease = Durations.format(Settings.defaults().lease());

    @Option(
            names = "--freeze",
            description = "freeze the leader instead of killing it, as if its machine had failed")
    private boolean freezes;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "keep the metasrvs' files and logs in this folder, which must be empty")
    private @Nullable Path data;

    @Option(
            names = "--port-offset",
            paramLabel = "N",
            description = "a number to add to every port, for a second cluster; default 0")
    private int portOffset;

    @Option(names = "--json", description = "print one JSON object, for scripts")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException {
        check("--datanodes", datanodes, 1, DATANODES_MAX);
        check("--regions", regions, datanodes, REGIONS_MAX);
        var load =
                new MetasrvBench.Load(
                        datanodes,
                        regions,
                        Durations.parse("--warm-up", warmUp),
                        Durations.parse("--duration", duration),
                        Durations.parse("--lease", lease),
                        freezes,
                        portOffset);
        var given = data;
        var folder =
                given == null
                        ? TemporaryFolder.create("terrane-bench-")
                        : given.toAbsolutePath().normalize();
        try {
            var report = new MetasrvBench(load, System.err::println).run(folder);
            System.out.println(json ? report.json() : report.text());
            return report.isClean() ? ExitCode.OK : ExitCode.FAILED;
        } finally {
            if (given == null) {
                TemporaryFolder.delete(folder);
            }
        }
    }

    private static void check(String option, int value, int min, int max) {
        if (value < min || value > max) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s must be from %d to %d, not %d",
                    option,
                    min,
                    max,
                    value);
        }
    }
}
