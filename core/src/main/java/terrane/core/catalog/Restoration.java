package terrane.core.catalog;

import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Prepares a catalog that was restored from a backup. The catalog does not contain what happened
/// after the backup, but the log, the storage and running datanodes may. So it skips epochs, table
/// ids and versions that may have been used, and forgets all leaders.
public final class Restoration {
    /// Far more epochs than a region can have used since the backup: one each millisecond for 34
    /// years. So the next fence of a restored region has a higher epoch than every fence in its
    /// log.
    public static final long EPOCHS = 1L << 40;

    /// More tables than were created since the backup. Files and log records have the ids of those
    /// tables and must not become part of other tables.
    static final int TABLES = 1 << 20;

    /// More changes than were made since the backup, so that every frontend has an older version.
    static final long VERSIONS = 1L << 40;

    /// No process has this incarnation, because real ones are 128 random bits.
    static final Incarnation NOBODY = new Incarnation(0, 0);

    private Restoration() {}

    static void apply(Catalog catalog, Instant at) {
        catalog.version += VERSIONS;
        catalog.dropped.clear();
        catalog.droppedFloor = catalog.version; // every frontend gets the whole catalog
        catalog.nextTable = new TableId(catalog.nextTable.value() + TABLES);
        RepartitionChanges.forgetFuture(catalog, "the metadata were restored", at);
        for (var region : List.copyOf(catalog.regions.values())) {
            MigrationChanges.cancel(catalog, region, "the metadata were restored", at);
            var epoch = new Epoch(region.lastEpoch().value() + EPOCHS);
            catalog.regions.put(
                    region.id(), leaderless(region, epoch, region.wal(), region.flushed()));
        }
        for (var record : List.copyOf(catalog.tables.values())) {
            catalog.touch(record.table(), true);
        }
    }

    /// Makes an incarnation the leader that does not exist, so that a failover chooses a leader
    /// under a new epoch. The leader at the time of the backup must not stay: it may have been
    /// suspended since and would resume with a lease.
    static RegionRecord leaderless(
            RegionRecord region, Epoch epoch, WalPartition wal, WalOffset flushed) {
        var peer = region.leadership().leaseHolder().peer();
        return new RegionRecord(
                region.id(),
                wal,
                new Leadership.Led(new Node(peer, NOBODY), epoch),
                epoch,
                Optional.empty(),
                flushed);
    }
}
