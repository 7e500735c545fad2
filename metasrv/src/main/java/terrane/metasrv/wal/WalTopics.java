package terrane.metasrv.wal;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/// Manages the topics of the log. [KafkaWalTopics] is the production implementation. Offsets are
/// Kafka's: see [WalPartition#toKafka].
public interface WalTopics extends AutoCloseable {
    /// For a cluster that has no topics yet: creates those that were not made beforehand, and
    /// checks all. Can be repeated.
    ///
    /// @return the partitions for the regions of new tables
    /// @throws terrane.core.TerraneException.Unavailable if the log does not reply
    /// @throws terrane.core.TerraneException.Rejected if a topic could lose records or is another
    ///   cluster's; the message says what to do
    List<WalPartition> prepare(ClusterId cluster) throws InterruptedException;

    /// Like [#prepare], for further topics of a cluster that has some.
    ///
    /// @param first the number of the first new topic
    /// @param count how many the cluster has afterwards
    default List<WalPartition> extend(ClusterId cluster, int first, int count)
            throws InterruptedException {
        throw TerraneException.rejected(
                ErrorCode.UNSUPPORTED, "this log cannot get further topics");
    }

    /// Returns the id that the topic got when it was created; empty if the log replies that it does
    /// not exist.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if the log does not reply, or denies it
    Optional<String> topicId(String topic) throws InterruptedException;

    /// As [#topicId] for each; leaves out the topics that do not exist.
    default Map<String, String> topicIds(List<String> topics) throws InterruptedException {
        var ids = new HashMap<String, String>();
        for (var topic : topics) {
            topicId(topic).ifPresent(id -> ids.put(topic, id));
        }
        return ids;
    }

    /// Checks that the log replies, and that the cluster's topics still exist and are fit. Changes
    /// nothing. The default is for a log that cannot lose topics.
    ///
    /// @param flushed for each partition in the catalog, the highest offset that a region has
    ///   flushed
    /// @throws terrane.core.TerraneException with the reason; with code WAL_LOST if a topic is lost
    default void check(ClusterId cluster, SortedMap<WalPartition, WalOffset> flushed)
            throws InterruptedException {}

    /// As [#check], for callers that ask all the time. It may notice a changed setting or a
    /// shortened partition some seconds later.
    default void recheck(ClusterId cluster, SortedMap<WalPartition, WalOffset> flushed)
            throws InterruptedException {
        check(cluster, flushed);
    }

    /// Whether the records of a partition in the catalog are known to be this cluster's, so that it
    /// may be pruned. The default is for a log that only one cluster can reach.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if the log does not reply; with code
    ///   WAL_LOST if the topic is lost or another cluster's
    default boolean isOwn(ClusterId cluster, WalPartition partition) throws InterruptedException {
        return true;
    }

    /// Deletes the records below the given offsets. It is no error if they are already deleted.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if the log does not reply
    void prune(SortedMap<WalPartition, WalOffset> floors) throws InterruptedException;

    @Override
    void close();
}
