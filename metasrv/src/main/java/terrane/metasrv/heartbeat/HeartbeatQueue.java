package terrane.metasrv.heartbeat;

import terrane.core.time.Clock;
import terrane.wire.message.DatanodeRequest.Heartbeat;
import terrane.wire.rpc.RequestQueue.Replier;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// The heartbeats that wait for the next quorum round. Many threads add them, and one takes them.
/// Each connection limits how many of its requests wait.
///
/// Each round is an entry in the log of every metasrv. So while many datanodes send heartbeats,
/// rounds begin at an interval, and more heartbeats share each.
final class HeartbeatQueue {
    /// A second with so many heartbeats is a busy one: 250 datanodes send them. A few datanodes
    /// whose regions move send fewer.
    private static final int BUSY_HEARTBEATS = 500;

    private static final Duration COUNT_PERIOD = Duration.ofSeconds(1);

    /// Between rounds while all waiting heartbeats only renew leases. At the default lease, a
    /// datanode's next heartbeat then comes shortly before a round begins.
    private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(200);

    /// Between rounds while a heartbeat asks for new leases, as in a migration.
    private static final Duration URGENT_INTERVAL = Duration.ofMillis(30);

    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private List<Waiting> waiting = new ArrayList<>();
    private boolean isUrgent;
    private boolean isClosed;
    private long takenNanos;
    private long countedNanos;
    private int count; // since then
    private boolean isBusy;

    record Waiting(Heartbeat heartbeat, Replier replier) {}

    HeartbeatQueue(Clock clock) {
        this.clock = clock;
        takenNanos = clock.nanos();
        countedNanos = takenNanos;
    }

    /// @return false if the queue is closed
    boolean offer(Heartbeat heartbeat, Replier replier) {
        lock.lock();
        try {
            if (isClosed) {
                return false;
            }
            countHeartbeat();
            boolean asksForOtherLeases = heartbeat.baseVersion() != heartbeat.setVersion();
            if (waiting.isEmpty() || (asksForOtherLeases && !isUrgent)) {
                changed.signal();
            }
            isUrgent |= asksForOtherLeases;
            waiting.add(new Waiting(heartbeat, replier));
            return true;
        } finally {
            lock.unlock();
        }
    }

    private void countHeartbeat() {
        long now = clock.nanos();
        if (now - countedNanos >= COUNT_PERIOD.toNanos()) {
            isBusy = count >= BUSY_HEARTBEATS;
            countedNanos = now;
            count = 0;
        }
        count++;
        isBusy |= count >= BUSY_HEARTBEATS;
    }

    /// Blocks until the next round is due.
    ///
    /// @return at least one heartbeat, in the order in which they came
    List<Waiting> take() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (waiting.isEmpty()) {
                changed.await();
            }
            for (var left = untilDue(); left.isPositive(); left = untilDue()) {
                clock.await(changed, left);
            }
            takenNanos = clock.nanos();
            return removeAll();
        } finally {
            lock.unlock();
        }
    }

    private Duration untilDue() {
        var interval = isUrgent ? URGENT_INTERVAL : RENEWAL_INTERVAL;
        return isBusy ? clock.until(takenNanos + interval.toNanos()) : Duration.ZERO;
    }

    /// @return the heartbeats that still wait
    List<Waiting> close() {
        lock.lock();
        try {
            isClosed = true;
            return removeAll();
        } finally {
            lock.unlock();
        }
    }

    private List<Waiting> removeAll() {
        var all = waiting;
        waiting = new ArrayList<>();
        isUrgent = false;
        return all;
    }
}
