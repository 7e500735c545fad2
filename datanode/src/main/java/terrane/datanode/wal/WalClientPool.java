package terrane.datanode.wal;

import terrane.core.ClusterId;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.core.time.PlatformThreads;
import terrane.engine.wal.Wal;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;

/// The readers and the producers of this datanode: at most one of each for a WAL partition.
public final class WalClientPool implements AutoCloseable {
    /// The consumer of a backfill holds two replies of Kafka, 32 MiB: all of them hold 128 MiB at
    /// most, and use as many threads. Further backfills wait for one of these to end.
    private static final int BACKFILLS_MAX = 4;

    private final Wal wal;
    private final ClusterId cluster;
    private final Clock clock;
    private final PlatformThreads threads;
    private final WalReadMetrics metrics;
    private final LongAdder sentBytes = new LongAdder();
    private final Semaphore backfillPermits = new Semaphore(BACKFILLS_MAX);

    // Two locks, because nothing should wait for a reader while a producer is created.

    private final ReentrantLock distributorsLock = new ReentrantLock();
    private final Map<WalPartition, WalEntryDistributor> distributors = new HashMap<>();
    private final ReentrantLock producersLock = new ReentrantLock();
    private final Map<WalPartition, PartitionProducer> producers = new HashMap<>();

    /// @param cluster whose records are read; those of other clusters are counted and skipped
    public WalClientPool(
            Wal wal,
            ClusterId cluster,
            Clock clock,
            PlatformThreads threads,
            WalReadMetrics metrics) {
        this.wal = wal;
        this.cluster = cluster;
        this.clock = clock;
        this.threads = threads;
        this.metrics = metrics;
    }

    /// Of all records that this datanode has given to its producers.
    public long sentBytes() {
        return sentBytes.sum();
    }

    Wal wal() {
        return wal;
    }

    ClusterId cluster() {
        return cluster;
    }

    Clock clock() {
        return clock;
    }

    PlatformThreads threads() {
        return threads;
    }

    WalReadMetrics metrics() {
        return metrics;
    }

    /// What reads the partition for all regions of this datanode.
    public WalEntryDistributor distributor(WalPartition partition) {
        distributorsLock.lock();
        try {
            return distributors.computeIfAbsent(
                    partition, p -> new WalEntryDistributor(this, p, backfillPermits));
        } finally {
            distributorsLock.unlock();
        }
    }

    /// The partition's producer; a new one if there was none or it has failed.
    public PartitionProducer producer(WalPartition partition) {
        producersLock.lock();
        try {
            var producer = producers.get(partition);
            if (producer == null || producer.hasFailed()) {
                producer = new PartitionProducer(partition, wal.producer(partition), sentBytes);
                producers.put(partition, producer);
            }
            return producer;
        } finally {
            producersLock.unlock();
        }
    }

    @Override
    public void close() {
        distributorsLock.lock();
        try {
            distributors.values().forEach(WalEntryDistributor::close);
        } finally {
            distributorsLock.unlock();
        }
        producersLock.lock();
        try {
            producers.values().forEach(PartitionProducer::close);
            producers.clear();
        } finally {
            producersLock.unlock();
        }
    }
}
