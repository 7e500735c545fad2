package terrane.engine.wal;

import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;

/// Appends the records of one node to one partition. After its first failure it refuses all
/// records.
/*
 * Kafka's own producer continues after a failure: it may append a record although an earlier one
 * has expired, so a success says nothing about earlier records. This class therefore stops at the
 * first failure: it reports `unknown` for every pending record, in order, whatever Kafka reports
 * later, and refuses every later send before it reaches Kafka.
 *
 * Outcomes come in order and never twice: `pending` is filled under `sendLock`, in the order of
 * Kafka's own queue, and emptied under `reportLock`. There is one exception: if Kafka refuses a
 * record at once (no metadata, no memory), it runs the callback on the sender's thread. Such a
 * record was not sent. After `send` it is removed from `pending` again, and is no failure.
 * After `enqueue` it is one, because the caller has gone on as if it were sent.
 *
 * After close() Kafka fails all records in flight, on the same thread, which reports them all.
 */
final class KafkaWalProducer implements Wal.Producer {
    /// Four of the largest records. At 200 MB/s it takes 80 ms to write them. A write should rather
    /// be refused than wait longer. Two records in a small heap, where Kafka keeps twice as much.
    static final int IN_FLIGHT_BYTES_MAX =
            (int) Math.max(2L * RECORD_BYTES_MAX, HeapLimit.of(16L << 20, 32));

    /// For all partitions of a node together: enough for sixteen at half their limit.
    static final long NODE_IN_FLIGHT_BYTES_MAX =
            Math.max(IN_FLIGHT_BYTES_MAX, HeapLimit.of(128L << 20, 12));

    /// Memory that a record takes beside its bytes, here and in Kafka's batches.
    private static final int RECORD_OVERHEAD_BYTES = 256;

    private static final System.Logger LOG = System.getLogger(KafkaWalProducer.class.getName());

    private final KafkaProducer<byte[], byte[]> kafka;
    private final WalPartition partition;
    private final MemoryLimiter partitionLimiter;
    private final MemoryLimiter nodeLimiter;
    private final KafkaFailures failures;
    private final ReentrantLock sendLock = new ReentrantLock();
    private final ReentrantLock reportLock = new ReentrantLock();

    /// The last of `pending`, which Kafka does not have yet. Guarded by `sendLock`.
    private final Queue<WaitingRecord> waiting = new ArrayDeque<>();

    private final ConcurrentLinkedQueue<PendingRecord> pending = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private volatile @Nullable Exception firstFailure;

    KafkaWalProducer(
            KafkaProducer<byte[], byte[]> kafka,
            WalPartition partition,
            MemoryLimiter nodeLimiter,
            KafkaFailures failures) {
        this.failures = failures;
        this.kafka = kafka;
        this.partition = partition;
        this.partitionLimiter = new MemoryLimiter("appends to " + partition, IN_FLIGHT_BYTES_MAX);
        this.nodeLimiter = nodeLimiter;
    }

    private static final class PendingRecord {
        private final Outcome outcome;
        private final long bytes;

        /// The thread that is giving it to Kafka.
        private volatile @Nullable Thread sender;

        private @Nullable Exception refusal; // seen by the sender only

        PendingRecord(Outcome outcome, long bytes) {
            this.outcome = outcome;
            this.bytes = bytes;
        }
    }

    private record WaitingRecord(byte[] record, PendingRecord pending) {}

    @Override
    public void send(byte[] record, Outcome outcome) {
        var pendingRecord = reserve(record, outcome);
        sendLock.lock();
        try {
            flush();
            checkUsable(pendingRecord);
            pending.add(pendingRecord);
            var refusal = handOver(record, pendingRecord);
            if (refusal != null && pending.remove(pendingRecord)) {
                releaseMemory(pendingRecord);
                throw notSent(refusal);
            }
        } finally {
            sendLock.unlock();
        }
    }

    @Override
    public void enqueue(byte[] record, Outcome outcome) {
        var pendingRecord = reserve(record, outcome);
        sendLock.lock();
        try {
            checkUsable(pendingRecord);
            pending.add(pendingRecord);
            waiting.add(new WaitingRecord(record, pendingRecord));
        } finally {
            sendLock.unlock();
        }
    }

    @Override
    public void flush() {
        sendLock.lock();
        try {
            for (var next = waiting.poll(); next != null; next = waiting.poll()) {
                var earlier = firstFailure;
                var failure = earlier == null ? handOver(next.record(), next.pending()) : earlier;
                if (failure != null) {
                    fail(failure);
                }
            }
        } finally {
            sendLock.unlock();
        }
    }

    private PendingRecord reserve(byte[] record, Outcome outcome) {
        if (record.length > RECORD_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "record is too large for the log: bytes=%d maxBytes=%d",
                    record.length,
                    RECORD_BYTES_MAX);
        }
        var pendingRecord = new PendingRecord(outcome, record.length + RECORD_OVERHEAD_BYTES);
        acquireMemory(pendingRecord.bytes);
        return pendingRecord;
    }

    private void acquireMemory(long bytes) {
        partitionLimiter.acquire(bytes);
        try {
            nodeLimiter.acquire(bytes);
        } catch (TerraneException.Unavailable e) {
            partitionLimiter.release(bytes);
            throw e;
        }
    }

    private void checkUsable(PendingRecord pendingRecord) {
        var reason = firstFailure;
        if (reason != null) {
            releaseMemory(pendingRecord);
            throw KafkaWal.unavailable(
                    "the producer has failed, create a new one: partition=" + partition, reason);
        }
        if (isClosing.get()) {
            releaseMemory(pendingRecord);
            throw TerraneException.unavailable(
                    ErrorCode.WAL_UNAVAILABLE, "the producer is closed: partition=%s", partition);
        }
    }

    /// @return why Kafka has refused the record at once; null if it has taken it
    private @Nullable Exception handOver(byte[] record, PendingRecord pendingRecord) {
        var message =
                new ProducerRecord<byte[], byte[]>(
                        partition.topic(), partition.partition(), null, record);
        pendingRecord.sender = Thread.currentThread();
        try {
            var _ =
                    kafka.send(
                            message,
                            (metadata, failure) -> onCompletion(pendingRecord, metadata, failure));
            return pendingRecord.refusal;
        } catch (KafkaException | IllegalStateException e) {
            return e; // closed in the meantime, or interrupted while waiting for memory
        } finally {
            pendingRecord.sender = null;
        }
    }

    private TerraneException.Unavailable notSent(Exception refusal) {
        return failures.denial(refusal, "Write", partition.topic())
                .orElseGet(() ->
                        KafkaWal.unavailable(
                                "the record was not sent: partition=" + partition, refusal));
    }

    private void onCompletion(
            PendingRecord pendingRecord,
            @Nullable RecordMetadata metadata,
            @Nullable Exception failure) {
        if (failure != null && Thread.currentThread() == pendingRecord.sender) {
            pendingRecord.refusal = failure; // Kafka refused it at once and sent nothing
            return;
        }
        reportLock.lock();
        try {
            if (failure == null
                    && metadata != null
                    && firstFailure == null
                    && pending.peek() == pendingRecord) {
                pending.remove();
                releaseMemory(pendingRecord);
                pendingRecord.outcome.landed(new WalOffset(metadata.offset()));
            } else {
                fail(
                        failure == null
                                ? new KafkaException("Kafka reported outcomes out of order")
                                : failure);
            }
        } finally {
            reportLock.unlock();
        }
    }

    private void fail(Exception failure) {
        reportLock.lock();
        try {
            reportUnknown(failure);
        } finally {
            reportLock.unlock();
        }
        close(); // so that Kafka stops retrying; records already sent may still be appended
    }

    private void reportUnknown(Exception failure) {
        var denial = failures.denial(failure, "Write", partition.topic());
        Exception reason = denial.isPresent() ? denial.get() : failure;
        if (firstFailure == null) {
            firstFailure = reason;
            boolean isExplained = isClosing.get() || denial.isPresent();
            LOG.log(
                    isExplained ? System.Logger.Level.DEBUG : System.Logger.Level.WARNING,
                    "append failed, a new producer will replace this one: partition={0} cause={1}",
                    partition,
                    reason.toString());
        }
        for (var pendingRecord = pending.poll();
                pendingRecord != null;
                pendingRecord = pending.poll()) {
            releaseMemory(pendingRecord);
            pendingRecord.outcome.unknown(reason);
        }
    }

    private void releaseMemory(PendingRecord pendingRecord) {
        partitionLimiter.release(pendingRecord.bytes);
        nodeLimiter.release(pendingRecord.bytes);
    }

    @Override
    public void close() {
        if (isClosing.compareAndSet(false, true)) {
            // In another thread, because this waits for Kafka's thread, which may be in a callback
            // that waits for the caller.
            KafkaFailures.closeInBackground(() -> kafka.close(Duration.ZERO));
        }
    }
}
