package terrane.cli.backup;

import terrane.cli.client.SqlClient;
import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.Randomness;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.CatalogContent;
import terrane.core.recovery.LostLog;
import terrane.core.table.Table;
import terrane.core.table.TableCodec;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.engine.backup.Backup;
import terrane.engine.backup.Backup.TableBackup;
import terrane.engine.backup.RestoreJournal;
import terrane.engine.backup.RestorePlan.Target;
import terrane.engine.backup.TableRestorer;
import terrane.engine.storage.ObjectStore;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/// Restores tables of one backup: uploads their files to shared storage, where the regions of the
/// new tables take them from. Several threads may use it at once.
final class TableRestoreTask {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final SqlClient client;
    private final ObjectStore cluster;
    private final Backup backup;
    private final TableRestorer restorer;
    private final Randomness randomness = Randomness.system();

    TableRestoreTask(SqlClient client, ObjectStore cluster, Backup backup, TableRestorer restorer) {
        this.client = client;
        this.cluster = cluster;
        this.backup = backup;
        this.restorer = restorer;
    }

    /// Restores a table without a journal. That needs no privilege but `OPERATE` on the table.
    void runOnce(Target target, BackupProgress progress) throws InterruptedException {
        var folder = "restores/" + randomness.nextUuid() + "/";
        restorer.restore(target.part(), folder, progress.ofTable());
        create(target.part(), target.name(), folder, progress);
        for (var object : cluster.list(folder)) {
            cluster.delete(object.name());
        }
    }

    /// Creates the table under a name that no client uses, notes its id in the journal, and then
    /// renames it. So wherever this is interrupted, a later call knows which table is its own.
    ///
    /// @param known the catalog when this restore began
    void run(Target target, CatalogContent known, RestoreJournal journal, BackupProgress progress)
            throws InterruptedException {
        var part = target.part();
        var id = part.table().id();
        var temporary = TableName.of(target.name().schema(), temporaryName(part));
        if (known.tables().stream().map(Table::name).anyMatch(temporary::equals)) {
            awaitLeaders(part, temporary, progress);
        } else {
            var folder = journal.uploads(id) + randomness.nextUuid() + "/";
            restorer.restore(part, backup::flowOffsets, folder, progress.ofTable());
            create(part, temporary, folder, progress);
        }
        journal.addTable(id, idOf(temporary));
        journal.deleteUploads(id);
        client.run(
                "ALTER TABLE %s RENAME %s"
                        .formatted(
                                Quoting.name(temporary.table()),
                                Quoting.name(target.name().table())),
                temporary.schema());
    }

    private String temporaryName(TableBackup part) {
        return "restoring_%s_%s_%s"
                .formatted(
                        backup.name().toLowerCase(Locale.ROOT),
                        backup.cluster().toString().substring(0, 8),
                        part.table().id());
    }

    /// Call this before the files are copied, which may take long.
    void checkFree(TableName name) throws InterruptedException {
        if (!select("table_name", "tables", name).isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.TABLE_EXISTS,
                    "there is a table '%s'; choose another name with --as",
                    name.table());
        }
    }

    private TableId idOf(TableName name) throws InterruptedException {
        var rows = select("table_id", "tables", name);
        if (rows.isEmpty()) {
            throw dropped(name);
        }
        return TableId.parse("table_id", rows.getFirst().getFirst().asString());
    }

    private static TerraneException dropped(TableName name) {
        return TerraneException.rejected(
                ErrorCode.TABLE_NOT_FOUND,
                "the table that was being restored is gone; repeat the restore: %s",
                name);
    }

    private List<List<JsonNode>> select(String columns, String view, TableName name)
            throws InterruptedException {
        var sql =
                "SELECT "
                        + columns
                        + " FROM information_schema."
                        + view
                        + " WHERE table_schema = current_schema() AND table_name = "
                        + Quoting.text(name.table());
        return client.query(sql, name.schema()).rows();
    }

    /// Blocks until every region has copied its files.
    private void create(TableBackup part, TableName name, String folder, BackupProgress progress)
            throws InterruptedException {
        var definition = new ByteWriter();
        TableCodec.table(definition, part.table());
        var encoded = Base64.getEncoder().encodeToString(definition.toBytes());
        try {
            client.query(
                    "ADMIN restore_table(%s, '%s', '%s')"
                            .formatted(Quoting.text(name.table()), encoded, folder),
                    name.schema());
        } catch (TerraneException.Uncertain e) {
            if (LostLog.isReason(e.text()) || select("table_name", "tables", name).isEmpty()) {
                throw e;
            }
            awaitLeaders(part, name, progress);
        }
    }

    /// The metasrv does not wait until the files of a large table are copied, but continues.
    private void awaitLeaders(TableBackup part, TableName name, BackupProgress progress)
            throws InterruptedException {
        var clock = new SystemClock();
        int regions = part.regions().size();
        while (true) {
            long leaders =
                    select("is_leader", "region_peers", name).stream()
                            .filter(row -> row.getFirst().asString().equals("Yes"))
                            .count();
            if (leaders >= regions) {
                return;
            }
            if (select("table_name", "tables", name).isEmpty()) {
                throw dropped(name);
            }
            progress.show(
                    "%s: %d of %d regions"
                            .formatted(part.table().name().table(), leaders, regions));
            clock.sleep(CHECK_INTERVAL);
        }
    }
}
