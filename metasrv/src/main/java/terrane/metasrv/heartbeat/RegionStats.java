package terrane.metasrv.heartbeat;

import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.Change;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.message.DatanodeRequest.FlushedRegion;
import terrane.wire.message.DatanodeRequest.Measurement;
import terrane.wire.message.DatanodeRequest.UnreadableRecord;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// What datanodes report about regions in their heartbeats, besides leases: how far the files of a
/// region reach, and which replicas have stopped at an unreadable record.
///
/// It commits the flushed offsets to the catalog, at most once a second, because only the pruning
/// of the log needs them there.
public final class RegionStats {
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

    /// 500 changes of about 20 bytes: far below the largest entry of the Raft log.
    private static final int OFFSETS_PER_CHANGE_MAX = 500;

    private final CatalogStore store;
    private final Clock clock;

    /// The latest report about each region: at most one for each region of the cluster.
    private final Map<RegionId, FlushedRegion> flushed = new HashMap<>();

    /// Those whose flushed offset may not be in the catalog yet.
    private final Map<RegionId, FlushedRegion> uncommitted = new LinkedHashMap<>();

    /// [Catalog#leadershipsVersion] when the reports of dropped regions were forgotten.
    private long forgottenUnder = -1;

    /// The latest report of each datanode, which limits how many records it reports.
    private final TreeMap<PeerId, List<StoppedReplica>> stopped = new TreeMap<>();

    private final RegionLoads loads = new RegionLoads();

    public RegionStats(CatalogStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    /// A replica, and the unreadable record that it has stopped at.
    public record StoppedReplica(Node node, UnreadableRecord record) {}

    public synchronized void addFlushed(List<FlushedRegion> reports) {
        for (var report : reports) {
            flushed.put(report.region(), report);
            uncommitted.put(report.region(), report);
        }
    }

    public RegionLoads loads() {
        return loads;
    }

    /// Adds what a datanode has measured.
    public void addMeasurement(Node node, Measurement measurement) {
        var host = store.read(catalog -> catalog.node(node.peer()).map(each -> each.rpc().host()));
        loads.add(new RegionLoads.NodeMeasurement(node, host.orElse(""), measurement));
    }

    /// Replaces what the datanode reported before.
    public synchronized void setUnreadable(Node node, List<UnreadableRecord> records) {
        if (records.isEmpty()) {
            stopped.remove(node.peer());
        } else {
            stopped.put(
                    node.peer(),
                    records.stream().map(record -> new StoppedReplica(node, record)).toList());
        }
    }

    /// The latest report of the region's leader; empty if this metasrv has not received one.
    public synchronized Optional<FlushedRegion> flushed(RegionId region) {
        return Optional.ofNullable(flushed.get(region));
    }

    /// The latest report about every region, in the order of their ids.
    public List<FlushedRegion> allFlushed() {
        return reports().stream().sorted(Comparator.comparing(FlushedRegion::region)).toList();
    }

    private synchronized List<FlushedRegion> reports() {
        return List.copyOf(flushed.values());
    }

    /// In the order of the datanodes' ids. The region may have a leader on another datanode.
    public synchronized List<StoppedReplica> stoppedReplicas() {
        return stopped.values().stream().flatMap(List::stream).toList();
    }

    /// Commits new flushed offsets until interrupted.
    ///
    /// @throws terrane.core.TerraneException if a commit fails; call this method again to continue
    public void run() throws InterruptedException {
        while (true) {
            clock.sleepUntilTick(COMMIT_INTERVAL);
            commit();
        }
    }

    private void commit() throws InterruptedException {
        forgetDroppedRegions();
        var reports = uncommitted();
        var changes = store.read(catalog -> changes(catalog, reports));
        for (int from = 0; from < changes.size(); from += OFFSETS_PER_CHANGE_MAX) {
            int to = Math.min(changes.size(), from + OFFSETS_PER_CHANGE_MAX);
            store.commit(new Change.CommitFlushed(changes.subList(from, to)));
        }
        synchronized (this) {
            reports.forEach(report -> uncommitted.remove(report.region(), report));
        }
    }

    /// Does not read the catalog while it holds the lock of this object: others take this lock
    /// while they read the catalog.
    private void forgetDroppedRegions() {
        long leaderships = store.read(Catalog::leadershipsVersion);
        if (leaderships == forgottenUnder) {
            return; // no table was dropped
        }
        forgottenUnder = leaderships;
        var reports = reports();
        var dropped =
                store.read(catalog ->
                        reports.stream()
                                .map(FlushedRegion::region)
                                .filter(region -> catalog.region(region).isEmpty())
                                .toList());
        synchronized (this) {
            dropped.forEach(flushed::remove);
            dropped.forEach(uncommitted::remove);
        }
        loads.forget(Set.copyOf(dropped));
    }

    private synchronized List<FlushedRegion> uncommitted() {
        return List.copyOf(uncommitted.values());
    }

    private static List<Change.FlushedTo> changes(Catalog catalog, List<FlushedRegion> reports) {
        return reports.stream()
                .filter(report -> isAboveCommitted(catalog, report))
                .map(report -> new Change.FlushedTo(report.region(), report.flushed()))
                .toList();
    }

    private static boolean isAboveCommitted(Catalog catalog, FlushedRegion report) {
        return catalog.region(report.region())
                .filter(region -> region.flushed().isBelow(report.flushed()))
                .isPresent();
    }
}
