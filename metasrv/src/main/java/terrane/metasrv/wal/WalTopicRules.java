package terrane.metasrv.wal;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/// Checks the settings of a topic: Kafka must not lose acknowledged records, and must accept the
/// largest batch that a datanode sends.
final class WalTopicRules {
    /// Twice the largest record (4 MiB).
    static final int MESSAGE_BYTES_MIN = 8 << 20;

    /// The fewest with which a broker may be down while two others keep each record.
    static final int REPLICAS_WANTED = 3;

    private static final String IN_SYNC_MIN = "min.insync.replicas";
    private static final String MESSAGE_BYTES = "max.message.bytes";

    private static final Map<String, String> REQUIRED =
            Map.of(
                    "cleanup.policy", "delete",
                    "retention.ms", "-1",
                    "retention.bytes", "-1",
                    "unclean.leader.election.enable", "false");

    private WalTopicRules() {}

    /// The replication factor for `wal.replication.factor=auto`. It does not depend on which
    /// brokers run at this moment.
    ///
    /// @param registered the brokers that Kafka knows, running or not
    /// @param listed the addresses in `kafka.bootstrap.servers`, which count brokers that have not
    ///   started for the first time yet
    static int automaticReplicas(int registered, int listed) {
        return Math.clamp(Math.max(registered, listed), 1, REPLICAS_WANTED);
    }

    /// @param settings those that the brokers report; Redpanda, for one, leaves some out
    /// @param replicas the number of replicas of each partition
    /// @param replicasMin fewer replicas are a fault
    /// @return what the operator should know, although the topic can be used
    /// @throws TerraneException.Rejected with all faults, and what to set
    static List<String> check(
            String topic, Map<String, String> settings, List<Integer> replicas, int replicasMin) {
        var faults = new ArrayList<String>();
        if (replicas.size() != 1) {
            faults.add("it has %d partitions, not 1".formatted(replicas.size()));
        }
        new TreeMap<>(REQUIRED)
                .forEach((name, wanted) -> {
                    var value = settings.getOrDefault(name, wanted);
                    if (!value.equals(wanted)) {
                        faults.add("%s is %s, set it to %s".formatted(name, value, wanted));
                    }
                });
        long message = number(settings, MESSAGE_BYTES).orElse(MESSAGE_BYTES_MIN);
        if (message < MESSAGE_BYTES_MIN) {
            faults.add(
                    "%s is %d, set it to %d".formatted(MESSAGE_BYTES, message, MESSAGE_BYTES_MIN));
        }
        int fewest = replicas.stream().mapToInt(count -> count).min().orElse(0);
        if (fewest < replicasMin) {
            faults.add(
                    "its replication factor is %d, raise it, or set wal.replication.factor=%d"
                            .formatted(fewest, fewest));
        }
        if (fewest >= REPLICAS_WANTED && number(settings, IN_SYNC_MIN).orElse(2) < 2) {
            faults.add(IN_SYNC_MIN + " is below 2, set it to 2");
        }
        if (!faults.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.WAL_UNFIT,
                    "Kafka could lose records of the log: topic=%s: %s",
                    topic,
                    String.join("; ", faults));
        }
        return warnings(settings, fewest);
    }

    private static List<String> warnings(Map<String, String> settings, int replicas) {
        var warnings = new ArrayList<String>();
        var unreported = new TreeMap<>(REQUIRED);
        unreported.put(MESSAGE_BYTES, Integer.toString(MESSAGE_BYTES_MIN));
        unreported.put(IN_SYNC_MIN, replicas < REPLICAS_WANTED ? "1" : "2");
        unreported.keySet().removeAll(settings.keySet());
        if (!unreported.isEmpty()) {
            warnings.add(
                    "the brokers do not report these settings, make sure that they behave so: "
                            + unreported);
        }
        long inSyncMin = number(settings, IN_SYNC_MIN).orElse(0);
        if (replicas == 1) {
            warnings.add(
                    "it has one replica, so rows that are not in files are lost with that broker's"
                            + " disk; for production, raise its replication factor to 3");
        } else if (inSyncMin >= replicas) {
            warnings.add(
                    "it has %d replicas and %s=%d, so writes stop whenever one of its brokers"
                                    .formatted(replicas, IN_SYNC_MIN, inSyncMin)
                            + " restarts; add a replica");
        } else if (inSyncMin == 1) {
            warnings.add(
                    "it has two replicas, so one broker acknowledges alone while the other is down;"
                            + " for production, raise its replication factor to 3 and set"
                            + " min.insync.replicas=2");
        }
        if ((replicas == 1 || inSyncMin == 1) && number(settings, "flush.messages").orElse(1) > 1) {
            warnings.add("a power cut can take its last records; set flush.messages=1");
        }
        return warnings;
    }

    /// How many replicas must be in sync for Kafka to take an append.
    static long inSyncMin(Map<String, String> settings, int replicas) {
        return Math.min(replicas, number(settings, IN_SYNC_MIN).orElse(1));
    }

    /// Empty if the setting is not reported; 0 if it is no number.
    private static OptionalLong number(Map<String, String> settings, String name) {
        var value = settings.get(name);
        try {
            return value == null ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(value));
        } catch (NumberFormatException e) {
            return OptionalLong.of(0);
        }
    }
}
