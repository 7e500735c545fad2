package terrane.cli.bench;

import terrane.core.Address;
import terrane.core.Node;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.WalOffset;
import terrane.core.lease.LeaseTerms;
import terrane.core.time.Clock;
import terrane.core.time.ShiftedClock;
import terrane.core.time.Threads;
import terrane.datanode.heartbeat.DatanodeHeartbeat;
import terrane.datanode.heartbeat.LeaseTable;
import terrane.datanode.heartbeat.MetasrvSession;
import terrane.wire.Reply;
import terrane.wire.Transport;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.message.DatanodeRequest.FlushedRegion;
import terrane.wire.message.DatanodeRequest.RegionWork;
import terrane.wire.message.Instruction;
import terrane.wire.rpc.RequestHandler;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The part of a datanode that the metasrv notices: it registers, sends the heartbeats of a
/// datanode that leads regions, and keeps their leases. It has no regions.
final class SimulatedDatanode implements AutoCloseable, DatanodeHeartbeat.NodeReport {
    /// As in a datanode.
    private static final Duration MEASURE_INTERVAL = Duration.ofSeconds(10);

    /// An average region of a large cluster is flushed this often.
    private static final Duration FLUSH_INTERVAL = Duration.ofMinutes(10);

    private static final int PROCESSORS = 16;
    private static final long ROWS = 10_000;
    private static final long BYTES = 1 << 20;

    private final Node node;
    private final List<RegionId> regions;
    private final TableId neverFlushed;
    private final Clock clock;
    private final LeaseTable leases;
    private final MetasrvSession session;
    private final DatanodeHeartbeat heartbeat;
    private final List<FlushedRegion> flushed = new ArrayList<>();
    private long nextMeasureNanos;
    private long nextFlushNanos;
    private int nextFlushed;

    /// @param neverFlushed a table whose regions use all log partitions. These partitions do not
    ///   exist, so the metasrv must not prune them
    /// @param http where the metasrv reads `/metrics`
    SimulatedDatanode(
            Node node,
            List<RegionId> regions,
            TableId neverFlushed,
            Address http,
            Transport transport,
            List<Address> metasrvs,
            LeaseTerms terms,
            Clock host) {
        this.node = node;
        this.regions = List.copyOf(regions);
        this.neverFlushed = neverFlushed;
        // A prime, so that the heartbeats of all spread over their interval.
        this.clock = new ShiftedClock(host, Duration.ofMillis(193 * node.peer().value()));
        leases = new LeaseTable(clock);
        regions.forEach(region -> leases.request(region, LargeCatalog.EPOCH));
        regions.forEach(region -> flushed.add(flushed(region, WalOffset.ZERO)));
        var rpc = LargeCatalog.rpc((int) node.peer().value());
        session =
                new MetasrvSession(
                        transport,
                        metasrvs,
                        new MetasrvSession.Identity(node, rpc, http, "bench"),
                        (request, _) -> {
                            if (request instanceof Instruction.SendHeartbeat) {
                                leases.nudge();
                                return new Reply.Ack();
                            }
                            throw RequestHandler.unsupported(request);
                        },
                        _ -> Optional.empty(),
                        clock);
        heartbeat = new DatanodeHeartbeat(session, leases, this, clock, terms);
        nextMeasureNanos = clock.nanos();
        nextFlushNanos = clock.nanos();
    }

    private static FlushedRegion flushed(RegionId region, WalOffset upTo) {
        return new FlushedRegion(region, upTo, BYTES, ROWS, List.of());
    }

    void start() {
        heartbeat.start(Threads::virtual);
    }

    int regionCount() {
        return regions.size();
    }

    /// The time left on the lease of one region; zero if there is none.
    Duration leaseLeft(int region) {
        return leases.remaining(regions.get(region), LargeCatalog.EPOCH);
    }

    @Override
    public List<FlushedRegion> regions() {
        var interval = FLUSH_INTERVAL.dividedBy(regions.size());
        while (clock.passed(nextFlushNanos)) {
            nextFlushNanos += interval.toNanos();
            nextFlushed = (nextFlushed + 1) % regions.size();
            var before = flushed.get(nextFlushed);
            if (!before.region().table().equals(neverFlushed)) {
                flushed.set(
                        nextFlushed,
                        flushed(before.region(), new WalOffset(before.flushed().value() + ROWS)));
            }
        }
        return List.copyOf(flushed);
    }

    @Override
    public List<DatanodeRequest.UnreadableRecord> unreadable() {
        return List.of();
    }

    @Override
    public DatanodeRequest.Load load() {
        return new DatanodeRequest.Load(regions.size(), regions.size() * BYTES, measured());
    }

    private Optional<DatanodeRequest.Measurement> measured() {
        if (!clock.passed(nextMeasureNanos)) {
            return Optional.empty();
        }
        nextMeasureNanos = clock.nanosAfter(MEASURE_INTERVAL);
        var usage = new DatanodeRequest.CpuUsage(node.peer().value(), PROCESSORS, MEASURE_INTERVAL);
        var work =
                regions.stream()
                        .map(region ->
                                new RegionWork(region, ROWS, ROWS, BYTES, ROWS, BYTES, 10, 0))
                        .toList();
        return Optional.of(
                new DatanodeRequest.Measurement(MEASURE_INTERVAL, usage, BYTES << 10, work));
    }

    @Override
    public void close() {
        heartbeat.close();
        session.close();
    }
}
