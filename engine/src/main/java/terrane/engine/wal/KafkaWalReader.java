package terrane.engine.wal;

import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// Reads one partition with its own Kafka consumer, without a consumer group. The caller keeps
/// track of the position. A Kafka consumer must not be used by two threads, so all calls take a
/// lock, and a separate thread closes the consumer when no call uses it any more.
///
/// While no broker replies, polls return no records. Call [Wal#end] to tell this from an empty log.
final class KafkaWalReader implements Wal.Reader {
    private final KafkaConsumer<byte[], byte[]> kafka;
    private final TopicPartition partition;
    private final KafkaFailures failures;
    private final ReentrantLock consumerLock = new ReentrantLock();
    private volatile WalOffset position;
    private volatile boolean isClosed;

    KafkaWalReader(
            KafkaConsumer<byte[], byte[]> kafka,
            WalPartition partition,
            WalOffset from,
            KafkaFailures failures) {
        this.failures = failures;
        this.kafka = kafka;
        this.partition = new TopicPartition(partition.topic(), partition.partition());
        this.position = from;
        kafka.assign(List.of(this.partition));
        kafka.seek(this.partition, from.value());
    }

    @Override
    public List<Wal.Entry> poll(Duration timeout) {
        consumerLock.lock();
        try {
            checkOpen();
            return entries(kafka.poll(timeout));
        } catch (WakeupException e) {
            return List.of();
        } catch (OffsetOutOfRangeException e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.WAL_PRUNED,
                    "the log does not have this offset, or not any more: partition=%s offset=%s"
                            .formatted(partition, position),
                    e);
        } catch (InterruptException e) { // Kafka has set the thread's interrupt flag again
            throw new TerraneException.Unavailable(
                    ErrorCode.SHUTTING_DOWN, "interrupted", Duration.ZERO, e);
        } catch (KafkaException e) {
            throw failures.denial(e, "Read", partition.topic()).orElseGet(() -> failed(e));
        } finally {
            consumerLock.unlock();
        }
    }

    /// If a batch does not match its checksum, Kafka throws a plain [KafkaException]; every other
    /// error has a subclass. This consumer then throws it again on every poll, because it keeps the
    /// damaged batch.
    private TerraneException.Unavailable failed(KafkaException e) {
        if (e.getClass() != KafkaException.class) {
            return KafkaWal.unavailable("cannot read the log: partition=" + partition, e);
        }
        var reason = e.getCause() instanceof KafkaException cause ? cause : e;
        return new TerraneException.Unavailable(
                ErrorCode.WAL_DAMAGED,
                "the log returned damaged data: partition=%s position=%s: %s"
                        .formatted(partition, position, reason.getMessage()),
                Duration.ofSeconds(1),
                e);
    }

    private List<Wal.Entry> entries(ConsumerRecords<byte[], byte[]> records) {
        var next = records.nextOffsets().get(partition);
        if (next == null) {
            return List.of();
        }
        var entries = new ArrayList<Wal.Entry>(records.count());
        for (var record : records) {
            entries.add(new Wal.Entry(new WalOffset(record.offset()), value(record)));
        }
        position = new WalOffset(next.offset());
        return Collections.unmodifiableList(entries);
    }

    /// Terrane never writes a record without a value, but another program may.
    private static byte[] value(ConsumerRecord<byte[], byte[]> record) {
        byte[] value = record.value();
        return value == null ? new byte[0] : value;
    }

    private void checkOpen() {
        if (isClosed) {
            throw TerraneException.unavailable(
                    ErrorCode.WAL_UNAVAILABLE, "reader is closed: partition=%s", partition);
        }
    }

    @Override
    public void seek(WalOffset offset) {
        consumerLock.lock();
        try {
            checkOpen();
            kafka.seek(partition, offset.value());
            position = offset;
        } finally {
            consumerLock.unlock();
        }
    }

    @Override
    public WalOffset position() {
        return position;
    }

    @Override
    public Optional<WalOffset> lastKnownEnd() {
        consumerLock.lock();
        try {
            checkOpen();
            var lag = kafka.currentLag(partition);
            return lag.isPresent()
                    ? Optional.of(new WalOffset(position.value() + lag.getAsLong()))
                    : Optional.empty();
        } finally {
            consumerLock.unlock();
        }
    }

    @Override
    public void wakeup() {
        kafka.wakeup();
    }

    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        kafka.wakeup();
        KafkaFailures.closeInBackground(this::closeWhenUnused);
    }

    private void closeWhenUnused() {
        consumerLock.lock();
        try {
            kafka.close(CloseOptions.timeout(Duration.ZERO));
        } catch (WakeupException e) {
            kafka.close(CloseOptions.timeout(Duration.ZERO)); // because of the wakeup() in close()
        } finally {
            consumerLock.unlock();
        }
    }
}
