package terrane.datanode.replica;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.time.Clock;
import terrane.core.wal.WalRecord;
import terrane.datanode.replica.RegionRole.Following;
import terrane.datanode.replica.RegionRole.HandedOver;
import terrane.datanode.replica.RegionRole.HandingOver;
import terrane.datanode.replica.RegionRole.Leading;
import terrane.datanode.replica.RegionRole.Preparing;
import terrane.datanode.replica.RegionRole.Stopped;
import terrane.datanode.wal.PartitionProducer;
import terrane.datanode.wal.WalEntryDistributor;
import terrane.datanode.wal.WalSubscription;
import terrane.datanode.write.ReplicaWriter;
import terrane.engine.manifest.Lineage;
import terrane.engine.region.RegionData;
import terrane.wire.message.Instruction;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Decides what a region replica may do. Every change of a replica's role is made in this class:
///
/// ```
/// role          event (method)                              next role     checked first
/// ------------  ------------------------------------------  ------------  ----------------------
/// Following     the metasrv wants it to lead next           Preparing
///               (prepare)
/// Preparing     it reads the fence of its own epoch         Leading       it holds the lease, and
///               (becomeLeader)                                            has loaded the manifest
///                                                                         version in the fence
/// Preparing     the same, but a check fails                 Stopped
/// Leading       the metasrv moves the region away           HandingOver   it leads the epoch; the
///               (beginHandover)                                           successor's fence was
///                                                                         given to the producer
/// HandingOver   Kafka acknowledges the successor's fence    HandedOver
///               (endHandover)
/// Preparing,    it reads the fence of another leader        Stopped       the epoch is higher
/// Leading,      (onFence)
/// HandingOver
/// all but       an append has an unknown outcome; the log   Stopped
/// HandedOver    or a record in it cannot be read; the
///               manifest names a later leader; the replica
///               is closed (giveUp, stop)
/// ```
///
/// A leader serves nothing while it awaits its parents, or once it has ended as a parent itself
/// (repartition.md). Both are independent of the role.
///
/// Two kinds of thread use a replica. Threads of requests (writes, scans, instructions) take the
/// lock, decide by the role, and wait outside the lock. The [RegionWorker] handles what was read
/// from the log and what Kafka acknowledged, in order. The lock makes the admission of a write one
/// critical section: the role cannot change between its check and the call of the producer, so an
/// admitted write lies before the successor's fence in the log (region-migration.md, section 2).
///
/// The caller of a method holds the lock, unless the method says otherwise.
public final class RegionStateMachine {
    private static final System.Logger LOG = System.getLogger(RegionStateMachine.class.getName());

    /// How long reads and writes wait for the fence that makes this replica the leader. A handover
    /// takes milliseconds; this only limits how much waits when one fails.
    public static final Duration FENCE_TIMEOUT = Duration.ofSeconds(2);

    private final RegionReplica.Identity identity;
    private final RegionId region;
    private final RegionData data;
    private final RegionReplica.Dependencies dependencies;
    private final Clock clock;
    private final ReplicaWriter writer;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /// Written under the lock. Heartbeats read it without the lock, because they must not wait.
    private volatile RegionRole role = new Following();

    /// Written under the lock. See [#hasEnded].
    private volatile boolean isEnded;

    private @Nullable WalSubscription subscription;
    private Optional<Instruction.FoundUnreadableRecord> unreadableRecord = Optional.empty();

    RegionStateMachine(
            RegionReplica.Identity identity,
            RegionData data,
            RegionWorker worker,
            RegionReplica.Dependencies dependencies) {
        this.identity = identity;
        this.region = identity.region();
        this.data = data;
        this.dependencies = dependencies;
        this.clock = dependencies.clock();
        this.writer = new ReplicaWriter(identity, data, this, worker, dependencies);
    }

    /// For `try (var _ = state.lock())`.
    public interface Held extends AutoCloseable {
        @Override
        void close();
    }

    public Held lock() {
        lock.lock();
        return lock::unlock;
    }

    /// Needs no lock.
    public RegionRole role() {
        return role;
    }

    /// The write path, which this class starts and stops.
    ReplicaWriter writer() {
        return writer;
    }

    // ------------------------------------------------------------ transitions

    private void become(RegionRole next) {
        role = next;
        changed.signalAll();
        writer.admitStalledWrites();
    }

    /// Starts to read the region's records from the log, from where the manifest ends. Takes the
    /// lock.
    void subscribe(WalEntryDistributor log, RegionWorker worker) {
        try (var _ = lock()) {
            subscription = log.subscribe(region, data.applied(), worker);
        }
    }

    /// `Following` → `Preparing`: from now on, reads and writes for `epoch` wait for its fence.
    /// Changes nothing in any other role. Takes the lock.
    void prepare(Epoch epoch, PartitionProducer producer) {
        try (var _ = lock()) {
            if (role instanceof Following) {
                become(new Preparing(epoch));
                writer.connect(epoch, producer);
            }
        }
    }

    /// The replica has read a fence that is higher than every fence before it. Takes the lock.
    void onFence(WalRecord.Fence fence, WalOffset offset) {
        try (var _ = lock()) {
            var epoch = fence.header().epoch();
            switch (role) {
                case Preparing preparing -> {
                    if (preparing.epoch().equals(epoch) && fence.leader().equals(identity.node())) {
                        becomeLeader(fence, offset);
                    } else if (epoch.isAbove(preparing.epoch())) {
                        stop("another leader has fenced: epoch=" + epoch);
                    }
                }
                case HandingOver handing -> {
                    if (handing.successor().epoch().equals(epoch)) {
                        unsubscribe(); // this replica sent the fence; what follows it is not its
                        // own
                    } else {
                        stop("another leader has fenced: epoch=" + epoch);
                    }
                }
                case Leading _ -> stop("another leader has fenced: epoch=" + epoch);
                case HandedOver _ -> unsubscribe();
                case Following _, Stopped _ -> {}
            }
        }
    }

    /// `Preparing` → `Leading`: the replica has read the fence of its epoch, and has applied
    /// everything before it.
    private void becomeLeader(WalRecord.Fence fence, WalOffset offset) {
        var epoch = fence.header().epoch();
        var manifest = data.manifest();
        if (!dependencies.leases().isHeld(region, epoch)) {
            stop("read the fence without a usable lease: epoch=" + epoch);
        } else if (fence.manifestVersion() != manifest.version()) {
            stop("has not loaded the manifest version of the fence: " + fence.manifestVersion());
        } else {
            var unflushed = data.unflushed();
            Optional<Boolean> agreed = fence.unflushed().map(unflushed::equals);
            if (agreed.equals(Optional.of(false))) {
                LOG.log(
                        Level.WARNING,
                        "source and target of the handover count different rows; rows that were"
                                + " lost on their way to Kafka are one cause:"
                                + " region={0} epoch={1} source={2} target={3}",
                        region,
                        epoch,
                        fence.unflushed(),
                        unflushed);
            }
            var report =
                    new Instruction.Leading(
                            identity.node(),
                            epoch,
                            offset,
                            manifest.version(),
                            data.manifestDigest(),
                            unflushed,
                            agreed,
                            manifest.skipped().size());
            if (!dependencies.readsBack()) {
                unsubscribe();
            }
            warnOfDroppedRows();
            writer.start(unflushed);
            data.lead();
            dependencies.unreadableRecords().forgetBelow(region, offset);
            become(new Leading(epoch, report));
        }
    }

    private void warnOfDroppedRows() {
        if (data.droppedRows() > 0) {
            LOG.log(
                    Level.WARNING,
                    "dropped the rows of series that a skipped record defined: region={0} rows={1}",
                    region,
                    data.droppedRows());
        }
    }

    /// `Leading` → `HandingOver`: sends the successor's fence behind all writes that were sent.
    /// Changes nothing in any other role.
    ///
    /// @throws TerraneException.Unavailable if nothing was sent; the replica leads as before
    void beginHandover(Epoch epoch, LeaderHint successor) {
        if (role instanceof Leading) {
            // No read and no write comes between these lines: both need the lock.
            checkLeader(epoch);
            writer.appendFence(successor, data.manifest().version());
            become(new HandingOver(epoch, successor));
        }
    }

    /// `HandingOver` → `HandedOver`: the successor's fence is in the log at `offset`.
    ///
    /// @param sentNanos when the fence was given to the producer
    public void endHandover(WalOffset offset, long sentNanos) {
        if (role instanceof HandingOver handing) {
            var report =
                    new Instruction.HandedOver(
                            handing.epoch(),
                            offset,
                            data.manifest().version(),
                            data.manifestDigest(),
                            data.unflushed(),
                            Duration.ofNanos(clock.nanos() - sentNanos));
            become(new HandedOver(handing.epoch(), handing.successor(), report));
            dependencies.leases().finish(region, handing.epoch());
            signal();
        }
    }

    /// The region is replaced by its children: this replica admits no write and serves no read any
    /// more. It still decides the writes in flight.
    void end() {
        isEnded = true;
    }

    /// A child has got the rows and keys of its parents. Takes the lock.
    public void onInherited() {
        try (var _ = lock()) {
            signal();
            if (role instanceof Leading) {
                writer.admitStalledWrites();
            }
        }
    }

    /// Stops the replica and, if it was the leader, tells the metasrv. Takes the lock.
    public void giveUp(String reason) {
        Optional<Epoch> leading = Optional.empty();
        try (var _ = lock()) {
            if (role instanceof Leading now) {
                leading = Optional.of(now.epoch());
            }
            stop(reason);
        }
        leading.ifPresent(epoch -> dependencies.giveUps().onGiveUp(region, epoch, reason));
    }

    /// Any role but `HandedOver` → `Stopped`: the replica acknowledges and serves nothing from now
    /// on. Writes in flight get the reply "outcome unknown". Takes the lock; may be called again.
    void stop(String reason) {
        try (var _ = lock()) {
            var before = role;
            if (!(before instanceof HandedOver) && !(before instanceof Stopped)) {
                become(new Stopped(reason));
            }
            var leases = dependencies.leases();
            switch (before) {
                case Leading leading -> leases.finish(region, leading.epoch());
                case HandingOver handing -> leases.finish(region, handing.epoch());
                case Preparing preparing -> leases.finish(region, preparing.epoch());
                case Following _, HandedOver _, Stopped _ -> {}
            }
            writer.stop(reason);
            unsubscribe();
            signal();
        }
    }

    private void unsubscribe() {
        if (subscription != null) {
            subscription.end();
            subscription = null;
        }
    }

    // ------------------------------------------------------------ waiting for a change

    /// Wakes the threads in [#await]: something other than the role has changed.
    public void signal() {
        changed.signalAll();
    }

    public void await(long deadlineNanos) throws InterruptedException {
        clock.await(changed, clock.until(deadlineNanos));
    }

    /// Blocks while this replica [#willServe].
    ///
    /// @throws TerraneException.NotLeader if it does not become the leader
    void awaitLeader(Epoch epoch) throws InterruptedException {
        long deadline = clock.nanosAfter(FENCE_TIMEOUT);
        while (willServe(epoch)) {
            if (clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.NOT_READY,
                        "the handover to this datanode takes too long: region=%s epoch=%s",
                        region,
                        epoch);
            }
            await(deadline);
        }
        checkServing(epoch);
    }

    // ------------------------------------------------------------ what the role allows

    public boolean isPreparing(Epoch epoch) {
        return role instanceof Preparing preparing && preparing.epoch().equals(epoch);
    }

    /// Whether requests for `epoch` should wait, for its fence or for the parents of the region.
    public boolean willServe(Epoch epoch) {
        return isPreparing(epoch)
                || (role instanceof Leading leading
                        && leading.epoch().equals(epoch)
                        && data.awaitsParents());
    }

    /// Whether the region is replaced by its children. Needs no lock.
    public boolean hasEnded() {
        return isEnded || data.manifest().lineage().ending() != Lineage.Ending.NONE;
    }

    /// @throws TerraneException.NotLeader unless this replica leads under `epoch`, and has not
    ///   ended
    /// @throws TerraneException.Unavailable if it awaits its parents
    public void checkServing(Epoch epoch) {
        checkLeader(epoch);
        if (hasEnded()) {
            throw new TerraneException.NotLeader(
                    ErrorCode.REGION_ELSEWHERE,
                    ("the region was split or merged; if the table's route still names it, the"
                            + " catalog is older than the storage: run 'terrane recover catalog':"
                            + " region="
                            + region),
                    null,
                    null);
        }
        if (data.awaitsParents()) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the region waits for the regions that it replaces: region=%s",
                    region);
        }
    }

    /// @throws TerraneException.NotLeader unless this replica leads under `epoch`
    public void checkLeader(Epoch epoch) {
        if (!(role instanceof Leading leading) || !leading.epoch().equals(epoch)) {
            throw notLeader(epoch);
        }
    }

    /// Needs no lock.
    ///
    /// @throws TerraneException.Unavailable unless this datanode holds the lease now
    public void checkLease(Epoch epoch) {
        if (!dependencies.leases().isHeld(region, epoch)) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the lease has expired: region=%s epoch=%s",
                    region,
                    epoch);
        }
    }

    /// Whether this replica applies the records that are read from the log.
    boolean isReading() {
        return switch (role) {
            case Following _, Preparing _ -> true;
            case Leading _ -> dependencies.readsBack();
            case HandingOver _, HandedOver _, Stopped _ -> false;
        };
    }

    /// Whether this replica has read the fence of its successor, so that everything after it in the
    /// log belongs to the successor. Needs no lock.
    boolean hasReadSuccessorsFence() {
        return switch (role) {
            case HandingOver handing -> data.inForce().equals(handing.successor().epoch());
            case HandedOver _ -> true;
            case Following _, Preparing _, Leading _, Stopped _ -> false;
        };
    }

    TerraneException.NotLeader notLeader(Epoch requested) {
        return new TerraneException.NotLeader(
                ErrorCode.REGION_ELSEWHERE,
                "this datanode does not lead the region: region=%s epoch=%s node=%s"
                        .formatted(region, requested, identity.node()),
                hint().orElse(null),
                null);
    }

    /// The region's leader, as far as this replica knows.
    Optional<LeaderHint> hint() {
        return switch (role) {
            case Leading leading -> Optional.of(identity.hint(leading.epoch()));
            case HandingOver handing -> Optional.of(handing.successor());
            case HandedOver handed -> Optional.of(handed.successor());
            case Following _, Preparing _, Stopped _ -> Optional.empty();
        };
    }

    // ------------------------------------------------------------ unreadable records

    /// Remembers the record at which this replica is about to stop because it cannot read it. Takes
    /// the lock.
    void onUnreadableRecord(WalOffset offset, boolean canSkip, String reason) {
        try (var _ = lock()) {
            var epoch = role instanceof Preparing preparing ? preparing.epoch() : Epoch.NONE;
            unreadableRecord =
                    Optional.of(
                            new Instruction.FoundUnreadableRecord(epoch, offset, canSkip, reason));
        }
    }

    /// The unreadable record that kept this replica from leading under `epoch`. Takes the lock.
    public Optional<Instruction.FoundUnreadableRecord> unreadableRecordUnder(Epoch epoch) {
        try (var _ = lock()) {
            return unreadableRecord.filter(found -> found.epoch().equals(epoch));
        }
    }

    /// Where this replica has stopped at an unreadable record. Takes the lock.
    Optional<WalOffset> unreadableOffset() {
        try (var _ = lock()) {
            return unreadableRecord.map(Instruction.FoundUnreadableRecord::offset);
        }
    }

    /// Why this replica does not lead under `epoch`.
    ///
    /// @throws TerraneException.Unavailable unless an unreadable record is the reason
    Instruction.FoundUnreadableRecord whyNotLeading(Epoch epoch) {
        return unreadableRecordUnder(epoch)
                .orElseThrow(() ->
                        TerraneException.unavailable(
                                ErrorCode.NOT_READY,
                                "the replica does not lead: region=%s epoch=%s role=%s",
                                region,
                                epoch,
                                role));
    }
}
