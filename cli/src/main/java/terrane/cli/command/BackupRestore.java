package terrane.cli.command;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import terrane.cli.client.SqlClient;
import terrane.cli.command.BackupCommand.BackupOptions;
import terrane.cli.command.BackupCommand.WorkFolder;
import terrane.cli.process.ExitCode;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.TableCodec;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.engine.backup.Backup;
import terrane.engine.backup.Backup.TableBackup;
import terrane.engine.backup.BackupStore;
import terrane.engine.backup.TableRestorer;

import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.Callable;

/// `terrane backup restore`. Uploads the files to shared storage, where the regions of the new
/// table take them from.
@Command(
        name = "restore",
        mixinStandardHelpOptions = true,
        description = {
            "Brings a table back, on the same cluster or another one, under a name that is free."
                    + " Look at it, then swap the two with ALTER TABLE … RENAME.",
            BackupCommand.SETTINGS_HELP
        },
        footer = {
            "",
            "Example: terrane backup restore s3://backups/production --table cpu --as cpu_old",
            ExitCode.HELP
        })
final class BackupRestore implements Callable<Integer> {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    @Mixin private BackupOptions options = new BackupOptions();

    @Mixin private SqlClientOptions frontend = new SqlClientOptions();

    @Option(names = "--table", paramLabel = "NAME", required = true, description = "which table")
    private String table = "";

    @Option(
            names = "--db",
            paramLabel = "NAME",
            description = "the database of the table, which must exist; default is public")
    private String database = TableName.SCHEMA;

    @Option(
            names = "--as",
            paramLabel = "NAME",
            description = "the new name; default is the old one")
    private String as = "";

    @Option(names = "--backup", paramLabel = "NAME", description = "default is the last one")
    private String name = "";

    @Override
    public Integer call() throws InterruptedException {
        var randomness = Randomness.system();
        var target = "restores/" + randomness.nextUuid() + "/";
        var restored = as.isEmpty() ? table : as;
        var screen = new Screen(System.err, Screen.isInteractive());
        try (var client = frontend.open();
                var cluster = options.openCluster();
                var store = options.openBackups(true);
                var folder = WorkFolder.create()) {
            var backups = new BackupStore(store);
            var backup = BackupCommand.find(backups, name);
            var part = find(backup);
            checkFree(client, restored);
            new TableRestorer(backups, cluster, folder.path(), randomness)
                    .restore(part, target, BackupCommand.progress(screen, part));
            create(client, part, restored, target, screen);
            for (var object : cluster.list(target)) {
                cluster.delete(object.name());
            }
            screen.erase();
            System.out.print(
                    options.json()
                            ? BackupCommand.json(backup).put("restored_table", restored) + "\n"
                            : "restored table %s from backup %s%n"
                                    .formatted(restored, backup.name()));
        } finally {
            screen.erase();
        }
        return ExitCode.OK;
    }

    private TableBackup find(Backup backup) {
        return backup.table(TableName.of(database, table))
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.TABLE_NOT_FOUND,
                                "backup %s has no table '%s'; it has: %s",
                                backup.name(),
                                table,
                                BackupCommand.tables(backup)));
    }

    /// Before the files are copied, which may take long.
    private void checkFree(SqlClient client, String name) throws InterruptedException {
        var sql =
                "SELECT table_name FROM information_schema.tables WHERE table_schema ="
                        + " current_schema() AND table_name = "
                        + quoted(name);
        if (!client.query(sql, database).rows().isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.TABLE_EXISTS,
                    "there is a table '%s'; choose another name with --as",
                    name);
        }
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /// Blocks until every region has copied its files.
    private void create(
            SqlClient client, TableBackup part, String name, String target, Screen screen)
            throws InterruptedException {
        var definition = new ByteWriter();
        TableCodec.table(definition, part.table());
        var encoded = Base64.getEncoder().encodeToString(definition.toBytes());
        try {
            client.query(
                    "ADMIN restore_table(%s, '%s', '%s')".formatted(quoted(name), encoded, target),
                    database);
        } catch (TerraneException.Uncertain e) {
            awaitLeaders(client, part.regions().size(), name, screen);
        }
    }

    /// The metasrv does not wait until the files of a large table are copied, but continues.
    private void awaitLeaders(SqlClient client, int regions, String name, Screen screen)
            throws InterruptedException {
        var clock = new SystemClock();
        var sql =
                "SELECT count(*) FROM information_schema.region_peers WHERE is_leader = 'Yes' AND"
                        + " table_schema = current_schema() AND table_name = "
                        + quoted(name);
        int leaders = 0;
        while (leaders < regions) {
            screen.progress("%s: %d of %d regions".formatted(name, leaders, regions));
            clock.sleep(CHECK_INTERVAL);
            leaders = client.query(sql, database).rows().getFirst().getFirst().asInt();
        }
    }
}
