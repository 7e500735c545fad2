package terrane.metasrv;

import org.jspecify.annotations.Nullable;

import terrane.core.Address;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.metasrv.raft.CatalogStore;
import terrane.metasrv.raft.CatalogStore.Member;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Lets datanodes that have lost their metasrv leader wait for the next one. A thousand datanodes
/// that asked again and again would delay the election, and depose the winner.
///
/// The first datanode that waits is a sign that the leader may have ended, so the store checks
/// that.
///
/// Thread-safe.
final class ElectionWait {
    private final CatalogStore store;
    private final Duration lease;
    private final Clock clock;

    // Guarded by this object.
    private @Nullable Waiting waiting;
    private long mayWaitFromNanos;

    /// @param sinceNanos when the first of them came
    /// @param leader empty if it is this metasrv
    private record Waiting(long sinceNanos, CompletableFuture<Optional<Address>> leader) {}

    ElectionWait(CatalogStore store, Duration lease, Clock clock) {
        this.store = store;
        this.lease = lease;
        this.clock = clock;
        this.mayWaitFromNanos = clock.nanos();
    }

    /// Blocks until this metasrv leads or hears from the leader, for half a lease at most. Returns
    /// at once if this metasrv has just lost its leadership: it may be cut off from the others, and
    /// would never learn the result of the election.
    ///
    /// @return the leader, if another metasrv is known to lead
    Optional<Address> await() throws InterruptedException {
        var joined = join(clock.nanos());
        if (joined == null) {
            return Optional.empty();
        }
        try {
            return clock.get(joined.leader(), lease.dividedBy(2));
        } catch (TimeoutException _) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the future is never completed exceptionally", e);
        }
    }

    private synchronized @Nullable Waiting join(long now) {
        if (waiting == null && now - mayWaitFromNanos >= 0) {
            waiting = new Waiting(now, new CompletableFuture<>());
            Threads.virtual("early-election", this::electIfLeaderHasEnded);
        }
        return waiting;
    }

    synchronized boolean isWaiting() {
        return waiting != null;
    }

    private void electIfLeaderHasEnded() {
        try {
            store.electIfLeaderHasEnded();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Ends the waiting if the leader is known. One thread calls this, whenever the leader may have
    /// changed.
    ///
    /// @param leads whether this metasrv answers requests as the leader
    void check(boolean leads) {
        long now = clock.nanos();
        Waiting all;
        synchronized (this) {
            mayWaitFromNanos = leads ? now + lease.toNanos() : mayWaitFromNanos;
            all = waiting;
        }
        if (all == null) {
            return;
        }
        var other =
                leads
                        ? Optional.<Member>empty()
                        : store.leaderHeardWithin(Duration.ofNanos(now - all.sinceNanos()));
        if (leads || other.isPresent()) {
            synchronized (this) {
                waiting = null;
            }
            all.leader().complete(other.map(Member::rpc));
        }
    }
}
