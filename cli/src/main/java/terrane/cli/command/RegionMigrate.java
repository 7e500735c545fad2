package terrane.cli.command;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.client.MigrationRequest;
import terrane.cli.output.OutputOptions;
import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.PeerId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.Durations;
import terrane.core.time.SystemClock;

import java.util.Optional;
import java.util.concurrent.Callable;

/// `terrane region migrate`.
@Command(
        name = "migrate",
        mixinStandardHelpOptions = true,
        description = {
            "Moves a region from one datanode to another while clients write to it and read from"
                    + " it.",
            "%nShows the progress until the region is on the target. The exit code is 1 if it does"
                    + " not get there, or if the dry run fails. Ctrl-C stops only the display."
        },
        footer = {
            "",
            "Example: terrane region migrate 4398046511104 --from 0 --to 1",
            ExitCode.HELP
        })
final class RegionMigrate implements Callable<Integer> {
    @Mixin private MetasrvOptions options = new MetasrvOptions();

    @Parameters(
            paramLabel = "REGION",
            description =
                    "the region's id, as 'terrane region list' shows it, or its table and number:"
                            + " cpu/7")
    private String region = "";

    @Option(
            names = "--from",
            required = true,
            paramLabel = "PEER",
            description = "the datanode that leads the region now")
    private String from = "";

    @Option(
            names = "--to",
            required = true,
            paramLabel = "PEER",
            description = "the datanode that shall lead it")
    private String to = "";

    @Option(
            names = "--replay-timeout",
            defaultValue = "5m",
            paramLabel = "TIME",
            description = "how long the target may take to catch up; default ${DEFAULT-VALUE}")
    private String replayTimeout = "";

    @Option(
            names = "--max-pause",
            paramLabel = "TIME",
            description = "roll back if writes would pause for longer; example: 50ms")
    private @Nullable String maxPause;

    @Option(
            names = "--dry-run",
            description = "open the region on the target and predict the pause, but do not move it")
    private boolean dryRun;

    @Option(names = "--no-wait", description = "only begin, and print the procedure's id")
    private boolean noWait;

    @Option(names = "--watch", description = "show the progress until the end, as by default")
    private boolean watch;

    @Override
    public Integer call() throws InterruptedException {
        if (watch && noWait) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT, "give either --watch or --no-wait, not both");
        }
        var request =
                new MigrationRequest(
                        region.contains("/") ? region : RegionId.parse("REGION", region).toString(),
                        PeerId.parse("--from", from),
                        PeerId.parse("--to", to),
                        Durations.parse("--replay-timeout", replayTimeout),
                        Optional.ofNullable(maxPause)
                                .map(text -> Durations.parse("--max-pause", text)),
                        dryRun,
                        Randomness.system().nextUuid().toString());
        var clock = new SystemClock();
        try (var admin = options.open(clock)) {
            var id = admin.migrate(request);
            if (id.isEmpty()) {
                return printAlreadyThere();
            }
            return noWait
                    ? printStarted(id.get())
                    : MigrationWatch.run(admin, id.get(), options.json(), clock);
        }
    }

    private int printAlreadyThere() {
        options.print(
                OutputOptions.object().putNull("procedure_id"),
                "datanode %s leads region %s already".formatted(to, region));
        return ExitCode.OK;
    }

    private int printStarted(String id) {
        options.print(
                OutputOptions.object().put("procedure_id", id),
                "started procedure %s; watch it with: terrane region watch %s".formatted(id, id));
        return ExitCode.OK;
    }
}
