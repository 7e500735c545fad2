package terrane.cli.backup;

import terrane.cli.client.SqlClient;
import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.catalog.Snapshot;
import terrane.core.table.TableName;
import terrane.core.time.SystemClock;
import terrane.core.time.Threads;
import terrane.engine.backup.Backup.TableBackup;
import terrane.engine.backup.BackupStore;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestCodec;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.storage.ObjectStore;

import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Copies the files of tables to a store with backups. A snapshot of each table keeps its files
/// until they are copied. Several threads may use it at once.
final class TableBackupTask {
    /// A small part of the time after which the cluster drops a snapshot.
    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(1);

    private static final System.Logger LOG = System.getLogger(TableBackupTask.class.getName());

    private final SqlClient client;
    private final ObjectStore cluster;
    private final BackupStore backups;
    private final Path folder;
    private final String backupName;

    /// Keeps apart the snapshots of backups that begin in one second.
    private final int runId = (int) Randomness.system().nextLong();

    private final AtomicInteger snapshots = new AtomicInteger();
    private final AtomicInteger copiedFiles = new AtomicInteger();
    private final AtomicLong copiedBytes = new AtomicLong();

    TableBackupTask(
            SqlClient client,
            ObjectStore cluster,
            BackupStore backups,
            Path folder,
            String backupName) {
        this.client = client;
        this.cluster = cluster;
        this.backups = backups;
        this.folder = folder;
        this.backupName = backupName;
    }

    BackupStore.Copied copied() {
        return new BackupStore.Copied(copiedFiles.get(), copiedBytes.get());
    }

    TableBackup run(TableName table, BackupStore.Progress progress) throws InterruptedException {
        var snapshot =
                "backup-%s-%d-%08x".formatted(backupName, snapshots.getAndIncrement(), runId);
        SnapshotCommand.take(client, snapshot, table, true);
        var renewal = Threads.virtual("snapshot-renewal", () -> renew(snapshot));
        try {
            var part = content(snapshot);
            var copied = backups.copy(cluster, part.regions(), folder, progress);
            copiedFiles.addAndGet(copied.files());
            copiedBytes.addAndGet(copied.sizeBytes());
            return part;
        } finally {
            renewal.interrupt();
            drop(snapshot);
        }
    }

    private void drop(String snapshot) throws InterruptedException {
        try {
            client.run("DROP SNAPSHOT " + Quoting.name(snapshot), TableName.SCHEMA);
        } catch (TerraneException e) {
            LOG.log(Level.DEBUG, "cannot drop the snapshot; it ends by itself", e);
        }
    }

    /// The cluster drops the snapshot some time after the last request for it, for example because
    /// this process was killed.
    private void renew(String snapshot) {
        var clock = new SystemClock();
        try {
            while (true) {
                clock.sleep(RENEWAL_INTERVAL);
                try {
                    var _ = query(snapshot);
                } catch (TerraneException e) {
                    LOG.log(Level.DEBUG, "cannot renew the snapshot; tries again", e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Snapshot query(String snapshot) throws InterruptedException {
        var rows = client.query("ADMIN snapshot_content('%s')".formatted(snapshot)).rows();
        byte[] bytes = Base64.getDecoder().decode(rows.getFirst().getFirst().asString());
        return Snapshot.decode(new ByteReader(bytes));
    }

    /// The table, and the manifest versions that the snapshot keeps.
    private TableBackup content(String name) throws InterruptedException {
        var snapshot = query(name);
        var regions = new ArrayList<Manifest>();
        for (var held : snapshot.held().entrySet()) {
            var region = new RegionPaths(held.getKey()).folder();
            var object = RegionPaths.manifest(region, held.getValue().version());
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
}
