package terrane.engine.wal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Sends numbered records and remembers their outcomes.
final class OutcomeRecorder implements Wal.Producer.Outcome {
    private static final long UNKNOWN = -1;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final List<Long> outcomes = new ArrayList<>();
    private int nextNumber;

    /// Sends `count` records. Each contains its number, counted from the first record of this
    /// object.
    void send(Wal.Producer producer, int count) {
        for (int i = 0; i < count; i++) {
            producer.send(ByteBuffer.allocate(100).putInt(nextNumber).array(), this);
            nextNumber++;
        }
    }

    /// As [#send], for records that wait.
    void enqueue(Wal.Producer producer, int count) {
        for (int i = 0; i < count; i++) {
            producer.enqueue(ByteBuffer.allocate(100).putInt(nextNumber++).array(), this);
        }
    }

    static int number(byte[] record) {
        return ByteBuffer.wrap(record).getInt();
    }

    @Override
    public void landed(terrane.core.WalOffset offset) {
        record(offset.value());
    }

    @Override
    public void unknown(Exception cause) {
        record(UNKNOWN);
    }

    private void record(long outcome) {
        lock.lock();
        try {
            outcomes.add(outcome);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private List<Long> all() {
        lock.lock();
        try {
            return List.copyOf(outcomes);
        } finally {
            lock.unlock();
        }
    }

    int count() {
        return all().size();
    }

    List<Long> landed() {
        return all().stream().filter(offset -> offset != UNKNOWN).toList();
    }

    long unknown() {
        return all().stream().filter(offset -> offset == UNKNOWN).count();
    }

    /// Whether all records after the first one with an unknown outcome are unknown too.
    boolean isUnknownOnlyAtTheEnd() {
        var outcomes = all();
        int first = outcomes.indexOf(UNKNOWN);
        return first < 0
                || outcomes.subList(first, outcomes.size()).stream().allMatch(o -> o == UNKNOWN);
    }

    /// Waits without a timeout, because a simulated log has another clock than the test.
    void awaitOutcomes(int count) throws InterruptedException {
        lock.lock();
        try {
            while (outcomes.size() < count) {
                changed.await();
            }
        } finally {
            lock.unlock();
        }
    }
}
