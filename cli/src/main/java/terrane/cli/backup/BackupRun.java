package terrane.cli.backup;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.backup.BackupCommand.BackupOptions;
import terrane.cli.backup.BackupCommand.WorkFolder;
import terrane.cli.client.BackupClient;
import terrane.cli.client.BackupClient.Identity;
import terrane.cli.client.SqlClient;
import terrane.cli.command.SqlClientOptions;
import terrane.cli.process.ExitCode;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.access.User;
import terrane.core.catalog.CatalogContent;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.core.time.ParallelTasks;
import terrane.core.time.SystemClock;
import terrane.engine.backup.Backup;
import terrane.engine.backup.Backup.Definitions;
import terrane.engine.backup.Backup.TableBackup;
import terrane.engine.backup.BackupLock;
import terrane.engine.backup.BackupScope;
import terrane.engine.backup.BackupStore;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;

/// `terrane backup run`.
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        description = {
            "Backs up a cluster while clients write: tables, metrics, databases, views, flows,"
                    + " rules, pipelines and users. Copies only files that the store does not have"
                    + " from earlier backups.",
            "%nThe backup has the verifiers of all passwords. Protect it, or use --no-users.",
            BackupCommand.SETTINGS_HELP
        },
        footer = {
            "",
            "Example: terrane backup run s3://backups/production --config terrane.properties",
            ExitCode.HELP
        })
final class BackupRun implements Callable<Integer> {
    /// A small table takes its time in waiting: for Raft, its flush and the stores.
    private static final int TABLES_AT_ONCE_MAX = 16;

    private static final Duration PRUNE_CHECK_INTERVAL = Duration.ofSeconds(2);

    @Mixin private BackupOptions options = new BackupOptions();

    @Mixin private SqlClientOptions frontend = new SqlClientOptions();

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description =
                    "only this table; may be given several times. A logical table stands for its"
                            + " physical one, with all logical tables of that")
    private @Nullable List<String> tables;

    @Option(
            names = "--db",
            paramLabel = "NAME",
            description = "the database of --table; default is public")
    private String database = TableName.SCHEMA;

    @Option(names = "--no-users", description = "leave out users, roles and tokens")
    private boolean omitsUsers;

    private final Clock clock = new SystemClock();

    /// What is copied, before it has an index.
    private record Content(List<TableBackup> tables, Optional<Definitions> definitions) {}

    @Override
    public Integer call() throws InterruptedException {
        try (var client = frontend.open();
                var cluster = options.openCluster()) {
            var identity = new BackupClient(client).identity();
            BackupStorageCheck.checkCluster(cluster, identity);
            var id = identity.flatMap(Identity::cluster);
            if (BackupStorageCheck.checkDestination(options, id)) {
                note("the backups are on the cluster's own storage, and are lost with it");
            }
            try (var store = options.openBackups(false);
                    var lock =
                            BackupLock.take(
                                    store, BackupLock.Kind.RUN, clock, Randomness.system());
                    var folder = WorkFolder.create()) {
                awaitPrune(lock);
                var taken = clock.now();
                var name = BackupStore.nameAt(taken);
                var backups = new BackupStore(store);
                var task = new TableBackupTask(client, cluster, backups, folder.path(), name);
                var content =
                        identity.isPresent()
                                ? copy(new BackupClient(client), identity.get(), task)
                                : copyTablesOnly(client, task);
                var backup =
                        new Backup(
                                clusterOf(content, id),
                                name,
                                taken,
                                content.tables(),
                                content.definitions());
                lock.check();
                print(backups.addUnderFreeName(backup), task.copied());
            }
        }
        return ExitCode.OK;
    }

    private static void note(String text) {
        System.err.println("terrane: " + text);
    }

    private void awaitPrune(BackupLock lock) throws InterruptedException {
        if (lock.seesOther(BackupLock.Kind.PRUNE)) {
            note(
                    "waits for 'terrane backup prune'; if that was killed, for up to %d minutes"
                            .formatted(BackupLock.TIMEOUT.toMinutes()));
            do {
                clock.sleep(PRUNE_CHECK_INTERVAL);
            } while (lock.seesOther(BackupLock.Kind.PRUNE));
        }
    }

    private Optional<List<TableName>> named() {
        return Optional.ofNullable(tables)
                .map(all -> all.stream().map(each -> TableName.of(database, each)).toList());
    }

    private Content copy(BackupClient client, Identity identity, TableBackupTask task)
            throws InterruptedException {
        var scope = new BackupScope(client.catalog(), named());
        scope.logicalNames()
                .forEach((logical, physical) ->
                        note(
                                "'%s' is a logical table; the backup has all of '%s'"
                                        .formatted(logical.table(), physical.table())));
        var parts = new ConcurrentSkipListMap<TableName, TableBackup>();
        try (var progress = new BackupProgress(scope.tables().size())) {
            for (var group : scope.groups()) {
                ParallelTasks.forEach(
                        group,
                        TABLES_AT_ONCE_MAX,
                        table -> {
                            copy(client, table, task, progress)
                                    .ifPresent(part -> parts.put(part.table().name(), part));
                            progress.tableDone();
                        });
            }
        }
        var copied = List.copyOf(parts.values());
        var objects =
                scope.objects(copied.stream().map(TableBackup::table).toList(), client.catalog());
        return new Content(
                copied,
                Optional.of(new Definitions(tables == null, objects, users(client, identity))));
    }

    /// Follows a table that is renamed while the backup runs.
    ///
    /// @return empty if it was dropped
    private Optional<TableBackup> copy(
            BackupClient client, Table table, TableBackupTask task, BackupProgress progress)
            throws InterruptedException {
        try {
            return Optional.of(task.run(table.name(), progress.ofTable()));
        } catch (TerraneException.Rejected e) {
            var now = find(client.catalog(), table);
            if (tables != null || now.filter(t -> t.name().equals(table.name())).isPresent()) {
                throw e;
            }
            if (now.isPresent()) {
                return Optional.of(task.run(now.get().name(), progress.ofTable()));
            }
            progress.note("table '%s' was dropped meanwhile".formatted(table.name().table()));
            return Optional.empty();
        }
    }

    private static Optional<Table> find(CatalogContent catalog, Table table) {
        return catalog.tables().stream().filter(each -> each.id().equals(table.id())).findFirst();
    }

    /// Logins in the console are left out.
    private Optional<List<User>> users(BackupClient client, Identity identity)
            throws InterruptedException {
        if (tables != null || omitsUsers) {
            return Optional.empty();
        }
        if (!identity.isAdministrator()) {
            note(
                    "the backup has no users, because that needs the privilege ADMIN; grant it, or"
                            + " add --no-users");
            return Optional.empty();
        }
        return Optional.of(
                client.users().stream()
                        .map(user ->
                                user.withTokens(
                                        user.tokens().stream()
                                                .filter(token -> !token.isSession())
                                                .toList()))
                        .toList());
    }

    /// For a frontend of release 0.1.0, which does not tell the rest of its catalog.
    private Content copyTablesOnly(SqlClient client, TableBackupTask task)
            throws InterruptedException {
        if (tables == null) {
            note(
                    "the frontend is of an earlier release: the backup has the rows of all tables,"
                            + " but no logical tables, views, flows, rules, pipelines or users");
        }
        var names = named().isPresent() ? named().get() : storedTables(client);
        var parts = new ConcurrentSkipListMap<TableName, TableBackup>();
        try (var progress = new BackupProgress(names.size())) {
            ParallelTasks.forEach(
                    names,
                    TABLES_AT_ONCE_MAX,
                    name -> {
                        parts.put(name, task.run(name, progress.ofTable()));
                        progress.tableDone();
                    });
        }
        return new Content(List.copyOf(parts.values()), Optional.empty());
    }

    private static List<TableName> storedTables(SqlClient client) throws InterruptedException {
        var sql =
                "SELECT table_schema, table_name FROM information_schema.tables WHERE table_type ="
                        + " 'BASE TABLE' AND coalesce(create_options, '') NOT LIKE"
                        + " '%on_physical_table=%' ORDER BY 1, 2";
        return client.query(sql).rows().stream()
                .map(row -> TableName.of(row.getFirst().asString(), row.getLast().asString()))
                .toList();
    }

    private static ClusterId clusterOf(Content content, Optional<ClusterId> known) {
        var owners =
                content.tables().stream().map(part -> part.regions().getFirst().cluster()).toList();
        known.ifPresent(id -> owners.forEach(owner -> BackupStorageCheck.checkOwner(owner, id)));
        return known.or(() -> owners.stream().findFirst())
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.TABLE_NOT_FOUND, "there is no table to back up"));
    }

    private void print(Backup backup, BackupStore.Copied copied) {
        var others = BackupCommand.contents(backup).phrases();
        options.print(
                BackupCommand.json(backup)
                        .put("copied_files", copied.files())
                        .put("copied_bytes", copied.sizeBytes()),
                "backup %s of %s: %d bytes, of which %d were copied%s"
                        .formatted(
                                backup.name(),
                                backup.tables().isEmpty()
                                        ? "no table"
                                        : String.join(", ", BackupCommand.tables(backup)),
                                backup.sizeBytes(),
                                copied.sizeBytes(),
                                others.isEmpty() ? "" : "\nwith " + String.join(", ", others)));
    }
}
