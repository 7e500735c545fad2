package terrane.datanode.replica;

import terrane.core.ProcedureId;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/// Decides who may create manifest versions of a region that this datanode leads: one flush,
/// compaction or housekeeping round at a time, and none while a migration has frozen the manifest.
///
/// The holder may write data files while the manifest is frozen; only the creation of a version has
/// to wait. "Frozen" means that no version is being created, and that the outcome of every earlier
/// creation is known: a holder does not [#release] before it knows the outcome.
public final class ManifestLock {
    /// The metasrv repeats the freeze every few moments until the handover. If it does not, the
    /// migration has ended. A manifest that stayed frozen would fill the memory with rows that
    /// cannot be flushed.
    private static final Duration FROZEN_TIMEOUT = Duration.ofMinutes(2);

    /// How often a holder that waits for a thaw checks whether the replica still leads.
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private final Clock clock;
    private final BooleanSupplier leads;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private Optional<ProcedureId> frozenBy = Optional.empty();
    private long frozenUntilNanos;
    private boolean isHeld;
    private boolean isCreating;

    /// @param leads whether the replica leads the region; takes no lock
    ManifestLock(Clock clock, BooleanSupplier leads) {
        this.clock = clock;
        this.leads = leads;
    }

    /// @return false if it is held already; otherwise the caller has to [#release] it
    public boolean tryAcquire() {
        lock.lock();
        try {
            boolean isFree = !isHeld;
            isHeld = true;
            return isFree;
        } finally {
            lock.unlock();
        }
    }

    /// Waits until it is free.
    ///
    /// @return false if it was held for all of that time
    public boolean acquire(Duration timeout) throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        lock.lock();
        try {
            while (isHeld && !clock.passed(deadline)) {
                clock.await(changed, clock.until(deadline));
            }
            return tryAcquire();
        } finally {
            lock.unlock();
        }
    }

    /// Waits until the manifest is not frozen. Then the holder may create versions until it calls
    /// [#release].
    ///
    /// @return false if the manifest was frozen for all of that time, or if the replica no longer
    ///   leads and it is frozen: no thaw follows a handover
    public boolean beginCreating(Duration timeout) throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        lock.lock();
        try {
            while (isFrozenNow() && leads.getAsBoolean() && !clock.passed(deadline)) {
                var left = clock.until(deadline);
                clock.await(changed, left.compareTo(CHECK_INTERVAL) < 0 ? left : CHECK_INTERVAL);
            }
            isCreating = !isFrozenNow();
            return isCreating;
        } finally {
            lock.unlock();
        }
    }

    public void release() {
        lock.lock();
        try {
            isHeld = false;
            isCreating = false;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /// Forbids new versions from now on, and waits for the one that is being created.
    ///
    /// @return false if its outcome was not known in time; the manifest is frozen all the same
    public boolean freeze(ProcedureId procedure, Duration timeout) throws InterruptedException {
        long deadline = clock.nanosAfter(timeout);
        lock.lock();
        try {
            frozenBy = Optional.of(procedure);
            frozenUntilNanos = clock.nanosAfter(FROZEN_TIMEOUT);
            while (isCreating && !clock.passed(deadline)) {
                clock.await(changed, clock.until(deadline));
            }
            return !isCreating;
        } finally {
            lock.unlock();
        }
    }

    private boolean isFrozenNow() {
        return frozenBy.isPresent() && !clock.passed(frozenUntilNanos);
    }

    public boolean isFrozen() {
        lock.lock();
        try {
            return isFrozenNow();
        } finally {
            lock.unlock();
        }
    }

    /// Whether this procedure was the last to freeze the manifest, and it is still frozen.
    public boolean isFrozenBy(ProcedureId procedure) {
        lock.lock();
        try {
            return !isCreating && isFrozenNow() && frozenBy.equals(Optional.of(procedure));
        } finally {
            lock.unlock();
        }
    }

    /// Allows versions again, if this procedure was the last to freeze the manifest.
    public void thaw(ProcedureId procedure) {
        lock.lock();
        try {
            if (frozenBy.equals(Optional.of(procedure))) {
                frozenBy = Optional.empty();
                changed.signalAll();
            }
        } finally {
            lock.unlock();
        }
    }
}
