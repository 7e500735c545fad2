package terrane.sim.log;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.engine.wal.Wal;
import terrane.sim.world.SimProcess;
import terrane.sim.world.WaitPoint;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/// One producer of one process, as a Kafka producer was measured to behave. It is ordered, and ends
/// with its first failure. After that, each record in flight lands as usual, or late, or never.
final class SimProducer implements Wal.Producer {
    private static final int IN_FLIGHT_BYTES_MAX = 16 << 20;
    private static final long LATE_MAX_NANOS = Duration.ofSeconds(40).toNanos();
    private static final long SOON_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long RETRY_DELAY_NANOS = Duration.ofMillis(50).toNanos();

    private final SimBroker broker;
    private final SimPartition partition;
    private final SimProcess process;
    private final Duration deliveryTimeout;
    private final Deque<Sent> underWay = new ArrayDeque<>(); // not at the broker yet
    private final Deque<Sent> landed = new ArrayDeque<>(); // not acknowledged yet
    private final Deque<Runnable> callbacks = new ArrayDeque<>();
    private @Nullable WaitPoint callbackThread;
    private long lastArrivalNanos;
    private long lastReplyNanos;
    private long bytesInFlight;
    private boolean pumping;
    private boolean ended;

    /// One record, from `send` to its outcome.
    private static final class Sent {
        final byte[] record;
        final Outcome outcome;
        final long arrivesNanos;
        final long deadlineNanos;
        WalOffset offset = WalOffset.ZERO;

        Sent(byte[] record, Outcome outcome, long arrivesNanos, long deadlineNanos) {
            this.record = record;
            this.outcome = outcome;
            this.arrivesNanos = arrivesNanos;
            this.deadlineNanos = deadlineNanos;
        }
    }

    SimProducer(
            SimBroker broker,
            SimPartition partition,
            SimProcess process,
            Duration deliveryTimeout) {
        this.broker = broker;
        this.partition = partition;
        this.process = process;
        this.deliveryTimeout = deliveryTimeout;
        process.onDeath(this::landSomeLater);
        process.spawn("kafka-producer", this::runCallbacks);
    }

    @Override
    public void send(byte[] record, Outcome outcome) {
        if (record.length > RECORD_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE, "record too large: bytes=%d", record.length);
        }
        if (ended) {
            throw TerraneException.unavailable(ErrorCode.WAL_UNAVAILABLE, "producer is over");
        }
        if (bytesInFlight + record.length > IN_FLIGHT_BYTES_MAX) {
            throw TerraneException.unavailable(
                    ErrorCode.OVERLOADED, "too many bytes on their way to the log");
        }
        long now = broker.world().nowNanos();
        lastArrivalNanos = Math.max(lastArrivalNanos, now + broker.delayNanos());
        bytesInFlight += record.length;
        underWay.add(
                new Sent(
                        record.clone(),
                        outcome,
                        lastArrivalNanos,
                        now + deliveryTimeout.toNanos()));
        pumpAfter(lastArrivalNanos - now);
        partition.sent(record, process);
    }

    private void pumpAfter(long nanos) {
        if (!pumping) {
            pumping = true;
            broker.world()
                    .after(
                            nanos,
                            () -> {
                                pumping = false;
                                pump();
                            });
        }
    }

    /// Appends the records that have reached the broker by now.
    private void pump() {
        long now = broker.world().nowNanos();
        while (!ended && !process.isDead() && !underWay.isEmpty()) {
            var sent = underWay.getFirst();
            if (sent.arrivesNanos > now) {
                pumpAfter(sent.arrivesNanos - now);
                return;
            }
            if (process.isPaused() || partition.isLost() || !broker.isReachableFrom(process)) {
                if (now > sent.deadlineNanos && process.isRunning()) {
                    fail("delivery timed out");
                    return;
                }
                pumpAfter(RETRY_DELAY_NANOS);
                return;
            }
            if (broker.delays(sent.record, process)) {
                long late = broker.world().random().between(SOON_NANOS, LATE_MAX_NANOS / 2);
                underWay.remove();
                broker.world().after(late, () -> landLate(sent.record));
                callLater(() -> sent.outcome.unknown(new IllegalStateException("no answer")));
                fail("delivery timed out");
                return;
            }
            underWay.remove();
            sent.offset = partition.append(sent.record, process);
            landed.add(sent);
            lastReplyNanos = Math.max(lastReplyNanos, now + broker.delayNanos());
            broker.world().after(lastReplyNanos - now, this::acknowledge);
        }
    }

    /// Delivers the acknowledgement of the first record without one, if the broker can reply.
    private void acknowledge() {
        if (ended || process.isDead() || landed.isEmpty()) {
            return;
        }
        var sent = landed.getFirst();
        if (broker.canReplyTo(process)) {
            landed.remove();
            bytesInFlight -= sent.record.length;
            callLater(() -> sent.outcome.landed(sent.offset));
        } else if (broker.world().nowNanos() > sent.deadlineNanos && process.isRunning()) {
            fail("acknowledgement timed out");
        } else {
            broker.world().after(RETRY_DELAY_NANOS, this::acknowledge);
        }
    }

    private void fail(String why) {
        end(new IllegalStateException(why));
    }

    private void end(Exception cause) {
        if (ended) {
            return;
        }
        ended = true;
        for (var sent : landed) {
            callLater(() -> sent.outcome.unknown(cause));
        }
        for (var sent : underWay) {
            callLater(() -> sent.outcome.unknown(cause));
        }
        landed.clear();
        landSomeLater();
        callLater(() -> {}); // so that the thread sees the end
    }

    /// Lets some of the records in flight land after the producer has ended, most of them soon.
    private void landSomeLater() {
        var random = broker.world().random();
        for (var sent : underWay) {
            if (random.percent(50)) {
                long soon = random.between(0, 20_000_000);
                long late = random.percent(30) ? random.between(0, LATE_MAX_NANOS) : soon;
                broker.world().after(late, () -> landLate(sent.record));
            }
        }
        underWay.clear();
    }

    private void landLate(byte[] record) {
        if (broker.isDown()) {
            broker.world().after(RETRY_DELAY_NANOS, () -> landLate(record));
        } else if (!partition.isLost()) {
            partition.append(record, process);
        }
    }

    private void callLater(Runnable callback) {
        callbacks.add(callback);
        var waiting = callbackThread;
        if (waiting != null) {
            callbackThread = null;
            waiting.wake();
        }
    }

    /// Runs the callbacks on the producer's own thread.
    private void runCallbacks() {
        while (!ended || !callbacks.isEmpty()) {
            var callback = callbacks.poll();
            if (callback != null) {
                callback.run();
            } else {
                var waitPoint = new WaitPoint();
                callbackThread = waitPoint;
                waitPoint.awaitUninterruptibly();
            }
        }
    }

    @Override
    public void close() {
        end(new IllegalStateException("closed"));
    }
}
