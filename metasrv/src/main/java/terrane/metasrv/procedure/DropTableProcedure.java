package terrane.metasrv.procedure;

import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.Procedure.Dropping;
import terrane.core.catalog.Procedure.Migrating;
import terrane.core.catalog.RegionRecord;
import terrane.core.lease.LeaseLedger;
import terrane.core.time.Clock;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.Instruction;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Deletes the files of a dropped table. Its regions are no longer in the catalog, so their leases
/// are not renewed. Once all leases have expired, the datanodes that have replicas close them and
/// delete the files.
final class DropTableProcedure {
    private static final System.Logger LOG = System.getLogger(DropTableProcedure.class.getName());
    private static final Duration INSTRUCTION_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final LeaseLedger ledger;
    private final NodeHealth nodeHealth;
    private final Clock clock;

    DropTableProcedure(
            CatalogStore store,
            Mailbox mailbox,
            LeaseLedger ledger,
            NodeHealth nodeHealth,
            Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.ledger = ledger;
        this.nodeHealth = nodeHealth;
        this.clock = clock;
    }

    /// Blocks until the files of every region are deleted.
    void run(ProcedureId id) throws InterruptedException {
        var dropping = load(id);
        if (dropping.isEmpty()) {
            return;
        }
        for (var region : dropping.get().regions()) {
            awaitLeasesExpired(region);
            drop(region);
            ledger.forget(region.id());
            nodeHealth.forget(region.id());
        }
        store.commit(new Change.TableGone(id, clock.now()));
    }

    private Optional<Dropping> load(ProcedureId id) {
        return store.read(catalog ->
                catalog.procedure(id)
                        .filter(Dropping.class::isInstance)
                        .map(Dropping.class::cast)
                        .filter(dropping -> !dropping.finished()));
    }

    private void awaitLeasesExpired(RegionRecord region) throws InterruptedException {
        var below = region.lastEpoch().next();
        while (!ledger.hasExpired(region.id(), below, clock.nanos())) {
            var left = ledger.untilExpiry(region.id(), below, clock.nanos());
            clock.sleep(left.compareTo(CHECK_INTERVAL) < 0 ? left : CHECK_INTERVAL);
        }
    }

    /// Tells every node that may have a replica, so that none is left open. If all of them are
    /// lost, another node deletes the files.
    private void drop(RegionRecord region) throws InterruptedException {
        boolean isDeleted = false;
        for (var node : store.read(catalog -> holders(catalog, region))) {
            isDeleted |= send(node, region);
        }
        while (!isDeleted) {
            var other = nodeHealth.leastLoaded(Optional.empty(), Map.of());
            isDeleted = other.isPresent() && send(other.get(), region);
            if (!isDeleted) {
                clock.sleep(CHECK_INTERVAL);
            }
        }
    }

    private static Set<Node> holders(Catalog catalog, RegionRecord region) {
        var holders = new LinkedHashSet<Node>();
        holders.addAll(
                switch (region.leadership()) {
                    case Leadership.Led led -> List.of(led.leader());
                    case Leadership.HandingOver h -> List.of(h.source(), h.target());
                    case Leadership.Reclaiming r -> List.of(r.claimant());
                });
        region.procedure()
                .flatMap(catalog::procedure)
                .filter(Migrating.class::isInstance)
                .map(procedure -> ((Migrating) procedure).plan().target())
                .flatMap(catalog::node)
                .ifPresent(record -> holders.add(record.node()));
        return holders;
    }

    /// @return whether the node has deleted the files; false if it refused or is lost
    private boolean send(Node node, RegionRecord region) throws InterruptedException {
        while (nodeHealth.lossReason(node).isEmpty()) {
            try {
                mailbox.send(node, new Instruction.Drop(region.id()), INSTRUCTION_TIMEOUT);
                return true;
            } catch (TerraneException.Unavailable | TerraneException.Uncertain e) {
                clock.sleep(CHECK_INTERVAL);
            } catch (TerraneException e) {
                LOG.log(
                        Level.WARNING,
                        "cannot drop the region region={0} node={1} {2}",
                        region.id(),
                        node,
                        e.text());
                return false;
            }
        }
        return false;
    }
}
