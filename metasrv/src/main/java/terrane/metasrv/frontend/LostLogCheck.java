package terrane.metasrv.frontend;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Leadership;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.UnreadableRecordReport;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Ends a request that waits for a region whose log Kafka has lost. It would wait until its timeout
/// otherwise, and its error would not name the remedy.
///
/// @param quarantined see [QuarantineReporter#quarantined]
record LostLogCheck(CatalogStore store, Supplier<List<UnreadableRecordReport>> quarantined) {
    /// @param state what has become of the request, and what the metasrv does with it after a
    ///   recovery
    /// @throws TerraneException.Uncertain if one of the awaited regions has lost its log
    void check(Predicate<RegionId> isAwaited, String state) {
        for (var report : quarantined.get()) {
            if (report.isLogLost() && isAwaited.test(report.region())) {
                throw TerraneException.uncertain(
                        ErrorCode.WAL_LOST, "%s. %s", state, report.reason());
            }
        }
    }

    /// Whether the region has lost both its log and its leader. A leader could still flush.
    boolean hasLostLogAndLeader(RegionId region) {
        return quarantined.get().stream()
                        .anyMatch(report -> report.isLogLost() && report.region().equals(region))
                && store.read(catalog -> catalog.region(region))
                        .filter(found -> found.leadership() instanceof Leadership.Reclaiming)
                        .isPresent();
    }
}
