package terrane.e2e.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import static terrane.e2e.kafka.SecuredKafka.PASSWORD;

import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.cli.role.ConfiguredTopics;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.SystemClock;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.kafka.SecuredKafka.Listener;
import terrane.engine.wal.KafkaWal;
import terrane.engine.wal.KafkaWalConfig;
import terrane.engine.wal.Wal;
import terrane.metasrv.wal.KafkaWalTopics;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/// Logins, ACLs and topics are as `docs/operating/kafka.md` says, on three brokers. The tests share
/// them, so the one that kills a broker runs last.
@Timeout(600)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SecuredKafkaE2E {
    private static final SystemClock CLOCK = new SystemClock();
    private static final ClusterId CLUSTER = new ClusterId(new UUID(1L << 32, 1));
    private static final String METASRV = "terrane-metasrv";
    private static final String DATANODE = "terrane-datanode";
    private static final int WRITERS = 4;
    private static final int ROWS = 10;

    /// Kafka's clients log all their settings, and each refused attempt with a stack trace.
    private static final Logger CLIENT_LOG = Logger.getLogger("org.apache.kafka");

    private static Path folder;
    private static SecuredKafka kafka;

    @BeforeAll
    static void start() throws Exception {
        CLIENT_LOG.setLevel(Level.OFF);
        folder = TestCluster.emptyFolder("secured-kafka");
        kafka = new SecuredKafka(folder);
        kafka.start(List.of("manager", "reader", "writer", "vault"), List.of(METASRV, DATANODE));
    }

    @AfterAll
    static void stop() {
        kafka.close();
        CLIENT_LOG.setLevel(null);
    }

    @Test
    void metasrvNamesEachAclThatItLacksAndContinuesWhenItHasIt() throws Exception {
        try (var topics = topics(kafka.plainLogin("manager", PASSWORD), "managed")) {
            for (var operation :
                    List.of("Describe", "Create", "DescribeConfigs", "Write", "Read")) {
                awaitDenial(
                        () -> topics.prepare(CLUSTER),
                        "ACL %s on topic managed-0".formatted(operation));
                kafka.allow("manager", "managed", List.of(operation));
            }
            var floors = new TreeMap<>(Map.of(prepare(topics), new WalOffset(1)));
            awaitDenial(() -> topics.prune(floors), "ACL Delete on topic managed-0");
            kafka.allow("manager", "managed", List.of("Delete"));
            soon().untilAsserted(() -> topics.prune(floors));
            soon().untilAsserted(() -> topics.check(CLUSTER, floors));
        }
    }

    @Test
    void datanodeNamesEachAclThatItLacks() throws Exception {
        var partition = prepareAsAdmin("guarded");
        try (var wal = wal(kafka.plainLogin("writer", PASSWORD))) {
            awaitDenial(() -> wal.topicId("guarded-0"), "ACL Describe on topic guarded-0");
            awaitDenial(() -> wal.end(partition), "ACL Describe on topic guarded-0");
            awaitDenial(() -> wal.producer(partition).close(), "ACL Write on topic guarded-0");
            kafka.allow("writer", "guarded", List.of("Write"));
            awaitDenial(wal::check, "ACL Read on topic guarded-0");
            awaitDenial(() -> read(wal, partition), "ACL Read on topic guarded-0");
            kafka.allow("writer", "guarded", List.of("Read"));
            soon().untilAsserted(wal::check);
            soon().until(() -> !read(wal, partition).isEmpty());
        }
        kafka.allow("reader", "guarded", List.of("Read"));
        try (var wal = wal(kafka.plainLogin("reader", PASSWORD))) {
            soon().untilAsserted(() -> wal.topicId("guarded-0"));
            awaitDenial(wal::check, "ACL Write on topic guarded-0");
        }
    }

    @Test
    void wrongPasswordAndUnknownCertificateAreNamedOnEveryPath() throws Exception {
        var partition = new WalPartition("any-0", 0);
        var untrusting = scramLogin(DATANODE);
        untrusting.keySet().removeIf(key -> key.contains("truststore"));
        var logins =
                Map.of(
                        "Invalid username or password",
                        kafka.plainLogin("writer", "wrong"),
                        "SSL handshake failed",
                        untrusting);
        for (var login : logins.entrySet()) {
            try (var wal = wal(login.getValue());
                    var topics = topics(login.getValue(), "any")) {
                var reason = login.getKey();
                awaitDenial(wal::check, reason);
                awaitDenial(() -> wal.producer(partition).close(), reason);
                awaitDenial(() -> read(wal, partition), reason);
                awaitDenial(() -> topics.prepare(CLUSTER), reason);
                awaitDenial(
                        () -> topics.prune(new TreeMap<>(Map.of(partition, new WalOffset(1)))),
                        reason);
            }
        }
    }

    @Test
    void topicsOfTheManualAreTakenWithACertificateAndWithoutTheRightToCreate() throws Exception {
        var made = new NewTopic("certified-0", 1, (short) 3).configs(KafkaManual.topicSettings());
        kafka.admin().createTopics(List.of(made)).all().get();
        var operations = new ArrayList<>(KafkaManual.operations(METASRV));
        operations.remove("Create");
        kafka.allow(SecuredKafka.CERTIFIED_USER, "certified", operations);
        var login = KafkaManual.settings("keystore", folder);
        login.put("kafka.bootstrap.servers", kafka.servers(Listener.MUTUAL));
        try (var topics = topics(login, "certified")) {
            assertThat(prepare(topics).topic()).isEqualTo("certified-0");
        }
    }

    @Test
    void onlyTheSettingsThatKafkaRefusesAreLeftOut() {
        var settings = settingsOf(prepareAsAdmin("hosted").topic());
        assertThat(settings.entries())
                .filteredOn(
                        entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                .extracting(ConfigEntry::name)
                .containsExactlyInAnyOrder(
                        "cleanup.policy",
                        "retention.ms",
                        "retention.bytes",
                        "max.message.bytes",
                        "unclean.leader.election.enable");
    }

    @Test
    void packageLogsInWithAModuleFromItsPlugins() throws Exception {
        var installed = PluginPackage.make(folder.resolve("package"));
        var login = new TreeMap<>(kafka.plainLogin("", ""));
        login.put("kafka.sasl.jaas.config", PluginPackage.JAAS);
        installed.addLoginModule("vault");
        try (var cluster = new SmallCluster(folder.resolve("plugged"))) {
            var arguments = cluster.metasrvArguments(login);
            try (var metasrv =
                    installed.start(
                            "typo", arguments, Map.of("TERRANE_PLUGINS", "/no/such/folder"))) {
                assertThat(metasrv.process().waitFor()).isEqualTo(2);
                assertThat(metasrv.output()).contains("TERRANE_PLUGINS must name");
            }
            var empty = Files.createDirectories(folder.resolve("no-plugins")).toString();
            try (var metasrv =
                    installed.start("without", arguments, Map.of("TERRANE_PLUGINS", empty))) {
                assertThat(metasrv.process().waitFor()).isNotZero();
                assertThat(metasrv.output()).contains("example.VaultLogin", "the folder plugins");
            }
            try (var metasrv = installed.start("with", arguments, Map.of())) {
                metasrv.awaitOutput("TRN-055");
                // Without a prefix, the metasrv needs neither Read nor Write.
                kafka.allow(
                        "vault", "terrane-wal-", List.of("Create", "DescribeConfigs", "Delete"));
                metasrv.awaitOutput("topics of the log are ready");
            }
        }
    }

    @Tag("soak")
    @Test
    @Order(Integer.MAX_VALUE)
    void nothingIsLostOrDoubledWhenThePartitionsLeaderIsKilledDuringAHandover() throws Exception {
        kafka.allow(METASRV, "live", KafkaManual.operations(METASRV));
        kafka.allow(DATANODE, "live", List.of("Describe"));
        var trap = folder.resolve("trap");
        var metasrv = scramLogin(METASRV);
        metasrv.putAll(Map.of("wal.topics", "1", "wal.topic.prefix", "live"));
        var datanode = scramLogin(DATANODE);
        datanode.put("kafka.interceptor.classes", HandoverTrap.class.getName());
        datanode.put("kafka." + HandoverTrap.FILE_SETTING, trap.toString());
        try (var cluster = new SmallCluster(folder.resolve("live"))) {
            var roles =
                    List.of(
                            cluster.startMetasrv(metasrv),
                            cluster.startDatanode(0, datanode),
                            cluster.startDatanode(1, datanode),
                            cluster.startFrontend());
            roles.getFirst().awaitOutput("topics of the log are ready");
            roles.forEach(role -> role.awaitOutput("ready: "));
            createTableWhileAclsAreAdded(cluster, roles.subList(1, 3));

            long rows = writeDuringKill(cluster, trap);

            var expected = "[[%d,%1$d,%d]]".formatted(rows, rows * (rows - 1) / 2);
            var query = "SELECT count(*), count(DISTINCT n), sum(n)::BIGINT FROM t";
            assertThat(cluster.sql(query)).hasToString(expected);
            // The other datanode has only what the two remaining brokers and the files have.
            assertThat(move(cluster)).isEqualTo("Done");
            assertThat(cluster.sql(query)).hasToString(expected);
        }
        checkThatABrokerThatIsDownGetsAReplica();
    }

    /// The datanodes have only `Describe` at first. They log what they lack, and need no restart.
    private static void createTableWhileAclsAreAdded(
            SmallCluster cluster, List<LoggedProcess> datanodes) throws Exception {
        var create =
                "CREATE TABLE IF NOT EXISTS t (ts TIMESTAMP TIME INDEX, n BIGINT) WITH (append_mode"
                        + " = 'true')";
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            // It fails if adding the ACLs takes longer than a statement may.
            var created = threads.submit(() -> soon().untilAsserted(() -> cluster.sql(create)));
            var operations = KafkaManual.operations(DATANODE);
            assertThat(operations).containsExactlyInAnyOrder("Describe", "Write", "Read");
            for (var operation : List.of("Write", "Read")) {
                var line =
                        "TRN-055 Kafka denies a request; give this node's Kafka user the ACL "
                                + operation;
                soon().until(() ->
                        (datanodes.getFirst().output() + datanodes.getLast().output())
                                .contains(line));
                kafka.allow(DATANODE, "live", List.of(operation));
            }
            created.get();
        }
    }

    /// Every write must succeed, and none is repeated.
    ///
    /// @return the number of rows, which are numbered from 0
    private static long writeDuringKill(SmallCluster cluster, Path trap) throws Exception {
        var next = new AtomicLong();
        var isOver = new AtomicBoolean();
        var writers = new ArrayList<Future<?>>();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < WRITERS; i++) {
                writers.add(
                        threads.submit(() -> {
                            while (!isOver.get()) {
                                insert(cluster, next.getAndAdd(ROWS));
                            }
                            return null;
                        }));
            }
            try {
                awaitMoreRows(next, writers);
                var leader = kafka.broker(partitionOf("live-0").leader().id());
                Files.writeString(trap, Long.toString(leader.pid()));
                // On a busy machine a lease may expire first, and end a move before its handover.
                await().atMost(LoggedProcess.TIMEOUT)
                        .until(() -> !move(cluster).isEmpty() && !Files.exists(trap));
                assertThat(leader.waitFor()).as("ended by SIGKILL").isEqualTo(128 + 9);
                awaitMoreRows(next, writers);
            } finally {
                isOver.set(true);
            }
            for (var writer : writers) {
                writer.get();
            }
        }
        return next.get();
    }

    private static void insert(SmallCluster cluster, long first) throws Exception {
        cluster.sql(
                LongStream.range(first, first + ROWS)
                        .mapToObj(n -> "(%d, %1$d)".formatted(n))
                        .collect(Collectors.joining(",", "INSERT INTO t VALUES ", "")));
    }

    private static void awaitMoreRows(AtomicLong next, List<Future<?>> writers) {
        long wanted = next.get() + 100L * ROWS;
        await("writes continue")
                .atMost(LoggedProcess.TIMEOUT)
                .until(() -> next.get() > wanted || writers.stream().anyMatch(Future::isDone));
    }

    /// Moves the table's region to the other datanode, and returns the procedure's last status.
    private static String move(SmallCluster cluster) throws Exception {
        var path = "route?catalog=greptime&schema=public&format=json&table=t";
        var route =
                soon().until(
                                () -> cluster.admin(path).at("/region_routes/0"),
                                now -> now.at("/leader_peer/id").isNumber());
        int source = route.at("/leader_peer/id").asInt();
        var region = "region_id=" + route.at("/region/id").asString();
        var peers = "&from_peer_id=%d&to_peer_id=%d".formatted(source, 1 - source);
        var started = cluster.admin("region-migration?replay_timeout=120s&" + region + peers);
        var id = started.path("procedure_id").asString();
        return soon().until(
                        () ->
                                cluster.admin("procedure?procedure_id=" + id)
                                        .path("status")
                                        .asString(),
                        status -> !status.equals("Running"));
    }

    private static void checkThatABrokerThatIsDownGetsAReplica() {
        kafka.awaitRunning(SecuredKafka.BROKERS - 1);
        var login = new TreeMap<>(kafka.plainLogin("admin", PASSWORD));
        login.put(
                "kafka.bootstrap.servers",
                kafka.address(kafka.broker(0).isAlive() ? 0 : 1, Listener.PLAIN));
        try (var topics = topics(login, "late")) {
            var topic = prepare(topics).topic();
            assertThat(partitionOf(topic).replicas()).hasSize(3);
            assertThat(settingsOf(topic).get("min.insync.replicas").value()).isEqualTo("2");
        }
    }

    private static Map<String, String> scramLogin(String user) throws IOException {
        var login = KafkaManual.settings("SCRAM-SHA-512", folder);
        var jaas =
                KafkaManual.example("ScramLoginModule")
                        .replace(DATANODE, user)
                        .replace("…", PASSWORD);
        login.put(
                "kafka.sasl.jaas.config",
                "@" + Files.writeString(folder.resolve(user + ".jaas"), jaas));
        login.put("kafka.bootstrap.servers", kafka.servers(Listener.SCRAM));
        return login;
    }

    private static KafkaWalTopics topics(Map<String, String> login, String prefix) {
        var settings =
                Settings.of(login)
                        .with(
                                Map.of(
                                        SettingKey.WAL_TOPICS,
                                        "1",
                                        SettingKey.WAL_TOPIC_PREFIX,
                                        prefix));
        return ConfiguredTopics.open(settings, CLOCK);
    }

    private static Wal wal(Map<String, String> login) {
        var settings = Settings.of(login);
        return new KafkaWal(
                new KafkaWalConfig(
                        settings.required(SettingKey.KAFKA_SERVERS),
                        settings.kafkaClient(),
                        KafkaWalConfig.DELIVERY_TIMEOUT),
                CLOCK);
    }

    private static WalPartition prepare(KafkaWalTopics topics) {
        return soon().until(() -> topics.prepare(CLUSTER), _ -> true).getFirst();
    }

    private static WalPartition prepareAsAdmin(String prefix) {
        try (var topics = topics(kafka.plainLogin("admin", PASSWORD), prefix)) {
            return prepare(topics);
        }
    }

    private static List<Wal.Entry> read(Wal wal, WalPartition partition) {
        try (var reader = wal.reader(partition, WalOffset.ZERO)) {
            return reader.poll(Duration.ofSeconds(10));
        }
    }

    private static TopicPartitionInfo partitionOf(String topic) {
        return soon().until(
                        () ->
                                kafka.admin()
                                        .describeTopics(List.of(topic))
                                        .allTopicNames()
                                        .get()
                                        .values(),
                        _ -> true)
                .iterator()
                .next()
                .partitions()
                .getFirst();
    }

    private static Config settingsOf(String topic) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return soon().until(
                        () -> kafka.admin().describeConfigs(List.of(resource)).all().get().values(),
                        _ -> true)
                .iterator()
                .next();
    }

    /// Each broker learns of a new topic or ACL at its own time.
    private static ConditionFactory soon() {
        return await().atMost(LoggedProcess.TIMEOUT)
                .pollDelay(Duration.ZERO)
                .ignoreExceptionsMatching(e ->
                        e instanceof TerraneException.Unavailable
                                || e instanceof ExecutionException);
    }

    private static void awaitDenial(ThrowingCallable call, String reason) {
        soon().untilAsserted(() ->
                assertThatThrownBy(call)
                        .isInstanceOfSatisfying(
                                TerraneException.Unavailable.class,
                                e ->
                                        assertThat(e.code())
                                                .as(e.text())
                                                .isEqualTo(ErrorCode.WAL_DENIED))
                        .hasMessageContaining(reason));
    }
}
