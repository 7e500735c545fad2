package terrane.metasrv.repartition;

import terrane.core.FormatLevel;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.placement.ChildPlacement;
import terrane.core.migration.MigrationPlan;
import terrane.core.repartition.RepartitionPlan;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.migration.RegionMigrationManager.Move;
import terrane.metasrv.raft.CatalogStore;

import java.util.List;
import java.util.Optional;

/// Moves the children of a split to datanodes that lead fewer regions of their table. They begin on
/// the datanode of their parent, where they would share its processors.
record ChildSpreader(CatalogStore store, Mailbox mailbox, RegionMigrationManager migrations) {
    private static final System.Logger LOG = System.getLogger(ChildSpreader.class.getName());

    /// Returns a WAL partition for each child that suits the datanode to which [#spread] will move
    /// it; none if the plan has one, or the format level leaves the choice to the catalog.
    ///
    /// @throws TerraneException.Unavailable if a parent has lost its leader
    List<WalPartition> chooseWals(RepartitionPlan plan) {
        if (plan.wal().isPresent()
                || !store.read(Catalog::formatLevel).isAtLeast(FormatLevel.GROWTH)) {
            return List.of();
        }
        var ancestry = plan.ancestry();
        var source = new LeaderCalls(store, mailbox).leader(ancestry.parentIds().getFirst());
        var alive = alive();
        return store.read(catalog ->
                new ChildPlacement(catalog, ancestry.table(), alive)
                        .chooseWals(ancestry, source.leader().peer()));
    }

    /// A child that cannot move stays: the balancer, or an operator, may move it later.
    void spread(RepartitionPlan plan) throws InterruptedException {
        var children = plan.ancestry().children();
        for (var child : children.subList(1, children.size())) {
            var move = plan(child, plan.limits());
            try {
                if (move.isPresent()) {
                    migrations.moveAndWait(move.get());
                }
            } catch (TerraneException.Rejected | TerraneException.Unavailable e) {
                LOG.log(
                        System.Logger.Level.INFO,
                        "a new region stays where it is: region={0} cause={1}",
                        child,
                        e.text());
            }
        }
    }

    private Optional<Move> plan(RegionId child, MigrationPlan.Limits limits) {
        var alive = alive();
        return store.read(catalog -> {
            var placement = new ChildPlacement(catalog, child.table(), alive);
            var target = catalog.region(child).flatMap(placement::target);
            return catalog.commonLeader(List.of(child))
                    .flatMap(source ->
                            target.map(peer ->
                                    new Move(
                                            child, source.peer(), peer, limits, Optional.empty())));
        });
    }

    private List<PeerId> alive() {
        return store.read(NodeHealth::fitNodes).stream()
                .filter(mailbox::isAlive)
                .map(Node::peer)
                .toList();
    }
}
