package terrane.core;

import java.util.regex.Pattern;

/// One partition of one Kafka topic. A region keeps its WAL partition, unless Kafka loses it.
///
/// A topic that replaces a lost one has that one's name and `-r<generation>`. Offsets are the
/// versions of rows, so they must go on growing: in such a topic, Terrane's offset is Kafka's plus
/// 2^40 for each generation. `docs/protocols/recovery.md` has the argument.
public record WalPartition(String topic, int partition) implements Comparable<WalPartition> {
    private static final Pattern GENERATION = Pattern.compile("-r([1-9][0-9]{0,5})$");

    /// 2^40 records are 10,000 a second for three years. A topic may have more: its successor then
    /// skips generations.
    private static final int GENERATION_BITS = 40;

    /// 0 unless the topic replaces a lost one.
    public int generation() {
        var suffix = GENERATION.matcher(topic);
        return suffix.find() ? Integer.parseInt(suffix.group(1)) : 0;
    }

    /// The partition of generation 0 that this one replaces; itself if it replaces none.
    public WalPartition ancestor() {
        return new WalPartition(GENERATION.matcher(topic).replaceFirst(""), partition);
    }

    /// The first partition that can replace this one and whose offsets are all above `offset`.
    public WalPartition successorAbove(WalOffset offset) {
        long next = Math.max(generation(), offset.value() >>> GENERATION_BITS) + 1;
        return new WalPartition(ancestor().topic + "-r" + next, partition);
    }

    /// Whether this partition is a later generation of the other one.
    public boolean succeeds(WalPartition other) {
        return generation() > other.generation() && ancestor().equals(other.ancestor());
    }

    /// The offset of the record that Kafka has at offset 0.
    public WalOffset firstOffset() {
        return new WalOffset((long) generation() << GENERATION_BITS);
    }

    /// Kafka's offset; 0 for an offset of an earlier generation.
    public WalOffset toKafka(WalOffset offset) {
        return new WalOffset(Math.max(0, offset.minus(firstOffset())));
    }

    public WalOffset fromKafka(WalOffset offset) {
        return new WalOffset(firstOffset().value() + offset.value());
    }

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
