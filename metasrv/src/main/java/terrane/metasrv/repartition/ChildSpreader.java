package terrane.metasrv.repartition;

import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.RegionRecord;
import terrane.core.migration.MigrationPlan;
import terrane.core.repartition.RepartitionPlan;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.migration.RegionMigrationManager;
import terrane.metasrv.migration.RegionMigrationManager.Move;
import terrane.metasrv.raft.CatalogStore;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// Moves the children of a split to datanodes that lead fewer regions of their table. They begin on
/// the datanode of their parent, where they would share its processors.
record ChildSpreader(CatalogStore store, Mailbox mailbox, RegionMigrationManager migrations) {
    private static final System.Logger LOG = System.getLogger(ChildSpreader.class.getName());

    /// A child that cannot move stays: the balancer, or an operator, may move it later.
    void spread(RepartitionPlan plan) throws InterruptedException {
        var children = plan.ancestry().children();
        for (var child : children.subList(1, children.size())) {
            var alive =
                    store.read(NodeHealth::fitNodes).stream()
                            .filter(mailbox::isAlive)
                            .map(Node::peer)
                            .toList();
            var move = store.read(catalog -> plan(catalog, child, alive, plan.limits()));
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

    private static Optional<Move> plan(
            Catalog catalog, RegionId child, List<PeerId> alive, MigrationPlan.Limits limits) {
        var source = catalog.commonLeader(List.of(child)).map(Node::peer).orElse(null);
        if (source == null || !catalog.maintenance().isEmpty()) {
            return Optional.empty();
        }
        var ofTable = countLed(catalog.regions(child.table()));
        var ofAll = countLed(catalog.regions());
        var pin = catalog.balancePolicy().pin(child);
        return alive.stream()
                .filter(peer ->
                        !catalog.isDraining(peer)
                                && pin.map(peers -> peers.contains(peer)).orElse(true))
                .filter(peer ->
                        ofTable.getOrDefault(peer, 0L) + 1 < ofTable.getOrDefault(source, 0L))
                .min(
                        Comparator.comparing((PeerId peer) -> ofTable.getOrDefault(peer, 0L))
                                .thenComparing(peer -> ofAll.getOrDefault(peer, 0L)))
                .map(target -> new Move(child, source, target, limits, Optional.empty()));
    }

    private static Map<PeerId, Long> countLed(Collection<RegionRecord> regions) {
        return regions.stream()
                .collect(
                        Collectors.groupingBy(
                                region -> region.leadership().leaseHolder().peer(),
                                Collectors.counting()));
    }
}
