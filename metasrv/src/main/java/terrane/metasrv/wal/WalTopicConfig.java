package terrane.metasrv.wal;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// How new topics are named and replicated.
///
/// @param count how many topics the regions share
/// @param prefix empty for one that contains the start of the cluster's id
/// @param replicationFactor empty to derive it from the size of the Kafka cluster
public record WalTopicConfig(int count, String prefix, OptionalInt replicationFactor) {
    private static final String DEFAULT_STEM = "terrane-wal-";

    /// Kafka's names have at most 249 characters; the rest is for our suffixes.
    private static final Pattern PREFIX = Pattern.compile("[a-zA-Z0-9._-]{0,200}");

    private static final Pattern RESERVED = Pattern.compile(DEFAULT_STEM + "[0-9a-f]{8}(-.*)?");

    public WalTopicConfig {
        if (count < 1) {
            throw invalid("wal.topics must be 1 or more, not " + count);
        }
        if (!PREFIX.matcher(prefix).matches()) {
            throw invalid(
                    "wal.topic.prefix may have up to 200 letters, digits, '.', '_' and '-', not "
                            + TerraneException.quoted(prefix));
        }
        if (RESERVED.matcher(prefix).matches()) {
            throw invalid(
                    "wal.topic.prefix looks like the topics that a cluster names after its id;"
                            + " leave it empty, or choose another one than "
                            + TerraneException.quoted(prefix));
        }
        int replicas = replicationFactor.orElse(1);
        if (replicas < 1 || replicas > Short.MAX_VALUE) {
            throw invalid(
                    "wal.replication.factor must be auto or a number of brokers, not " + replicas);
        }
    }

    private static TerraneException.Rejected invalid(String message) {
        return new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, message, null);
    }

    /// A separator stands before the number, so that no name ends like that of a topic that
    /// replaces a lost one.
    List<String> names(ClusterId cluster) {
        var stem = prefix.isEmpty() ? defaultPrefix(cluster) : prefix;
        var start = stem.matches(".*[._-]") ? stem : stem + "-";
        return IntStream.range(0, count).mapToObj(n -> start + n).toList();
    }

    /// Whether the name alone says that the topic belongs to the cluster.
    static boolean isNamedAfter(ClusterId cluster, String topic) {
        return topic.startsWith(defaultPrefix(cluster));
    }

    private static String defaultPrefix(ClusterId cluster) {
        return DEFAULT_STEM + cluster.toString().substring(0, 8) + "-";
    }
}
