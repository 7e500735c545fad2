package terrane.metasrv.frontend;

import terrane.core.catalog.Catalog;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;

/// Lets hundreds of requests wait until the catalog meets their conditions. One of them watches the
/// catalog and tests all conditions in one read. If each did so itself, heartbeats would queue
/// behind them for the catalog's lock after every change.
final class CatalogWaiters {
    private final CatalogStore store;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();

    /// The first one watches.
    private final SequencedSet<Waiter> waiting = new LinkedHashSet<>();

    private record Waiter(Predicate<Catalog> condition, Condition woken) {}

    CatalogWaiters(CatalogStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    /// Blocks until the condition has held, or the deadline has passed.
    ///
    /// @return whether it has held
    boolean await(Predicate<Catalog> condition, long deadlineNanos) throws InterruptedException {
        var own = new Waiter(condition, lock.newCondition());
        lock.lock();
        try {
            waiting.add(own);
        } finally {
            lock.unlock();
        }
        try {
            // The watcher may have tested the present version without this waiter.
            if (store.read(condition::test)) {
                return true;
            }
            if (awaitTurn(own, deadlineNanos)) {
                watch(own, deadlineNanos);
            }
            return !waiters().contains(own);
        } finally {
            release(List.of(own));
        }
    }

    /// @return whether this waiter must watch now
    private boolean awaitTurn(Waiter own, long deadlineNanos) throws InterruptedException {
        lock.lock();
        try {
            while (waiting.contains(own) && !clock.passed(deadlineNanos)) {
                if (waiting.getFirst().equals(own)) {
                    return true;
                }
                clock.await(own.woken(), clock.until(deadlineNanos));
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    private void watch(Waiter own, long deadlineNanos) throws InterruptedException {
        while (!clock.passed(deadlineNanos)) {
            long version = store.read(Catalog::version);
            var all = waiters();
            var done =
                    store.read(catalog ->
                            all.stream().filter(each -> each.condition().test(catalog)).toList());
            release(done);
            if (done.contains(own)) {
                return;
            }
            store.awaitChange(version, clock.until(deadlineNanos));
        }
    }

    private List<Waiter> waiters() {
        lock.lock();
        try {
            return List.copyOf(waiting);
        } finally {
            lock.unlock();
        }
    }

    private void release(List<Waiter> done) {
        lock.lock();
        try {
            for (var waiter : done) {
                waiting.remove(waiter);
                waiter.woken().signal();
            }
            if (!waiting.isEmpty()) {
                waiting.getFirst().woken().signal();
            }
        } finally {
            lock.unlock();
        }
    }
}
