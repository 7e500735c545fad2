package terrane.datanode.wal;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.engine.wal.Wal;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;

/// This datanode's producer for one WAL partition, until its first failure. A record whose append
/// failed may still be in the log. So after a failure, every leader that writes through this
/// producer stops, and the next leader on this datanode gets a new producer.
public final class PartitionProducer {
    private final WalPartition partition;
    private final Wal.Producer producer;
    private final LongAdder sentBytes;
    private final ReentrantLock lock = new ReentrantLock();
    private final List<Consumer<Exception>> listeners = new ArrayList<>();
    private volatile boolean hasFailed;
    private volatile boolean isUsed;

    /// @param sentBytes gets the size of each record
    PartitionProducer(WalPartition partition, Wal.Producer producer, LongAdder sentBytes) {
        this.sentBytes = sentBytes;
        this.partition = partition;
        this.producer = producer;
    }

    /// Whether an append through this producer has an unknown outcome.
    public boolean hasFailed() {
        return hasFailed;
    }

    /// Whether anything was ever sent, so that the connection is open and the code is compiled.
    public boolean isUsed() {
        return isUsed;
    }

    /// Calls `onFailure` once when this producer fails; now, if it has failed already.
    ///
    /// @return removes the listener again
    public Runnable attach(Consumer<Exception> onFailure) {
        lock.lock();
        try {
            if (!hasFailed) {
                listeners.add(onFailure);
                return () -> detach(onFailure);
            }
        } finally {
            lock.unlock();
        }
        onFailure.accept(unusable());
        return () -> {};
    }

    private void detach(Consumer<Exception> onFailure) {
        lock.lock();
        try {
            listeners.remove(onFailure);
        } finally {
            lock.unlock();
        }
    }

    /// Appends a record. The outcomes come in order.
    ///
    /// @throws TerraneException.Unavailable if nothing was sent
    public void send(byte[] record, Wal.Producer.Outcome outcome) {
        beginUse();
        producer.send(record, new FailingOutcome(outcome));
        sentBytes.add(record.length);
    }

    /// As [#send]. The caller must call [#flush] soon.
    public void enqueue(byte[] record, Wal.Producer.Outcome outcome) {
        beginUse();
        producer.enqueue(record, new FailingOutcome(outcome));
        sentBytes.add(record.length);
    }

    public void flush() {
        producer.flush();
    }

    private void beginUse() {
        if (hasFailed) {
            throw unusable();
        }
        isUsed = true;
    }

    private TerraneException.Unavailable unusable() {
        return TerraneException.unavailable(
                ErrorCode.WAL_UNAVAILABLE,
                "an earlier append to the log has an unknown outcome: partition=%s",
                partition);
    }

    void close() {
        producer.close();
    }

    private void fail(Exception cause) {
        List<Consumer<Exception>> notified;
        lock.lock();
        try {
            if (hasFailed) {
                return;
            }
            hasFailed = true;
            notified = List.copyOf(listeners);
            listeners.clear();
        } finally {
            lock.unlock();
        }
        notified.forEach(listener -> listener.accept(cause));
        producer.close();
    }

    /// Fails this producer with the first unknown outcome.
    private final class FailingOutcome implements Wal.Producer.Outcome {
        private final Wal.Producer.Outcome outcome;

        FailingOutcome(Wal.Producer.Outcome outcome) {
            this.outcome = outcome;
        }

        @Override
        public void landed(WalOffset offset) {
            outcome.landed(offset);
        }

        @Override
        public void unknown(Exception cause) {
            fail(cause);
            outcome.unknown(cause);
        }
    }
}
