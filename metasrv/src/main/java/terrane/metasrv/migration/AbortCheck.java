package terrane.metasrv.migration;

import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.migration.MigrationOutcome;
import terrane.core.time.Clock;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.placement.Selector;
import terrane.metasrv.raft.CatalogStore;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Checks whether a step has to end early: because the migration was cancelled, because
/// `replay_timeout` has passed, or because a node that takes part is lost.
public final class AbortCheck {
    private final CatalogStore store;
    private final NodeHealth nodeHealth;
    private final Selector selector;
    private final Clock clock;

    /// When this metasrv leader began to run each procedure, on its own clock. The time at which
    /// the migration was submitted does not serve, because another metasrv may have written it, and
    /// the wall clocks of two machines are never compared. Removed when the procedure ends.
    private final ConcurrentHashMap<ProcedureId, Long> startNanos = new ConcurrentHashMap<>();

    public AbortCheck(CatalogStore store, NodeHealth nodeHealth, Selector selector, Clock clock) {
        this.store = store;
        this.nodeHealth = nodeHealth;
        this.selector = selector;
        this.clock = clock;
    }

    public void forget(ProcedureId id) {
        startNanos.remove(id);
    }

    /// For Opening and CatchingUp, while the source still acknowledges writes.
    ///
    /// @return the outcome of the step if it has to end
    Optional<MigrationOutcome> beforeHandover(Migrating migration, Node target)
            throws InterruptedException {
        if (store.read(catalog -> catalog.cancelled(migration.id()))) {
            return Optional.of(new MigrationOutcome.Cancelled());
        }
        var sourceLost = sourceLost(migration);
        if (sourceLost.isPresent()) {
            return sourceLost;
        }
        var targetLost = targetLost(migration, target);
        if (targetLost.isPresent()) {
            return targetLost;
        }
        return hasTimedOut(migration)
                ? Optional.of(new MigrationOutcome.TimedOut())
                : Optional.empty();
    }

    private boolean hasTimedOut(Migrating migration) {
        long now = clock.nanos();
        long start = startNanos.computeIfAbsent(migration.id(), _ -> now);
        return Duration.ofNanos(now - start).compareTo(migration.plan().limits().replayTimeout())
                > 0;
    }

    private Optional<MigrationOutcome> sourceLost(Migrating migration) throws InterruptedException {
        var region = store.read(catalog -> Selector.region(catalog, migration.plan().region()));
        if (!(region.leadership() instanceof Leadership.Led led)) {
            return Optional.empty();
        }
        var reason = nodeHealth.leaderLossReason(region.id(), led);
        if (reason.isEmpty()) {
            return Optional.empty();
        }
        var selection = selector.select(migration.plan(), Optional.of(led.leader()));
        return Optional.of(new MigrationOutcome.SourceLost(reason.get(), selection));
    }

    /// For Reclaiming.
    ///
    /// @return the outcome of the step if it has to end
    Optional<MigrationOutcome> claimantLost(Migrating migration, Node claimant)
            throws InterruptedException {
        return targetLost(migration, claimant);
    }

    private Optional<MigrationOutcome> targetLost(Migrating migration, Node node)
            throws InterruptedException {
        var reason = nodeHealth.lossReason(node);
        if (reason.isEmpty()) {
            return Optional.empty();
        }
        var selection = selector.select(migration.plan(), Optional.of(node));
        return Optional.of(new MigrationOutcome.TargetLost(reason.get(), selection));
    }
}
