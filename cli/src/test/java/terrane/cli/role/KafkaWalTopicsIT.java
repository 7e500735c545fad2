package terrane.cli.role;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import terrane.cli.config.Settings;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.SystemClock;
import terrane.engine.wal.broker.BrokerProcess;
import terrane.engine.wal.broker.BrokerSettings;
import terrane.metasrv.wal.KafkaWalTopics;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Creates, checks and prunes topics on the embedded broker.
@Timeout(180)
class KafkaWalTopicsIT {
    private static final SystemClock CLOCK = new SystemClock();

    @TempDir static Path folder;
    private static BrokerProcess broker;
    private static Map<String, Object> client;
    private static Admin admin;

    @BeforeAll
    static void start() throws InterruptedException {
        broker =
                BrokerProcess.start(
                        BrokerSettings.onFreePorts(folder.resolve("data")),
                        BrokerMain.class.getName(),
                        folder.resolve("broker.log"),
                        CLOCK);
        client = Map.of("bootstrap.servers", broker.address().toString());
        admin = Admin.create(client);
    }

    @AfterAll
    static void stop() {
        admin.close(Duration.ZERO);
        broker.close();
    }

    private static ClusterId cluster(long number) {
        return new ClusterId(new UUID(number << 32, 1));
    }

    private static KafkaWalTopics open(String... settings) {
        var flags =
                new ArrayList<>(
                        List.of("kafka.bootstrap.servers=" + broker.address(), "wal.topics=1"));
        flags.addAll(List.of(settings));
        return ConfiguredTopics.open(Settings.load(List.of(), Map.of(), flags), CLOCK);
    }

    @Test
    void topicsAreCreatedOnce() throws Exception {
        try (var topics = open("wal.topics=3")) {
            var made = topics.prepare(cluster(1));
            assertThat(made)
                    .containsExactly(
                            new WalPartition("terrane-wal-00000001-0", 0),
                            new WalPartition("terrane-wal-00000001-1", 0),
                            new WalPartition("terrane-wal-00000001-2", 0));
            assertThat(topics.prepare(cluster(1))).isEqualTo(made);
        }
    }

    @Test
    void topicWithRetentionIsRefused() throws Exception {
        try (var topics = open()) {
            var wal = topics.prepare(cluster(2)).getFirst();
            var resource = new ConfigResource(ConfigResource.Type.TOPIC, wal.topic());
            var day = new ConfigEntry("retention.ms", "86400000");
            admin.incrementalAlterConfigs(
                            Map.of(
                                    resource,
                                    List.of(new AlterConfigOp(day, AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            assertThatThrownBy(() -> topics.prepare(cluster(2)))
                    .isInstanceOf(TerraneException.Rejected.class)
                    .hasMessageContaining("retention.ms is 86400000, set it to -1");
        }
    }

    @Test
    void pruningDeletesOnlyRecordsBelowTheOffset() throws Exception {
        try (var topics = open()) {
            var wal = topics.prepare(cluster(3)).getFirst();
            append(wal, 10);
            var floors = new TreeMap<>(Map.of(wal, new WalOffset(4)));
            topics.prune(floors);
            assertThat(earliest(wal)).isEqualTo(4);
            topics.prune(floors);
            topics.prune(new TreeMap<>(Map.of(wal, new WalOffset(2))));
            assertThat(earliest(wal)).isEqualTo(4);
        }
    }

    @Test
    void lostTopicIsNamedAndNotCreatedAgain() throws Exception {
        try (var topics = open()) {
            var wal = topics.prepare(cluster(4)).getFirst();
            append(wal, 5);
            topics.check(cluster(4), flushed(wal, 5));
            topics.recheck(cluster(4), flushed(wal, 5));

            delete(wal, topics);
            assertLost(() -> topics.recheck(cluster(4), flushed(wal, 5)), "does not exist");
            assertLost(() -> topics.check(cluster(4), flushed(wal, 5)), "does not exist");
            assertThat(topics.topicId(wal.topic())).isEmpty();

            makeBeforehand(wal.topic(), topics);
            assertLost(() -> topics.check(cluster(4), flushed(wal, 0)), "created again");
            assertLost(() -> topics.isOwn(cluster(4), wal), "created again");
            try (var restarted = open()) {
                assertLost(() -> restarted.check(cluster(4), flushed(wal, 5)), "ends at offset 0");
            }
        }
    }

    @Test
    void topicsMadeBeforehandBelongToTheFirstCluster() throws Exception {
        try (var first = open("wal.topic.prefix=acme.log");
                var second = open("wal.topic.prefix=acme.log-", "wal.topics=2")) {
            makeBeforehand("acme.log-0", first);
            var wal = first.prepare(cluster(5)).getFirst();
            assertThat(wal).isEqualTo(new WalPartition("acme.log-0", 0));
            assertThat(first.prepare(cluster(5))).containsExactly(wal);
            assertThat(first.isOwn(cluster(5), wal)).isTrue();

            assertThatThrownBy(() -> second.prepare(cluster(6)))
                    .isInstanceOf(TerraneException.Rejected.class)
                    .hasMessageContaining("used by the Terrane cluster " + cluster(5));
            assertThatThrownBy(() -> second.check(cluster(6), new TreeMap<>()))
                    .hasMessageContaining("wal.topic.prefix");
            assertThat(second.topicId("acme.log-1")).isEmpty();
            // As after a change of kafka.bootstrap.servers to a Kafka with the same names.
            assertLost(() -> second.isOwn(cluster(6), wal), "cluster " + cluster(5));
            assertLost(() -> second.check(cluster(6), flushed(wal, 0)), "cluster " + cluster(5));

            first.prune(flushed(wal, 1));
            assertThat(second.isOwn(cluster(6), wal)).isFalse();
            assertThatThrownBy(() -> second.prepare(cluster(6)))
                    .hasMessageContaining("has deleted its first records");
        }
    }

    @Test
    void oneOfSeveralClustersThatStartTogetherGetsTheTopics() throws Exception {
        var attempts = new ArrayList<Callable<List<WalPartition>>>();
        for (int i = 10; i < 14; i++) {
            var cluster = cluster(i);
            attempts.add(() -> {
                try (var topics = open("wal.topic.prefix=race", "wal.topics=2")) {
                    return prepareOnceKafkaReplies(topics, cluster);
                }
            });
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            assertThat(threads.invokeAll(attempts))
                    .filteredOn(attempt -> attempt.state() == Future.State.FAILED)
                    .hasSize(3)
                    .allSatisfy(attempt ->
                            assertThat(attempt.exceptionNow())
                                    .hasMessageContaining("used by the Terrane cluster"));
        }
    }

    private static List<WalPartition> prepareOnceKafkaReplies(
            KafkaWalTopics topics, ClusterId cluster) throws InterruptedException {
        while (true) {
            try {
                return topics.prepare(cluster);
            } catch (TerraneException.Unavailable e) {
                CLOCK.sleep(e.retryAfter());
            }
        }
    }

    @Test
    void topicOfAnotherProgramIsRefused() throws Exception {
        try (var topics = open("wal.topic.prefix=orders")) {
            makeBeforehand("orders-0", topics);
            append(new WalPartition("orders-0", 0), 1);
            assertThatThrownBy(() -> topics.prepare(cluster(7)))
                    .hasMessageContaining("used by another program");
        }
    }

    @Test
    void topicsWaitForAsManyBrokersAsTheSettingsName() throws Exception {
        var twice =
                "kafka.bootstrap.servers=%s,localhost:%d"
                        .formatted(broker.address(), broker.address().port());
        for (var setting : List.of("wal.replication.factor=3", twice)) {
            try (var topics = open(setting)) {
                assertThatThrownBy(() -> topics.prepare(cluster(8)))
                        .hasMessageContaining(
                                "start the missing brokers, change wal.replication.factor");
                assertThat(topics.topicId("terrane-wal-00000008-0")).isEmpty();
            }
        }
        try (var topics = open(twice, "wal.replication.factor=1");
                var later = open("wal.replication.factor=3", "wal.topic.prefix=other")) {
            later.check(cluster(8), flushed(topics.prepare(cluster(8)).getFirst(), 0));
        }
    }

    @Test
    void wrongSettingsAreRefusedByName() {
        for (var setting :
                List.of(
                        "wal.replication.factor=0",
                        "wal.replication.factor=many",
                        "wal.replication.factor=99999",
                        "wal.topic.prefix=a/b",
                        "wal.topic.prefix=terrane-wal-00000001",
                        "wal.topics=0")) {
            assertThatThrownBy(() -> open(setting))
                    .isInstanceOf(TerraneException.Rejected.class)
                    .hasMessageContaining(setting.substring(0, setting.indexOf('=')));
        }
    }

    private static void assertLost(ThrowingCallable call, String evidence) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        TerraneException.class,
                        e -> assertThat(e.code()).isEqualTo(ErrorCode.WAL_LOST))
                .hasMessageContaining(evidence)
                .hasMessageContaining("terrane recover wal");
    }

    private static SortedMap<WalPartition, WalOffset> flushed(WalPartition wal, long offset) {
        return new TreeMap<>(Map.of(wal, new WalOffset(offset)));
    }

    private static void makeBeforehand(String topic, KafkaWalTopics topics) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        awaitExistence(topic, true, topics);
    }

    private static void delete(WalPartition wal, KafkaWalTopics topics) throws Exception {
        admin.deleteTopics(List.of(wal.topic())).all().get();
        awaitExistence(wal.topic(), false, topics);
    }

    /// The broker learns of a change a moment after its controller.
    private static void awaitExistence(String topic, boolean exists, KafkaWalTopics topics)
            throws InterruptedException {
        while (topics.topicId(topic).isPresent() != exists) {
            CLOCK.sleep(Duration.ofMillis(20));
        }
    }

    private static void append(WalPartition wal, int records) throws Exception {
        var bytes = new ByteArraySerializer();
        try (var producer = new KafkaProducer<>(client, bytes, bytes)) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(wal.topic(), new byte[] {1})).get();
            }
        }
    }

    private static long earliest(WalPartition wal) throws Exception {
        var partition = new TopicPartition(wal.topic(), wal.partition());
        return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                .partitionResult(partition)
                .get()
                .offset();
    }
}
