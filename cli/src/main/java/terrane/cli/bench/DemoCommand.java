package terrane.cli.bench;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.local.ClusterOptions;
import terrane.cli.local.LocalCluster;
import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.cli.process.Logs;
import terrane.cli.process.ShutdownHandler;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;

/// `terrane demo`.
@Command(
        name = "demo",
        mixinStandardHelpOptions = true,
        description = {
            "Starts a cluster on this machine, writes to it without pause, moves a region back and"
                    + " forth, splits it, and shows how long the writers waited.",
            "%nThe demo writes three tables. 'machine' has this machine's metrics. 'cpu' has a"
                + " generated load in the shape of TSBS' cpu-only workload. 'rehearsal' is moved"
                + " and split first, so that the JVM has loaded that code.",
            "%nThe exit code is 0 only if no write failed, every acknowledged row is in its table,"
                + " and both sides of every move and of the split agree on what was handed over."
        },
        footer = {"", ExitCode.HELP})
public final class DemoCommand implements Callable<Integer> {
    private static final int MOVES_MAX = 1_000;
    private static final int SECONDS_MAX = 86_400;

    private final ShutdownHandler shutdownHandler;

    @Mixin private ClusterOptions options = new ClusterOptions();

    @Option(
            names = "--moves",
            paramLabel = "N",
            defaultValue = "6",
            description = "how often the region moves; default ${DEFAULT-VALUE}")
    private int moves;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "20",
            description = "how long to write, without the moves; default ${DEFAULT-VALUE}")
    private int seconds;

    @Option(
            names = "--keep",
            description = "keep the folder; 'terrane up --data DIR' starts its cluster again")
    private boolean keep;

    public DemoCommand(ShutdownHandler shutdownHandler) {
        this.shutdownHandler = shutdownHandler;
    }

    @Override
    public Integer call() throws InterruptedException {
        checkRange("--moves", moves, MOVES_MAX);
        checkRange("--seconds", seconds, SECONDS_MAX);
        var screen = Screen.standard();
        boolean temporary = options.givenFolder().isEmpty();
        var folder = temporary ? TemporaryFolder.create("terrane-demo-") : options.folder();
        boolean delete = temporary && !keep;
        screen.line("folder: %s%s".formatted(folder, delete ? " (deleted at the end)" : " (kept)"));
        boolean failed = true;
        try {
            int status = run(screen, folder);
            failed = status != ExitCode.OK;
            return status;
        } finally {
            Logs.disable(); // closes the log file, which is in the folder
            if (delete && (!failed || shutdownHandler.isRequested())) {
                TemporaryFolder.delete(folder);
            } else if (delete) {
                screen.line(
                        "the demo failed; its data is kept in %s, its logs in %s"
                                .formatted(folder, folder.resolve("logs")));
            }
        }
    }

    private static void checkRange(String option, int value, int max) {
        if (value < 1 || value > max) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s must be from 1 to %d, not %d",
                    option,
                    max,
                    value);
        }
    }

    private int run(Screen screen, Path folder) throws InterruptedException {
        if (options.withParent()) {
            shutdownHandler.endWithParent(System.in);
        }
        screen.line("starting a cluster ...");
        DemoReport report;
        try (var cluster = LocalCluster.start(options.plan(folder), screen::line)) {
            cluster.describe().forEach(screen::line);
            if (cluster.shape().datanodes() < 2) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "the demo moves a region between two datanodes; start it with --datanodes 2"
                                + " or more");
            }
            report = new Demo(cluster, screen, moves, Duration.ofSeconds(seconds)).run();
        }
        screen.line("");
        report.lines().forEach(screen::line);
        return report.isSuccessful() ? ExitCode.OK : ExitCode.FAILED;
    }
}
