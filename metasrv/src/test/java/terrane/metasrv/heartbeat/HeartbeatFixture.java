package terrane.metasrv.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Incarnation;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TableId;
import terrane.core.TerraneException;
import terrane.core.WalPartition;
import terrane.core.catalog.Change;
import terrane.core.catalog.ChangeResult;
import terrane.core.lease.LeaseLedger;
import terrane.core.lease.LeaseTerms;
import terrane.core.migration.MigrationMetrics;
import terrane.core.migration.MigrationState;
import terrane.core.partition.PartitionRule;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableName;
import terrane.core.table.TableSchema;
import terrane.metasrv.raft.LoneCatalogStore;
import terrane.wire.Reply;
import terrane.wire.Transport;
import terrane.wire.message.DatanodeRequest;
import terrane.wire.message.DatanodeRequest.RegionEpoch;
import terrane.wire.rpc.RequestHandler;
import terrane.wire.rpc.RequestQueue;
import terrane.wire.rpc.RpcPeer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;

/// The heartbeat package of one metasrv leader, with two datanodes and a table of one region, which
/// Alice leads under epoch 1.
final class HeartbeatFixture implements DatanodeListener {
    static final LeaseTerms TERMS = new LeaseTerms(Duration.ofSeconds(3));
    static final Node ALICE = node(0, 1);
    static final Node BOB = node(1, 2);
    static final RegionId REGION = TableId.FIRST.region(0);
    static final Epoch ONE = new Epoch(1);
    private static final ProcedureId FIRST = new ProcedureId(new UUID(0, 1));

    final ManualClock clock = new ManualClock();
    final LoneCatalogStore store = new LoneCatalogStore(clock);
    final List<String> events = new ArrayList<>();
    final LeaseLedger ledger = new LeaseLedger(TERMS, Duration.ZERO, clock.nanos());
    final RegionStats regionStats = new RegionStats(store, clock);
    final DatanodeRegistry registry =
            new DatanodeRegistry(
                    store, ledger, new SharedStorageCheck(new NoProbe(), () -> 5), clock);
    final DatanodeService service =
            new DatanodeService(store, ledger, registry, regionStats, new NoDrains(), this, clock);

    HeartbeatFixture() throws InterruptedException {
        registry.setListener(this);
        clock.pass(Duration.ofSeconds(1));
        commit(new Change.Initialize(new ClusterId(new UUID(1, 2))));
        commit(new Change.ConfigureWal(List.of(new WalPartition("wal", 0))));
        for (var node : List.of(ALICE, BOB)) {
            register(node);
            commit(new Change.StorageProven(node));
        }
        store.commit(
                new Change.CreateTable(
                        TableName.of("cpu"),
                        schema(),
                        PartitionRule.SINGLE,
                        new TreeMap<>(),
                        List.of(new Change.Placement(FIRST, ALICE)),
                        clock.now()));
        save(FIRST, 1, new MigrationState.Completed());
    }

    static Node node(long peer, long incarnation) {
        return new Node(new PeerId(peer), new Incarnation(incarnation, incarnation));
    }

    private static TableSchema schema() {
        var type = ColumnType.TIMESTAMP_MILLISECOND;
        var time = new Column(1, "ts", type, Column.Semantic.TIMESTAMP, false);
        return new TableSchema(1, List.of(time), MergeMode.LAST_ROW);
    }

    void save(ProcedureId id, long expected, MigrationState state) {
        commit(
                new Change.SaveMigration(
                        id, expected, state, MigrationMetrics.NOTHING, clock.now()));
    }

    void commit(Change change) {
        var changeResult = store.commit(change);
        if (!(changeResult instanceof ChangeResult.Done)) {
            throw new AssertionError(change + ": " + changeResult);
        }
    }

    DatanodeRequest.Registered register(Node node) throws InterruptedException {
        var address = new Address("127.0.0.1", 4101);
        return registry.register(
                new DatanodeRequest.Register(node, address, address, "test"),
                RpcPeer.start(new SilentChannel(), RequestHandler.none(), clock));
    }

    /// Sends a heartbeat with all wanted leases.
    DatanodeRequest.HeartbeatReply beat(Node node, long number, RegionEpoch... wanted)
            throws InterruptedException {
        return beat(node, number, 0, number, List.of(wanted), List.of());
    }

    DatanodeRequest.HeartbeatReply beat(
            Node node,
            long number,
            long base,
            long version,
            List<RegionEpoch> added,
            List<RegionEpoch> finals)
            throws InterruptedException {
        var reply = new PendingReply();
        var heartbeat = heartbeat(node, number, base, version, added, finals);
        service.answerHeartbeats(List.of(new HeartbeatQueue.Waiting(heartbeat, reply)));
        return reply.get();
    }

    static DatanodeRequest.Heartbeat heartbeat(
            Node node,
            long number,
            long base,
            long version,
            List<RegionEpoch> added,
            List<RegionEpoch> finals) {
        return new DatanodeRequest.Heartbeat(
                node,
                number,
                base,
                version,
                added,
                List.of(),
                finals,
                List.of(),
                List.of(),
                new DatanodeRequest.Load(0, 0, Optional.empty()));
    }

    /// What a datanode gets for one heartbeat.
    static final class PendingReply implements RequestQueue.Replier {
        private final CompletableFuture<Reply> outcome = new CompletableFuture<>();

        @Override
        public void reply(Supplier<Reply> work) {
            assertThat(outcome).as("answered before").isNotDone();
            try {
                outcome.complete(work.get());
            } catch (TerraneException e) {
                outcome.completeExceptionally(e);
            }
        }

        /// @throws TerraneException that was sent instead of a reply
        DatanodeRequest.HeartbeatReply get() {
            if (outcome.isCompletedExceptionally()) {
                throw (TerraneException) outcome.exceptionNow();
            }
            return (DatanodeRequest.HeartbeatReply) outcome.resultNow();
        }
    }

    static RegionEpoch lease(long epoch) {
        return new RegionEpoch(REGION, new Epoch(epoch));
    }

    @Override
    public void registered(Node node) {
        events.add("registered " + node);
    }

    @Override
    public void heartbeat(Node node, long nanos) {}

    @Override
    public void disconnected(Node node) {
        events.add("disconnected " + node);
    }

    @Override
    public void left(Node node) {
        events.add("left " + node);
    }

    @Override
    public void gaveUp(Node node, RegionId region, Epoch epoch, String reason) {
        events.add("gave up " + node + " " + epoch);
    }

    /// A connection that stays open and carries nothing.
    private static final class SilentChannel implements Transport.Channel {
        private final CountDownLatch closed = new CountDownLatch(1);

        @Override
        public void send(byte[] message) {}

        @Override
        public boolean send(byte[] message, Duration atMost) {
            return true;
        }

        @Override
        public byte[] receive() throws InterruptedException {
            closed.await();
            throw TerraneException.unavailable(ErrorCode.UNREACHABLE, "closed");
        }

        @Override
        public String peer() {
            return "datanode";
        }

        @Override
        public void close() {
            closed.countDown();
        }
    }

    private record NoProbe() implements StorageProbe {
        @Override
        public String write(String nonce) {
            return nonce;
        }
    }

    private record NoDrains() implements DrainService {
        @Override
        public DatanodeRequest.DrainReply leave(Node node) {
            return new DatanodeRequest.DrainReply(false, 0);
        }

        @Override
        public int returning(Node node) {
            return 0;
        }
    }
}
