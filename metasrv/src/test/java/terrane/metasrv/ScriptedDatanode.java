package terrane.metasrv;

import terrane.core.Address;
import terrane.core.Epoch;
import terrane.core.FormatLevel;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.core.wal.UnflushedSum;
import terrane.wire.Reply;
import terrane.wire.Request;
import terrane.wire.Transport;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.message.DatanodeRequest.RegionEpoch;
import terrane.wire.message.Instruction;
import terrane.wire.rpc.RequestHandler;
import terrane.wire.rpc.RpcPeer;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Connects to a metasrv as a datanode does. When it is told to lead a region, it replies that it
/// leads as soon as it holds the lease.
final class ScriptedDatanode implements RequestHandler, AutoCloseable {
    static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(100);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    private final Node node;
    private final Clock clock;
    private final RpcPeer peer;
    private final Map<RegionId, Epoch> wanted = new ConcurrentHashMap<>();
    private final Map<RegionId, Epoch> held = new ConcurrentHashMap<>();
    private final Map<RegionId, Epoch> altered = new ConcurrentHashMap<>();
    private volatile Optional<Thread> heartbeatThread = Optional.empty();
    private long number;

    ScriptedDatanode(
            long peerId, long incarnation, Transport transport, Address metasrv, Clock clock)
            throws InterruptedException {
        this.node = new Node(new PeerId(peerId), new Incarnation(incarnation, incarnation));
        this.clock = clock;
        this.peer = RpcPeer.start(transport.dial(metasrv, CALL_TIMEOUT), this, clock);
    }

    Node node() {
        return node;
    }

    DatanodeRequest.Registered register() throws InterruptedException {
        var address = new Address("127.0.0.1", 4000 + (int) node.peer().value());
        return peer.call(
                new DatanodeRequest.Register(node, address, address, FormatLevel.PROGRAM_VERSION),
                CALL_TIMEOUT);
    }

    void prove(String nonce) throws InterruptedException {
        peer.call(new DatanodeRequest.ProveStorage(node, nonce), CALL_TIMEOUT);
    }

    /// Sends heartbeats until the metasrv refuses one or the connection is closed.
    void startHeartbeats() {
        heartbeatThread = Optional.of(Threads.virtual("heartbeats", this::sendHeartbeats));
    }

    private void sendHeartbeats() {
        try {
            while (peer.isOpen()) {
                beat();
                clock.sleep(HEARTBEAT_INTERVAL);
            }
        } catch (TerraneException e) {
            held.clear();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Sends one heartbeat with all wanted leases.
    synchronized DatanodeRequest.HeartbeatReply beat() throws InterruptedException {
        var set =
                wanted.entrySet().stream()
                        .map(entry -> new RegionEpoch(entry.getKey(), entry.getValue()))
                        .toList();
        var answer =
                peer.call(
                        new DatanodeRequest.Heartbeat(
                                node,
                                ++number,
                                0,
                                number,
                                set,
                                List.of(),
                                List.of(),
                                List.of(),
                                List.of(),
                                new DatanodeRequest.Load(0, 0, Optional.empty())),
                        CALL_TIMEOUT);
        for (var lease : set) {
            if (answer.refused().contains(lease)) {
                held.remove(lease.region(), lease.epoch());
            } else {
                held.put(lease.region(), lease.epoch());
            }
        }
        return answer;
    }

    /// Requests the lease in its next heartbeats.
    void requestLease(RegionId region, Epoch epoch) {
        wanted.put(region, epoch);
    }

    Map<RegionId, Epoch> held() {
        return Map.copyOf(held);
    }

    @Override
    public Reply handle(Request<?> request, RpcPeer from) throws InterruptedException {
        return switch (request) {
            case Instruction.SendHeartbeat _ -> new Reply.Ack();
            case Instruction.Claim claim -> lead(claim);
            case Instruction.Alter alter -> {
                altered.put(alter.region(), alter.epoch());
                yield new Reply.Ack();
            }
            case Instruction.Drop drop -> {
                wanted.remove(drop.region());
                yield new Reply.Ack();
            }
            case Instruction.Thaw _, Instruction.Close _ -> new Reply.Ack();
            default -> throw RequestHandler.unsupported(request);
        };
    }

    private Reply lead(Instruction.Claim claim) throws InterruptedException {
        wanted.put(claim.region(), claim.epoch());
        while (!claim.epoch().equals(held.get(claim.region()))) {
            clock.sleep(Duration.ofMillis(5));
        }
        return new Instruction.Leading(
                node,
                claim.epoch(),
                WalOffset.ZERO,
                1,
                "digest",
                UnflushedSum.NOTHING,
                Optional.empty(),
                0);
    }

    /// The regions whose schema the metasrv has changed.
    Map<RegionId, Epoch> altered() {
        return Map.copyOf(altered);
    }

    @Override
    public void close() {
        heartbeatThread.ifPresent(Thread::interrupt);
        peer.close();
    }
}
