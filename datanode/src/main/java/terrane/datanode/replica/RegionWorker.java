package terrane.datanode.replica;

import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.core.wal.ReplayRule;
import terrane.core.wal.WalRecord;
import terrane.core.wal.WalRecordCodec;
import terrane.datanode.wal.WalEntryReceiver;
import terrane.datanode.write.PendingAppend;
import terrane.engine.region.RegionData;
import terrane.engine.wal.Wal;
import terrane.wire.message.DatanodeRequest.UnreadableRecord;

import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;

/// The virtual thread of one region replica. It applies the records that are read from the log, and
/// decides the replica's own appends, in the order of its [Event]s.
public final class RegionWorker implements WalEntryReceiver {
    private static final System.Logger LOG = System.getLogger(RegionWorker.class.getName());

    /// 16 MiB of records that were read and are not applied yet: a few of the largest, and so many
    /// small ones that the reader of the partition never waits for a healthy region. In KiB.
    private static final int READ_KIB_MAX = 16 << 10;

    private final RegionReplica replica;
    private final RegionReplica.Identity identity;
    private final RegionId region;
    private final RegionData data;
    private final UnreadableRecordTracker unreadableRecords;
    private final Clock clock;

    /// Has no limit, because the callbacks of Kafka's producer must not wait. The producer limits
    /// the bytes in flight, and `readPermits` limits what the reader adds.
    private final LinkedBlockingQueue<Event> events = new LinkedBlockingQueue<>();

    private final Semaphore readPermits = new Semaphore(READ_KIB_MAX);
    private final LongAdder busyNanos = new LongAdder();
    private final LongAdder appliedCount = new LongAdder();
    private volatile boolean hasEnded;

    /// The end of the log, as far as this replica knows. Guarded by the replica's lock.
    private WalOffset logEnd;

    /// What the worker of a replica has to handle.
    public sealed interface Event {
        /// A record of this region was read from the log.
        record Read(Wal.Entry entry) implements Event {}

        /// Every record of this region below `position` was read.
        record Reached(WalOffset position, Optional<WalOffset> end) implements Event {}

        /// The log no longer has the records that this replica needs next.
        record ReadFailed(TerraneException cause) implements Event {}

        /// Kafka has acknowledged a record of this replica.
        record Acknowledged(PendingAppend append, WalOffset offset) implements Event {}

        /// An append through this replica's producer has an unknown outcome, which may be an append
        /// of another region.
        record AppendFailed(String reason) implements Event {
            public static AppendFailed of(Exception cause) {
                return new AppendFailed(String.valueOf(cause.getMessage()));
            }
        }

        /// The replica was closed.
        record Closed() implements Event {}
    }

    RegionWorker(
            RegionReplica replica,
            RegionReplica.Identity identity,
            RegionData data,
            RegionReplica.Dependencies dependencies) {
        this.replica = replica;
        this.identity = identity;
        this.region = identity.region();
        this.data = data;
        this.unreadableRecords = dependencies.unreadableRecords();
        this.clock = dependencies.clock();
        this.logEnd = data.applied();
    }

    void start() {
        Threads.virtual("region-" + region, this::run);
    }

    public void tell(Event event) {
        events.add(event);
    }

    /// The caller holds the replica's lock.
    WalOffset logEnd() {
        return logEnd;
    }

    /// How many records this thread applies in a second of work; 0 before the first record.
    long appliedPerSecond() {
        long busy = busyNanos.sum();
        return busy == 0 ? 0 : (long) (appliedCount.sum() * 1e9 / busy);
    }

    // ------------------------------------------------------------ the worker's thread

    private void run() {
        try {
            while (!hasEnded) {
                var event = events.take();
                hasEnded = event instanceof Event.Closed;
                handle(event);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "a region replica has failed: region=" + region, e);
            replica.stop("the replica has failed: " + e.getMessage());
        } finally {
            hasEnded = true;
            replica.stop("its thread has ended"); // after an `Error`, too: nothing is decided now
            readPermits.release(READ_KIB_MAX); // the reader must not wait for this region for ever
            data.close();
        }
    }

    private void handle(Event event) {
        var state = replica.state();
        switch (event) {
            case Event.Read read -> apply(read.entry());
            case Event.Reached reached -> onReached(reached);
            case Event.Acknowledged acknowledged ->
                    replica.writer().onAcknowledged(acknowledged.append(), acknowledged.offset());
            case Event.AppendFailed failed ->
                    state.giveUp("an append has an unknown outcome: " + failed.reason());
            case Event.ReadFailed failed -> state.giveUp(failed.cause().text());
            case Event.Closed _ -> state.stop("closed");
        }
    }

    private void apply(Wal.Entry entry) {
        long startNanos = clock.nanos();
        try {
            if (!isGivenUp(entry.offset())) {
                onRecord(entry);
            }
        } catch (TerraneException.Corrupt e) {
            var unreadable = unreadable(entry.offset(), e);
            report(entry, unreadable.text());
            throw unreadable;
        }
        busyNanos.add(clock.nanos() - startNanos);
        appliedCount.increment();
        readPermits.release(kib(entry));
    }

    private void onRecord(Wal.Entry entry) {
        var state = replica.state();
        var stored = WalRecordCodec.decode(entry.record());
        if (!stored.cluster().equals(identity.cluster()) || state.hasReadSuccessorsFence()) {
            return;
        }
        var verdict = replica.writer().onRead(entry.offset(), stored.record());
        if (verdict == ReplayRule.Verdict.FENCE
                && stored.record() instanceof WalRecord.Fence fence) {
            state.onFence(fence, entry.offset());
        }
    }

    private void onReached(Event.Reached reached) {
        var state = replica.state();
        try (var _ = state.lock()) {
            if (state.isReading()) {
                unreadableRecords.forgetBelow(region, reached.position());
                data.reached(reached.position());
                logEnd = WalOffset.max(logEnd, reached.end().orElse(reached.position()));
                state.signal();
            }
        }
    }

    // ------------------------------------------------------------ unreadable records

    /// The write of an unreadable record may have been acknowledged, so no replica may pass over
    /// it: the region stops here, until an operator gives the record up.
    private TerraneException.Corrupt unreadable(WalOffset offset, TerraneException.Corrupt cause) {
        return new TerraneException.Corrupt(
                cause.code(),
                "a record of the log cannot be read: region=%s partition=%s offset=%s: %s"
                        .formatted(region, identity.wal(), offset, cause.text()),
                cause);
    }

    private void report(Wal.Entry entry, String reason) {
        boolean canSkip = WalRecordCodec.isRows(entry.record());
        replica.state().onUnreadableRecord(entry.offset(), canSkip, reason);
        unreadableRecords.add(
                new UnreadableRecord(region, identity.wal(), entry.offset(), canSkip, reason));
    }

    private boolean isGivenUp(WalOffset offset) {
        boolean isGivenUp = data.manifest().skipped().contains(offset);
        if (isGivenUp) {
            unreadableRecords.countSkipped();
            LOG.log(
                    Level.WARNING,
                    "skipped a record that an operator gave up: region={0} partition={1}"
                            + " offset={2}",
                    region,
                    identity.wal(),
                    offset);
        }
        return isGivenUp;
    }

    // ------------------------------------------------------------ the partition's reader

    private static int kib(Wal.Entry entry) {
        return Math.min(1 + (entry.record().length >> 10), READ_KIB_MAX);
    }

    @Override
    public void onEntry(Wal.Entry entry) throws InterruptedException {
        readPermits.acquire(kib(entry));
        if (!hasEnded) {
            events.add(new Event.Read(entry));
        }
    }

    @Override
    public void onPosition(WalOffset position, Optional<WalOffset> end) {
        if (!hasEnded) {
            events.add(new Event.Reached(position, end));
        }
    }

    @Override
    public void onStall(WalOffset at, TerraneException cause) {
        unreadableRecords.addDamage(
                new UnreadableRecord(region, identity.wal(), at, false, cause.text()));
    }

    @Override
    public void onFailure(TerraneException cause) {
        events.add(new Event.ReadFailed(cause));
    }
}
