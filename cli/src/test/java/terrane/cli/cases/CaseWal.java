package terrane.cli.cases;

import terrane.core.ClusterId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.engine.wal.Wal;
import terrane.metasrv.wal.WalTopics;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// A WAL of one partition in memory, which never fails and keeps all records.
final class CaseWal implements Wal {
    private static final WalPartition PARTITION = new WalPartition("cases", 0);

    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition grown = lock.newCondition();
    private final List<Entry> entries = new ArrayList<>();

    CaseWal(Clock clock) {
        this.clock = clock;
    }

    /// What the metasrv sees of this WAL.
    record Topics() implements WalTopics {
        @Override
        public List<WalPartition> prepare(ClusterId cluster) {
            return List.of(PARTITION);
        }

        @Override
        public Optional<String> topicId(String topic) {
            return Optional.of(topic);
        }

        @Override
        public void prune(SortedMap<WalPartition, WalOffset> floors) {}

        @Override
        public void close() {}
    }

    @Override
    public Producer producer(WalPartition partition) {
        return new Producer() {
            @Override
            public void send(byte[] record, Outcome outcome) {
                lock.lock();
                try {
                    var offset = new WalOffset(entries.size());
                    entries.add(new Entry(offset, record.clone()));
                    grown.signalAll();
                    outcome.landed(offset);
                } finally {
                    lock.unlock();
                }
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public Reader reader(WalPartition partition, WalOffset from) {
        return new Tail(from);
    }

    @Override
    public WalOffset end(WalPartition partition) {
        lock.lock();
        try {
            return new WalOffset(entries.size());
        } finally {
            lock.unlock();
        }
    }

    @Override
    public String topicId(String topic) {
        return topic;
    }

    @Override
    public void close() {}

    private final class Tail implements Reader {
        private WalOffset next;
        private boolean isWoken;

        Tail(WalOffset from) {
            next = from;
        }

        @Override
        public List<Entry> poll(Duration timeout) {
            long deadline = clock.nanosAfter(timeout);
            lock.lock();
            try {
                while (next.value() >= entries.size() && !isWoken && !clock.passed(deadline)) {
                    clock.await(grown, clock.until(deadline));
                }
                isWoken = false;
                var read = List.copyOf(entries.subList((int) next.value(), entries.size()));
                next = new WalOffset(entries.size());
                return read;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return List.of();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void seek(WalOffset offset) {
            next = offset;
        }

        @Override
        public WalOffset position() {
            return next;
        }

        @Override
        public Optional<WalOffset> lastKnownEnd() {
            return Optional.of(end(PARTITION));
        }

        @Override
        public void wakeup() {
            lock.lock();
            try {
                isWoken = true;
                grown.signalAll();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void close() {}
    }
}
