package terrane.cli.command;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.client.RepartitionRequest;
import terrane.cli.output.OutputOptions;
import terrane.cli.process.ExitCode;
import terrane.core.RegionId;
import terrane.core.migration.MigrationPlan;
import terrane.core.time.Durations;
import terrane.core.time.SystemClock;

import java.util.Optional;
import java.util.concurrent.Callable;

/// `terrane region split`, `merge` and `change-wal`, which replace regions by new ones.
abstract class RegionRepartition implements Callable<Integer> {
    private static final String REGION_HELP =
            "the region's id, as 'terrane region list' shows it, or its table and number: cpu/7";
    private static final String PROGRESS_HELP =
            "%nShows the stages, how long writers waited, and whether the new regions have what the"
                + " old ones had. The exit code is 1 if it fails, or if they disagree. Ctrl-C stops"
                + " only the display; 'terrane procedure cancel' stops the procedure.";

    @Mixin private MetasrvOptions options = new MetasrvOptions();

    @Option(
            names = "--timeout",
            defaultValue = "5m",
            paramLabel = "TIME",
            description = "how long the regions may take to get ready; default ${DEFAULT-VALUE}")
    private String timeout = "";

    @Option(
            names = "--max-pause",
            paramLabel = "TIME",
            description = "roll back if writes would pause for longer; example: 50ms")
    private @Nullable String maxPause;

    @Option(
            names = "--dry-run",
            description = "check the request and predict the pause, but change nothing")
    private boolean dryRun;

    @Option(names = "--no-wait", description = "only begin, and print the procedure's id")
    private boolean noWait;

    abstract RepartitionRequest request();

    @Override
    public Integer call() throws InterruptedException {
        var request = request();
        var limits =
                new MigrationPlan.Limits(
                        Durations.parse("--timeout", timeout),
                        Optional.ofNullable(maxPause)
                                .map(text -> Durations.parse("--max-pause", text)),
                        dryRun);
        var clock = new SystemClock();
        try (var admin = options.open(clock)) {
            var id = admin.repartition(request, limits);
            if (!noWait) {
                return MigrationWatch.run(admin, id, options.json(), clock);
            }
            options.print(
                    OutputOptions.object().put("procedure_id", id),
                    "started procedure %s; watch it with: terrane region watch %s"
                            .formatted(id, id));
            return ExitCode.OK;
        }
    }

    private static String parseRegion(String parameter, String text) {
        return text.contains("/") ? text : RegionId.parse(parameter, text).toString();
    }

    @Command(
            name = "split",
            mixinStandardHelpOptions = true,
            description = {
                "Splits a region in two while clients write to it and read from it. The cut divides"
                    + " its series by their hash. One of the new regions then moves to a datanode"
                    + " that has fewer regions of the table, if there is one.",
                "%nFor a table with PARTITION ON COLUMNS, use ALTER TABLE ... SPLIT PARTITION.",
                PROGRESS_HELP
            },
            footer = {"", "Example: terrane region split cpu/0 --max-pause 50ms", ExitCode.HELP})
    static final class Split extends RegionRepartition {
        @Parameters(paramLabel = "REGION", description = REGION_HELP)
        private String region = "";

        @Override
        RepartitionRequest request() {
            return RepartitionRequest.split(parseRegion("REGION", region));
        }
    }

    @Command(
            name = "merge",
            mixinStandardHelpOptions = true,
            description = {
                "Merges two regions of a table while clients write to them and read from them."
                    + " First they rewrite the files that they have from a split, and move to one"
                    + " datanode.",
                "%nRegions of a table that is partitioned by hash must be neighbours; 'terrane"
                        + " region list --shares' shows their order.",
                PROGRESS_HELP
            },
            footer = {"", "Example: terrane region merge cpu/1 cpu/2", ExitCode.HELP})
    static final class Merge extends RegionRepartition {
        @Parameters(index = "0", paramLabel = "REGION", description = REGION_HELP)
        private String region = "";

        @Parameters(index = "1", paramLabel = "OTHER", description = "the other region")
        private String other = "";

        @Override
        RepartitionRequest request() {
            return RepartitionRequest.merge(
                    parseRegion("REGION", region), parseRegion("OTHER", other));
        }
    }

    @Command(
            name = "change-wal",
            mixinStandardHelpOptions = true,
            description = {
                "Replaces a region by one with the same rows and a new id that logs to another"
                        + " topic of the WAL, while clients write to it and read from it.",
                PROGRESS_HELP
            },
            footer = {"", "Example: terrane region change-wal cpu/1", ExitCode.HELP})
    static final class ChangeWal extends RegionRepartition {
        @Parameters(paramLabel = "REGION", description = REGION_HELP)
        private String region = "";

        @Option(
                names = "--topic",
                paramLabel = "TOPIC",
                description = "one of the WAL's topics; default: the one with the fewest regions")
        private @Nullable String topic;

        @Override
        RepartitionRequest request() {
            return RepartitionRequest.changeWal(
                    parseRegion("REGION", region), Optional.ofNullable(topic));
        }
    }
}
