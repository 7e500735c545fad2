package terrane.core;

/// One partition of one Kafka topic. A region never changes its WAL partition.
public record WalPartition(String topic, int partition) implements Comparable<WalPartition> {
    @Override
    public int compareTo(WalPartition other) {
        int byTopic = topic.compareTo(other.topic);
        return byTopic != 0 ? byTopic : Integer.compare(partition, other.partition);
    }

    @Override
    public String toString() {
        return topic + "-" + partition;
    }

    /// Written out, because the generated method is slow until the JVM has compiled it thoroughly.
    @Override
    public boolean equals(Object other) {
        return other instanceof WalPartition that
                && partition == that.partition
                && topic.equals(that.topic);
    }

    @Override
    public int hashCode() {
        return 31 * topic.hashCode() + partition;
    }
}
