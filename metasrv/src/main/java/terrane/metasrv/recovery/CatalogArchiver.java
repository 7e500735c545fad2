package terrane.metasrv.recovery;

import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.catalog.CatalogOutline;
import terrane.core.recovery.CatalogCopy;
import terrane.core.recovery.CopyMode;
import terrane.core.recovery.Era;
import terrane.core.recovery.NumberedCopy;
import terrane.core.recovery.RecoveryRecords;
import terrane.core.time.Clock;
import terrane.metasrv.raft.CatalogStore;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Keeps a recent copy of the catalog on shared storage, during one leadership. It makes no request
/// while the catalog's outline stays the same.
public final class CatalogArchiver {
    private static final System.Logger LOG = System.getLogger(CatalogArchiver.class.getName());

    /// The older ones are for the case that the latest is damaged.
    private static final int COPIES_KEPT = 3;

    /// Between two looks at the catalog, so that a burst of changes shares one copy.
    private static final Duration PAUSE = Duration.ofMillis(200);

    /// A large catalog pauses longer: copying takes a fifth of the time at most.
    private static final int PAUSES_PER_COPY = 4;

    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(1);

    private final CatalogStore store;
    private final RecoveryRecords records;
    private final CopyMode mode;
    private final RecoveryConfig.Ownership ownership;
    private final Clock clock;

    /// Of the last copy that this leadership has created; 0 before the first.
    private long ownNumber;

    /// Ends the process: this metasrv would prune the log of tables that it does not know.
    static final class Superseded extends Error {
        private static final long serialVersionUID = 1L;

        Superseded(Era own, Era latest) {
            super(
                    ("%s the cluster's catalog was recovered after this metasrv's folder was"
                                    + " written, so this metasrv ends. Move its folder away; then"
                                    + " replace the metasrv if the others run, or else run 'terrane"
                                    + " recover catalog' for all: era=%d latest=%d")
                            .formatted(
                                    ErrorCode.CATALOG_LOST.text(), own.number(), latest.number()));
        }
    }

    private record Taken(CatalogCopy copy, CatalogOutline outline) {}

    public CatalogArchiver(CatalogStore store, RecoveryConfig config, Clock clock) {
        this.store = store;
        this.records = config.records();
        this.mode = config.mode();
        this.ownership = config.ownership();
        this.clock = clock;
    }

    /// Call this before a leadership commits anything. If the catalog was just recovered, it blocks
    /// until the storage shows that the catalog is in use: the next recovery must not hand out the
    /// same one.
    ///
    /// @throws TerraneException if the leadership must not begin yet
    public void beginEra() throws InterruptedException {
        if (Era.isAtStart(store.read(Catalog::version))) {
            var _ = write();
        }
    }

    /// Runs until this thread is interrupted, or there is nothing more to do.
    ///
    /// @throws TerraneException.NotLeader if this metasrv no longer leads
    public void run() throws InterruptedException {
        ownership.await();
        boolean hasWarned = false;
        while (true) {
            try {
                keepUp();
                return;
            } catch (TerraneException.NotLeader e) {
                throw e;
            } catch (TerraneException e) {
                LOG.log(
                        hasWarned ? Level.INFO : Level.WARNING,
                        "the copy of the catalog on shared storage is not up to date, retry soon:"
                                + " {0} {1}",
                        e.code().text(),
                        e.text());
                hasWarned = true;
                clock.sleep(RETRY_DELAY);
            }
        }
    }

    private void keepUp() throws InterruptedException {
        if (mode == CopyMode.OFF) {
            removeCopies();
            return;
        }
        // The first copy is made in any case: a former leader's last one may still arrive.
        var copied = write();
        long seen = copied.copy().version();
        while (true) {
            if (!store.awaitChange(seen, CHANGE_TIMEOUT)) {
                continue;
            }
            long beganNanos = clock.nanos();
            seen = store.read(Catalog::version);
            if (!store.read(CatalogOutline::new).isSameAs(copied.outline())) {
                copied = write();
            }
            var pause = PAUSE.plusNanos(PAUSES_PER_COPY * (clock.nanos() - beganNanos));
            clock.sleep(pause.compareTo(PAUSE_TIMEOUT) < 0 ? pause : PAUSE_TIMEOUT);
        }
    }

    /// A copy without content takes their place, because it tells the era.
    private void removeCopies() throws InterruptedException {
        var numbers = records.copyNumbers();
        var latest = checkLatest(numbers);
        if (numbers.size() > 1 || latest.filter(CatalogCopy::hasCatalog).isPresent()) {
            var _ = write();
        }
    }

    private Taken write() throws InterruptedException {
        if (ownNumber == 0) {
            records.checkOwner(cluster());
        }
        var numbers = records.copyNumbers();
        long last = numbers.isEmpty() ? 0 : numbers.getLast();
        boolean isLastOwn = last == ownNumber;
        if (!isLastOwn) {
            var _ = checkLatest(numbers);
        }
        // This metasrv still led after the list, so its catalog is not older than any listed copy.
        store.quorumRound();
        var now = clock.now();
        var taken =
                store.read(catalog ->
                        new Taken(CatalogCopy.of(catalog, mode, now), new CatalogOutline(catalog)));
        if (!records.createCopy(new NumberedCopy(last + 1, false, taken.copy()))) {
            throw TerraneException.unavailable(
                    ErrorCode.STORAGE_UNAVAILABLE,
                    "the shared storage has not confirmed a copy of the catalog: number=%d",
                    last + 1);
        }
        // Copies of others may have what this one leaves out.
        int older = mode == CopyMode.ALL || isLastOwn ? COPIES_KEPT - 1 : 0;
        for (long number : numbers.subList(0, Math.max(0, numbers.size() - older))) {
            records.deleteCopy(number);
        }
        ownNumber = last + 1;
        return taken;
    }

    /// Reads the latest copy of this cluster that is not damaged.
    private Optional<CatalogCopy> checkLatest(List<Long> numbers) throws InterruptedException {
        var own = Era.of(store.read(Catalog::version));
        for (long number : numbers.reversed()) {
            var copy = read(number).filter(each -> each.cluster().equals(cluster()));
            if (copy.isPresent() && copy.get().era().isAfter(own)) {
                throw new Superseded(own, copy.get().era());
            }
            if (copy.isPresent()) {
                return copy;
            }
        }
        return Optional.empty();
    }

    private Optional<CatalogCopy> read(long number) throws InterruptedException {
        try {
            return records.readCopy(number).map(NumberedCopy::copy);
        } catch (TerraneException.Corrupt e) {
            LOG.log(Level.WARNING, "a copy of the catalog is damaged: {0}", e.text());
            return Optional.empty();
        }
    }

    private ClusterId cluster() {
        return store.read(Catalog::cluster).orElseThrow();
    }
}
