package terrane.cli.role;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.engine.wal.Wal;
import terrane.metasrv.wal.TopicRecords;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Lets the metasrv read and append records with the clients that datanodes use.
record WalTopicRecords(Wal wal, Clock clock) implements TopicRecords {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

    @Override
    public List<byte[]> read(WalPartition partition, WalOffset from) {
        long deadlineNanos = clock.nanosAfter(REPLY_TIMEOUT);
        try (var reader = wal.reader(partition, from)) {
            while (!clock.passed(deadlineNanos)) {
                var entries = reader.poll(clock.until(deadlineNanos));
                if (!entries.isEmpty()) {
                    return entries.stream().map(Wal.Entry::record).toList();
                }
            }
        } catch (TerraneException.Corrupt e) { // the leading metasrv has just pruned it
            throw unavailable("read from", partition, e);
        }
        throw unavailable("read from", partition, new TimeoutException("no reply"));
    }

    @Override
    public void append(WalPartition partition, byte[] record) throws InterruptedException {
        var appended = new CompletableFuture<WalOffset>();
        try (var producer = wal.producer(partition)) {
            producer.send(
                    record,
                    new Wal.Producer.Outcome() {
                        @Override
                        public void landed(WalOffset offset) {
                            appended.complete(offset);
                        }

                        @Override
                        public void unknown(Exception cause) {
                            appended.completeExceptionally(cause);
                        }
                    });
            clock.get(appended, REPLY_TIMEOUT);
        } catch (ExecutionException | TimeoutException e) {
            throw e.getCause() instanceof TerraneException known
                    ? known
                    : unavailable("append to", partition, e);
        }
    }

    private static TerraneException unavailable(String verb, WalPartition wal, Exception cause) {
        return new TerraneException.Unavailable(
                ErrorCode.WAL_UNAVAILABLE,
                "the metasrv cannot %s a topic; check that its brokers run: topic=%s: %s"
                        .formatted(verb, wal.topic(), cause),
                Duration.ofSeconds(1),
                cause);
    }

    @Override
    public void close() {
        wal.close();
    }
}
