package terrane.datanode.replica;

import terrane.core.Address;
import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.MemoryLimiter;
import terrane.core.Node;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.table.Retention;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.datanode.AckMode;
import terrane.datanode.heartbeat.LeaseTable;
import terrane.datanode.read.RecentQueries;
import terrane.datanode.wal.PartitionProducer;
import terrane.datanode.wal.WalEntryDistributor;
import terrane.datanode.write.PendingAppend;
import terrane.datanode.write.ReplicaWriter;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestStore;
import terrane.engine.manifest.ManifestWriteResult;
import terrane.engine.region.ParentMemory;
import terrane.engine.region.RegionData;
import terrane.wire.message.Instruction;
import terrane.wire.message.RegionRequest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/// One replica of one region on this datanode: what the rest of the datanode calls. Its parts:
///
/// - [RegionStateMachine] decides whether the replica follows, leads, hands over or has stopped.
/// - [ReplicaWriter] appends and acknowledges writes while the replica leads.
/// - [RegionWorker] is the thread that applies the records of the log.
/// - [RegionData] holds the files and the memtables.
public final class RegionReplica {
    /// While storage does not say whether it has created a manifest version.
    private static final Duration MANIFEST_RETRY_DELAY = Duration.ofMillis(200);

    private final Identity identity;
    private final RegionData data;
    private final ManifestStore manifests;
    private final ManifestLock manifestLock;
    private final Dependencies dependencies;
    private final Clock clock;
    private final RegionWorker worker;
    private final RegionStateMachine state;
    private final ReplicaWriter writer;
    private final RecentQueries recentQueries = new RecentQueries();

    /// The procedure that opened this replica or that it was assigned to since.
    private volatile ProcedureId procedure;

    /// Which region this is a replica of, and which datanode has it.
    ///
    /// @param address where frontends reach this datanode
    public record Identity(
            ClusterId cluster, RegionId region, WalPartition wal, Node node, Address address) {

        /// What other processes are told while this replica leads under `epoch`.
        public LeaderHint hint(Epoch epoch) {
            return new LeaderHint(region, epoch, node, address);
        }
    }

    /// Settings and services that all replicas on a datanode share.
    ///
    /// @param ack when the leader may acknowledge a write that is in the log
    /// @param stalledWrites limits the writes that wait for a replica to become the leader
    /// @param readBacks limits the writes that wait to be read back, with [AckMode#READBACK]
    /// @param isNumbered whether the records of a table may name series by numbers now; does not
    ///   block
    /// @param compressesLabels whether such records may compress their definitions; does not block
    public record Dependencies(
            Clock clock,
            LeaseTable leases,
            AckMode ack,
            Predicate<TableSchema> isNumbered,
            BooleanSupplier compressesLabels,
            MemoryLimiter stalledWrites,
            MemoryLimiter readBacks,
            UnreadableRecordTracker unreadableRecords,
            GiveUpListener giveUps) {
        public boolean readsBack() {
            return ack == AckMode.READBACK;
        }
    }

    public interface GiveUpListener {
        /// A leader has stopped because it cannot continue.
        void onGiveUp(RegionId region, Epoch epoch, String reason);
    }

    /// @param procedure opens this replica
    public RegionReplica(
            Identity identity,
            ProcedureId procedure,
            RegionData data,
            ManifestStore manifests,
            Dependencies dependencies) {
        this.identity = identity;
        this.procedure = procedure;
        this.data = data;
        this.manifests = manifests;
        this.dependencies = dependencies;
        this.clock = dependencies.clock();
        this.manifestLock = new ManifestLock(clock, () -> role() instanceof RegionRole.Leading);
        this.worker = new RegionWorker(this, identity, data, dependencies);
        this.state = new RegionStateMachine(identity, data, worker, dependencies);
        this.writer = state.writer();
    }

    public Identity identity() {
        return identity;
    }

    public RegionId region() {
        return identity.region();
    }

    public RegionData data() {
        return data;
    }

    /// Only the holder of [#manifestLock] may create versions.
    public ManifestStore manifests() {
        return manifests;
    }

    public ManifestLock manifestLock() {
        return manifestLock;
    }

    /// Creates the next manifest version. Returns only when the outcome is known, or this replica
    /// no longer leads, because the manifest lock must not be released before.
    ///
    /// @param next based on the latest version, while the caller holds [#manifestLock]
    /// @return empty if this replica no longer leads
    public Optional<Manifest> create(Manifest next) throws InterruptedException {
        while (role() instanceof RegionRole.Leading) {
            switch (manifests.create(next)) {
                case ManifestWriteResult.Created created -> {
                    return Optional.of(created.manifest());
                }
                case ManifestWriteResult.Superseded superseded ->
                        stop("the manifest names a later leader: " + superseded.latest().writer());
                // No leader of a lower epoch can create a version after this leader's claim or
                // handover, and this leader creates one at a time.
                case ManifestWriteResult.Lost lost ->
                        stop("the manifest has an impossible version: " + lost.winner().writer());
                case ManifestWriteResult.Unknown _ -> clock.sleep(MANIFEST_RETRY_DELAY);
            }
        }
        return Optional.empty();
    }

    public RegionTraffic traffic() {
        return writer.traffic();
    }

    public RegionStateMachine state() {
        return state;
    }

    public RegionRole role() {
        return state.role();
    }

    public ReplicaWriter writer() {
        return writer;
    }

    public RegionRequest.Described describe() {
        try (var _ = state.lock()) {
            return new RegionRequest.Described(
                    data.inForce(),
                    state.role() instanceof RegionRole.Leading,
                    data.applied(),
                    state.hint());
        }
    }

    // ------------------------------------------------------------ following

    /// Starts to apply the log from where the manifest ends.
    public void follow(WalEntryDistributor log) {
        worker.start();
        state.subscribe(log, worker);
    }

    public ProcedureId procedure() {
        return procedure;
    }

    /// Assigns a following replica to another procedure.
    ///
    /// @return false if the replica does not follow any more
    public boolean assignTo(ProcedureId next) {
        try (var _ = state.lock()) {
            if (state.role() instanceof RegionRole.Following) {
                procedure = next;
                return true;
            }
            return false;
        }
    }

    /// Waits until everything below `offset` is applied.
    ///
    /// @return how far this replica is, also if that is not far enough
    public Instruction.Progress awaitApplied(WalOffset offset, Duration timeout)
            throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        try (var _ = state.lock()) {
            while (data.applied().isBelow(offset)
                    && !(state.role() instanceof RegionRole.Stopped)
                    && !clock.passed(deadline)) {
                state.await(deadline);
            }
            if (state.role() instanceof RegionRole.Stopped stopped) {
                throw TerraneException.rejected(
                        ErrorCode.PEER_UNFIT,
                        "the replica has stopped: region=%s reason=%s",
                        region(),
                        stopped.reason());
            }
            return progress();
        }
    }

    /// What a follower has at this moment. It may lack acknowledged rows, so no client must see it.
    ///
    /// @return empty if this replica does not follow any more
    public Optional<RegionData.View> followerView() {
        try (var _ = state.lock()) {
            return state.role() instanceof RegionRole.Following
                    ? Optional.of(data.view())
                    : Optional.empty();
        }
    }

    /// How far this replica has applied the log.
    Instruction.Progress progress() {
        try (var _ = state.lock()) {
            return new Instruction.Progress(
                    data.applied(),
                    worker.logEnd(),
                    data.manifest().version(),
                    worker.appliedPerSecond());
        }
    }

    // ------------------------------------------------------------ becoming the leader

    /// Prepares a following replica to lead: it becomes the leader when it reads the fence of
    /// `epoch` and holds the lease. Writes for that epoch wait until then.
    public void prepare(Epoch epoch, PartitionProducer producer) {
        data.manifestDigest(); // takes long, and is kept: the handover must not wait for it later
        state.prepare(epoch, producer);
    }

    /// Waits until this replica leads under `epoch`.
    ///
    /// @return how far it is, if it does not lead in time
    /// @throws TerraneException.Unavailable if it will not lead under that epoch
    public Instruction.ClaimReply awaitLead(Epoch epoch, Duration timeout)
            throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        try (var _ = state.lock()) {
            while (true) {
                if (state.role() instanceof RegionRole.Leading leading
                        && leading.epoch().equals(epoch)) {
                    return leading.report();
                }
                if (!state.isPreparing(epoch)) {
                    return state.whyNotLeading(epoch);
                }
                if (clock.passed(deadline)) {
                    return new Instruction.Replaying(epoch, data.applied(), worker.logEnd());
                }
                state.await(deadline);
            }
        }
    }

    /// Whether this replica leads under `epoch` or prepares to.
    public boolean isForEpoch(Epoch epoch) {
        return switch (state.role()) {
            case RegionRole.Leading leading -> leading.epoch().equals(epoch);
            case RegionRole.Preparing preparing -> preparing.epoch().equals(epoch);
            case RegionRole.Following _,
                    RegionRole.HandingOver _,
                    RegionRole.HandedOver _,
                    RegionRole.Stopped _ ->
                    false;
        };
    }

    // ------------------------------------------------------------ leading

    /// What a scan reads. The lease is checked after the snapshot was taken, so the snapshot has
    /// every write that was acknowledged before.
    ///
    /// @throws TerraneException.NotLeader unless this replica leads under `epoch`
    public RegionData.View read(Epoch epoch) throws InterruptedException {
        RegionData.View view;
        try (var _ = state.lock()) {
            state.awaitLeader(epoch);
            view = data.view();
        }
        try (var _ = state.lock()) {
            state.checkServing(epoch);
            state.checkLease(epoch);
            return view;
        }
    }

    /// How far a [#read] would see now, for a read from a follower.
    ///
    /// @throws TerraneException.NotLeader as [#read]
    public RegionRequest.ReadPosition readPosition(Epoch epoch) throws InterruptedException {
        try (var _ = state.lock()) {
            state.awaitLeader(epoch);
            var now = data.position();
            state.checkLease(epoch);
            return new RegionRequest.ReadPosition(
                    region(), now.applied(), now.manifestVersion(), now.schemaVersion());
        }
    }

    public void recordQuery(RegionRequest.DirectQuery query, TableSchema schema) {
        recentQueries.add(query, schema.version(), clock.nanos());
    }

    /// See [RecentQueries#list].
    public List<byte[]> recentQueries() {
        return recentQueries.list(data.schema().version(), clock.nanos());
    }

    /// Which rows have expired now, by this datanode's clock.
    public Retention retention(TableSchema schema) {
        return Retention.of(schema, clock.now());
    }

    /// Appends a new schema of the table and blocks until it is applied. Does nothing if the region
    /// has that version already.
    public void alter(Epoch epoch, TableSchema schema, Duration timeout)
            throws InterruptedException {
        PendingAppend append;
        try (var _ = state.lock()) {
            state.checkLeader(epoch);
            if (data.schema().version() >= schema.version()) {
                writer.checkCanAcknowledgeApplied(epoch);
                return;
            }
            append = writer.appendSchema(schema);
        }
        append.await(clock, timeout);
    }

    /// The offsets and the append latency of the leader.
    ///
    /// @throws TerraneException.NotLeader unless this replica leads under `epoch`
    public Instruction.Position position(Epoch epoch) {
        try (var _ = state.lock()) {
            state.checkLeader(epoch);
            var manifest = data.manifest();
            return new Instruction.Position(
                    data.applied(), manifest.flushed(), manifest.version(), writer.medianLatency());
        }
    }

    /// Whether nothing is in flight and this datanode holds the lease. Then everything of this
    /// region below an offset that was the log's end before this call is applied.
    ///
    /// @throws TerraneException.NotLeader unless this replica leads under `epoch`
    public boolean isQuiet(Epoch epoch) {
        try (var _ = state.lock()) {
            state.checkLeader(epoch);
            return writer.isIdle() && dependencies.leases().isHeld(region(), epoch);
        }
    }

    public boolean holdsLease(Epoch epoch) {
        return dependencies.leases().isHeld(region(), epoch);
    }

    /// See [ReplicaWriter#beginFlush]. The caller holds the [#manifestLock].
    public Optional<RegionData.Flushing> beginFlush() throws InterruptedException {
        try (var _ = state.lock()) {
            return writer.beginFlush();
        }
    }

    /// A flush has written these rows to a file.
    public void recordFlush(RegionData.Flushing flushing) {
        try (var _ = state.lock()) {
            writer.subtractFlushed(flushing.sum());
        }
    }

    // ------------------------------------------------------------ giving the region away

    /// Makes `successor` the leader: stops reads and writes, and appends the successor's fence
    /// behind the writes in flight. Blocks until Kafka has acknowledged the fence.
    ///
    /// @throws TerraneException.Unavailable if nothing was sent; this replica leads as before
    public Instruction.HandedOver handOver(Epoch epoch, LeaderHint successor, Duration timeout)
            throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        try (var _ = state.lock()) {
            state.beginHandover(epoch, successor);
            while (state.role() instanceof RegionRole.HandingOver handing
                    && handing.epoch().equals(epoch)) {
                if (clock.passed(deadline)) {
                    throw TerraneException.uncertain(
                            ErrorCode.TIMED_OUT,
                            "the log did not acknowledge the fence in time: region=%s epoch=%s",
                            region(),
                            successor.epoch());
                }
                state.await(deadline);
            }
            if (state.role() instanceof RegionRole.HandedOver handed
                    && handed.successor().epoch().equals(successor.epoch())) {
                return handed.report();
            }
            throw state.notLeader(epoch);
        }
    }

    /// Ends a parent of a repartition: it admits no write and serves no read any more.
    ///
    /// @throws TerraneException.NotLeader unless this replica leads under `epoch`
    public void end(Epoch epoch) {
        try (var _ = state.lock()) {
            state.checkLeader(epoch);
            state.end();
        }
    }

    /// Blocks until an ended parent has applied all that it has sent to the log. Then its memory is
    /// the region's final content: the lease proves that no record lies behind the fence of a
    /// successor.
    ///
    /// @throws TerraneException if that is not certain in time
    public ParentMemory.Parent awaitFinal(Epoch epoch, Duration timeout)
            throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        try (var _ = state.lock()) {
            while (!writer.isIdle()) {
                if (clock.passed(deadline)) {
                    throw TerraneException.unavailable(
                            ErrorCode.NOT_READY,
                            "the log has not acknowledged earlier writes yet; check Kafka:"
                                    + " region=%s",
                            region());
                }
                state.await(deadline);
            }
            state.checkLeader(epoch);
            state.checkLease(epoch);
            return data.asParent();
        }
    }

    /// Whether an instruction of `procedure` to close replicas older than `epoch` concerns this
    /// one.
    public boolean canClose(ProcedureId procedure, Epoch epoch) {
        return switch (state.role()) {
            case RegionRole.Leading leading -> epoch.isAbove(leading.epoch());
            case RegionRole.HandingOver handing -> epoch.isAbove(handing.epoch().next());
            case RegionRole.Preparing preparing -> epoch.isAbove(preparing.epoch());
            case RegionRole.Following _ -> this.procedure.equals(procedure);
            case RegionRole.HandedOver _, RegionRole.Stopped _ -> true;
        };
    }

    /// See [RegionStateMachine#stop].
    public void stop(String reason) {
        state.stop(reason);
    }

    /// Stops the replica. Its worker then frees the memory.
    public void close() {
        state.stop("closed");
        worker.tell(new RegionWorker.Event.Closed());
    }
}
