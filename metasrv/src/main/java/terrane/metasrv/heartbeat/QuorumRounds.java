package terrane.metasrv.heartbeat;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Lets callers share quorum rounds. One round runs at a time. All callers that come while it runs
/// share the next one, because a caller needs a round that began after its call.
///
/// Each round is an entry in the log of every metasrv. So while many datanodes send heartbeats,
/// rounds begin at an interval, and more heartbeats share each.
final class QuorumRounds {
    /// A second with so many calls is a busy one: 250 datanodes send them. A few datanodes whose
    /// regions move send fewer.
    private static final int BUSY_CALLS = 500;

    private static final Duration COUNT_PERIOD = Duration.ofSeconds(1);

    /// Between rounds while all waiting heartbeats only renew leases. At the default lease, a
    /// datanode's next heartbeat then comes shortly before a round begins.
    private static final Duration RENEWAL_INTERVAL = Duration.ofMillis(200);

    /// Between rounds while a heartbeat asks for new leases, as in a migration.
    private static final Duration URGENT_INTERVAL = Duration.ofMillis(30);

    private final CatalogStore store;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition ended = lock.newCondition();
    private final Condition becameUrgent = lock.newCondition();
    private boolean isUrgent; // the next round
    private long begun;
    private long finished;
    private boolean running;
    private @Nullable TerraneException failure; // of the round that finished last
    private long begunNanos; // of the latest round
    private long countedNanos;
    private int calls; // since then
    private boolean isBusy;

    QuorumRounds(CatalogStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
        begunNanos = clock.nanos();
        countedNanos = begunNanos;
    }

    /// Returns after a round that began during this call.
    ///
    /// @param urgent whether the caller asks for other leases than before
    /// @throws TerraneException if the round failed: this metasrv may no longer be the leader
    void awaitRound(boolean urgent) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            countCall();
            if (urgent && !isUrgent) {
                isUrgent = true;
                becameUrgent.signal();
            }
            long needed = begun + 1;
            while (finished < needed) {
                if (running) {
                    ended.await();
                } else {
                    run();
                }
            }
            // The last round may be a later one than the needed one. If it succeeded, it proves as
            // much; if it failed, this metasrv may no longer be the leader.
            if (failure != null) {
                throw failure;
            }
        } finally {
            lock.unlock();
        }
    }

    private void countCall() {
        long now = clock.nanos();
        if (now - countedNanos >= COUNT_PERIOD.toNanos()) {
            isBusy = calls >= BUSY_CALLS;
            countedNanos = now;
            calls = 0;
        }
        calls++;
        isBusy |= calls >= BUSY_CALLS;
    }

    private void run() throws InterruptedException {
        running = true;
        boolean hasBegun = false;
        TerraneException outcome =
                TerraneException.uncertain(ErrorCode.INTERNAL, "the quorum round was interrupted");
        try {
            awaitInterval();
            begun++;
            isUrgent = false;
            begunNanos = clock.nanos();
            hasBegun = true;
            lock.unlock();
            try {
                store.quorumRound();
                outcome = null;
            } finally {
                lock.lock();
            }
        } catch (TerraneException e) {
            outcome = e;
        } finally {
            running = false;
            if (hasBegun) {
                finished = begun;
                failure = outcome;
            }
            ended.signalAll();
        }
    }

    /// The caller holds the lock, and has it again afterwards. Those who come meanwhile share the
    /// round, which has not begun.
    private void awaitInterval() throws InterruptedException {
        while (isBusy) {
            var interval = isUrgent ? URGENT_INTERVAL : RENEWAL_INTERVAL;
            var left = clock.until(begunNanos + interval.toNanos());
            if (left.isZero()) {
                return;
            }
            clock.await(becameUrgent, left);
        }
    }
}
