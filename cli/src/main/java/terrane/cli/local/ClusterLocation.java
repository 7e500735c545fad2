package terrane.cli.local;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

import terrane.cli.config.Settings;
import terrane.cli.output.Screen;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;

/// Options of commands that work on what a cluster has stored: which cluster, and whether to go
/// ahead.
public final class ClusterLocation {
    @Option(names = "--data", paramLabel = "DIR", description = "the folder of a 'terrane up'")
    private @Nullable Path data;

    @Option(
            names = "--config",
            paramLabel = "FILE",
            description = "the settings of a metasrv of the cluster; may be given several times")
    private List<Path> files = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "one setting, which overrides the others; may be given several times")
    private List<String> flags = new ArrayList<>();

    @Option(names = "--dry-run", description = "show what would be done, and change nothing")
    private boolean isDryRun;

    @Option(
            names = {"--yes", "-y"},
            description = "do not ask before changing anything")
    private boolean isConfirmed;

    public boolean isDryRun() {
        return isDryRun;
    }

    /// The folder of `--data`.
    public Optional<Path> data() {
        return Optional.ofNullable(data).map(folder -> folder.toAbsolutePath().normalize());
    }

    /// The values of `--set`.
    public List<String> flags() {
        return List.copyOf(flags);
    }

    /// Finds the cluster. A data folder stays locked until the result is closed.
    ///
    /// @throws TerraneException.Rejected if the options name no cluster, or the folder is in use
    public StoredCluster open() {
        if (data != null && !files.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT, "give either --data or --config, not both");
        }
        if (data != null) {
            return StoredCluster.inFolder(data().orElseThrow(), flags);
        }
        boolean hasVariables =
                System.getenv().keySet().stream()
                        .anyMatch(name -> name.startsWith("TERRANE_STORAGE_"));
        if (files.isEmpty() && flags.isEmpty() && !hasVariables) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "name the cluster: --data DIR for one of 'terrane up', or --config FILE with"
                            + " the settings of a metasrv");
        }
        return StoredCluster.configured(Settings.load(files, System.getenv(), flags));
    }

    /// Asks the user, unless `--yes` was given. Call this after showing what will be done.
    ///
    /// @param question such as `raise the level?`
    /// @throws TerraneException.Rejected if the user declines, or there is no terminal to ask on
    public void confirm(String question) {
        if (isConfirmed) {
            return;
        }
        if (!Screen.isInteractive()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT, "nothing was changed; add --yes to go ahead");
        }
        var reply = Objects.requireNonNull(System.console()).readLine("%s [y/N] ", question);
        if (reply == null
                || !List.of("y", "yes").contains(reply.strip().toLowerCase(Locale.ROOT))) {
            throw TerraneException.rejected(ErrorCode.CANCELLED, "nothing was changed");
        }
    }
}
