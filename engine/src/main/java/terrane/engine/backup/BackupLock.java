package terrane.engine.backup;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.ObjectStore.CreateResult;
import terrane.engine.storage.ObjectStore.ObjectInfo;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Keeps a prune from deleting files that a running backup counts on. Both first create their lock
/// and then look for the other's, so at least one of them sees the other.
///
/// A lock is the objects `locks/<kind>-<uuid>.<number>`. Its holder adds one every minute. Another
/// process deletes a lock that has not grown for [#TIMEOUT] by the store's own clock, and the
/// holder notices that in [#check].
public final class BackupLock implements AutoCloseable {
    public static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final Duration RENEWAL_INTERVAL = Duration.ofMinutes(1);
    private static final String LOCKS = "locks/";
    private static final String END = "end";
    private static final System.Logger LOG = System.getLogger(BackupLock.class.getName());

    public enum Kind {
        RUN,
        PRUNE;

        private String prefix() {
            return LOCKS + name().toLowerCase(Locale.ROOT) + "-";
        }
    }

    private final ObjectStore store;
    private final String name;
    private final Thread renewal;

    /// The number of the next object. Guarded by this.
    private int next = 1;

    private BackupLock(ObjectStore store, String name, Clock clock) {
        this.store = store;
        this.name = name;
        this.renewal = Threads.virtual("backup-lock", () -> keep(clock));
    }

    public static BackupLock take(ObjectStore store, Kind kind, Clock clock, Randomness randomness)
            throws InterruptedException {
        var name = kind.prefix() + randomness.nextUuid() + ".";
        create(store, name + 0);
        return new BackupLock(store, name, clock);
    }

    private static void create(ObjectStore store, String object) throws InterruptedException {
        if (store.create(object, new byte[] {'\n'}) == CreateResult.UNKNOWN) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "cannot write to the store with the backups; try again: object=%s",
                    object);
        }
    }

    private void keep(Clock clock) {
        try {
            while (true) {
                clock.sleep(RENEWAL_INTERVAL);
                try {
                    renew();
                } catch (TerraneException e) {
                    LOG.log(Level.DEBUG, "cannot renew the lock; tries again", e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void renew() throws InterruptedException {
        create(store, name + next++);
    }

    /// Call this before a step that needs the lock. It renews the lock first, so that the step has
    /// [#TIMEOUT] for itself.
    ///
    /// @throws TerraneException.Unavailable if the lock has expired
    public void check() throws InterruptedException {
        renew();
        if (store.list(LOCKS).stream().noneMatch(object -> object.name().equals(name + 0))) {
            throw expired();
        }
    }

    private static TerraneException expired() {
        return TerraneException.unavailable(
                ErrorCode.TIMED_OUT,
                "this command stood still for so long that its lock in the store with the backups"
                        + " has expired; run it again");
    }

    /// When this lock was last renewed, by the store's clock.
    Instant renewed() throws InterruptedException {
        return renewed(store.list(LOCKS));
    }

    private Instant renewed(List<ObjectInfo> objects) {
        return objects.stream()
                .filter(object -> object.name().startsWith(name))
                .map(ObjectInfo::modified)
                .max(Comparator.naturalOrder())
                .orElseThrow(BackupLock::expired);
    }

    /// Whether another process has a lock of this kind. Deletes the locks that have expired.
    public boolean seesOther(Kind kind) throws InterruptedException {
        var objects = store.list(LOCKS);
        var oldest = renewed(objects).minus(TIMEOUT);
        var locks =
                objects.stream()
                        .filter(object -> !object.name().startsWith(name))
                        .filter(object -> object.name().startsWith(kind.prefix()))
                        .collect(
                                Collectors.groupingBy(
                                        object -> object.name().replaceFirst("[^.]+$", ""),
                                        TreeMap::new,
                                        Collectors.toList()));
        boolean isHeld = false;
        for (var lock : locks.values()) {
            if (lock.stream().anyMatch(object -> object.modified().isAfter(oldest))
                    && lock.stream().noneMatch(object -> object.name().endsWith(END))) {
                isHeld = true;
                continue;
            }
            // In order of their names, so that number 0 goes first.
            for (var object : lock) {
                store.delete(object.name());
            }
        }
        return isHeld;
    }

    /// Marks the lock as ended before it deletes it, so that a backup needs no right to delete.
    @Override
    public void close() {
        renewal.interrupt();
        try {
            renewal.join();
            create(store, name + END);
            for (var object : store.list(LOCKS)) {
                if (object.name().startsWith(name)) {
                    store.delete(object.name());
                }
            }
        } catch (TerraneException e) {
            LOG.log(Level.DEBUG, "cannot delete the lock", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
