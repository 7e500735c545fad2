package terrane.datanode.wal;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/*
 * How a region joins without missing or repeating a record, and how many regions share one pass:
 *
 * (1) A pass polls the records [p, q). Under the lock it copies the set of its subscriptions and
 *     moves `position` from p to q. Then it delivers the records to that copy, outside the lock.
 * (2) A region that starts at or above `position` is added to the set. Records from there on are
 *     polled later, so by (1) they reach it. Nothing is missed. A subscription skips what lies
 *     below its own `next`, so nothing is repeated.
 * (3) A region that starts below the `position` of a replay makes the pass go back. Regions that
 *     are claimed together are announced together, and a pass does not start before they have
 *     subscribed. So it rarely has to go back.
 * (4) The tail, once it has reached the log's end, never goes back. A region that needs older
 *     records gets them from a second pass, the backfill. After each poll the backfill looks, under
 *     the lock, whether it has reached the tail's `position`. That is the exact offset at which the
 *     tail takes over all its regions, by (2). Both read to the log's end, so they meet when either
 *     of them waits there. Under load they meet because the tail's slowest region slows it down.
 * (5) There is one backfill for each partition at a time. A region that can join neither pass waits
 *     for the next.
 */

/// Reads one WAL partition and gives each record to the replica of its region. All replicas that
/// follow or replay share one consumer, and sometimes a second one. Leaders subscribe only if they
/// read back what they append. Reading starts with the first subscriber and pauses without any.
public final class WalEntryDistributor implements AutoCloseable {
    /// After a failed read.
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /// How long a pass waits for announced regions. A claim takes a heartbeat, a manifest version
    /// and an append, some ten milliseconds each. A region with slow storage must not delay the
    /// others for long.
    private static final Duration GATHER_TIMEOUT = Duration.ofMillis(500);

    private final WalClientPool clients;
    private final WalPartition partition;
    private final Semaphore backfillPermits;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final WalReadPass tail;

    /// At most one for each region of this datanode on the partition.
    private final Map<RegionId, WalSubscription> waiting = new LinkedHashMap<>();

    private @Nullable WalReadPass backfill;
    private int announcedCount;
    private boolean isRunning;
    private boolean isClosed;

    /// @param backfillPermits one for each backfill that may run on this datanode at a time
    WalEntryDistributor(WalClientPool clients, WalPartition partition, Semaphore backfillPermits) {
        this.clients = clients;
        this.partition = partition;
        this.backfillPermits = backfillPermits;
        this.tail = new WalReadPass(clients, partition, lock);
    }

    /// Announces that a region is about to subscribe. A pass that has not started waits for it.
    public Announcement announce() {
        lock.lock();
        try {
            announcedCount++;
        } finally {
            lock.unlock();
        }
        return new Announcement();
    }

    /// Close it when the region has subscribed or has failed to.
    public final class Announcement implements AutoCloseable {
        private boolean isOver;

        private Announcement() {}

        @Override
        public void close() {
            lock.lock();
            try {
                announcedCount -= isOver ? 0 : 1;
                isOver = true;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /// Delivers every record of `region` from `from` on. A region has one subscription at a time: a
    /// new one ends the one before.
    public WalSubscription subscribe(RegionId region, WalOffset from, WalEntryReceiver receiver) {
        var subscription = new WalSubscription(this, region, from, receiver);
        lock.lock();
        try {
            tail.find(region).ifPresent(WalSubscription::end);
            Optional.ofNullable(backfill)
                    .flatMap(pass -> pass.find(region))
                    .ifPresent(WalSubscription::end);
            Optional.ofNullable(waiting.get(region)).ifPresent(WalSubscription::end);
            if (!isClosed) {
                place(subscription);
            }
        } finally {
            lock.unlock();
        }
        return subscription;
    }

    // ------------------------------------------------------------ the caller holds the lock

    private List<WalSubscription> subscriptions() {
        var all = new ArrayList<>(tail.subscriptions());
        if (backfill != null) {
            all.addAll(backfill.subscriptions());
        }
        all.addAll(waiting.values());
        return all;
    }

    private void place(WalSubscription subscription) {
        if (tail.tryAdd(subscription)) {
            start();
        } else if (tail.isReplaying()) {
            waiting.put(subscription.region(), subscription);
        } else if (backfill == null) {
            var pass = new WalReadPass(clients, partition, lock);
            pass.tryAdd(subscription);
            backfill = pass;
            clients.threads().start("backfill-" + partition, () -> backfill(pass));
        } else if (!backfill.tryAdd(subscription)) {
            waiting.put(subscription.region(), subscription);
        }
        changed.signalAll();
    }

    private void start() {
        if (!isRunning) {
            isRunning = true;
            clients.threads().start("tail-" + partition, this::run);
        }
    }

    private void placeWaiting() {
        var again = List.copyOf(waiting.values());
        waiting.clear();
        again.stream().filter(one -> !one.isEnded()).forEach(this::place);
    }

    private void awaitAnnounced() throws InterruptedException {
        var clock = clients.clock();
        long deadline = clock.nanosAfter(GATHER_TIMEOUT);
        while (announcedCount > 0 && !isClosed && !clock.passed(deadline)) {
            clock.await(changed, clock.until(deadline));
        }
    }

    // ------------------------------------------------------------ the tail's thread

    private void run() {
        try {
            while (awaitMember()) {
                readOnce(tail);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            tail.closeReader();
        }
    }

    /// Waits until there is something to read.
    ///
    /// @return false if this distributor is closed
    private boolean awaitMember() throws InterruptedException {
        lock.lock();
        try {
            if (!waiting.isEmpty() && !tail.isReplaying() && backfill == null) {
                placeWaiting();
            }
            while (tail.isEmpty() && !isClosed) {
                placeWaiting();
                if (tail.isEmpty()) {
                    changed.await();
                }
            }
            if (tail.isReadyToStart()) {
                awaitAnnounced();
                tail.start();
            }
            return !isClosed;
        } finally {
            lock.unlock();
        }
    }

    private void readOnce(WalReadPass pass) throws InterruptedException {
        try {
            pass.readOnce();
        } catch (TerraneException.Unavailable e) {
            if (e.code() == ErrorCode.WAL_DAMAGED) {
                pass.onDamage(e);
                clients.clock().sleep(e.retryAfter());
            } else {
                clients.clock().sleep(RETRY_DELAY);
            }
        } catch (TerraneException e) {
            pass.onLost(e);
        } catch (RuntimeException e) {
            pass.onLost(unexpected(e));
        }
    }

    /// After an unexpected failure the regions must fail, too. Otherwise they would wait for ever.
    private TerraneException unexpected(RuntimeException cause) {
        return new TerraneException.Corrupt(
                ErrorCode.INTERNAL, "reading the log failed: partition=" + partition, cause);
    }

    // ------------------------------------------------------------ the backfill's thread

    private void backfill(WalReadPass pass) {
        try {
            backfillPermits.acquire();
            try {
                beginBackfill(pass);
                while (!tryJoinTail(pass)) {
                    readOnce(pass);
                }
            } finally {
                backfillPermits.release();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            pass.closeReader();
        }
    }

    private void beginBackfill(WalReadPass pass) throws InterruptedException {
        lock.lock();
        try {
            awaitAnnounced();
            pass.start();
        } finally {
            lock.unlock();
        }
    }

    /// Hands the regions of a backfill to the tail, if the backfill has come that far.
    ///
    /// @return whether the backfill is over
    private boolean tryJoinTail(WalReadPass pass) {
        lock.lock();
        try {
            if (!isClosed && !pass.isEmpty() && !tail.tryMerge(pass)) {
                return false;
            }
            backfill = null;
            if (!isClosed) {
                placeWaiting();
                start();
            }
            changed.signalAll();
            return true;
        } finally {
            lock.unlock();
        }
    }

    /// The subscription has ended.
    void remove(WalSubscription subscription) {
        lock.lock();
        try {
            tail.remove(subscription);
            if (backfill != null) {
                backfill.remove(subscription);
            }
            waiting.remove(subscription.region(), subscription);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// How many passes read now. The tail counts if it has subscriptions.
    int passCount() {
        lock.lock();
        try {
            return (tail.isEmpty() ? 0 : 1) + (backfill == null ? 0 : 1);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            subscriptions().forEach(WalSubscription::end);
            tail.wakeUp();
            Optional.ofNullable(backfill).ifPresent(WalReadPass::wakeUp);
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
