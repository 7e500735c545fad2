package terrane.core.catalog;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.WalPartition;
import terrane.core.table.TableName;
import terrane.core.wal.PrunePin;

import java.time.Instant;
import java.util.List;

/// Applies the changes that say which records of the log are still needed.
final class WalChanges {
    private WalChanges() {}

    static ChangeResult flushed(Catalog catalog, Change.CommitFlushed change) {
        for (var flushed : change.regions()) {
            var region = catalog.regions.get(flushed.region());
            if (region != null && region.flushed().isBelow(flushed.offset())) {
                catalog.regions.put(region.id(), region.withFlushed(flushed.offset()));
            }
        }
        return catalog.done();
    }

    /// Gives new tables, and these regions, a partition that replaces a lost one. The regions lose
    /// their leaders; the next ones move the manifests when they claim them.
    static ChangeResult replace(
            Catalog catalog, WalPartition successor, List<RegionId> regions, Instant at) {
        catalog.walPartitions =
                catalog.walPartitions.stream()
                        .map(each -> successor.succeeds(each) ? successor : each)
                        .toList();
        for (var id : regions) {
            var region = catalog.regions.get(id);
            if (region != null && successor.succeeds(region.wal())) {
                move(catalog, region, successor, at);
            }
        }
        return catalog.changed();
    }

    private static void move(
            Catalog catalog, RegionRecord region, WalPartition successor, Instant at) {
        MigrationChanges.cancel(catalog, region, "the region's log was lost", at);
        var epoch = region.lastEpoch().next();
        catalog.regions.put(
                region.id(),
                Restoration.leaderless(region, epoch, successor, successor.firstOffset()));
        catalog.touchRoute(region.id().table());
        catalog.ended(region.leadership());
        catalog.table(region.id().table()).ifPresent(table -> rewindFlows(catalog, table));
    }

    /// A flow computes its sink again, because the sink may have lost results.
    private static void rewindFlows(Catalog catalog, TableRecord sink) {
        var first = new ObjectKey(ObjectKey.Kind.FLOW, new TableName("", "", ""));
        for (var entry : catalog.objects.tailMap(first).entrySet()) {
            if (!(entry.getValue().object() instanceof CatalogObject.Flow flow)) {
                return;
            }
            if (flow.options().sink().equals(sink.table().name())) {
                var rewound = flow.with(CatalogObject.FlowProgress.NONE);
                entry.setValue(ObjectChanges.Stored.of(rewound, catalog.version));
            }
        }
    }

    static ChangeResult pin(Catalog catalog, Change.Pin change) {
        var procedure = catalog.procedures.get(change.procedure());
        if (!(procedure instanceof Procedure.Migrating migrating)) {
            return new ChangeResult.Refused(
                    ErrorCode.PROCEDURE_NOT_FOUND, "no such procedure: " + change.procedure());
        }
        var region = catalog.regions.get(migrating.plan().region());
        if (migrating.finished() || region == null) {
            return new ChangeResult.Stale("the procedure has ended: " + change.procedure());
        }
        // A second pin of the same procedure must not release the records that the first one keeps.
        catalog.pins.putIfAbsent(
                migrating.id(), new PrunePin(region.id(), region.wal(), region.flushed()));
        return catalog.changed();
    }

    static ChangeResult unpin(Catalog catalog, Change.Unpin change) {
        catalog.pins.remove(change.procedure());
        return catalog.changed();
    }
}
