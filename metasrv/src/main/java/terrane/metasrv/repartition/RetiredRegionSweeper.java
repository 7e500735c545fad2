package terrane.metasrv.repartition;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.RegionRecord;
import terrane.core.lease.LeaseLedger;
import terrane.core.time.Clock;
import terrane.metasrv.failover.NodeHealth;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.Instruction;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Deletes the objects of retired regions when no live region lists one of their files and no
/// snapshot names them, after the grace period of scans.
///
/// What a region needs of other folders only shrinks, and its children need no more but for its own
/// folder. So an outdated answer only keeps more. If one region does not answer, nothing is
/// deleted.
public final class RetiredRegionSweeper {
    private static final System.Logger LOG = System.getLogger(RetiredRegionSweeper.class.getName());

    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration DELETE_TIMEOUT = Duration.ofSeconds(30);

    private final CatalogStore store;
    private final Mailbox mailbox;
    private final LeaderCalls leaders;
    private final LeaseLedger ledger;
    private final NodeHealth nodeHealth;
    private final Clock clock;

    /// The regions that nothing needs, and when their grace period ends.
    private final Map<RegionId, Long> unneeded = new TreeMap<>();

    public RetiredRegionSweeper(
            CatalogStore store,
            Mailbox mailbox,
            LeaseLedger ledger,
            NodeHealth nodeHealth,
            Clock clock) {
        this.store = store;
        this.mailbox = mailbox;
        this.leaders = new LeaderCalls(store, mailbox);
        this.ledger = ledger;
        this.nodeHealth = nodeHealth;
        this.clock = clock;
    }

    /// Runs until this thread is interrupted.
    public void run() throws InterruptedException {
        while (true) {
            clock.sleep(INTERVAL);
            var byTable = store.read(RetiredRegionSweeper::withoutSnapshots);
            unneeded.keySet()
                    .retainAll(
                            byTable.values().stream()
                                    .flatMap(List::stream)
                                    .map(RegionRecord::id)
                                    .collect(Collectors.toSet()));
            for (var table : byTable.entrySet()) {
                trySweep(table.getKey(), table.getValue());
            }
        }
    }

    private void trySweep(TableId table, List<RegionRecord> retired) throws InterruptedException {
        try {
            sweep(table, retired);
        } catch (TerraneException e) {
            if (LeaderCalls.endsLeadership(e)) {
                throw e;
            }
            LOG.log(
                    e.code() == ErrorCode.CATALOG_LOST ? Level.WARNING : Level.DEBUG,
                    "retired regions are deleted later: table={0} cause={1}",
                    table,
                    e.text());
        }
    }

    private static Map<TableId, List<RegionRecord>> withoutSnapshots(Catalog catalog) {
        if (catalog.retired().isEmpty()) {
            return new TreeMap<>();
        }
        var held =
                catalog.snapshots().stream()
                        .flatMap(snapshot -> snapshot.table().regions().stream())
                        .collect(Collectors.toSet());
        return catalog.retired().stream()
                .filter(region -> !held.contains(region.id()))
                .collect(
                        Collectors.groupingBy(
                                region -> region.id().table(), TreeMap::new, Collectors.toList()));
    }

    private void sweep(TableId table, List<RegionRecord> retired) throws InterruptedException {
        if (!retired.stream().map(RegionRecord::id).allMatch(unneeded::containsKey)) {
            findUnneeded(table, retired);
        }
        for (var region : retired) {
            var due = unneeded.get(region.id());
            if (due != null
                    && clock.passed(due)
                    && ledger.hasExpired(region.id(), region.lastEpoch().next(), clock.nanos())) {
                delete(region.id());
            }
        }
    }

    private void findUnneeded(TableId table, List<RegionRecord> retired)
            throws InterruptedException {
        var needed = new HashSet<RegionId>();
        var gracePeriod = Duration.ZERO;
        var live = store.read(catalog -> catalog.regions(table));
        for (var region : live) {
            var report =
                    leaders.send(
                            region.id(),
                            epoch -> new Instruction.ListInherited(region.id(), epoch, false));
            needed.addAll(report.folders());
            gracePeriod = Collections.max(List.of(gracePeriod, report.gracePeriod()));
        }
        for (var region : retired) {
            if (!live.isEmpty() && !needed.contains(region.id())) {
                unneeded.putIfAbsent(region.id(), clock.nanosAfter(gracePeriod));
            }
        }
    }

    private void delete(RegionId region) throws InterruptedException {
        var node = nodeHealth.leastLoaded(Optional.empty(), Map.of());
        if (node.isPresent()) {
            mailbox.send(node.get(), new Instruction.DeleteRetired(region), DELETE_TIMEOUT);
            store.commit(new Change.ForgetRetired(region));
            ledger.forget(region);
            nodeHealth.forget(region);
        }
    }
}
