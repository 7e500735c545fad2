package terrane.metasrv.placement;

import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.RegionRecord;
import terrane.core.migration.MigrationOutcome.Selection;
import terrane.core.migration.MigrationPlan;
import terrane.core.time.Clock;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.raft.CatalogStore;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/// Selects the nodes for the next state of a migration, each time from those that are alive. The
/// catalog refuses the change that saves the selection if it is out of date by then.
public final class Selector {
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    private final CatalogStore store;
    private final NodeHealth nodeHealth;
    private final FollowerAllocator followerAllocator;
    private final Clock clock;

    public Selector(
            CatalogStore store,
            NodeHealth nodeHealth,
            FollowerAllocator followerAllocator,
            Clock clock) {
        this.store = store;
        this.nodeHealth = nodeHealth;
        this.followerAllocator = followerAllocator;
        this.clock = clock;
    }

    /// Blocks until a datanode is alive that can reclaim the region.
    ///
    /// @param avoid a node that failed; selected as the claimant only if no other is alive
    /// @throws TerraneException.Rejected if the region no longer exists
    public Selection select(MigrationPlan plan, Optional<Node> avoid) throws InterruptedException {
        while (true) {
            var claimant = claimant(plan, avoid);
            if (claimant.isPresent()) {
                return store.read(catalog -> selection(catalog, plan, claimant.get()));
            }
            clock.sleep(RETRY_DELAY);
        }
    }

    private static Selection selection(Catalog catalog, MigrationPlan plan, Node claimant) {
        var region = region(catalog, plan.region());
        var target = catalog.node(plan.target()).map(record -> record.node()).orElse(claimant);
        return new Selection(leader(region), target, claimant, region.lastEpoch().next());
    }

    /// @throws TerraneException.Rejected if there is no such region
    public static RegionRecord region(Catalog catalog, RegionId id) {
        return catalog.region(id)
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.REGION_NOT_FOUND, "no such region: %s", id));
    }

    private static Node leader(RegionRecord region) {
        return switch (region.leadership()) {
            case Leadership.Led led -> led.leader();
            case Leadership.HandingOver h -> h.source();
            case Leadership.Reclaiming r -> r.claimant();
        };
    }

    /// Prefers the target of the plan, which may have replayed the log already; then the source;
    /// then a follower of the region; then the node that leads the fewest regions.
    ///
    /// If the claimant of a failover has failed too, as when the whole cluster is stopped, the
    /// region returns to the datanode that led it.
    private Optional<Node> claimant(MigrationPlan plan, Optional<Node> avoid) {
        if (plan.cause() == MigrationPlan.Cause.FAILED_OVER && avoid.isPresent()) {
            if (plan.source().filter(nodeHealth::isAwaited).isPresent()) {
                return Optional.empty();
            }
            var home = plan.source().flatMap(nodeHealth::placeableNode);
            if (home.isPresent() && !home.equals(avoid)) {
                return home;
            }
        }
        return nodeHealth
                .fitNode(plan.target())
                .filter(node -> !avoid.equals(Optional.of(node)))
                .or(() ->
                        plan.source()
                                .flatMap(nodeHealth::fitNode)
                                .filter(node -> !avoid.equals(Optional.of(node))))
                .or(() -> followerAllocator.findFollower(plan.region(), avoid))
                .or(() -> nodeHealth.leastLoaded(avoid, Map.of()));
    }
}
