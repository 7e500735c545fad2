package terrane.cli.role;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import terrane.cli.config.Settings;
import terrane.cli.process.ExitCode;
import terrane.cli.process.Logs;
import terrane.cli.process.ShutdownHandler;
import terrane.cli.process.ThreadDeathHandler;
import terrane.core.TerraneException;
import terrane.core.time.Threads;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;

/// Runs one role in the foreground: `terrane metasrv`, `datanode`, `frontend` and `broker`.
@Command(mixinStandardHelpOptions = true)
public final class RoleCommand implements Callable<Integer> {
    private static final System.Logger LOG = System.getLogger(RoleCommand.class.getName());

    /// Starts a role and blocks until it serves.
    @FunctionalInterface
    public interface Starter {
        ServerRole start(Settings settings) throws InterruptedException;
    }

    private final Starter starter;
    private final ShutdownHandler shutdownHandler;

    /// The reason why the role can never serve again; null while it can.
    private final AtomicReference<@Nullable TerraneException> failure = new AtomicReference<>();

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "a file with a line 'key = value' for each setting; may be given several times")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description =
                    "one setting, which overrides the environment and the files; may be given"
                            + " several times")
    private List<String> flags = new ArrayList<>();

    @Option(names = "--with-parent", hidden = true, description = "end when standard input ends")
    private boolean withParent;

    public RoleCommand(Starter starter, ShutdownHandler shutdownHandler) {
        this.starter = starter;
        this.shutdownHandler = shutdownHandler;
    }

    @Override
    public Integer call() throws InterruptedException {
        Logs.toStandardError();
        ThreadDeathHandler.install(shutdownHandler);
        var settings = Settings.load(files, System.getenv(), flags);
        if (withParent) {
            shutdownHandler.endWithParent(System.in);
        }
        try (var role = starter.start(settings)) {
            LOG.log(System.Logger.Level.INFO, "ready: {0}", role.describe());
            Threads.virtual("role-failure", () -> awaitFailure(role));
            shutdownHandler.await();
            LOG.log(System.Logger.Level.INFO, "stopping");
        } catch (InterruptedException | RuntimeException e) {
            if (!shutdownHandler.isRequested()) {
                throw e;
            }
        }
        var reason = failure.get();
        if (reason != null) {
            throw reason;
        }
        return ExitCode.OK;
    }

    private void awaitFailure(ServerRole role) {
        try {
            failure.set(role.awaitFailure());
            shutdownHandler.request();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
