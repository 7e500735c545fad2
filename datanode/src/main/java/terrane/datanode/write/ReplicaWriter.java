package terrane.datanode.write;

import org.jspecify.annotations.Nullable;

import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.MemoryLimiter;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.recovery.LostLog;
import terrane.core.rows.NumberedBatch;
import terrane.core.rows.PackedBatch;
import terrane.core.table.AppendSwitch;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.core.wal.IdempotencyKey;
import terrane.core.wal.InheritedKeys;
import terrane.core.wal.ReplayRule.Verdict;
import terrane.core.wal.UnflushedSum;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.datanode.AckMode;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.datanode.replica.RegionStateMachine;
import terrane.datanode.replica.RegionTraffic;
import terrane.datanode.replica.RegionWorker;
import terrane.datanode.wal.PartitionProducer;
import terrane.engine.memtable.Memtable;
import terrane.engine.region.RegionData;
import terrane.engine.wal.Wal;
import terrane.wire.message.RegionRequest;
import terrane.wire.message.RegionRequest.Written;

import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/// The write path of a region's leader, from the request to the acknowledgement. The methods stand
/// in the order in which a write goes through them:
///
/// 1. [#write] decodes the request. If this replica is about to become the leader, the write waits
///    in [StalledWrites].
/// 2. [#admit] checks role, idempotency key, schema and lease, and gives the record to the Kafka
///    producer, all under one lock. Otherwise the fence of a successor could come between the check
///    and the record.
/// 3. [#onAcknowledged] applies the record when Kafka has acknowledged it, and checks the lease
///    again. With [AckMode#READBACK], [#onRead] applies the record when this datanode reads it.
/// 4. [#decide] acknowledges the write or reports an unknown outcome.
///
/// Steps 1 and 2 run on the thread of the request, steps 3 and 4 on the [RegionWorker].
public final class ReplicaWriter {
    /// 64 MiB of batches for all regions of a datanode, and as much again decoded: at 100 MB/s of
    /// writes, more than half a second's worth. Reading back takes a millisecond. If the reader is
    /// further behind, the leaders refuse writes.
    private static final long READ_BACK_BYTES_MAX = 64L << 20;

    private final RegionReplica.Identity identity;
    private final RegionId region;
    private final RegionData data;
    private final RegionStateMachine state;
    private final RegionWorker worker;
    private final RegionReplica.Dependencies dependencies;
    private final Clock clock;
    private final StalledWrites stalledWrites;
    private final SeriesNumberer numberer;

    // The lock of `state` guards everything below.

    private Epoch epoch = Epoch.NONE;
    private @Nullable PartitionProducer producer;
    private Runnable disconnect = () -> {};

    /// Record 1 of an epoch is its fence, which the previous leader may have written.
    private long lastNumber = 1;

    /// What was sent under the epoch and is not decided, in order.
    private final Map<WalRecord.Header, PendingAppend> inFlight = new LinkedHashMap<>();

    /// A key is in this map until its record is applied, and in the idempotency window from then
    /// on. The window gets the key before this map loses it, and [#findEarlierAttempt] looks into
    /// this map first. So it finds the key in at least one of them.
    private final Map<IdempotencyKey, PendingAppend> keysInFlight = new HashMap<>();

    /// The sum over all rows that were sent or applied and are not in files.
    private UnflushedSum unflushed = UnflushedSum.NOTHING;

    private final RecentLatencies latencies = new RecentLatencies();
    private final RegionTraffic traffic = new RegionTraffic();

    /// The rows that this replica has acknowledged.
    private final LongAdder writtenRows = new LongAdder();

    public ReplicaWriter(
            RegionReplica.Identity identity,
            RegionData data,
            RegionStateMachine state,
            RegionWorker worker,
            RegionReplica.Dependencies dependencies) {
        this.identity = identity;
        this.region = identity.region();
        this.data = data;
        this.state = state;
        this.worker = worker;
        this.dependencies = dependencies;
        this.clock = dependencies.clock();
        this.numberer = new SeriesNumberer(data, state, dependencies);
        this.stalledWrites =
                new StalledWrites(region, state, dependencies.stalledWrites(), clock, this::admit);
    }

    /// Limits the writes that wait to be read back, with [AckMode#READBACK]. All regions of a
    /// datanode share it.
    public static MemoryLimiter readBackLimiter() {
        return new MemoryLimiter("writes that wait to be read back", READ_BACK_BYTES_MAX);
    }

    // ------------------------------------------------------------ 1. the request

    /// A write request with its rows decoded.
    ///
    /// @param isStalled such a write keeps its tags, because a TRUNCATE may be stalled behind it,
    ///   and that cannot wait for the end of a dictionary
    /// @param isBundled whether its record waits for a flush of the producer
    /// @param attempts as in [RegionRequest.WriteRerouted]
    /// @param numbered present if `batch` has no tags
    record DecodedWrite(
            RegionRequest.Write request,
            PackedBatch batch,
            boolean isStalled,
            boolean isBundled,
            List<InheritedKeys.Attempt> attempts,
            Optional<NumberedBatch> numbered) {
        DecodedWrite with(PackedBatch rows, boolean stalled) {
            return new DecodedWrite(request, rows, stalled, isBundled, attempts, numbered);
        }

        long sizeBytes() {
            return batch.bytes().length;
        }
    }

    /// What [#admit] did with a write.
    sealed interface Admission {
        /// The record is on its way to Kafka, sent by this request or by an earlier one with the
        /// same key.
        ///
        /// @param numbered its batch, if this request has made one with numbers
        record Sent(PendingAppend append, Optional<NumberedBatch> numbered) implements Admission {}

        /// An earlier request with the same key was written.
        record AlreadyWritten(Written written) implements Admission {}
    }

    /// Writes a batch, once for each idempotency key. Blocks until the outcome is known.
    public Written write(RegionRequest.Write request, Duration timeout)
            throws InterruptedException {
        return write(request, List.of(), timeout);
    }

    /// @param attempts as in [RegionRequest.WriteRerouted]
    public Written write(
            RegionRequest.Write request, List<InheritedKeys.Attempt> attempts, Duration timeout)
            throws InterruptedException {
        var write =
                new DecodedWrite(
                        request,
                        PackedBatch.read(request.batch()),
                        false,
                        false,
                        attempts,
                        Optional.empty());
        return await(write, admitOrStall(write), timeout);
    }

    Written await(DecodedWrite write, Admission admission, Duration timeout)
            throws InterruptedException {
        return switch (admission) {
            case Admission.Sent sent -> {
                traffic.countWritten(write.batch().rowCount(), write.sizeBytes());
                yield sent.append().await(clock, timeout);
            }
            case Admission.AlreadyWritten already -> already.written();
        };
    }

    /// For [BundledWrites], which stalls no write.
    ///
    /// @throws TerraneException unless this replica takes such a write now
    DecodedWrite decodeForBundle(RegionRequest.Write request) {
        try (var _ = state.lock()) {
            state.checkServing(request.epoch());
        }
        var numbered =
                Optional.of(request.batch())
                        .filter(NumberedBatch::isNumbered)
                        .map(NumberedBatch::decode);
        var batch =
                numbered.isPresent() ? numbered.get().rows() : PackedBatch.read(request.batch());
        if (batch.isTruncate()) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED, "a TRUNCATE needs its own request: region=%s", region);
        }
        return new DecodedWrite(request, batch, false, true, List.of(), numbered);
    }

    /// @param toFlush gets the producer in which the record waits
    /// @return empty if the write is refused
    Optional<Admission> tryAdmit(DecodedWrite write, Set<PartitionProducer> toFlush) {
        try (var _ = state.lock()) {
            toFlush.add(Objects.requireNonNull(producer));
            return Optional.of(admit(write));
        } catch (TerraneException e) {
            return Optional.empty();
        }
    }

    public RegionTraffic traffic() {
        return traffic;
    }

    private Admission admitOrStall(DecodedWrite write) throws InterruptedException {
        StalledWrites.Stalled stalled;
        try (var _ = state.lock()) {
            if (!state.willServe(write.request().epoch())) {
                if (write.batch().isTruncate()) {
                    numberer.endDictionary(epoch); // replicas forget their series there
                }
                return admit(write);
            }
            stalled = stalledWrites.add(write.with(write.batch(), true));
        }
        return stalledWrites.await(stalled);
    }

    /// The role has changed: admits or refuses the writes that waited for that. The caller holds
    /// the lock.
    public void admitStalledWrites() {
        stalledWrites.decideAll();
    }

    // ------------------------------------------------------------ 2. admission

    /// Checks a write and gives its record to the producer. The caller holds the lock.
    private Admission admit(DecodedWrite write) {
        var request = write.request();
        state.checkServing(request.epoch());
        if (request.key().isPresent()) {
            var earlier = findEarlierAttempt(request.key().get(), request);
            if (earlier.isPresent()) {
                return earlier.get();
            }
        }
        var schema = data.schema();
        if (request.schemaVersion() > schema.version()) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the table's new columns have not reached this region yet:"
                            + " region=%s schema=%d requested=%d",
                    region,
                    schema.version(),
                    request.schemaVersion());
        }
        write.numbered()
                .ifPresentOrElse(
                        batch -> Memtable.check(batch, schema),
                        () -> Memtable.check(write.batch(), schema));
        if (write.batch().isDelete()
                && !write.batch().isTruncate()
                && AppendSwitch.isPreparing(schema)) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "the table is changing to append mode, and takes no deletes; to cancel that,"
                            + " run ALTER TABLE … SET append_mode = 'false': region=%s",
                    region);
        }
        // This check only saves work. The one that counts comes after the append.
        state.checkLease(request.epoch());
        var unwritten = InheritedWrites.findUnwritten(data, write);
        return unwritten.isPresent()
                ? appendRows(write.with(unwritten.get(), write.isStalled()))
                : new Admission.AlreadyWritten(
                        new Written(data.applied(), data.applied(), Optional.empty()));
    }

    /// What became of an earlier request with the same key; empty if there was none. The caller
    /// holds the lock.
    private Optional<Admission> findEarlierAttempt(
            IdempotencyKey key, RegionRequest.Write request) {
        var sent = keysInFlight.get(key);
        if (sent != null) {
            return Optional.of(new Admission.Sent(sent, Optional.empty()));
        }
        var offset = data.find(key);
        if (offset.isPresent()) {
            checkCanAcknowledgeApplied(request.epoch());
            return Optional.of(
                    new Admission.AlreadyWritten(
                            new Written(offset.get(), data.applied(), Optional.empty())));
        }
        var floor = data.keyFloor();
        if (request.since().isPresent() && request.since().get().isBelow(floor)) {
            throw TerraneException.rejected(
                    ErrorCode.KEY_FORGOTTEN,
                    "idempotency key expired: this request was not written, but an earlier attempt"
                            + " may have been; read the rows back before you send them again:"
                            + " region=%s since=%s floor=%s",
                    region,
                    request.since().get(),
                    floor);
        }
        return Optional.empty();
    }

    /// Checks that a record which is applied may be acknowledged to another request. Without a
    /// lease the record may lie behind a successor's fence, unless it was read back.
    ///
    /// @throws TerraneException.Unavailable if it may not
    public void checkCanAcknowledgeApplied(Epoch epoch) {
        if (!dependencies.readsBack()) {
            state.checkLease(epoch);
        }
    }

    private Admission appendRows(DecodedWrite write) {
        var request = write.request();
        var numbered =
                write.isStalled() || write.numbered().isPresent()
                        ? write.numbered().map(sent -> numberer.accept(epoch, sent))
                        : numberer.number(epoch, write.batch());
        byte[] batch = numbered.map(numberer::encode).orElse(write.batch().bytes());
        var record =
                new WalRecord.Rows(nextHeader(), request.schemaVersion(), request.key(), batch);
        var append =
                sendWithinLimit(
                        new PendingAppend(record, Optional.of(write.batch()), clock.nanos()),
                        write.isBundled());
        numbered.ifPresent(numberer::onSent);
        request.key().ifPresent(key -> keysInFlight.put(key, append));
        unflushed = unflushed.plus(UnflushedSum.of(record, write.batch().rowCount()));
        return new Admission.Sent(append, numbered);
    }

    private WalRecord.Header nextHeader() {
        return new WalRecord.Header(region, epoch, lastNumber + 1);
    }

    /// The producer limits only what Kafka has not acknowledged. With [AckMode#READBACK] a record
    /// also waits to be read, which has a limit of its own.
    private PendingAppend sendWithinLimit(PendingAppend append, boolean isBundled) {
        if (dependencies.readsBack()) {
            dependencies.readBacks().acquire(batchBytes(append));
        }
        try {
            return send(append, isBundled);
        } catch (RuntimeException e) {
            releaseLimit(append);
            throw e;
        }
    }

    private void releaseLimit(PendingAppend append) {
        if (dependencies.readsBack()) {
            dependencies.readBacks().release(batchBytes(append));
        }
    }

    private static long batchBytes(PendingAppend append) {
        return append.record() instanceof WalRecord.Rows rows ? rows.batch().length : 0;
    }

    private PendingAppend send(PendingAppend append, boolean isBundled) {
        byte[] record = WalRecordCodec.encode(identity.cluster(), append.record());
        var outcome =
                new Wal.Producer.Outcome() {
                    @Override
                    public void landed(WalOffset offset) {
                        worker.tell(new RegionWorker.Event.Acknowledged(append, offset));
                    }

                    @Override
                    public void unknown(Exception cause) {
                        worker.tell(RegionWorker.Event.AppendFailed.of(cause));
                    }
                };
        if (isBundled) {
            Objects.requireNonNull(producer).enqueue(record, outcome);
        } else {
            Objects.requireNonNull(producer).send(record, outcome);
        }
        lastNumber++;
        inFlight.put(append.record().header(), append);
        return append;
    }

    // ------------------------------------------------------------ 3. Kafka has the record

    /*
     * With `AckMode.LEASE` the replica that appended a record applies it when Kafka has
     * acknowledged it, and the lease proves that it lies before any successor's fence.
     *
     * With `AckMode.READBACK` a leader reads its own log and applies only what it reads, by the
     * replay rule, as a follower does:
     *
     * (1) If a leader reads a record of its own with the verdict APPLY, the record lies before the
     *     fence of any later epoch, because the rule would have that fence in force otherwise. So
     *     every successor replays the record or finds it in a file, and the leader may acknowledge
     *     it, whatever any clock says.
     * (2) Kafka must have acknowledged the record, too. Readers see a record as soon as the brokers
     *     in sync have it; Kafka acknowledges it only if these are as many as `min.insync.replicas`
     *     asks for.
     * (3) The source of a handover reads up to its successor's fence. What was in flight lies
     *     before the fence in the log, so it was read and acknowledged before it, and nothing else
     *     is undecided when the fence is decided. Records behind the fence belong to the successor.
     *     Their rows must not get into the sum that the source reports.
     * (4) What a replica has applied was read back, so it may acknowledge a key that it remembers
     *     again without a lease.
     */

    /// Kafka has acknowledged a record of this replica.
    public void onAcknowledged(PendingAppend append, WalOffset offset) {
        if (isInAnotherLog(offset)) {
            state.giveUp(LostLog.text(region, identity.wal()));
            return;
        }
        switch (dependencies.ack()) {
            case LEASE -> {
                // The record is in the log, so it is applied even if the write is not acknowledged.
                // Otherwise a retry would append it again.
                data.apply(offset, append.record(), append.batch());
                try (var _ = state.lock()) {
                    // This process may have been suspended at any point above. Only a lease that it
                    // holds *now*, under the epoch of the record, proves that the record lies
                    // before
                    // the fence of any successor.
                    decide(append, offset, dependencies.leases().isHeld(region, epochOf(append)));
                }
            }
            case READBACK -> {
                append.markAcknowledged();
                append.readBack().ifPresent(read -> decideReadBack(append, read));
            }
        }
    }

    /// A record lies above all that was applied before it, unless its topic was created again. Its
    /// rows would lose against older ones then. A leader that reads back may have applied the
    /// record already, and acknowledges only what it has read.
    private boolean isInAnotherLog(WalOffset offset) {
        return !dependencies.readsBack() && offset.isBelow(data.applied());
    }

    /// Applies a record that was read from the log, this replica's own or another leader's.
    ///
    /// @return what the replay rule says about it
    public Verdict onRead(WalOffset offset, WalRecord record) {
        var own = findOwn(record);
        var verdict = data.apply(offset, record, own.flatMap(PendingAppend::batch));
        if (own.isPresent()) {
            var read = new PendingAppend.ReadBack(offset, verdict);
            own.get().markRead(read);
            if (own.get().isAcknowledged()) {
                decideReadBack(own.get(), read);
            }
        }
        return verdict;
    }

    private Optional<PendingAppend> findOwn(WalRecord record) {
        if (!dependencies.readsBack()) {
            return Optional.empty();
        }
        try (var _ = state.lock()) {
            return Optional.ofNullable(inFlight.get(record.header()));
        }
    }

    // ------------------------------------------------------------ 4. the decision

    private void decideReadBack(PendingAppend append, PendingAppend.ReadBack read) {
        try (var _ = state.lock()) {
            decide(append, read.offset(), read.verdict() == Verdict.APPLY);
        }
    }

    /// Completes an append: the write is acknowledged, or its outcome is unknown. The caller holds
    /// the lock.
    ///
    /// @param beforeAnyFence for rows and schemas: whether the record is proved to lie before the
    ///   fence of any successor
    private void decide(PendingAppend append, WalOffset offset, boolean beforeAnyFence) {
        removeInFlight(append);
        if (append.record() instanceof WalRecord.Fence) {
            state.endHandover(offset, append.sentNanos());
        } else if (beforeAnyFence) {
            Optional<LeaderHint> successor =
                    state.role() instanceof RegionRole.HandingOver handing
                            ? Optional.of(handing.successor())
                            : Optional.empty();
            append.batch().ifPresent(batch -> writtenRows.add(batch.rowCount()));
            append.acknowledge(new Written(offset, data.applied(), successor));
        } else {
            append.refuse(
                    TerraneException.uncertain(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "%s: region=%s epoch=%s offset=%s",
                            dependencies.ack() == AckMode.LEASE
                                    ? "the lease expired during the append"
                                    : "another leader fenced the region before the append",
                            region,
                            epochOf(append),
                            offset));
        }
    }

    private static Epoch epochOf(PendingAppend append) {
        return append.record().header().epoch();
    }

    private void removeInFlight(PendingAppend append) {
        if (inFlight.remove(append.record().header()) == null) {
            return; // `stop` has removed it
        }
        releaseLimit(append);
        latencies.add(clock.nanos() - append.sentNanos());
        if (append.record() instanceof WalRecord.Rows rows) {
            rows.key().ifPresent(keysInFlight::remove);
            if (NumberedBatch.isNumbered(rows.batch())) {
                numberer.onApplied();
            }
        }
        if (inFlight.isEmpty() && state.hasEnded()) {
            state.signal();
        }
    }

    // ------------------------------------------------------------ for the state machine

    // The caller of these methods holds the lock.

    /// The replica may become the leader under `epoch`, and would write through `producer`.
    public void connect(Epoch epoch, PartitionProducer producer) {
        this.epoch = epoch;
        this.producer = producer;
        disconnect =
                producer.attach(cause -> worker.tell(RegionWorker.Event.AppendFailed.of(cause)));
    }

    /// The replica becomes the leader.
    ///
    /// @param atFence the sum over what is applied and not in files at the epoch's fence
    public void start(UnflushedSum atFence) {
        unflushed = atFence;
    }

    /// Takes what is applied aside for a flush, at a moment when no later record can need it.
    /// Releases the lock while it waits for the numbered records in flight.
    ///
    /// @return as [RegionData#beginFlush]
    /// @throws TerraneException if it waits in vain
    public Optional<RegionData.Flushing> beginFlush() throws InterruptedException {
        if (!data.isFlushing()) {
            numberer.endDictionary(epoch);
        }
        return data.beginFlush();
    }

    /// Sends a new schema of the table.
    public PendingAppend appendSchema(TableSchema schema) {
        var record = new WalRecord.Schema(nextHeader(), schema);
        return send(new PendingAppend(record, Optional.empty(), clock.nanos()), false);
    }

    /// Sends the fence of the successor's epoch, behind everything that was sent before.
    public void appendFence(LeaderHint successor, long manifestVersion) {
        var header = new WalRecord.Header(region, successor.epoch(), 1);
        var record =
                new WalRecord.Fence(
                        header, successor.leader(), manifestVersion, Optional.of(unflushed));
        send(new PendingAppend(record, Optional.empty(), clock.nanos()), false);
    }

    /// Reports an unknown outcome to every write in flight.
    public void stop(String reason) {
        var abandoned = List.copyOf(inFlight.values());
        abandoned.forEach(this::releaseLimit);
        inFlight.clear();
        keysInFlight.clear();
        for (var append : abandoned) {
            append.refuse(
                    TerraneException.uncertain(
                            ErrorCode.OUTCOME_UNKNOWN, "%s: region=%s", reason, region));
        }
        disconnect.run();
    }

    public boolean isIdle() {
        return inFlight.isEmpty();
    }

    /// Some of the rows that were sent are in files now.
    public void subtractFlushed(UnflushedSum flushed) {
        unflushed = unflushed.minus(flushed);
    }

    /// The recent median from sending a record to its decision; zero if there was none.
    public Duration medianLatency() {
        return latencies.median();
    }

    /// The rows that this replica has acknowledged to clients since it was opened.
    public long writtenRows() {
        return writtenRows.sum();
    }

    /// The latencies of the last appends. The metasrv predicts the write gap of a migration by
    /// their median.
    private static final class RecentLatencies {
        /// Enough for a stable median, and recent: 64 writes are a few milliseconds under load.
        private static final int SAMPLES_MAX = 64;

        private final long[] samplesNanos = new long[SAMPLES_MAX];
        private int count;

        void add(long nanos) {
            samplesNanos[count++ % SAMPLES_MAX] = nanos;
        }

        Duration median() {
            int filled = Math.min(count, SAMPLES_MAX);
            if (filled == 0) {
                return Duration.ZERO;
            }
            long[] sorted = Arrays.copyOf(samplesNanos, filled);
            Arrays.sort(sorted);
            return Duration.ofNanos(sorted[filled / 2]);
        }
    }
}
