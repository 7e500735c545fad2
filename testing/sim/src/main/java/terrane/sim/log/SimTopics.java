package terrane.sim.log;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.metasrv.wal.WalTopics;
import terrane.sim.world.SimProcess;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// The Kafka topics, as seen by one simulated metasrv.
public final class SimTopics implements WalTopics {
    private final SimBroker broker;
    private final SimProcess process;
    private final List<WalPartition> partitions;

    public SimTopics(SimBroker broker, SimProcess process, List<WalPartition> partitions) {
        this.broker = broker;
        this.process = process;
        this.partitions = List.copyOf(partitions);
    }

    @Override
    public List<WalPartition> prepare(ClusterId cluster) throws InterruptedException {
        call();
        partitions.forEach(broker::create);
        return partitions;
    }

    @Override
    public Optional<String> topicId(String topic) throws InterruptedException {
        call();
        return broker.topicId(topic);
    }

    @Override
    public void check(ClusterId cluster, SortedMap<WalPartition, WalOffset> flushed)
            throws InterruptedException {
        call();
    }

    @Override
    public void prune(SortedMap<WalPartition, WalOffset> floors) throws InterruptedException {
        call();
        floors.forEach(broker::prune);
    }

    private void call() throws InterruptedException {
        process.clock().sleep(Duration.ofNanos(broker.delayNanos()));
        if (!broker.isReachableFrom(process) || !broker.canReplyTo(process)) {
            throw TerraneException.unavailable(ErrorCode.WAL_UNAVAILABLE, "no answer");
        }
    }

    @Override
    public void close() {}
}
