package terrane.engine.wal;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.core.time.SharedCall;
import terrane.core.wal.WalErrors;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;

/// The write-ahead log in Apache Kafka: the broker that `terrane up` starts, or any cluster.
/// Thread-safe.
public final class KafkaWal implements Wal {
    /// Of requests for metadata. A broker that was killed is back within a few seconds.
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(5);

    private final KafkaWalConfig config;
    private final Clock clock;
    private final MemoryLimiter nodeLimiter =
            new MemoryLimiter("appends to the log", KafkaWalProducer.NODE_IN_FLIGHT_BYTES_MAX);

    /// Requests for the descriptions of topics that have no reply yet, by topic.
    private final ConcurrentHashMap<String, KafkaFuture<TopicDescription>> pendingDescriptions =
            new ConcurrentHashMap<>();

    /// The topics that this node has asked for, which are the few that the catalog names.
    private final Set<String> usedTopics = ConcurrentHashMap.newKeySet();

    /// The id that each of them had when this node first saw it.
    private final Map<String, Uuid> firstIds = new ConcurrentHashMap<>();

    private final Map<WalPartition, SharedCall<WalOffset>> ends = new ConcurrentHashMap<>();
    private final KafkaFailures failures;

    private @Nullable Admin admin; // created when first needed
    private boolean isClosed;

    public KafkaWal(KafkaWalConfig config, Clock clock) {
        this.config = config;
        this.clock = clock;
        this.failures = new KafkaFailures(clock);
    }

    /// Waits a few seconds at most for the topic's metadata, so that no send has to wait for it.
    ///
    /// @throws TerraneException.Unavailable if the log does not reply or has no such partition
    @Override
    public Producer producer(WalPartition partition) {
        KafkaProducer<byte[], byte[]> producer;
        try {
            producer = new KafkaProducer<>(KafkaSettings.producer(config));
        } catch (KafkaException e) {
            throw failures.logged(WalErrors.noClient(e));
        }
        try {
            awaitMetadata(producer, partition);
        } catch (RuntimeException e) {
            KafkaFailures.closeInBackground(() -> producer.close(Duration.ZERO));
            throw e;
        }
        return new KafkaWalProducer(producer, partition, nodeLimiter, failures);
    }

    private void awaitMetadata(KafkaProducer<byte[], byte[]> producer, WalPartition partition) {
        long deadlineNanos = clock.nanosAfter(REPLY_TIMEOUT);
        while (true) {
            try {
                int partitions = producer.partitionsFor(partition.topic()).size();
                if (partition.partition() < partitions) {
                    return;
                }
                throw TerraneException.unavailable(
                        ErrorCode.WAL_UNAVAILABLE,
                        "the topic has no such partition: partition=%s partitions=%d",
                        partition,
                        partitions);
            } catch (TimeoutException e) {
                if (clock.passed(deadlineNanos)) {
                    throw unavailable(
                            "no broker replies, or the topic does not exist: partition="
                                    + partition,
                            e);
                }
            } catch (InterruptException e) { // Kafka has set the thread's interrupt flag again
                throw new TerraneException.Unavailable(
                        ErrorCode.SHUTTING_DOWN, "interrupted", Duration.ZERO, e);
            } catch (KafkaException e) {
                throw failures.denial(e, "Write", partition.topic())
                        .orElseGet(() ->
                                unavailable("cannot create a producer: partition=" + partition, e));
            }
        }
    }

    @Override
    public Reader reader(WalPartition partition, WalOffset from) {
        try {
            var consumer = new KafkaConsumer<byte[], byte[]>(KafkaSettings.consumer(config));
            return new KafkaWalReader(consumer, partition, from, failures);
        } catch (KafkaException e) {
            throw failures.logged(WalErrors.noClient(e));
        }
    }

    /// New regions ask at the same time, so they share a request.
    @Override
    public WalOffset end(WalPartition partition) throws InterruptedException {
        return ends.computeIfAbsent(partition, _ -> new SharedCall<>(() -> askEnd(partition)))
                .get();
    }

    private WalOffset askEnd(WalPartition partition) throws InterruptedException {
        var kafkaPartition = new TopicPartition(partition.topic(), partition.partition());
        var end =
                admin().listOffsets(Map.of(kafkaPartition, OffsetSpec.latest()))
                        .partitionResult(kafkaPartition);
        return new WalOffset(await(end, "the end of " + partition, partition.topic()).offset());
    }

    /// Calls for the same topic at the same time share one request. During a failover all regions
    /// ask at once, and a reply takes about ten milliseconds.
    @Override
    public String topicId(String topic) throws InterruptedException {
        usedTopics.add(topic);
        var description = pendingDescriptions.computeIfAbsent(topic, this::describe);
        try {
            var id = awaitDescription(description, topic).topicId();
            firstIds.putIfAbsent(topic, id);
            return id.toString();
        } finally {
            pendingDescriptions.remove(topic, description);
        }
    }

    private KafkaFuture<TopicDescription> describe(String topic) {
        var described = admin().describeTopics(List.of(topic)).topicNameValues().get(topic);
        if (described == null) {
            throw TerraneException.unavailable(
                    ErrorCode.WAL_UNAVAILABLE, "the topic does not exist: topic=%s", topic);
        }
        return described;
    }

    @Override
    public void check() throws InterruptedException {
        if (usedTopics.isEmpty()) {
            await(admin().describeCluster().nodes(), "their addresses", "*");
            return;
        }
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        var replies = admin().describeTopics(List.copyOf(usedTopics), options).topicNameValues();
        for (var reply : replies.entrySet()) {
            try {
                check(awaitDescription(reply.getValue(), reply.getKey()));
            } catch (TerraneException.Unavailable e) {
                if (e.code() != ErrorCode.WAL_LOST || !isReplaced(reply.getKey())) {
                    throw e;
                }
                usedTopics.remove(reply.getKey());
            }
        }
    }

    /// Whether `terrane recover wal` has created a topic in the place of a lost one.
    private boolean isReplaced(String topic) throws InterruptedException {
        var lost = new WalPartition(topic, 0);
        return await(admin().listTopics().names(), "their topics", topic).stream()
                .anyMatch(name -> new WalPartition(name, 0).succeeds(lost));
    }

    private void check(TopicDescription topic) {
        var name = topic.name();
        if (!firstIds.computeIfAbsent(name, _ -> topic.topicId()).equals(topic.topicId())) {
            throw failures.logged(WalErrors.lost(name, "it was deleted and created again"));
        }
        var allowed = topic.authorizedOperations();
        // A broker that does not even list what it has just allowed does not report ACLs.
        if (allowed != null && allowed.contains(AclOperation.DESCRIBE)) {
            if (!allowed.contains(AclOperation.WRITE)) {
                throw failures.logged(WalErrors.missingAcl("Write", "topic " + name, null));
            }
            if (!allowed.contains(AclOperation.READ)) {
                throw failures.logged(WalErrors.missingAcl("Read", "topic " + name, null));
            }
        }
        var leader = topic.partitions().getFirst().leader();
        if (leader == null || leader.isEmpty()) {
            throw TerraneException.unavailable(
                    ErrorCode.WAL_UNAVAILABLE,
                    "no broker leads a topic of the log; start the brokers that are down: topic=%s",
                    name);
        }
    }

    private TopicDescription awaitDescription(KafkaFuture<TopicDescription> future, String topic)
            throws InterruptedException {
        try {
            return await(future, "the topic " + topic, topic);
        } catch (TerraneException.Unavailable e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                throw failures.logged(WalErrors.lost(topic, "it does not exist"));
            }
            throw e;
        }
    }

    /// @param topic on which the request needs the ACL Describe
    private <T> T await(KafkaFuture<T> future, String what, String topic)
            throws InterruptedException {
        try {
            return clock.get(future.toCompletionStage().toCompletableFuture(), REPLY_TIMEOUT);
        } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
            var cause = e.getCause() == null ? e : e.getCause();
            throw failures.denial(cause, "Describe", topic)
                    .orElseGet(() ->
                            unavailable("no reply from the brokers when asked for " + what, cause));
        }
    }

    private synchronized Admin admin() {
        if (isClosed) {
            throw TerraneException.unavailable(ErrorCode.SHUTTING_DOWN, "the log is closed");
        }
        var current = admin;
        if (current == null) {
            try {
                current = Admin.create(KafkaSettings.admin(config, REPLY_TIMEOUT));
            } catch (KafkaException e) {
                throw failures.logged(WalErrors.noClient(e));
            }
            admin = current;
        }
        return current;
    }

    /// Does not close producers and readers; their users do.
    @Override
    public synchronized void close() {
        isClosed = true;
        var current = admin;
        if (current != null) {
            admin = null;
            KafkaFailures.closeInBackground(() -> current.close(Duration.ZERO));
        }
    }

    static TerraneException.Unavailable unavailable(String what, Throwable cause) {
        var message =
                cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        return new TerraneException.Unavailable(
                ErrorCode.WAL_UNAVAILABLE, what + ": " + message, Duration.ofMillis(50), cause);
    }
}
