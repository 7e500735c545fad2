package terrane.metasrv.wal;

import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.core.wal.WalErrors;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Kafka's admin client as blocking calls. Each throws [TerraneException.Unavailable] if Kafka does
/// not reply, and names the ACL that it needs if Kafka denies it. Thread-safe.
final class TopicAdmin implements AutoCloseable {
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(10);

    private final Admin admin;
    private final Clock clock;

    TopicAdmin(Map<String, Object> properties, Clock clock) {
        var all = new HashMap<>(properties);
        // Otherwise requests would pile up for a minute while Kafka is away.
        int millis = (int) REPLY_TIMEOUT.toMillis();
        all.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, millis);
        all.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, millis);
        try {
            this.admin = Admin.create(all);
        } catch (KafkaException e) {
            throw WalErrors.noClient(e);
        }
        this.clock = clock;
    }

    int runningBrokers() throws InterruptedException {
        return await(admin.describeCluster().nodes(), "Describe", "the cluster").size();
    }

    /// Counts the brokers that are down too, if Kafka can list them (since 4.0).
    int registeredBrokers() throws InterruptedException {
        var options = new DescribeClusterOptions().includeFencedBrokers(true);
        try {
            return await(admin.describeCluster(options).nodes(), "Describe", "the cluster").size();
        } catch (TerraneException.Unavailable e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                return runningBrokers();
            }
            throw e;
        }
    }

    /// Leaves out the topics that do not exist.
    SortedMap<String, TopicDescription> describe(Collection<String> topics)
            throws InterruptedException {
        var options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
        var replies = new TreeMap<>(admin.describeTopics(topics, options).topicNameValues());
        var found = new TreeMap<String, TopicDescription>();
        for (var reply : replies.entrySet()) {
            try {
                var topic = reply.getKey();
                found.put(topic, await(reply.getValue(), "Describe", "topic " + topic));
            } catch (TerraneException.Unavailable e) {
                if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                    throw e;
                }
            }
        }
        return found;
    }

    /// The settings that the brokers report, by topic.
    SortedMap<String, Map<String, String>> settings(Collection<String> topics)
            throws InterruptedException {
        var resources =
                topics.stream()
                        .map(topic -> new ConfigResource(ConfigResource.Type.TOPIC, topic))
                        .toList();
        var all = new TreeMap<String, Map<String, String>>();
        for (var reply : admin.describeConfigs(resources).values().entrySet()) {
            var topic = reply.getKey().name();
            var settings = new TreeMap<String, String>();
            for (var entry :
                    await(reply.getValue(), "DescribeConfigs", "topic " + topic).entries()) {
                Optional.ofNullable(entry.value())
                        .ifPresent(value -> settings.put(entry.name(), value));
            }
            all.put(topic, settings);
        }
        return all;
    }

    SortedMap<WalPartition, WalOffset> offsets(Collection<WalPartition> partitions, OffsetSpec spec)
            throws InterruptedException {
        var request = new HashMap<TopicPartition, OffsetSpec>();
        partitions.forEach(wal -> request.put(partition(wal), spec));
        var replies = admin.listOffsets(request);
        var offsets = new TreeMap<WalPartition, WalOffset>();
        for (var wal : partitions) {
            var reply = replies.partitionResult(partition(wal));
            offsets.put(
                    wal, new WalOffset(await(reply, "Describe", "topic " + wal.topic()).offset()));
        }
        return offsets;
    }

    /// It is no error if the topic exists: another metasrv leader has just created it.
    ///
    /// @param isTrial only asks whether Kafka would create it
    /// @return Kafka's reason if it refuses the topic's settings or its replication factor
    Optional<String> create(NewTopic topic, boolean isTrial) throws InterruptedException {
        var options = new CreateTopicsOptions().validateOnly(isTrial);
        try {
            await(
                    admin.createTopics(List.of(topic), options).all(),
                    "Create",
                    "topic %s, or make the topic beforehand".formatted(topic.name()));
            return Optional.empty();
        } catch (TerraneException.Unavailable e) {
            var cause = e.getCause();
            if (cause instanceof TopicExistsException) {
                return Optional.empty();
            }
            boolean isRefused =
                    cause instanceof PolicyViolationException
                            || cause instanceof InvalidConfigurationException
                            || cause instanceof InvalidReplicationFactorException
                            || cause instanceof InvalidRequestException;
            // Kafka's errors of authentication and ACLs can be InvalidConfigurationExceptions.
            if (cause != null && isRefused && e.code() != ErrorCode.WAL_DENIED) {
                return Optional.of(String.valueOf(cause.getMessage()));
            }
            throw e;
        }
    }

    void deleteRecords(SortedMap<WalPartition, WalOffset> floors) throws InterruptedException {
        var deletions = new TreeMap<WalPartition, KafkaFuture<?>>();
        floors.forEach((wal, floor) -> {
            var below = RecordsToDelete.beforeOffset(floor.value());
            deletions.put(wal, admin.deleteRecords(Map.of(partition(wal), below)).all());
        });
        for (var deletion : deletions.entrySet()) {
            try {
                await(deletion.getValue(), "Delete", "topic " + deletion.getKey().topic());
            } catch (TerraneException.Unavailable e) {
                // Kafka has deleted nothing. If the log was lost, the check of the topics says so.
                if (!(e.getCause() instanceof OffsetOutOfRangeException)) {
                    throw e;
                }
            }
        }
    }

    private static TopicPartition partition(WalPartition wal) {
        return new TopicPartition(wal.topic(), wal.partition());
    }

    private <T> T await(KafkaFuture<T> future, String operation, String resource)
            throws InterruptedException {
        try {
            return clock.get(future, REPLY_TIMEOUT);
        } catch (ExecutionException e) {
            var cause = e.getCause() == null ? e : e.getCause();
            throw switch (cause) {
                case AuthenticationException _ -> WalErrors.notAuthenticated(cause);
                case AuthorizationException _ -> WalErrors.missingAcl(operation, resource, cause);
                default -> unavailable(cause);
            };
        } catch (TimeoutException e) {
            throw unavailable(e);
        }
    }

    private static TerraneException.Unavailable unavailable(Throwable cause) {
        return new TerraneException.Unavailable(
                ErrorCode.WAL_UNAVAILABLE,
                "Kafka did not carry out a request of the metasrv; check that its brokers run, and"
                        + " that kafka.bootstrap.servers and kafka.security.protocol fit them: "
                        + cause,
                Duration.ofSeconds(1),
                cause);
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(1));
    }
}
