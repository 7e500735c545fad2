package terrane.metasrv.heartbeat;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.lease.LeaseLedger;
import terrane.core.time.Clock;
import terrane.metasrv.heartbeat.HeartbeatQueue.Waiting;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.Reply;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.message.DatanodeRequest.Heartbeat;
import terrane.wire.message.DatanodeRequest.HeartbeatReply;
import terrane.wire.message.DatanodeRequest.RegionEpoch;
import terrane.wire.rpc.RequestQueue.Replier;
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
    private final HeartbeatQueue heartbeats;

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
        this.heartbeats = new HeartbeatQueue(clock);
    }

    public Reply answer(DatanodeRequest<?> request, RpcPeer from) throws InterruptedException {
        return switch (request) {
            case DatanodeRequest.Register r -> registry.register(r, from);
            case DatanodeRequest.ProveStorage r -> registry.checkStorage(r);
            // It came before or after this leadership; all others come by `offer`.
            case DatanodeRequest.Heartbeat r -> throw DatanodeRegistry.notRegistered(r.node());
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

    /// Takes a heartbeat that has arrived during this leadership. Never blocks.
    ///
    /// @return false if the leadership has ended
    public boolean offer(Heartbeat heartbeat, Replier replier) {
        return heartbeats.offer(heartbeat, replier);
    }

    /// Answers heartbeats until the thread is interrupted.
    public void run() throws InterruptedException {
        while (true) {
            answerHeartbeats(heartbeats.take());
        }
    }

    /// Refuses the heartbeats that wait, and takes no more.
    public void close() {
        heartbeats.close().forEach(waiting -> refuse(waiting, leadershipEnded()));
    }

    /// The order matters. The epochs that a datanode has given up are in the ledger before any
    /// lease is granted. The quorum round begins after the heartbeats have arrived. The granted
    /// leases are in the ledger before the reply is sent.
    void answerHeartbeats(List<Waiting> all) throws InterruptedException {
        var accepted = new ArrayList<Accepted>(all.size());
        for (var waiting : all) {
            try {
                accepted.add(new Accepted(waiting, accept(waiting.heartbeat())));
            } catch (RuntimeException e) {
                refuse(waiting, e);
            }
        }
        if (accepted.isEmpty()) {
            return;
        }
        try {
            store.quorumRound();
        } catch (RuntimeException e) {
            accepted.forEach(each -> refuse(each.waiting(), e));
            return;
        } catch (InterruptedException e) {
            accepted.forEach(each -> refuse(each.waiting(), leadershipEnded()));
            throw e;
        }
        for (var each : accepted) {
            each.waiting().replier().reply(() -> reply(each.session(), each.waiting().heartbeat()));
        }
    }

    private record Accepted(Waiting waiting, DatanodeSession session) {}

    private static void refuse(Waiting waiting, RuntimeException error) {
        waiting.replier()
                .reply(() -> {
                    throw error;
                });
    }

    private static TerraneException leadershipEnded() {
        return new TerraneException.NotLeader(
                ErrorCode.NO_METASRV_LEADER, "this metasrv no longer leads", null, null);
    }

    private DatanodeSession accept(Heartbeat heartbeat) {
        var session = registry.session(heartbeat.node());
        heartbeat.finals().forEach(lease -> ledger.markFinal(lease.region(), lease.epoch()));
        regionStats.addFlushed(heartbeat.flushed());
        heartbeat
                .load()
                .measured()
                .ifPresent(measured -> regionStats.addMeasurement(heartbeat.node(), measured));
        regionStats.setUnreadable(heartbeat.node(), heartbeat.unreadable());
        // A late registration on an abandoned connection may have replaced the live one. With its
        // leases the datanode would never register again, and no instruction would reach it.
        if (!session.connection().isOpen()) {
            throw DatanodeRegistry.notRegistered(heartbeat.node());
        }
        return session;
    }

    /// Grants leases under the store's lock: a procedure that commits another leader for one of
    /// these regions afterwards finds the leases in the ledger.
    private HeartbeatReply reply(DatanodeSession session, Heartbeat heartbeat) {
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
