package terrane.metasrv.wal;

import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.core.wal.WalErrors;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;

/// Manages the topics of the log on a Kafka cluster. They have one partition each. Thread-safe.
public final class KafkaWalTopics implements WalTopics {
    private static final System.Logger LOG = System.getLogger(KafkaWalTopics.class.getName());

    /// For 5 s in all: until every broker knows a topic that was just created.
    private static final int CHECKS_MAX = 50;

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /// For so long after a check, another one only asks whether the topics are as they were.
    private static final Duration PASSED_PERIOD = Duration.ofSeconds(10);

    private final TopicAdmin admin;
    private final TopicRecords records;
    private final TopicOwnership ownership;
    private final WalTopicConfig config;
    private final int listedBrokers;
    private final Clock clock;

    // Each of these has a few entries for each topic.

    /// The id that each topic had when this process first checked it.
    private final Map<String, Uuid> firstIds = new ConcurrentHashMap<>();

    /// The topics whose records have shown that they are this cluster's.
    private final Set<String> ownTopics = ConcurrentHashMap.newKeySet();

    private final Set<String> loggedWarnings = ConcurrentHashMap.newKeySet();

    /// Why the last attempt to prepare topics has failed.
    private volatile @Nullable TerraneException obstacle;

    /// The last check, if it has passed.
    private volatile @Nullable Passed passed;

    private record Passed(Map<String, TopicDescription> topics, long untilNanos) {}

    /// @param properties of the Kafka client: bootstrap servers, security
    /// @param records is closed with this object
    public KafkaWalTopics(
            Map<String, Object> properties,
            WalTopicConfig config,
            TopicRecords records,
            Clock clock) {
        this.admin = new TopicAdmin(properties, clock);
        this.records = records;
        this.ownership = new TopicOwnership(admin, records);
        this.config = config;
        var servers = String.valueOf(properties.get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG));
        this.listedBrokers =
                (int) Arrays.stream(servers.strip().split("[\\s,]+")).distinct().count();
        this.clock = clock;
    }

    @Override
    public List<WalPartition> prepare(ClusterId cluster) throws InterruptedException {
        try {
            var names = names(cluster);
            create(cluster, names);
            obstacle = null;
            return names.stream().map(name -> new WalPartition(name, 0)).toList();
        } catch (TerraneException e) {
            obstacle = e;
            throw e;
        }
    }

    @Override
    public List<WalPartition> extend(ClusterId cluster, int first, int count)
            throws InterruptedException {
        var names =
                new WalTopicConfig(count, config.prefix(), config.replicationFactor())
                        .names(cluster)
                        .subList(first, count);
        create(cluster, names);
        return names.stream().map(name -> new WalPartition(name, 0)).toList();
    }

    /// Like [#prepare], for topics of any name that are not in the catalog yet.
    public void create(ClusterId cluster, List<String> names) throws InterruptedException {
        int replicas =
                config.replicationFactor().isPresent()
                        ? config.replicationFactor().getAsInt()
                        : WalTopicRules.automaticReplicas(admin.registeredBrokers(), listedBrokers);
        var existing = admin.describe(names).keySet();
        // Before anything is created beside the topics of another cluster.
        for (var name : names) {
            if (existing.contains(name)) {
                take(cluster, name, replicas);
            }
        }
        var missing = names.stream().filter(name -> !existing.contains(name)).toList();
        if (!missing.isEmpty()) {
            new TopicCreator(admin).create(missing, replicas);
        }
        for (var name : missing) {
            take(cluster, name, replicas);
        }
    }

    /// The names of the topics that [#prepare] returns.
    public List<String> names(ClusterId cluster) {
        return config.names(cluster);
    }

    @Override
    public Optional<String> topicId(String topic) throws InterruptedException {
        return Optional.ofNullable(admin.describe(List.of(topic)).get(topic))
                .map(description -> description.topicId().toString());
    }

    @Override
    public Map<String, String> topicIds(List<String> topics) throws InterruptedException {
        var ids = new HashMap<String, String>();
        admin.describe(topics).forEach((name, topic) -> ids.put(name, topic.topicId().toString()));
        return ids;
    }

    private void take(ClusterId cluster, String topic, int replicas) throws InterruptedException {
        int replicasMin = config.replicationFactor().orElse(Math.min(2, replicas));
        for (int i = 1; !isKnownAndFit(topic, replicasMin); i++) {
            if (i == CHECKS_MAX) {
                throw TerraneException.unavailable(
                        ErrorCode.WAL_UNAVAILABLE,
                        "the brokers do not know a new topic yet: topic=%s",
                        topic);
            }
            clock.sleep(CHECK_INTERVAL);
        }
        if (!WalTopicConfig.isNamedAfter(cluster, topic)) {
            ownership.take(cluster, new WalPartition(topic, 0));
        }
    }

    private boolean isKnownAndFit(String topic, int replicasMin) throws InterruptedException {
        var description = admin.describe(List.of(topic)).get(topic);
        if (description == null) {
            return false;
        }
        var settings = admin.settings(List.of(topic)).getOrDefault(topic, Map.of());
        checkSettings(description, settings, replicasMin);
        return true;
    }

    private void checkSettings(
            TopicDescription topic, Map<String, String> settings, int replicasMin) {
        var replicas = topic.partitions().stream().map(each -> each.replicas().size()).toList();
        WalTopicRules.check(topic.name(), settings, replicas, replicasMin)
                .forEach(warning -> warnOnce(topic.name(), warning));
        var allowed = topic.authorizedOperations();
        // A broker that does not even list what it has just allowed does not report ACLs.
        if (allowed != null
                && allowed.contains(AclOperation.DESCRIBE)
                && !allowed.contains(AclOperation.DELETE)) {
            warnOnce(
                    topic.name(),
                    "it cannot be pruned, and will fill the disks of the brokers; give the"
                            + " metasrv's Kafka user the ACL Delete on it (%s)"
                                    .formatted(ErrorCode.WAL_DENIED.text()));
        }
    }

    /// Names only the first topic to which a warning applies, because they are usually all alike.
    private void warnOnce(String topic, String warning) {
        if (loggedWarnings.add(warning)) {
            LOG.log(Level.WARNING, "topic {0}, and maybe others of the log: {1}", topic, warning);
        }
    }

    @Override
    public void recheck(ClusterId cluster, SortedMap<WalPartition, WalOffset> flushed)
            throws InterruptedException {
        var last = passed;
        passed = null;
        if (last != null
                && !clock.passed(last.untilNanos())
                && last.topics().equals(describeKnown(topicNames(flushed)))) {
            passed = last;
        } else {
            check(cluster, flushed);
        }
    }

    private static List<String> topicNames(SortedMap<WalPartition, WalOffset> flushed) {
        return flushed.keySet().stream().map(WalPartition::topic).distinct().toList();
    }

    @Override
    public void check(ClusterId cluster, SortedMap<WalPartition, WalOffset> flushed)
            throws InterruptedException {
        if (flushed.isEmpty()) {
            var reason = obstacle;
            if (reason != null) {
                throw reason;
            }
            admin.runningBrokers();
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "the leading metasrv has not set up the Kafka topics yet; see its log");
        }
        var names = topicNames(flushed);
        var firstNames = flushed.keySet().stream().map(wal -> wal.ancestor().topic()).toList();
        if (!firstNames.containsAll(names(cluster))) {
            warnOnce(
                    names.getFirst(),
                    "it stays in use, although wal.topics and wal.topic.prefix describe other"
                            + " topics; they are only for a new cluster");
        }
        var topics = describeKnown(names);
        var settings = admin.settings(names);
        for (var topic : topics.values()) {
            checkReplicas(topic, settings.getOrDefault(topic.name(), Map.of()));
        }
        // Before the settings: a broker creates a lost topic again with unfit ones if it may.
        for (var end : admin.offsets(flushed.keySet(), OffsetSpec.latest()).entrySet()) {
            var needed = flushed.getOrDefault(end.getKey(), WalOffset.ZERO);
            if (end.getValue().isBelow(needed)) {
                throw WalErrors.lost(
                        end.getKey().topic(),
                        "it ends at offset %s, but a region has flushed it up to %s"
                                .formatted(end.getValue(), needed));
            }
            hasOwnRecords(cluster, end.getKey());
        }
        for (var topic : topics.values()) {
            checkSettings(topic, settings.getOrDefault(topic.name(), Map.of()), 1);
            int replicas = topic.partitions().getFirst().replicas().size();
            if (replicas < config.replicationFactor().orElse(1)) {
                warnOnce(
                        topic.name(),
                        "it has fewer replicas than wal.replication.factor, which is only for new"
                                + " topics; add some with kafka-reassign-partitions.sh");
            }
        }
        passed = new Passed(topics, clock.nanosAfter(PASSED_PERIOD));
    }

    /// Describes topics that the catalog names.
    private SortedMap<String, TopicDescription> describeKnown(List<String> names)
            throws InterruptedException {
        var topics = admin.describe(names);
        for (var name : names) {
            var topic = topics.get(name);
            if (topic == null) {
                throw WalErrors.lost(name, "it does not exist");
            }
            if (!firstIds.computeIfAbsent(name, _ -> topic.topicId()).equals(topic.topicId())) {
                throw WalErrors.lost(name, "it was deleted and created again");
            }
        }
        return topics;
    }

    private static void checkReplicas(TopicDescription topic, Map<String, String> settings) {
        var partition = topic.partitions().getFirst();
        boolean hasLeader = partition.leader() != null && !partition.leader().isEmpty();
        int inSync = hasLeader ? partition.isr().size() : 0;
        long needed = WalTopicRules.inSyncMin(settings, partition.replicas().size());
        if (inSync < needed) {
            throw TerraneException.unavailable(
                    ErrorCode.WAL_UNAVAILABLE,
                    "too few replicas of a topic are in sync for writes; start the brokers that are"
                            + " down: topic=%s inSync=%d needed=%d",
                    topic.name(),
                    inSync,
                    needed);
        }
    }

    @Override
    public boolean isOwn(ClusterId cluster, WalPartition partition) throws InterruptedException {
        describeKnown(List.of(partition.topic()));
        return hasOwnRecords(cluster, partition);
    }

    /// The caller has checked that the topic still has its first id.
    private boolean hasOwnRecords(ClusterId cluster, WalPartition partition)
            throws InterruptedException {
        var topic = partition.topic();
        if (!ownTopics.contains(topic)
                && (WalTopicConfig.isNamedAfter(cluster, topic)
                        || ownership.isOwn(cluster, partition))) {
            ownTopics.add(topic);
        }
        return ownTopics.contains(topic);
    }

    @Override
    public void prune(SortedMap<WalPartition, WalOffset> floors) throws InterruptedException {
        admin.deleteRecords(floors);
    }

    @Override
    public void close() {
        admin.close();
        records.close();
    }
}
