package terrane.core.catalog;

import terrane.core.ErrorCode;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;

import java.util.Optional;
import java.util.TreeMap;

/// Applies changes of snapshots.
final class SnapshotChanges {
    /// A snapshot takes 50 bytes for each region.
    static final int SNAPSHOTS_MAX = 10_000;

    private SnapshotChanges() {}

    static ChangeResult create(Catalog catalog, Change.CreateSnapshot change) {
        if (catalog.snapshots.containsKey(change.id())) {
            return new ChangeResult.Repeated(change.id());
        }
        var record = catalog.tables.get(change.table());
        if (record == null) {
            return new ChangeResult.Refused(
                    ErrorCode.TABLE_NOT_FOUND, "no such table: id=" + change.table());
        }
        if (catalog.snapshot(change.name()).isPresent()) {
            return new ChangeResult.Refused(
                    ErrorCode.SNAPSHOT_EXISTS,
                    "the snapshot exists; choose another name, or drop it: " + change.name());
        }
        if (catalog.snapshots.size() >= SNAPSHOTS_MAX) {
            return new ChangeResult.Refused(
                    ErrorCode.TOO_LARGE,
                    "there are %d snapshots, which is the most; drop some"
                            .formatted(SNAPSHOTS_MAX));
        }
        if (TableChanges.altering(catalog, change.table()).isPresent()) {
            return new ChangeResult.Stale("the table is being altered: id=" + change.table());
        }
        var repartition = RepartitionChanges.obstacle(catalog, change.table());
        if (repartition.isPresent()) {
            return repartition.get();
        }
        var table = record.table();
        catalog.snapshots.put(
                change.id(),
                new Snapshot(
                        change.id(),
                        change.name(),
                        table,
                        change.isTemporary(),
                        false,
                        table.regions(),
                        new TreeMap<>(),
                        change.submitted(),
                        Optional.empty()));
        return catalog.changed();
    }

    static ChangeResult held(Catalog catalog, Change.HoldRegion change) {
        var snapshot = catalog.snapshots.get(change.snapshot());
        if (snapshot == null
                || snapshot.isReleasing()
                || !snapshot.pending().contains(change.region())) {
            return stale(change.snapshot());
        }
        catalog.snapshots.put(
                snapshot.id(),
                snapshot.confirmed(change.region(), Optional.of(change.held()), change.at()));
        return catalog.changed();
    }

    static ChangeResult drop(Catalog catalog, Change.DropSnapshot change) {
        var snapshot = catalog.snapshots.get(change.snapshot());
        if (snapshot == null || snapshot.isReleasing()) {
            return stale(change.snapshot());
        }
        if (isNeeded(catalog, change.snapshot())) {
            return new ChangeResult.Refused(
                    ErrorCode.HAS_SNAPSHOTS,
                    "a clone is still copying the snapshot's files; try again later: "
                            + snapshot.name());
        }
        catalog.snapshots.put(snapshot.id(), snapshot.released());
        return catalog.changed();
    }

    private static boolean isNeeded(Catalog catalog, ProcedureId snapshot) {
        return catalog.origins.values().stream()
                .anyMatch(origin -> origin.snapshot().equals(Optional.of(snapshot)));
    }

    /// The region has its own files, or will never need any.
    static void forgetOrigin(Catalog catalog, RegionId region) {
        var origin = catalog.origins.remove(region);
        if (origin == null || origin.snapshot().isEmpty()) {
            return;
        }
        var snapshot = catalog.snapshots.get(origin.snapshot().get());
        if (snapshot != null && snapshot.isTemporary() && !isNeeded(catalog, snapshot.id())) {
            catalog.snapshots.put(snapshot.id(), snapshot.released());
        }
    }

    static ChangeResult released(Catalog catalog, Change.ReleaseRegion change) {
        var snapshot = catalog.snapshots.get(change.snapshot());
        if (snapshot == null || !snapshot.isReleasing()) {
            return stale(change.snapshot());
        }
        var next = snapshot.confirmed(change.region(), Optional.empty(), snapshot.began());
        if (next.pending().isEmpty()) {
            catalog.snapshots.remove(snapshot.id());
        } else {
            catalog.snapshots.put(snapshot.id(), next);
        }
        return catalog.changed();
    }

    static boolean isTaken(Catalog catalog, ProcedureId id) {
        var snapshot = catalog.snapshots.get(id);
        return snapshot != null && snapshot.isTaken();
    }

    /// Whether some regions of the table have confirmed a snapshot, and others have not.
    static boolean isTaking(Catalog catalog, TableId table) {
        return catalog.snapshots.values().stream()
                .anyMatch(snapshot ->
                        snapshot.table().id().equals(table)
                                && !snapshot.isReleasing()
                                && !snapshot.isTaken());
    }

    private static ChangeResult stale(ProcedureId id) {
        return new ChangeResult.Stale("the snapshot has changed: id=" + id);
    }
}
