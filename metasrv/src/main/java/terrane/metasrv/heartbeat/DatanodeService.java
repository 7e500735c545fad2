package terrane.metasrv.heartbeat;

import terrane.core.Epoch;
import terrane.core.RegionId;
import terrane.core.catalog.Catalog;
import terrane.core.lease.LeaseLedger;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.message.DatanodeRequest.Heartbeat;
import terrane.wire.message.DatanodeRequest.HeartbeatReply;
import terrane.wire.message.DatanodeRequest.RegionEpoch;
import terrane.wire.rpc.RpcPeer;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/// Answers the requests of datanodes, and grants leases in the replies to their heartbeats. Lives
/// for one leadership.
public final class DatanodeService {
    private final CatalogStore store;
    private final LeaseLedger ledger;
    private final DatanodeRegistry registry;
    private final RegionStats regionStats;
    private final DrainService drains;
    private final DatanodeListener listener;
    private final Clock clock;
    private final QuorumRounds quorumRounds;

    public DatanodeService(
            CatalogStore store,
            LeaseLedger ledger,
            DatanodeRegistry registry,
            RegionStats regionStats,
            DrainService drains,
            DatanodeListener listener,
            Clock clock) {
        this.store = store;
        this.ledger = ledger;
        this.registry = registry;
        this.regionStats = regionStats;
        this.drains = drains;
        this.listener = listener;
        this.clock = clock;
        this.quorumRounds = new QuorumRounds(store, clock);
    }

    public Reply answer(DatanodeRequest<?> request, RpcPeer from) throws InterruptedException {
        return switch (request) {
            case DatanodeRequest.Register r -> registry.register(r, from);
            case DatanodeRequest.ProveStorage r -> registry.checkStorage(r);
            case DatanodeRequest.Heartbeat r -> heartbeat(r);
            case DatanodeRequest.GiveUpRegion r -> registry.giveUp(r);
            case DatanodeRequest.Drain r -> {
                registry.session(r.node());
                yield drains.leave(r.node());
            }
            case DatanodeRequest.CountReturning r -> {
                registry.session(r.node());
                yield new DatanodeRequest.Returning(drains.returning(r.node()));
            }
            case DatanodeRequest.Leave r -> registry.leave(r);
        };
    }

    /// The order matters. The epochs that the datanode has given up are in the ledger before any
    /// lease is granted. The quorum round begins after the heartbeat has arrived. The granted
    /// leases are in the ledger before the reply is sent.
    HeartbeatReply heartbeat(Heartbeat heartbeat) throws InterruptedException {
        var session = registry.session(heartbeat.node());
        heartbeat.finals().forEach(lease -> ledger.markFinal(lease.region(), lease.epoch()));
        regionStats.addFlushed(heartbeat.flushed());
        heartbeat
                .load()
                .measured()
                .ifPresent(measured -> regionStats.addMeasurement(heartbeat.node(), measured));
        regionStats.setUnreadable(heartbeat.node(), heartbeat.unreadable());
        quorumRounds.awaitRound(heartbeat.baseVersion() != heartbeat.setVersion());
        // Grants leases under the store's lock: a procedure that commits another leader for one of
        // these regions afterwards finds the leases in the ledger.
        var reply = store.read(catalog -> grantLeases(catalog, session, heartbeat));
        listener.heartbeat(heartbeat.node(), session.seenNanos());
        return reply;
    }

    private HeartbeatReply grantLeases(
            Catalog catalog, DatanodeSession session, Heartbeat heartbeat) {
        registry.session(heartbeat.node()); // it may have been replaced during the quorum round
        if (!catalog.registered(heartbeat.node())) {
            throw DatanodeRegistry.notRegistered(heartbeat.node());
        }
        long now = clock.nanos();
        session.setSeen(now, clock.now());
        if (!session.update(heartbeat)) {
            return new HeartbeatReply(heartbeat.number(), session.setVersion(), false, List.of());
        }
        ledger.recordReply(heartbeat.node(), now);
        var refused =
                session.renew(ledger, catalog.leaseLossVersion(session.node().peer()), now)
                        ? List.<RegionEpoch>of()
                        : grantEach(catalog, session, now);
        return new HeartbeatReply(heartbeat.number(), heartbeat.setVersion(), true, refused);
    }

    /// @return the leases that the datanode wants and does not get
    private List<RegionEpoch> grantEach(Catalog catalog, DatanodeSession session, long now) {
        var refused = new ArrayList<RegionEpoch>();
        var granted = new LinkedHashMap<RegionId, Epoch>();
        for (var wanted : session.wanted()) {
            if (mayGrant(catalog, session, wanted, now)) {
                granted.put(wanted.region(), wanted.epoch());
            } else {
                refused.add(wanted);
            }
        }
        var group = ledger.grant(granted, now);
        if (refused.isEmpty()) {
            session.setGranted(group, catalog.leaseLossVersion(session.node().peer()));
        }
        return List.copyOf(refused);
    }

    private boolean mayGrant(
            Catalog catalog, DatanodeSession session, RegionEpoch wanted, long now) {
        return catalog.region(wanted.region())
                .filter(region -> ledger.mayGrant(region, session.node(), wanted.epoch(), now))
                .isPresent();
    }
}
