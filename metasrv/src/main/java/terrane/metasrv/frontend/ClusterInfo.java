package terrane.metasrv.frontend;

import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Leadership;
import terrane.core.catalog.NodeRecord;
import terrane.core.catalog.RegionRecord;
import terrane.core.time.Clock;
import terrane.metasrv.heartbeat.DatanodeRegistry;
import terrane.metasrv.heartbeat.RegionStats;
import terrane.metasrv.placement.DrainManager;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.wire.message.DatanodeRequest.FlushedRegion;
import terrane.wire.message.FrontendRequest.Heartbeat;
import terrane.wire.message.NodeReport;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Lists the metasrvs, datanodes and frontends of the cluster, as this metasrv leader knows them.
/// The lists are for people: no decision depends on them.
public final class ClusterInfo {
    /// Far more frontends than a cluster has. Further ones are not listed.
    private static final int FRONTENDS_MAX = 10_000;

    /// A frontend counts as alive for this long after its last heartbeat.
    private static final Duration FRONTEND_ALIVE_TIMEOUT = Duration.ofSeconds(15);

    /// A frontend is listed for this long after its last heartbeat.
    private static final Duration FRONTEND_LISTED_TIMEOUT = Duration.ofMinutes(10);

    private final CatalogStore store;
    private final DatanodeRegistry registry;
    private final RegionStats regionStats;
    private final DrainManager drains;
    private final ThisMetasrv thisMetasrv;
    private final Clock clock;
    private final TreeMap<Incarnation, Frontend> frontends = new TreeMap<>(); // guarded by itself

    private volatile RegionCounts regionCounts = new RegionCounts(-1, Map.of());

    private record RegionCounts(long leadershipsVersion, Map<Node, Integer> byNode) {}

    /// What this metasrv knows about itself, and not about the others.
    public record ThisMetasrv(String id, String version, Instant started) {}

    private record Frontend(Heartbeat hello, Instant first, Instant last) {}

    ClusterInfo(
            CatalogStore store,
            DatanodeRegistry registry,
            RegionStats regionStats,
            DrainManager drains,
            ThisMetasrv thisMetasrv,
            Clock clock) {
        this.store = store;
        this.registry = registry;
        this.regionStats = regionStats;
        this.drains = drains;
        this.thisMetasrv = thisMetasrv;
        this.clock = clock;
    }

    /// Records the heartbeat of a frontend.
    void heartbeat(Heartbeat hello) {
        var now = clock.now();
        synchronized (frontends) {
            frontends
                    .values()
                    .removeIf(each -> each.last().plus(FRONTEND_LISTED_TIMEOUT).isBefore(now));
            var known = frontends.get(hello.incarnation());
            if (known != null || frontends.size() < FRONTENDS_MAX) {
                var first = known == null ? now : known.first();
                frontends.put(hello.incarnation(), new Frontend(hello, first, now));
            }
        }
    }

    /// Metasrvs, then datanodes in the order of their ids, then frontends.
    public List<NodeReport> nodes() {
        var nodes = new ArrayList<NodeReport>();
        var drained = new TreeMap<PeerId, String>();
        for (var drain : drains.reports()) {
            if (drain.drain().isDraining()) {
                drained.put(drain.drain().peer(), drain.state().name());
            }
        }
        for (var member : store.members()) {
            nodes.add(metasrv(nodes.size(), member));
        }
        var counts = regionCounts();
        for (var record : store.read(catalog -> List.copyOf(catalog.nodes()))) {
            nodes.add(datanode(record, counts.getOrDefault(record.node(), 0), drained));
        }
        frontends().forEach(frontend -> nodes.add(frontend(nodes.size(), frontend)));
        return List.copyOf(nodes);
    }

    /// Counts again only if some region has another leader.
    private Map<Node, Integer> regionCounts() {
        long version = store.read(Catalog::leadershipsVersion);
        var known = regionCounts;
        if (known.leadershipsVersion() != version) {
            var counts = new HashMap<Node, Integer>();
            store.read(Datanodes::of).led().forEach((node, led) -> counts.put(node, led.size()));
            known = new RegionCounts(version, counts);
            regionCounts = known;
        }
        return known.byNode();
    }

    private List<Frontend> frontends() {
        synchronized (frontends) {
            return List.copyOf(frontends.values());
        }
    }

    private NodeReport metasrv(int number, Member member) {
        boolean isThis = member.id().equals(thisMetasrv.id());
        boolean alive = isThis || store.isReachable(member);
        return new NodeReport(
                "METASRV",
                Optional.empty(),
                number,
                member.rpc(),
                member.http(),
                alive,
                isThis,
                isThis ? Optional.of(thisMetasrv.version()) : Optional.empty(),
                isThis ? Optional.of(thisMetasrv.started()) : Optional.empty(),
                alive ? Optional.of(clock.now()) : Optional.empty(),
                0,
                Optional.empty());
    }

    private NodeReport datanode(
            NodeRecord record, int regionCount, SortedMap<PeerId, String> drained) {
        var node = record.node();
        return new NodeReport(
                "DATANODE",
                Optional.of(node),
                node.peer().value(),
                record.rpc(),
                record.http(),
                registry.isAlive(node),
                false,
                Optional.of(record.version()),
                Optional.of(record.started()),
                lastHeartbeat(node).map(DatanodeRegistry.LastHeartbeat::at),
                regionCount,
                Optional.ofNullable(drained.get(node.peer())));
    }

    private NodeReport frontend(int number, Frontend frontend) {
        var hello = frontend.hello();
        return new NodeReport(
                "FRONTEND",
                Optional.empty(),
                number,
                hello.http(),
                hello.http(),
                frontend.last().plus(FRONTEND_ALIVE_TIMEOUT).isAfter(clock.now()),
                false,
                Optional.of(hello.version()),
                Optional.of(frontend.first()),
                Optional.of(frontend.last()),
                0,
                Optional.empty());
    }

    private Optional<DatanodeRegistry.LastHeartbeat> lastHeartbeat(Node node) {
        return registry.lastHeartbeat(node.peer())
                .filter(heartbeat -> heartbeat.node().equals(node));
    }

    /// What the catalog knows about datanodes, copied so that it is not locked for long: there may
    /// be a thousand datanodes, and each heartbeat waits for the lock.
    private record Datanodes(List<NodeRecord> records, List<RegionRecord> regions) {
        static Datanodes of(Catalog catalog) {
            return new Datanodes(List.copyOf(catalog.nodes()), List.copyOf(catalog.regions()));
        }

        /// The regions that each of them leads, in the order of their ids.
        Map<Node, List<RegionRecord>> led() {
            var led = new HashMap<Node, List<RegionRecord>>();
            for (var region : regions) {
                leader(region)
                        .ifPresent(node ->
                                led.computeIfAbsent(node, _ -> new ArrayList<>()).add(region));
            }
            return led;
        }

        private static Optional<Node> leader(RegionRecord region) {
            return switch (region.leadership()) {
                case Leadership.Led led -> Optional.of(led.leader());
                case Leadership.HandingOver h -> Optional.of(h.source());
                case Leadership.Reclaiming _ -> Optional.empty();
            };
        }
    }

    /// The datanodes that have registered with this leader, in the order of their ids, each with
    /// its latest heartbeat.
    public List<DatanodeInfo> datanodes() {
        var known = store.read(Datanodes::of);
        var led = known.led();
        var datanodes = new ArrayList<DatanodeInfo>();
        for (var record : known.records()) {
            var regions = led.getOrDefault(record.node(), List.of());
            lastHeartbeat(record.node())
                    .ifPresent(heartbeat -> datanodes.add(datanode(record, heartbeat, regions)));
        }
        return List.copyOf(datanodes);
    }

    private DatanodeInfo datanode(
            NodeRecord record,
            DatanodeRegistry.LastHeartbeat lastHeartbeat,
            List<RegionRecord> led) {
        var regions =
                led.stream()
                        .map(region ->
                                new LedRegion(
                                        region.id(),
                                        region.leadership() instanceof Leadership.HandingOver,
                                        regionStats.flushed(region.id())))
                        .toList();
        return new DatanodeInfo(record, lastHeartbeat, regions);
    }

    /// A datanode's latest heartbeat, and the regions that it leads.
    public record DatanodeInfo(
            NodeRecord node,
            DatanodeRegistry.LastHeartbeat lastHeartbeat,
            List<LedRegion> regions) {
        public DatanodeInfo {
            regions = List.copyOf(regions);
        }
    }

    /// A region that a datanode leads.
    ///
    /// @param files the latest report about its files; empty if this metasrv has not received one
    public record LedRegion(RegionId region, boolean handingOver, Optional<FlushedRegion> files) {}
}
