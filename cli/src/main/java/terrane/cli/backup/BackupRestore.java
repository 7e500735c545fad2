package terrane.cli.backup;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.backup.BackupCommand.BackupOptions;
import terrane.cli.backup.BackupCommand.WorkFolder;
import terrane.cli.client.BackupClient;
import terrane.cli.client.BackupClient.Identity;
import terrane.cli.command.SqlClientOptions;
import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.access.User;
import terrane.core.catalog.CatalogObject.LogicalTable;
import terrane.core.table.TableName;
import terrane.engine.backup.Backup;
import terrane.engine.backup.BackupStore;
import terrane.engine.backup.RestoreJournal;
import terrane.engine.backup.RestorePlan.Target;
import terrane.engine.backup.RestoreSelection;
import terrane.engine.backup.TableRestorer;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/// `terrane backup restore`.
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Brings back a whole backup, or one table, on the same cluster or another one. It"
                    + " overwrites nothing. If it is interrupted, run it again.",
            BackupCommand.SETTINGS_HELP
        },
        footer = {
            "",
            "Examples: terrane backup restore s3://backups/production --all",
            "          terrane backup restore s3://backups/production --table cpu --as cpu_old",
            ExitCode.HELP
        })
final class BackupRestore implements Callable<Integer> {
    @Mixin private BackupOptions options = new BackupOptions();

    @Mixin private SqlClientOptions frontend = new SqlClientOptions();

    @Option(
            names = "--all",
            description =
                    "everything: tables, metrics, databases, views, flows, rules, pipelines and"
                            + " users; for an empty cluster")
    private boolean isAll;

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description =
                    "one table, under a name that is free. Look at it, then swap the two with ALTER"
                            + " TABLE … RENAME. A logical table brings its physical one with it")
    private String table = "";

    @Option(
            names = "--db",
            paramLabel = "NAME",
            description = "the database of --table, which must exist; default is public")
    private Optional<String> database = Optional.empty();

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "the new name of --table; default is the old one")
    private String as = "";

    @Option(
            names = "--backup",
            paramLabel = "NAME",
            description = "default is the last one; with --all the last of a whole cluster")
    private String name = "";

    @Option(names = "--no-users", description = "with --all: leave out users, roles and tokens")
    private boolean omitsUsers;

    @Option(names = "--dry-run", description = "only check, and say what would be restored")
    private boolean isDryRun;

    @Override
    public Integer call() throws InterruptedException {
        checkOptions();
        try (var sql = frontend.open();
                var cluster = options.openCluster();
                var store = options.openBackups(true);
                var folder = WorkFolder.create()) {
            var backups = new BackupStore(store);
            var backup =
                    isAll && name.isEmpty()
                            ? lastWhole(backups)
                            : BackupCommand.find(backups, name);
            var client = new BackupClient(sql);
            var identity = client.identity();
            BackupStorageCheck.checkClusterForWriting(cluster, identity);
            var restorer = new TableRestorer(backups, cluster, folder.path(), Randomness.system());
            var task = new TableRestoreTask(sql, cluster, backup, restorer);
            var plain =
                    isAll
                            ? Optional.<Target>empty()
                            : RestoreSelection.plainTable(backup, oldName(), newName());
            if (plain.isPresent()) {
                restore(backup, plain.get(), task);
                return ExitCode.OK;
            }
            var journal = new RestoreJournal(cluster, backup);
            var restore =
                    plan(client, identity.orElseThrow(BackupRestore::tooOld), backup, journal);
            backups.checkPresent(restore.tables().stream().map(Target::part).toList());
            if (!isDryRun) {
                run(restore, task);
            }
            print(backup, restore.tables(), restore.others());
        }
        return ExitCode.OK;
    }

    private void checkOptions() {
        if (isAll != table.isEmpty()) {
            throw invalid("say what to restore: either --all, or --table NAME");
        }
        if (isAll && (!as.isEmpty() || database.isPresent())) {
            throw invalid(
                    "--as and --db belong to --table; --all restores all under the old names");
        }
        if (!isAll && omitsUsers) {
            throw invalid("--no-users belongs to --all; --table restores no users");
        }
    }

    private TableName oldName() {
        return TableName.of(database.orElse(TableName.SCHEMA), table);
    }

    private TableName newName() {
        return as.isEmpty() ? oldName() : TableName.of(oldName().schema(), as);
    }

    private static TerraneException invalid(String text) {
        return new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, text, null);
    }

    private static TerraneException tooOld() {
        return TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "the frontend is of an earlier release, which restores only single tables with"
                        + " regions; upgrade the cluster, or use --table with --as");
    }

    /// A new cluster may have written a backup of its emptiness into the same store.
    private static Backup lastWhole(BackupStore backups) throws InterruptedException {
        var all = backups.list();
        if (all.stream().map(Backup::cluster).distinct().count() > 1) {
            throw invalid(
                    "the store has backups of several clusters; choose one with --backup: "
                            + BackupCommand.lastOfEachCluster(all));
        }
        var whole = all.stream().filter(Backup::mayBeWhole).reduce((_, last) -> last);
        return whole.isPresent() ? whole.get() : BackupCommand.find(backups, "");
    }

    private void restore(Backup backup, Target target, TableRestoreTask task)
            throws InterruptedException {
        task.checkFree(target.name());
        if (!isDryRun) {
            try (var progress = new BackupProgress(1)) {
                task.runOnce(target, progress);
            }
        }
        print(backup, List.of(target), new BackupContents(List.of(), 0));
    }

    private ClusterRestore plan(
            BackupClient client, Identity identity, Backup backup, RestoreJournal journal)
            throws InterruptedException {
        var selection =
                isAll
                        ? RestoreSelection.all(backup, client.catalog())
                        : RestoreSelection.metrics(backup, oldName(), newName(), client.catalog());
        List<User> users = isAll && !omitsUsers ? backup.users().orElse(List.of()) : List.of();
        boolean needsAdministrator =
                !users.isEmpty()
                        || !selection.objects().stream().allMatch(LogicalTable.class::isInstance);
        if (needsAdministrator && !identity.isAdministrator()) {
            throw TerraneException.rejected(
                    ErrorCode.NOT_PERMITTED,
                    "restoring everything needs the privilege ADMIN; log in as another user");
        }
        var restore = new ClusterRestore(client, identity, backup, selection, users, journal);
        if (isAll && backup.definitions().isEmpty()) {
            note("an earlier release has made this backup, and it has nothing but tables");
        } else if (isAll && !backup.mayBeWhole()) {
            note("this backup has only the tables that --table named");
        } else if (isAll && !omitsUsers && backup.users().isEmpty()) {
            note("this backup was made without users, so none are restored");
        }
        if (restore.keepsOwnPassword()) {
            note(
                    "user '%s' keeps the password that it has on this cluster"
                            .formatted(identity.user().orElse("")));
        }
        return restore;
    }

    private static void run(ClusterRestore restore, TableRestoreTask task)
            throws InterruptedException {
        try {
            restore.run(task);
        } catch (TerraneException e) {
            note(
                    "the restore is not complete. Run it again to continue; with --user if it has"
                            + " restored users already");
            throw e;
        }
    }

    private static void note(String text) {
        System.err.println("terrane: " + text);
    }

    private void print(Backup backup, List<Target> tables, BackupContents others) {
        var json = BackupCommand.json(backup).put("dry_run", isDryRun);
        var restored = others.addTo(json.putObject("restored"));
        var names = restored.putArray("tables");
        tables.forEach(target -> names.add(BackupCommand.shortName(target.name())));
        var parts = new ArrayList<>(others.phrases());
        if (!tables.isEmpty()) {
            parts.addFirst(BackupContents.counted(tables.size(), "table"));
        }
        var verb = isDryRun ? "would restore" : "restored";
        var text = "%s %s from backup %s".formatted(verb, String.join(", ", parts), backup.name());
        if (!isAll) {
            json.put("restored_table", newName().table());
            text = "%s table %s from backup %s".formatted(verb, newName().table(), backup.name());
            text += companions(tables, others);
        }
        options.print(
                json,
                parts.isEmpty() ? "nothing is left to restore from backup " + backup.name() : text);
    }

    /// What has come with the table that was asked for.
    private String companions(List<Target> tables, BackupContents others) {
        if (tables.stream().anyMatch(target -> !target.name().equals(newName()))) {
            return "\nits rows are in the physical table " + tables.getFirst().name().table();
        }
        return tables.isEmpty() || others.objects().isEmpty()
                ? ""
                : "\nwith " + String.join(", ", others.phrases());
    }
}
