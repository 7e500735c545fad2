package terrane.metasrv.frontend;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.catalog.Catalog;
import terrane.metasrv.failover.Quarantine;
import terrane.metasrv.heartbeat.RegionStats;
import terrane.metasrv.heartbeat.RegionStats.StoppedReplica;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.DatanodeRequest.FlushedRegion;
import terrane.wire.message.UnreadableRecordReport;

import java.util.ArrayList;
import java.util.List;

/// Reports the unreadable records of the log to operators: those that keep a region without a
/// leader, those that have stopped a replica while its region has a leader, and those that an
/// operator has skipped.
public final class QuarantineReporter {
    private final CatalogStore store;
    private final RegionStats regionStats;
    private final RegionMigrationManager migrations;

    public QuarantineReporter(
            CatalogStore store, RegionStats regionStats, RegionMigrationManager migrations) {
        this.store = store;
        this.regionStats = regionStats;
        this.migrations = migrations;
    }

    /// Regions that have no leader because of an unreadable record, in the order of their ids.
    public List<UnreadableRecordReport> quarantined() {
        return migrations.unreadableRecords().stream()
                .filter(this::isInPresentLog)
                .map(QuarantineReporter::quarantined)
                .toList();
    }

    /// False once a lost log has been replaced.
    private boolean isInPresentLog(Quarantine.UnreadableRecord record) {
        return store.read(catalog -> catalog.region(record.region()))
                .filter(region -> region.wal().succeeds(record.wal()))
                .isEmpty();
    }

    private static UnreadableRecordReport quarantined(Quarantine.UnreadableRecord record) {
        return new UnreadableRecordReport(
                record.region(),
                record.wal(),
                record.offset(),
                record.canSkip(),
                record.node().peer(),
                true,
                record.reason());
    }

    /// Replicas that have stopped at an unreadable record while their region has a leader on
    /// another datanode. They could not take the region over.
    public List<UnreadableRecordReport> stalled() {
        var quarantined = quarantined();
        return store.read(catalog ->
                regionStats.stoppedReplicas().stream()
                        .filter(replica -> isStalled(catalog, replica))
                        .filter(replica ->
                                quarantined.stream().noneMatch(report -> isSame(report, replica)))
                        .map(QuarantineReporter::stalled)
                        .toList());
    }

    /// False once no replica has to read the record again, because its region has flushed beyond it
    /// or an operator has skipped it.
    private boolean isStalled(Catalog catalog, StoppedReplica replica) {
        var record = replica.record();
        return catalog.registered(replica.node())
                && catalog.region(record.region())
                        .filter(region -> !record.offset().isBelow(region.flushed()))
                        .isPresent()
                && !skipped(record.region()).contains(record.offset());
    }

    private static boolean isSame(UnreadableRecordReport report, StoppedReplica replica) {
        return report.region().equals(replica.record().region())
                && report.offset().equals(replica.record().offset());
    }

    private static UnreadableRecordReport stalled(StoppedReplica replica) {
        var record = replica.record();
        return new UnreadableRecordReport(
                record.region(),
                record.wal(),
                record.offset(),
                record.canSkip(),
                replica.node().peer(),
                false,
                record.reason());
    }

    /// First [#quarantined], then [#stalled].
    public List<UnreadableRecordReport> all() {
        var all = new ArrayList<>(quarantined());
        all.addAll(stalled());
        return List.copyOf(all);
    }

    private List<WalOffset> skipped(RegionId region) {
        return regionStats.flushed(region).map(FlushedRegion::skipped).orElse(List.of());
    }

    /// The records of a region that operators have skipped.
    public record SkippedRecords(RegionId region, List<WalOffset> offsets) {}

    /// All such regions whose leaders have reported to this metasrv, in the order of their ids.
    public List<SkippedRecords> skipped() {
        return regionStats.allFlushed().stream()
                .filter(report -> !report.skipped().isEmpty())
                .map(report -> new SkippedRecords(report.region(), report.skipped()))
                .toList();
    }
}
