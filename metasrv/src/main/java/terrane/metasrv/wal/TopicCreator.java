package terrane.metasrv.wal;

import org.apache.kafka.clients.admin.NewTopic;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Creates topics with the settings that the log needs, and those of the others that Kafka accepts.
/// Hosted services refuse some, which they set themselves.
final class TopicCreator {
    private static final System.Logger LOG = System.getLogger(TopicCreator.class.getName());

    private final TopicAdmin admin;

    TopicCreator(TopicAdmin admin) {
        this.admin = admin;
    }

    /// The settings without which Kafka deletes or refuses records.
    static Map<String, String> neededSettings() {
        var settings = new TreeMap<String, String>();
        settings.put("cleanup.policy", "delete");
        settings.put("retention.ms", "-1");
        settings.put("retention.bytes", "-1");
        // Twice the largest record, so that the broker accepts every batch.
        settings.put("max.message.bytes", Integer.toString(WalTopicRules.MESSAGE_BYTES_MIN));
        return settings;
    }

    static Map<String, String> settings(int replicas) {
        var settings = new TreeMap<>(neededSettings());
        // Kafka deletes only whole segments.
        settings.put("segment.bytes", Integer.toString(64 << 20));
        settings.put("unclean.leader.election.enable", "false");
        // With two replicas, a minimum of two would stop all writes whenever a broker restarts.
        settings.put("min.insync.replicas", replicas < WalTopicRules.REPLICAS_WANTED ? "1" : "2");
        if (replicas < WalTopicRules.REPLICAS_WANTED) {
            // One broker may acknowledge alone, so an acknowledged record must be on its disk.
            settings.put("flush.messages", "1");
            // A flush writes two index files too if they have a new entry. With one for every
            // 64 KiB an append of 75 KB took 12 % more CPU and 0.4 ms longer. With very few
            // entries, each fetch of small records would search the log from the last entry on.
            settings.put("index.interval.bytes", Integer.toString(1 << 20));
            settings.put("segment.index.bytes", Integer.toString(64 << 10));
        }
        return settings;
    }

    /// @throws TerraneException.Rejected if Kafka refuses what the log needs
    void create(List<String> topics, int replicas) throws InterruptedException {
        var settings = settings(replicas);
        for (var topic : topics) {
            var refusal = create(topic, replicas, settings, false);
            if (refusal.isPresent()) {
                settings = acceptedSettings(topic, replicas);
                refusal = create(topic, replicas, settings, false);
            }
            if (refusal.isPresent()) { // not every service applies its rules to a trial
                settings = neededSettings();
                refusal = create(topic, replicas, settings, false);
            }
            if (refusal.isPresent()) {
                throw TerraneException.rejected(
                        ErrorCode.WAL_UNFIT,
                        "Kafka refuses to create a topic of the log; start the missing brokers,"
                                + " change wal.replication.factor, or make the topics beforehand"
                                + " (docs/operating/kafka.md): topic=%s replicas=%d: %s",
                        topic,
                        replicas,
                        refusal.get());
            }
        }
        var refused = new TreeMap<>(settings(replicas));
        refused.keySet().removeAll(settings.keySet());
        LOG.log(
                Level.INFO,
                "created the topics of the log: topics={0} replicas={1}{2}",
                topics,
                replicas,
                refused.isEmpty() ? "" : "; without the settings that Kafka refuses: " + refused);
    }

    private Map<String, String> acceptedSettings(String topic, int replicas)
            throws InterruptedException {
        var accepted = new TreeMap<>(neededSettings());
        for (var setting : settings(replicas).entrySet()) {
            boolean isNew = accepted.putIfAbsent(setting.getKey(), setting.getValue()) == null;
            if (isNew && create(topic, replicas, accepted, true).isPresent()) {
                accepted.remove(setting.getKey());
            }
        }
        return accepted;
    }

    private Optional<String> create(
            String topic, int replicas, Map<String, String> settings, boolean isTrial)
            throws InterruptedException {
        return admin.create(
                new NewTopic(topic, 1, (short) replicas).configs(Map.copyOf(settings)), isTrial);
    }
}
