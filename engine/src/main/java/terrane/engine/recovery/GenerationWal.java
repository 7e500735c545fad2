package terrane.engine.recovery;

import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.engine.wal.Wal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Turns Kafka's offsets into Terrane's, which are higher in a topic that replaces a lost one; see
/// [WalPartition]. Producers and readers of other topics are those of the log itself.
public final class GenerationWal implements Wal {
    private final Wal kafka;

    private GenerationWal(Wal kafka) {
        this.kafka = kafka;
    }

    /// Returns a log that has Terrane's offsets already as it is.
    public static Wal of(Wal wal) {
        return wal instanceof GenerationWal ? wal : new GenerationWal(wal);
    }

    @Override
    public Producer producer(WalPartition partition) {
        var producer = kafka.producer(partition);
        return partition.generation() == 0
                ? producer
                : new ShiftedProducer(producer, partition.firstOffset());
    }

    @Override
    public Reader reader(WalPartition partition, WalOffset from) {
        var reader = kafka.reader(partition, partition.toKafka(from));
        return partition.generation() == 0
                ? reader
                : new ShiftedReader(reader, partition, partition.firstOffset());
    }

    @Override
    public WalOffset end(WalPartition partition) throws InterruptedException {
        return partition.fromKafka(kafka.end(partition));
    }

    @Override
    public String topicId(String topic) throws InterruptedException {
        return kafka.topicId(topic);
    }

    @Override
    public void check() throws InterruptedException {
        kafka.check();
    }

    @Override
    public void close() {
        kafka.close();
    }

    private static WalOffset shifted(WalOffset offset, WalOffset first) {
        return new WalOffset(first.value() + offset.value());
    }

    private record ShiftedProducer(Producer kafka, WalOffset first) implements Producer {
        @Override
        public void send(byte[] record, Outcome outcome) {
            kafka.send(record, new ShiftedOutcome(outcome, first));
        }

        @Override
        public void enqueue(byte[] record, Outcome outcome) {
            kafka.enqueue(record, new ShiftedOutcome(outcome, first));
        }

        @Override
        public void flush() {
            kafka.flush();
        }

        @Override
        public void close() {
            kafka.close();
        }
    }

    private record ShiftedOutcome(Producer.Outcome outcome, WalOffset first)
            implements Producer.Outcome {
        @Override
        public void landed(WalOffset offset) {
            outcome.landed(shifted(offset, first));
        }

        @Override
        public void unknown(Exception cause) {
            outcome.unknown(cause);
        }
    }

    private record ShiftedReader(Reader kafka, WalPartition partition, WalOffset first)
            implements Reader {
        @Override
        public List<Entry> poll(Duration timeout) {
            return kafka.poll(timeout).stream()
                    .map(entry -> new Entry(shifted(entry.offset(), first), entry.record()))
                    .toList();
        }

        @Override
        public void seek(WalOffset offset) {
            kafka.seek(partition.toKafka(offset));
        }

        @Override
        public WalOffset position() {
            return shifted(kafka.position(), first);
        }

        @Override
        public Optional<WalOffset> lastKnownEnd() {
            return kafka.lastKnownEnd().map(end -> shifted(end, first));
        }

        @Override
        public void wakeup() {
            kafka.wakeup();
        }

        @Override
        public void close() {
            kafka.close();
        }
    }
}
