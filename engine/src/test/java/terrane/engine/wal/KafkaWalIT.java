package terrane.engine.wal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.SystemClock;
import terrane.engine.wal.broker.BrokerMain;
import terrane.engine.wal.broker.BrokerProcess;
import terrane.engine.wal.broker.BrokerSettings;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;

/// Runs the contract against a real broker in its own process, with an fsync for each write, and
/// tests what happens to appends when the broker dies.
@Timeout(180)
class KafkaWalIT implements WalContract {
    private static final Logger KAFKA = Logger.getLogger("org.apache.kafka");
    private static final SystemClock CLOCK = new SystemClock();
    private static final AtomicInteger TOPICS = new AtomicInteger();

    @TempDir static Path folder;
    private static BrokerProcess broker;
    private static Admin admin;
    private static KafkaWal wal;

    @BeforeAll
    static void start() throws InterruptedException {
        KAFKA.setLevel(Level.SEVERE);
        broker =
                BrokerProcess.start(
                        BrokerSettings.onFreePorts(folder.resolve("data")),
                        BrokerMain.class.getName(),
                        folder.resolve("broker.log"),
                        CLOCK);
        var servers = broker.address().toString();
        admin = Admin.create(Map.of("bootstrap.servers", servers));
        wal = new KafkaWal(new KafkaWalConfig(servers, Map.of(), Duration.ofSeconds(3)), CLOCK);
    }

    @AfterAll
    static void stop() {
        wal.close();
        admin.close(Duration.ZERO);
        broker.close();
    }

    @Override
    public Wal wal() {
        return wal;
    }

    @Override
    public WalPartition newPartition() {
        var topic = "wal-" + TOPICS.incrementAndGet();
        var settings = Map.of("flush.messages", "1", "max.message.bytes", "8388608");
        done(
                admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1).configs(settings)))
                        .all());
        var partition = new WalPartition(topic, 0);
        // The controller replies before the broker has learned of the topic.
        await().atMost(TIMEOUT)
                .ignoreException(TerraneException.Unavailable.class)
                .until(() -> wal.end(partition).equals(WalOffset.ZERO));
        return partition;
    }

    @Override
    public void prune(WalPartition partition, WalOffset offset) {
        var at = new TopicPartition(partition.topic(), partition.partition());
        done(admin.deleteRecords(Map.of(at, RecordsToDelete.beforeOffset(offset.value()))).all());
    }

    private static void done(org.apache.kafka.common.KafkaFuture<Void> future) {
        try {
            future.get();
        } catch (InterruptedException | ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    /// Kills the broker and waits until its replacement replies.
    private static void killAndAwait() throws InterruptedException {
        var killed = broker.handle();
        killed.destroyForcibly();
        await().atMost(TIMEOUT).until(() -> broker.handle().pid() != killed.pid());
        broker.awaitReady();
    }

    @Test
    void acknowledgedRecordsSurviveAKillAndAreReadOnce() throws Exception {
        var partition = newPartition();
        var outcomes = new OutcomeRecorder();
        try (var producer = wal.producer(partition)) {
            var killing = Thread.startVirtualThread(() -> broker.handle().destroyForcibly());
            int sent = sendUntilRefused(producer, outcomes);
            outcomes.awaitOutcomes(sent);
            killing.join();
            assertThat(outcomes.isUnknownOnlyAtTheEnd()).isTrue();
        }
        broker.awaitReady();
        long end = awaitEnd(partition);
        try (var reader = wal.reader(partition, WalOffset.ZERO)) {
            var numbers =
                    WalContract.read(reader, (int) end).stream()
                            .map(entry -> OutcomeRecorder.number(entry.record()))
                            .toList();
            // In order, without gaps or duplicates. After the acknowledged records there may be
            // more.
            assertThat(numbers).isEqualTo(IntStream.range(0, (int) end).boxed().toList());
            assertThat(numbers).hasSizeGreaterThanOrEqualTo(outcomes.landed().size());
        }
    }

    /// Sends while the broker is killed, until the producer has failed.
    private static int sendUntilRefused(Wal.Producer producer, OutcomeRecorder outcomes)
            throws InterruptedException {
        int sent = 0;
        long deadlineNanos = CLOCK.nanosAfter(TIMEOUT);
        while (!CLOCK.passed(deadlineNanos)) {
            try {
                outcomes.send(producer, 1);
                sent++;
            } catch (TerraneException.Unavailable e) {
                return sent;
            }
            CLOCK.sleep(Duration.ofMillis(1));
        }
        return sent;
    }

    private static long awaitEnd(WalPartition partition) {
        var end = new java.util.concurrent.atomic.AtomicLong();
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(TerraneException.Unavailable.class)
                .until(() -> {
                    end.set(wal.end(partition).value());
                    return true;
                });
        return end.get();
    }

    @Test
    void waitingRecordsKeepTheirOrderWithThoseThatAreSent() throws Exception {
        var partition = newPartition();
        var outcomes = new OutcomeRecorder();
        try (var producer = wal.producer(partition);
                var reader = wal.reader(partition, WalOffset.ZERO)) {
            outcomes.enqueue(producer, 3);
            outcomes.send(producer, 1);
            outcomes.enqueue(producer, 2);
            outcomes.awaitOutcomes(4);
            assertThat(wal.end(partition).value()).isEqualTo(4);
            producer.flush();
            outcomes.awaitOutcomes(6);
            assertThat(WalContract.read(reader, 6))
                    .map(entry -> OutcomeRecorder.number(entry.record()))
                    .containsExactly(0, 1, 2, 3, 4, 5);
        }
    }

    @Test
    void waitingRecordsOfAClosedProducerGetTheirOutcomes() throws Exception {
        var outcomes = new OutcomeRecorder();
        var producer = wal.producer(newPartition());
        outcomes.enqueue(producer, 3);
        producer.close();
        producer.flush();
        outcomes.awaitOutcomes(3);
        assertThat(outcomes.isUnknownOnlyAtTheEnd()).isTrue();
        assertThat(outcomes.count()).isEqualTo(3);
    }

    @Test
    void failedProducerRefusesForEverAndANewOneWorks() throws Exception {
        var partition = newPartition();
        var outcomes = new OutcomeRecorder();
        var producer = wal.producer(partition);
        outcomes.send(producer, 10);
        outcomes.awaitOutcomes(10);
        try (var frozen = new FrozenProcess(broker.handle())) {
            outcomes.send(producer, 10);
            outcomes.awaitOutcomes(20); // the delivery timeout has passed
            assertThat(outcomes.unknown()).isEqualTo(10);
            assertThat(frozen.isFrozen()).isTrue();
        }
        assertThatThrownBy(() -> outcomes.send(producer, 1))
                .isInstanceOf(TerraneException.Unavailable.class)
                .hasMessageContaining("failed");
        awaitEnd(partition);
        try (var next = wal.producer(partition);
                var reader = wal.reader(partition, WalOffset.ZERO)) {
            var later = new OutcomeRecorder();
            later.send(next, 5);
            later.awaitOutcomes(5);
            assertThat(later.unknown()).isZero();
            // Some or all unknown records may have been appended, also after the new ones.
            var entries = WalContract.read(reader, 15);
            assertThat(entries).hasSizeBetween(15, 25);
        }
        assertThat(outcomes.count()).isEqualTo(20);
    }

    @Test
    void damagedBatchIsReportedAndReadOnceItIsRepaired() throws Exception {
        var partition = newPartition();
        try (var producer = wal.producer(partition)) {
            var outcomes = new OutcomeRecorder();
            outcomes.send(producer, 5);
            outcomes.awaitOutcomes(5);
        }
        flipLastByte(partition);
        try (var reader = wal.reader(partition, WalOffset.ZERO)) {
            assertDamaged(reader);
            assertDamaged(reader);
            flipLastByte(partition);
            assertDamaged(reader); // it keeps the damaged batch
        }
        try (var reader = wal.reader(partition, WalOffset.ZERO)) {
            assertThat(WalContract.read(reader, 5)).hasSize(5);
        }
    }

    private static void assertDamaged(Wal.Reader reader) {
        assertThatThrownBy(() -> WalContract.read(reader, 5))
                .isInstanceOfSatisfying(
                        TerraneException.Unavailable.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.WAL_DAMAGED))
                .hasMessageContaining("is invalid");
    }

    /// Changes the partition's last record in the broker's file.
    private static void flipLastByte(WalPartition partition) throws IOException {
        try (var files = Files.walk(folder)) {
            var segment =
                    files.filter(file -> file.toString().contains("/" + partition + "/"))
                            .filter(file -> file.toString().endsWith(".log"))
                            .findFirst()
                            .orElseThrow();
            try (var bytes = new RandomAccessFile(segment.toFile(), "rw")) {
                long last = bytes.length() - 1;
                bytes.seek(last);
                int flipped = bytes.read() ^ 0xFF;
                bytes.seek(last);
                bytes.write(flipped);
            }
        }
    }

    @Test
    void readerContinuesAfterARestartOfTheBroker() throws Exception {
        var partition = newPartition();
        var outcomes = new OutcomeRecorder();
        try (var reader = wal.reader(partition, WalOffset.ZERO)) {
            try (var producer = wal.producer(partition)) {
                outcomes.send(producer, 5);
                outcomes.awaitOutcomes(5);
            }
            assertThat(WalContract.read(reader, 5)).hasSize(5);
            killAndAwait();
            awaitEnd(partition);
            try (var producer = wal.producer(partition)) {
                outcomes.send(producer, 5);
                outcomes.awaitOutcomes(10);
            }
            assertThat(OutcomeRecorder.number(WalContract.read(reader, 5).getFirst().record()))
                    .isEqualTo(5);
        }
    }

    /// Stops a process with SIGSTOP, as if its machine hung.
    private record FrozenProcess(ProcessHandle process) implements AutoCloseable {
        FrozenProcess {
            signal(process, "-STOP");
        }

        boolean isFrozen() {
            return process.isAlive();
        }

        @Override
        public void close() {
            signal(process, "-CONT");
        }

        private static void signal(ProcessHandle process, String signal) {
            try {
                var kill = new ProcessBuilder("kill", signal, Long.toString(process.pid()));
                assertThat(kill.inheritIO().start().waitFor()).isZero();
            } catch (java.io.IOException | InterruptedException e) {
                throw new AssertionError(e);
            }
        }
    }
}
