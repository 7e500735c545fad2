package terrane.sim.log;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.sim.net.Network;
import terrane.sim.world.SimProcess;
import terrane.sim.world.World;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// All Kafka brokers as one object: the partitions, and the faults of the brokers.
public final class SimBroker {
    /// The host of the brokers, for network cuts.
    public static final String HOST = "kafka";

    private final World world;
    private final Network network;
    private final Map<WalPartition, SimPartition> partitions = new LinkedHashMap<>();
    private final List<LogObserver> observers = new ArrayList<>();
    private @Nullable DelayedRecord delay;
    private int lostCount;
    private boolean down;
    private Duration slowness = Duration.ZERO;

    /// Is called for every record, with Terrane's offsets: see [WalPartition#fromKafka].
    public interface LogObserver {
        /// A producer has taken the record, which has not reached the brokers yet.
        default void sent(WalPartition partition, byte[] record, SimProcess by) {}

        /// @param by the process that sent it, which may be dead by now
        void landed(WalPartition partition, WalOffset offset, byte[] record, SimProcess by);

        void pruned(WalPartition partition, WalOffset below);
    }

    public SimBroker(World world, Network network) {
        this.world = world;
        this.network = network;
    }

    public void observe(LogObserver observer) {
        observers.add(observer);
    }

    World world() {
        return world;
    }

    Network network() {
        return network;
    }

    /// Stops or restarts the brokers; while they are down, they reply to nothing.
    public void setDown(boolean now) {
        down = now;
    }

    public boolean isDown() {
        return down;
    }

    /// Makes every request take up to that much longer.
    public void setSlowness(Duration by) {
        slowness = by;
    }

    /// Leaves a gap after this percentage of offsets, as Kafka does after control records.
    public void setGapPercent(int percent) {
        partitions.values().forEach(partition -> partition.setGapPercent(percent));
    }

    private record DelayedRecord(Predicate<byte[]> which, Consumer<SimProcess> onDelay) {}

    /// Makes the next matching record land seconds later, or never, after its producer has failed.
    ///
    /// @param onDelay gets the process that sent the record
    public void delayNext(Predicate<byte[]> which, Consumer<SimProcess> onDelay) {
        delay = new DelayedRecord(which, onDelay);
    }

    public void cancelDelay() {
        delay = null;
    }

    boolean delays(byte[] record, SimProcess by) {
        var now = delay;
        if (now == null || !now.which.test(record)) {
            return false;
        }
        delay = null;
        now.onDelay.accept(by);
        return true;
    }

    long delayNanos() {
        long slow = slowness.isZero() ? 0 : world.random().between(0, slowness.toNanos());
        return network.delayNanos() + 50_000 + slow;
    }

    boolean isReachableFrom(SimProcess process) {
        return !down && network.reaches(process.host(), HOST);
    }

    boolean canReplyTo(SimProcess process) {
        return !down && network.reaches(HOST, process.host());
    }

    public void create(WalPartition partition) {
        var suffix = lostCount == 0 ? "" : "-after-" + lostCount;
        partitions.computeIfAbsent(
                partition, p -> new SimPartition(this, p, "id-of-" + p.topic() + suffix));
    }

    /// Deletes a topic with all its records. One that is created later gets another id.
    public void lose(WalPartition partition) {
        lostCount++;
        Optional.ofNullable(partitions.remove(partition)).ifPresent(SimPartition::lose);
    }

    /// Returns empty if there is no such topic.
    public Optional<String> topicId(String topic) {
        return Optional.ofNullable(partitions.get(new WalPartition(topic, 0)))
                .map(SimPartition::topicId);
    }

    public boolean has(WalPartition partition) {
        return partitions.containsKey(partition);
    }

    public SimPartition partition(WalPartition partition) {
        var found = partitions.get(partition);
        if (found == null) {
            throw TerraneException.unavailable(
                    ErrorCode.WAL_UNAVAILABLE, "no such partition: partition=%s", partition);
        }
        return found;
    }

    public void prune(WalPartition partition, WalOffset below) {
        partition(partition).prune(below);
        observers.forEach(observer -> observer.pruned(partition, partition.fromKafka(below)));
    }

    void sent(WalPartition partition, byte[] record, SimProcess by) {
        observers.forEach(observer -> observer.sent(partition, record, by));
    }

    void landed(WalPartition partition, WalOffset offset, byte[] record, SimProcess by) {
        world.trace().add(record);
        observers.forEach(
                observer -> observer.landed(partition, partition.fromKafka(offset), record, by));
    }
}
