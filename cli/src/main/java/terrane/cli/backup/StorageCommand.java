package terrane.cli.backup;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.cli.output.OutputOptions;
import terrane.cli.output.Screen;
import terrane.cli.process.ExitCode;
import terrane.cli.role.SharedResources;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.manifest.RegionVerifier;
import terrane.engine.manifest.StoredRegion;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageConfig;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// `terrane storage`: reads shared storage without a running cluster, and changes nothing there.
@Command(
        name = "storage",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Shows and verifies what regions have on shared storage.",
        footer = {"", ExitCode.HELP})
public final class StorageCommand {
    private static final String SETTINGS_HELP =
            "%nThe command needs no running cluster, only the settings storage.*: from --config,"
                    + " from the environment (storage.kind as TERRANE_STORAGE_KIND) or from --set."
                    + " The storage of 'terrane up' is the folder 'storage' in its data folder.";

    /// Options of both commands.
    static class StorageOptions extends OutputOptions {
        @Option(
                names = "--config",
                paramLabel = "FILE",
                description = "settings, as for 'terrane datanode'; may be given several times")
        private List<Path> files = new ArrayList<>();

        @Option(
                names = "--set",
                paramLabel = "KEY=VALUE",
                description = "one setting; may be given several times")
        private List<String> flags = new ArrayList<>();

        ObjectStore open() throws InterruptedException {
            var config = config(List.of());
            // Opening a folder creates it, which must not happen to one that was mistyped.
            if (config instanceof StorageConfig.Folder folder
                    && !Files.isDirectory(folder.root().resolve("regions"))) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "folder is not the shared storage of a cluster, or has no region yet;"
                                + " check %s: folder=%s",
                        SettingKey.STORAGE_FOLDER.key(),
                        folder.root());
            }
            return ObjectStore.open(config);
        }

        /// @param overrides each as `key=value`; they override all others
        StorageConfig config(List<String> overrides) {
            var all = Stream.concat(flags.stream(), overrides.stream()).toList();
            return SharedResources.storage(Settings.load(files, System.getenv(), all));
        }
    }

    /// Either one region or all.
    static final class Regions {
        @Parameters(
                paramLabel = "REGION",
                description = "the region's id, as 'terrane region list' shows it")
        private String region = "";

        @Option(names = "--all", description = "all regions that shared storage has")
        private boolean all;

        List<RegionId> find(ObjectStore store) throws InterruptedException {
            return all ? RegionPaths.findAll(store) : List.of(RegionId.parse("REGION", region));
        }

        /// @return empty for one of all regions that was deleted meanwhile, as after a split
        Optional<RegionVerifier.Report> verify(
                RegionId id, RegionVerifier verifier, ObjectStore store)
                throws InterruptedException {
            try {
                return Optional.of(RetiredFiles.excuse(verifier.verify(id), store));
            } catch (TerraneException.Rejected e) {
                if (all && e.code() == ErrorCode.REGION_NOT_FOUND) {
                    return Optional.empty();
                }
                throw e;
            }
        }
    }

    @Command(
            name = "inspect",
            mixinStandardHelpOptions = true,
            description = {
                "Shows what a region consists of: its manifest and its data files. Reads no data"
                        + " file; 'terrane storage verify' does.",
                SETTINGS_HELP
            },
            footer = {
                "",
                "Example: terrane storage inspect 4398046511104 --config terrane.properties",
                ExitCode.HELP
            })
    int inspect(
            @Mixin StorageOptions options,
            @Parameters(
                            paramLabel = "REGION",
                            description = "the region's id, as 'terrane region list' shows it")
                    String region)
            throws InterruptedException {
        var id = RegionId.parse("REGION", region);
        try (var store = options.open()) {
            var stored = StoredRegion.read(store, id);
            System.out.print(
                    options.json() ? StoragePrinter.json(stored) : StoragePrinter.text(stored));
        }
        return ExitCode.OK;
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = {
                "Reads all data files and manifests of a region, or of all, and checks every byte."
                    + " Names each object that is damaged, missing, or orphaned, which means that"
                    + " no manifest lists it.",
                "%nThe exit code is 1 if an object is damaged or missing. Orphaned objects do no"
                        + " harm; the region's leader deletes them after an hour. Clients may write"
                        + " and read meanwhile.",
                SETTINGS_HELP
            },
            footer = {
                "",
                "Example: terrane storage verify --all --config terrane.properties",
                ExitCode.HELP
            })
    int verify(
            @Mixin StorageOptions options,
            @ArgGroup(exclusive = true, multiplicity = "1") Regions regions)
            throws InterruptedException {
        var screen = new Screen(System.err, Screen.isInteractive());
        var reports = new ArrayList<RegionVerifier.Report>();
        try (var store = options.open()) {
            var ids = regions.find(store);
            var verifier =
                    new RegionVerifier(
                            store,
                            (region, read, size) ->
                                    screen.progress(
                                            StoragePrinter.progress(
                                                    region,
                                                    reports.size(),
                                                    ids.size(),
                                                    read,
                                                    size)));
            for (var id : ids) {
                var report = regions.verify(id, verifier, store);
                report.ifPresent(reports::add);
                screen.erase();
                if (!options.json()) {
                    report.map(StoragePrinter::text).ifPresent(System.out::print);
                }
            }
        } finally {
            screen.erase();
        }
        System.out.print(
                options.json() ? StoragePrinter.json(reports) : StoragePrinter.summary(reports));
        return reports.stream().allMatch(RegionVerifier.Report::isWhole)
                ? ExitCode.OK
                : ExitCode.FAILED;
    }
}
