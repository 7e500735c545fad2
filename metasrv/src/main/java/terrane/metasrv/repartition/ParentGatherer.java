package terrane.metasrv.repartition;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.WriteGapHistory;
import terrane.core.repartition.Ancestry;
import terrane.core.repartition.RepartitionPlan;
import terrane.core.time.Clock;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.Instruction;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Prepares the parents of a repartition: one datanode leads them all, and little is left to flush.
record ParentGatherer(
        CatalogStore store, LeaderCalls leaders, RegionMigrationManager migrations, Clock clock) {
    /// The rule reaches the frontends, and they cut their batches again.
    private static final Duration REROUTING = Duration.ofMillis(5);

    /// A write that comes with the switch waits for those in flight, and is then appended itself.
    Duration predictGap(Ancestry ancestry) throws InterruptedException {
        var gap =
                store.read(catalog -> new WriteGapHistory(catalog.procedures()))
                        .typicalRepartitionGap(clock.now())
                        .orElse(Duration.ZERO);
        for (var parent : ancestry.parentIds()) {
            var position =
                    leaders.send(
                            parent,
                            epoch ->
                                    new Instruction.GetPosition(
                                            ancestry.repartition(), parent, epoch));
            gap =
                    Collections.max(
                            List.of(gap, position.appendLatency().multipliedBy(2).plus(REROUTING)));
        }
        return gap;
    }

    /// @throws TerraneException.Rejected if the repartition cannot go on; after another error, call
    ///   this again
    void gather(RepartitionPlan plan) throws InterruptedException {
        var parents = plan.ancestry().parentIds();
        checkFiles(parents);
        if (store.read(catalog -> catalog.commonLeader(parents)).isEmpty()) {
            bringTogether(plan);
        }
        for (var parent : parents) {
            var _ = leaders.send(parent, epoch -> new Instruction.Flush(parent, epoch));
        }
    }

    /// With a wider share, a partial file would bring back rows that a sibling has deleted since.
    private void checkFiles(List<RegionId> parents) throws InterruptedException {
        boolean needsOwnFiles = parents.size() > 1;
        long partial = 0;
        for (var parent : parents) {
            var report =
                    leaders.send(
                            parent,
                            epoch -> new Instruction.ListInherited(parent, epoch, needsOwnFiles));
            if (report.obstacle().isPresent()) {
                throw TerraneException.rejected(ErrorCode.TOO_LARGE, "%s", report.obstacle().get());
            }
            partial += report.partialFiles();
        }
        if (needsOwnFiles && partial > 0) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the regions are still rewriting the files of an earlier split: files=%d",
                    partial);
        }
    }

    private void bringTogether(RepartitionPlan plan) throws InterruptedException {
        var parents = plan.ancestry().parentIds();
        var peers = parents.stream().map(parent -> leaders.leader(parent).leader().peer()).toList();
        var target =
                store.read(catalog ->
                                peers.stream()
                                        .filter(peer -> !catalog.isDraining(peer))
                                        .findFirst())
                        .orElse(peers.getFirst());
        for (int i = 0; i < parents.size(); i++) {
            if (!peers.get(i).equals(target)) {
                move(
                        new RegionMigrationManager.Move(
                                parents.get(i),
                                peers.get(i),
                                target,
                                plan.limits(),
                                Optional.empty()));
            }
        }
        if (store.read(catalog -> catalog.commonLeader(parents)).isEmpty()) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY, "no single datanode leads the regions %s yet", parents);
        }
    }

    private void move(RegionMigrationManager.Move move) throws InterruptedException {
        try {
            migrations.moveAndWait(move);
        } catch (TerraneException.Rejected e) {
            throw new TerraneException.Unavailable(e.code(), e.text(), Duration.ZERO, e);
        }
    }
}
