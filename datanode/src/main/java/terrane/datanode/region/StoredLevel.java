package terrane.datanode.region;

import terrane.core.FormatLevel;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageMark;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/// The format level of the cluster, as a datanode knows it from the [StorageMark]. A level never
/// falls, so the mark is read only while a caller wants a higher one than is known.
final class StoredLevel {
    private static final System.Logger LOG = System.getLogger(StoredLevel.class.getName());

    /// Each look costs two requests, and a cluster may stay at a lower level for weeks.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(15);

    private final ObjectStore store;
    private final Clock clock;
    private final AtomicBoolean isReading = new AtomicBoolean();
    private volatile FormatLevel known = FormatLevel.RELEASE_2;

    StoredLevel(ObjectStore store, Clock clock) {
        this.store = store;
        this.clock = clock;
    }

    /// Does not block: it says no until another thread has read the mark.
    boolean has(FormatLevel wanted) {
        boolean has = known.isAtLeast(wanted);
        if (!has && isReading.compareAndSet(false, true)) {
            Threads.virtual("format-level", this::readAndPause);
        }
        return has;
    }

    /// Reads the mark now, unless the level is known to be so high.
    ///
    /// @throws terrane.core.TerraneException.Unavailable if storage is not available
    boolean hasNow(FormatLevel wanted) throws InterruptedException {
        if (!known.isAtLeast(wanted)) {
            readMark();
        }
        return known.isAtLeast(wanted);
    }

    private void readMark() throws InterruptedException {
        StorageMark.read(store).ifPresent(mark -> raise(mark.level()));
    }

    private synchronized void raise(FormatLevel level) {
        known = known.isAtLeast(level) ? known : level;
    }

    private void readAndPause() {
        try {
            read();
            clock.sleep(CHECK_INTERVAL);
            isReading.set(false);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void read() throws InterruptedException {
        try {
            readMark();
        } catch (RuntimeException e) {
            LOG.log(Level.INFO, "the format level is read later: cause={0}", e.getMessage());
        }
    }
}
