package terrane.datanode.region;

import org.apache.arrow.memory.RootAllocator;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.Incarnation;
import terrane.core.LeaderHint;
import terrane.core.MemoryLimiter;
import terrane.core.Node;
import terrane.core.PeerId;
import terrane.core.ProcedureId;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.RowBatch;
import terrane.core.rows.RowBatchCodec;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.core.time.PlatformThreads;
import terrane.core.time.SystemClock;
import terrane.core.wal.IdempotencyKey;
import terrane.core.wal.IdempotencyWindow;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.datanode.AckMode;
import terrane.datanode.heartbeat.Granted;
import terrane.datanode.heartbeat.LeaseTable;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.UnreadableRecordTracker;
import terrane.datanode.wal.FakeWalReadMetrics;
import terrane.datanode.wal.MemoryWal;
import terrane.datanode.wal.WalClientPool;
import terrane.datanode.write.StalledWrites;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestStore;
import terrane.engine.manifest.ManifestWriteResult;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.region.RegionData;
import terrane.engine.storage.LocalObjectStore;
import terrane.wire.message.Instruction;
import terrane.wire.message.RegionRequest;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;

/// Two datanodes with replicas of one region and one log in memory. Every lease is granted as soon
/// as it is requested.
public final class TwoNodes implements AutoCloseable {
    public static final RegionId REGION = new RegionId(4_398_046_511_104L);
    public static final ProcedureId PROCEDURE = new ProcedureId(new UUID(3, 4));
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1, 2));
    private static final WalPartition PARTITION = new WalPartition("t", 0);
    public static final TableSchema SCHEMA =
            new TableSchema(
                    1,
                    List.of(
                            new Column(
                                    1,
                                    "ts",
                                    ColumnType.TIMESTAMP_MILLISECOND,
                                    Column.Semantic.TIMESTAMP,
                                    false),
                            new Column(2, "v", ColumnType.INT64, Column.Semantic.FIELD, true)),
                    MergeMode.LAST_ROW);

    public final Clock clock = new SystemClock();
    public final MemoryWal wal;

    /// Replicas that are created from now on have forgotten the keys first used below this offset.
    public WalOffset keyFloor = WalOffset.ZERO;

    /// Whether leaders name series by numbers. All rows of the table are of one series.
    public volatile boolean numbersSeries;

    public final LinkedBlockingQueue<Epoch> gaveUp = new LinkedBlockingQueue<>();
    public final RootAllocator allocator = new RootAllocator();
    private final ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor();
    public final LocalObjectStore store;

    private final AckMode ack;
    private final long readBackBytesMax;

    public TwoNodes(Path folder) throws InterruptedException {
        this(folder, AckMode.LEASE, 0);
    }

    TwoNodes(Path folder, AckMode ack, long readBackBytesMax) throws InterruptedException {
        this(folder, new MemoryWal(), ack, readBackBytesMax);
    }

    /// @param wal may have records of former leaders
    public TwoNodes(Path folder, MemoryWal wal) throws InterruptedException {
        this(folder, wal, AckMode.LEASE, 0);
    }

    private TwoNodes(Path folder, MemoryWal wal, AckMode ack, long readBackBytesMax)
            throws InterruptedException {
        this.wal = wal;
        this.ack = ack;
        this.readBackBytesMax = readBackBytesMax;
        store = new LocalObjectStore(folder, Randomness.system());
    }

    /// One datanode and its replica.
    public final class Side {
        public final Node node;
        public final LeaseTable leases = Granted.always(clock);
        public final MemoryLimiter holds = StalledWrites.nodeLimiter();
        final WalClientPool walClients =
                new WalClientPool(
                        wal, CLUSTER, clock, PlatformThreads.system(), new FakeWalReadMetrics());
        public final RegionReplica replica;

        Side(Node node, Manifest manifest) {
            this.node = node;
            long peer = node.peer().value();
            replica =
                    new RegionReplica(
                            new RegionReplica.Identity(
                                    CLUSTER, REGION, PARTITION, node, new Address("n" + peer, 1)),
                            PROCEDURE,
                            new RegionData(manifest),
                            manifests(),
                            new RegionReplica.Dependencies(
                                    clock,
                                    leases,
                                    ack,
                                    _ -> numbersSeries,
                                    () -> true,
                                    holds,
                                    new MemoryLimiter("the test", readBackBytesMax),
                                    new UnreadableRecordTracker(),
                                    (region, epoch, reason) -> gaveUp.add(epoch)));
        }

        public Side follows() {
            replica.follow(walClients.distributor(PARTITION));
            return this;
        }

        /// Requests the lease and prepares to lead under `epoch`.
        public Side prepares(long epoch) {
            leases.request(REGION, new Epoch(epoch));
            replica.prepare(new Epoch(epoch), walClients.producer(PARTITION));
            return this;
        }

        /// Becomes the leader as in a failover, by a fence of its own.
        public Side leads(long epoch) throws InterruptedException {
            prepares(epoch);
            fences(epoch);
            follows();
            awaitLead(epoch);
            return this;
        }

        public Instruction.Leading awaitLead(long epoch) throws InterruptedException {
            return (Instruction.Leading)
                    replica.awaitLead(new Epoch(epoch), Duration.ofSeconds(10));
        }

        public void fences(long epoch) {
            var header = new WalRecord.Header(REGION, new Epoch(epoch), 1);
            long version = replica.data().manifest().version();
            var fence = new WalRecord.Fence(header, node, version, Optional.empty());
            wal.append(WalRecordCodec.encode(CLUSTER, fence));
        }

        public LeaderHint hint(long epoch) {
            return replica.identity().hint(new Epoch(epoch));
        }

        public RegionRequest.Written write(long epoch, long key) throws InterruptedException {
            return write(epoch, key, Duration.ofSeconds(10));
        }

        RegionRequest.Written write(long epoch, long key, Duration atMost)
                throws InterruptedException {
            return replica.writer().write(request(epoch, key), atMost);
        }

        public Future<RegionRequest.Written> writeLater(long epoch, long key) {
            return meanwhile(() -> write(epoch, key));
        }

        public long rows(long epoch) throws InterruptedException {
            var view = replica.read(new Epoch(epoch));
            return view.memtables().stream().mapToLong(rows -> rows.rowCount()).sum();
        }

        private RegionRequest.Write request(long epoch, long key) {
            return TwoNodes.request(node, epoch, key);
        }
    }

    public Side side(long peer) {
        return new Side(node(peer), manifest());
    }

    /// A datanode that leads the region as after a failover: it claims the manifest, fences and
    /// replays the log.
    public Side claims(long peer, long epoch) throws InterruptedException {
        var node = node(peer);
        var claim = manifests().claim(new Epoch(epoch), node.incarnation(), this::manifest);
        return new Side(node, ((ManifestWriteResult.Created) claim).manifest()).leads(epoch);
    }

    private static Node node(long peer) {
        return new Node(new PeerId(peer), new Incarnation(peer, peer));
    }

    private ManifestStore manifests() {
        return new ManifestStore(
                store,
                CLUSTER,
                new RegionPaths(REGION),
                clock,
                Randomness.system(),
                Duration.ofSeconds(1));
    }

    /// How many records the log has.
    public long logSize() {
        return wal.end(PARTITION).value();
    }

    public <T> Future<T> meanwhile(Callable<T> task) {
        return clients.submit(task);
    }

    /// Writes one row with a key of its own.
    static RegionRequest.Write request(Node leader, long epoch, long key) {
        return new RegionRequest.Write(
                REGION,
                new Epoch(epoch),
                leader.incarnation(),
                Optional.of(new IdempotencyKey(new Incarnation(9, 9), key, 0)),
                Optional.of(WalOffset.ZERO),
                1,
                batch(key));
    }

    /// How long the batch of each request is.
    public static int batchBytes() {
        return batch(0).length;
    }

    private static byte[] batch(long value) {
        var ts =
                new ColumnValues.Longs(
                        1, ColumnType.TIMESTAMP_MILLISECOND, Optional.empty(), new long[] {value});
        var v = new ColumnValues.Longs(2, ColumnType.INT64, Optional.empty(), new long[] {value});
        return RowBatchCodec.encode(new RowBatch(1, 1, List.of(ts, v)), SCHEMA);
    }

    private Manifest manifest() {
        return new Manifest(
                CLUSTER,
                REGION,
                1,
                new Manifest.Writer(new Epoch(1), new Incarnation(1, 1), 1),
                PARTITION,
                "topic-1",
                SCHEMA,
                WalOffset.ZERO,
                Epoch.NONE,
                List.of(),
                new IdempotencyWindow.Image(keyFloor, List.of()),
                List.of(),
                List.of());
    }

    @Override
    public void close() {
        clients.shutdownNow();
    }
}
