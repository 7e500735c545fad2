package terrane.cli.backup;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import terrane.cli.backup.StorageCommand.StorageOptions;
import terrane.cli.output.Screen;
import terrane.cli.output.TextTable;
import terrane.cli.output.TextTable.Align;
import terrane.cli.process.ExitCode;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.engine.backup.Backup;
import terrane.engine.backup.BackupStore;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageConfig;

import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// `terrane backup`.
@Command(
        name = "backup",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "Copies a cluster to another bucket or folder, and brings it back.",
        subcommands = {BackupRun.class, BackupRestore.class, BackupPrune.class},
        footer = {"", ExitCode.HELP})
public final class BackupCommand {
    private static final String TARGET = "BACKUPS";

    private static final String TARGET_HELP = "where the backups are: " + StoreUrl.FORMS;

    static final String SETTINGS_HELP =
            "%nThe command reads and writes shared storage itself, so it needs the settings"
                + " storage.* of the cluster: from --config, from the environment or from --set. A"
                + " bucket with backups is used with the same endpoint and credentials, unless"
                + " --backup-set names others.";

    /// Which backups, and how to reach the store that has them.
    static final class BackupOptions extends StorageOptions {
        @Parameters(paramLabel = TARGET, description = TARGET_HELP)
        private String target = "";

        @Option(
                names = "--backup-set",
                paramLabel = "KEY=VALUE",
                description =
                        "a setting storage.* for the store with the backups; may be given several"
                                + " times")
        private List<String> overrides = new ArrayList<>();

        ObjectStore openCluster() throws InterruptedException {
            var config = config(List.of());
            checkExists(config, "", "the folder is not the shared storage of a cluster");
            return ObjectStore.open(config);
        }

        /// @param exists whether there must be a backup already
        ObjectStore openBackups(boolean exists) throws InterruptedException {
            var config = backupConfig(target);
            if (exists) {
                checkExists(config, "backups", "the folder has no backups");
            }
            return ObjectStore.open(config);
        }

        /// @param place as on the command line
        StorageConfig backupConfig(String place) {
            var settings = new ArrayList<>(StoreUrl.settings(place));
            settings.addAll(overrides);
            return config(settings);
        }

        /// The place of the backups; a folder without `..` and without links.
        String absoluteTarget() {
            if (!(backupConfig(target) instanceof StorageConfig.Folder(Path root))) {
                return target;
            }
            var path = root.toAbsolutePath();
            var existing = path;
            while (!Files.exists(existing) && existing.getParent() != null) {
                existing = existing.getParent();
            }
            try {
                return existing.toRealPath()
                        .resolve(existing.relativize(path))
                        .normalize()
                        .toString();
            } catch (IOException e) {
                throw new UncheckedIOException("cannot read the folder " + existing, e);
            }
        }

        /// Opening a folder creates it, which must not happen to one that was mistyped.
        private static void checkExists(StorageConfig config, String child, String otherwise) {
            if (config instanceof StorageConfig.Folder(Path root)
                    && !Files.isDirectory(root.resolve(child))) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT, "%s; check its name: %s", otherwise, root);
            }
        }
    }

    /// For files on their way.
    record WorkFolder(Path path) implements AutoCloseable {
        static WorkFolder create() {
            try {
                return new WorkFolder(Files.createTempDirectory("terrane-backup-"));
            } catch (IOException e) {
                throw new UncheckedIOException("cannot create a temporary folder", e);
            }
        }

        @Override
        public void close() {
            try {
                Files.delete(path);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot delete the folder " + path, e);
            }
        }
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = {"Lists the backups, the oldest first.", SETTINGS_HELP},
            footer = {"", ExitCode.HELP})
    int list(@Mixin BackupOptions options) throws InterruptedException {
        try (var store = options.openBackups(true)) {
            var backups = new BackupStore(store).list();
            if (options.json()) {
                var array = JsonNodeFactory.instance.arrayNode();
                backups.forEach(backup -> array.add(json(backup)));
                System.out.println(array);
                return ExitCode.OK;
            }
            var table =
                    new TextTable()
                            .column("backup", Align.LEFT)
                            .column("tables", Align.LEFT)
                            .column("rows", Align.RIGHT)
                            .column("bytes", Align.RIGHT)
                            .column("cluster", Align.LEFT)
                            .column("with", Align.LEFT);
            for (var backup : backups) {
                table.row(
                        List.of(
                                backup.name(),
                                String.join(", ", tables(backup)),
                                Long.toString(backup.rowCount()),
                                Long.toString(backup.sizeBytes()),
                                backup.cluster().toString(),
                                String.join(", ", contents(backup).phrases())));
            }
            System.out.print(table.draw());
        }
        return ExitCode.OK;
    }

    static List<String> tables(Backup backup) {
        return backup.tables().stream().map(part -> shortName(part.table().name())).toList();
    }

    static String shortName(TableName name) {
        return name.schema().equals(TableName.SCHEMA)
                ? name.table()
                : name.schema() + "." + name.table();
    }

    static BackupContents contents(Backup backup) {
        return new BackupContents(backup.objects(), backup.users().map(List::size).orElse(0));
    }

    static String lastOfEachCluster(List<Backup> backups) {
        var last = new TreeMap<ClusterId, String>();
        backups.forEach(backup -> last.put(backup.cluster(), backup.name()));
        return last.entrySet().stream()
                .map(each -> "cluster=%s last_backup=%s".formatted(each.getKey(), each.getValue()))
                .collect(Collectors.joining(", "));
    }

    static ObjectNode json(Backup backup) {
        var json =
                JsonNodeFactory.instance
                        .objectNode()
                        .put("backup", backup.name())
                        .put("cluster", backup.cluster().value().toString())
                        .put("taken", backup.taken().toString())
                        .put("rows", backup.rowCount())
                        .put("bytes", backup.sizeBytes());
        var tables = json.putArray("tables");
        tables(backup).forEach(tables::add);
        return contents(backup).addTo(json);
    }

    @Command(
            name = "verify",
            mixinStandardHelpOptions = true,
            description = {
                "Reads every byte of a backup and compares it with checksums and counts. The exit"
                        + " code is 1 if something is missing or damaged.",
                SETTINGS_HELP
            },
            footer = {"", ExitCode.HELP})
    int verify(
            @Mixin BackupOptions options,
            @Option(
                            names = "--backup",
                            paramLabel = "NAME",
                            defaultValue = "",
                            description = "which one; default is the last")
                    String name)
            throws InterruptedException {
        var screen = new Screen(System.err, Screen.isInteractive());
        try (var store = options.openBackups(true)) {
            var backups = new BackupStore(store);
            var backup = find(backups, name);
            var problems =
                    backups.verify(
                            backup,
                            (done, size) ->
                                    screen.progress(
                                            "%d of %d MiB".formatted(done >> 20, size >> 20)));
            screen.erase();
            if (options.json()) {
                var json = json(backup);
                var array = json.putArray("problems");
                problems.forEach(problem ->
                        array.addObject()
                                .put("object", problem.object())
                                .put("reason", problem.reason()));
                System.out.println(json);
            } else {
                problems.forEach(
                        problem -> System.out.println(problem.object() + ": " + problem.reason()));
                System.out.printf(
                        "backup %s: %d bytes read, %d damaged or missing files%n",
                        backup.name(), backup.sizeBytes(), problems.size());
            }
            return problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
        } finally {
            screen.erase();
        }
    }

    /// Reads no other index, so that a damaged one is no obstacle.
    static Backup find(BackupStore backups, String name) throws InterruptedException {
        var found =
                backups.names().stream()
                        .filter(each -> name.isEmpty() || each.equals(name))
                        .reduce((_, last) -> last);
        return (found.isPresent() ? backups.read(found.get()) : Optional.<Backup>empty())
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.INVALID_ARGUMENT,
                                "no such backup; 'terrane backup list' shows them: '%s'",
                                name));
    }
}
