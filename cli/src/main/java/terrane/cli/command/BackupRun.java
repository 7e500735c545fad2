package terrane.cli.command;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.client.SqlClient;
import terrane.cli.command.BackupCommand.BackupOptions;
import terrane.cli.command.BackupCommand.WorkFolder;
import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.catalog.Snapshot;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.core.time.Threads;
import terrane.engine.backup.Backup;
import terrane.engine.backup.Backup.TableBackup;
import terrane.engine.backup.BackupStore;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.storage.ObjectStore;

import tools.jackson.databind.JsonNode;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;

/// `terrane backup run`. A snapshot of each table keeps its files until they are copied.
@Command(
        name = "run",
        mixinStandardHelpOptions = true,
        description = {
            "Backs up tables while clients write. Copies only files that the store does not have"
                    + " from earlier backups.",
            BackupCommand.SETTINGS_HELP
        },
        footer = {
            "",
            "Example: terrane backup run s3://backups/production --config terrane.properties",
            ExitCode.HELP
        })
final class BackupRun implements Callable<Integer> {
    private static final DateTimeFormatter NAME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

    /// A small part of the time after which the cluster drops it.
    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(1);

    private static final System.Logger LOG = System.getLogger(BackupRun.class.getName());

    @Mixin private BackupOptions options = new BackupOptions();

    @Mixin private SqlClientOptions frontend = new SqlClientOptions();

    @Option(
            names = "--table",
            paramLabel = "NAME",
            description = "only this table; may be given several times")
    private @Nullable List<String> tables;

    @Option(
            names = "--db",
            paramLabel = "NAME",
            description = "the database of --table; default is public")
    private String database = TableName.SCHEMA;

    private int copiedFiles;
    private long copiedBytes;

    @Override
    public Integer call() throws InterruptedException {
        var taken = new SystemClock().now();
        var name = NAME.format(taken);
        try (var client = frontend.open();
                var cluster = options.openCluster();
                var store = options.openBackups(false);
                var folder = WorkFolder.create()) {
            var backups = new BackupStore(store);
            var parts = new ArrayList<TableBackup>();
            for (var table :
                    tables == null
                            ? allTables(client)
                            : tables.stream().map(each -> TableName.of(database, each)).toList()) {
                var snapshot = "backup-%s-%d".formatted(name, parts.size());
                SnapshotCommand.take(client, snapshot, table, true);
                var renewal = Threads.virtual("snapshot-renewal", () -> renew(client, snapshot));
                try {
                    var part = content(client, cluster, snapshot);
                    copy(backups, cluster, part, folder.path());
                    parts.add(part);
                } finally {
                    renewal.interrupt();
                    client.run("DROP SNAPSHOT " + SnapshotCommand.quoted(snapshot), "public");
                }
            }
            if (parts.isEmpty()) {
                throw TerraneException.rejected(
                        ErrorCode.TABLE_NOT_FOUND, "there is no table to back up");
            }
            var first = parts.getFirst().regions().getFirst();
            var backup = new Backup(first.cluster(), name, taken, parts);
            backups.add(backup);
            System.out.print(result(backup));
        }
        return ExitCode.OK;
    }

    /// The cluster drops the snapshot some time after the last request for it, for example because
    /// this process was killed.
    private static void renew(SqlClient client, String snapshot) {
        var clock = new SystemClock();
        try {
            while (true) {
                clock.sleep(RENEWAL_INTERVAL);
                try {
                    query(client, snapshot);
                } catch (TerraneException e) {
                    LOG.log(Level.DEBUG, "cannot renew the snapshot; tries again", e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static List<List<JsonNode>> query(SqlClient client, String snapshot)
            throws InterruptedException {
        return client.query("ADMIN snapshot_content('%s')".formatted(snapshot)).rows();
    }

    private String result(Backup backup) {
        if (options.json()) {
            return BackupCommand.json(backup)
                            .put("copied_files", copiedFiles)
                            .put("copied_bytes", copiedBytes)
                    + "\n";
        }
        return "backup %s of %s: %d bytes, of which %d were copied%n"
                .formatted(
                        backup.name(),
                        String.join(", ", BackupCommand.tables(backup)),
                        backup.sizeBytes(),
                        copiedBytes);
    }

    private static List<TableName> allTables(SqlClient client) throws InterruptedException {
        var sql =
                "SELECT table_schema, table_name FROM information_schema.tables WHERE table_type ="
                        + " 'BASE TABLE' ORDER BY 1, 2";
        return client.query(sql).rows().stream()
                .map(row -> TableName.of(row.getFirst().asString(), row.getLast().asString()))
                .toList();
    }

    /// The table, and the manifest versions that the snapshot keeps.
    private static TableBackup content(SqlClient client, ObjectStore cluster, String name)
            throws InterruptedException {
        var rows = query(client, name);
        byte[] bytes = Base64.getDecoder().decode(rows.getFirst().getFirst().asString());
        var snapshot = Snapshot.decode(new ByteReader(bytes));
        var regions = new ArrayList<Manifest>();
        for (var held : snapshot.held().entrySet()) {
            var folder = new RegionPaths(held.getKey()).folder();
            var object = RegionPaths.manifest(folder, held.getValue().version());
            regions.add(
                    ManifestCodec.decode(
                            cluster.read(object)
                                    .orElseThrow(() ->
                                            TerraneException.rejected(
                                                    ErrorCode.INVALID_ARGUMENT,
                                                    "this is not the cluster's storage; check"
                                                            + " storage.*: missing=%s",
                                                    object))));
        }
        return new TableBackup(snapshot.table(), regions);
    }

    private void copy(BackupStore backups, ObjectStore cluster, TableBackup part, Path folder)
            throws InterruptedException {
        var screen = new Screen(System.err, Screen.isInteractive());
        try {
            var progress = BackupCommand.progress(screen, part);
            var copied = backups.copy(cluster, part.regions(), folder, progress);
            copiedFiles += copied.files();
            copiedBytes += copied.sizeBytes();
        } finally {
            screen.erase();
        }
    }
}
