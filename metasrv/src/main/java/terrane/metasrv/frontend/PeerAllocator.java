package terrane.metasrv.frontend;

import terrane.core.ErrorCode;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.NodeRecord;
import terrane.core.catalog.RegionRecord;
import terrane.metasrv.heartbeat.Mailbox;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.FrontendRequest;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/// Chooses the datanodes that lead the regions of a new table: for each region the one that leads
/// the fewest.
final class PeerAllocator {
    private final CatalogStore store;
    private final Mailbox mailbox;
    private final Randomness randomness;

    private final ReentrantLock choosing = new ReentrantLock();

    /// Placements that are being committed. Without them, tables that are created at the same time
    /// would all go to the same datanode.
    private final Set<Change.Placement> pending = ConcurrentHashMap.newKeySet();

    /// The regions of each datanode in one version of the catalog. Guarded by `choosing`.
    private Map<Node, Long> counted = Map.of();

    private long countedVersion = -1;

    PeerAllocator(CatalogStore store, Mailbox mailbox, Randomness randomness) {
        this.store = store;
        this.mailbox = mailbox;
        this.randomness = randomness;
    }

    /// Chooses datanodes and commits the change that places regions on them.
    ///
    /// @throws TerraneException.Unavailable if no datanode is alive
    ChangeResult commit(int regionCount, Function<List<Change.Placement>, Change> change)
            throws InterruptedException {
        var placements = reserve(regionCount);
        try {
            return store.commit(change.apply(placements));
        } finally {
            placements.forEach(pending::remove);
        }
    }

    /// As [#commit], for tables that share entries of the Raft log. The catalog shows which were
    /// made.
    void commitAll(
            List<FrontendRequest.CreateTable> tables,
            BiFunction<FrontendRequest.CreateTable, List<Change.Placement>, Change> change)
            throws InterruptedException {
        var placements =
                reserve(tables.stream().mapToInt(table -> table.partitions().regionCount()).sum());
        try {
            var changes = new ArrayList<Change>(tables.size());
            int from = 0;
            for (var table : tables) {
                int to = from + table.partitions().regionCount();
                changes.add(change.apply(table, List.copyOf(placements.subList(from, to))));
                from = to;
            }
            store.commitAll(changes);
        } finally {
            placements.forEach(pending::remove);
        }
    }

    private List<Change.Placement> reserve(int regionCount) throws InterruptedException {
        choosing.lockInterruptibly();
        try {
            var placements = choose(regionCount);
            pending.addAll(placements);
            return placements;
        } finally {
            choosing.unlock();
        }
    }

    private List<Change.Placement> choose(int regionCount) {
        var fit =
                store.read(catalog ->
                        catalog.nodes().stream()
                                .filter(NodeRecord::fit)
                                .map(NodeRecord::node)
                                .toList());
        var alive = live(fit);
        if (alive.isEmpty()) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "no datanode is alive: start one, or repair its connection to the metasrv:"
                            + " registered=%d",
                    fit.size());
        }
        var regionCounts = store.read(this::regionCounts);
        var placements = new ArrayList<Change.Placement>();
        for (int i = 0; i < regionCount; i++) {
            var node =
                    alive.stream()
                            .min(
                                    Comparator.comparing((Node each) ->
                                                    regionCounts.getOrDefault(each, 0L))
                                            .thenComparing(Node::peer))
                            .orElseThrow();
            regionCounts.merge(node, 1L, Long::sum);
            placements.add(new Change.Placement(ProcedureId.random(randomness), node));
        }
        return placements;
    }

    /// Leaves out datanodes that are drained, unless there are no others.
    private List<Node> live(List<Node> fit) {
        var alive = fit.stream().filter(mailbox::isAlive).toList();
        var others =
                alive.stream()
                        .filter(node -> !store.read(catalog -> catalog.isDraining(node.peer())))
                        .toList();
        return others.isEmpty() ? alive : others;
    }

    private Map<Node, Long> regionCounts(Catalog catalog) {
        if (countedVersion != catalog.version()) {
            countedVersion = catalog.version();
            counted =
                    catalog.regions().stream()
                            .collect(
                                    Collectors.groupingBy(
                                            PeerAllocator::nextLeader, Collectors.counting()));
        }
        var counts = new HashMap<>(counted);
        for (var placement : pending) {
            if (catalog.procedure(placement.procedure()).isEmpty()) {
                counts.merge(placement.claimant(), 1L, Long::sum);
            }
        }
        return counts;
    }

    /// The datanode that leads the region, or will lead it soon.
    private static Node nextLeader(RegionRecord region) {
        return switch (region.leadership()) {
            case Leadership.Led led -> led.leader();
            case Leadership.HandingOver h -> h.target();
            case Leadership.Reclaiming r -> r.claimant();
        };
    }
}
