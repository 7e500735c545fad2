package terrane.cli.role;

import org.jspecify.annotations.Nullable;

import terrane.cli.upgrade.StoredFormat;
import terrane.core.ClusterId;
import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.Randomness;
import terrane.core.TerraneException;
import terrane.core.catalog.Catalog;
import terrane.core.time.Clock;
import terrane.engine.manifest.StorageOwnership;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageCheck;
import terrane.engine.storage.StorageMark;
import terrane.metasrv.heartbeat.StorageProbe;
import terrane.metasrv.raft.CatalogStore;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/// Keeps a metasrv off the shared storage of other clusters, and marks that of its own.
///
/// A metasrv that has a catalog serves before the storage has replied, so that leases go on during
/// an outage. But it writes no probe until then, and without one no datanode can join.
final class StorageGuard implements StorageProbe {
    private static final System.Logger LOG = System.getLogger(StorageGuard.class.getName());

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(50);

    /// The first datanodes come at the same moment as the first leader.
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final ObjectStore store;
    private final Clock clock;
    private final Randomness randomness;
    private final CountDownLatch owned = new CountDownLatch(1);
    private volatile @Nullable TerraneException lastFailure;

    private record Facts(ClusterId cluster, FormatLevel level, boolean hasRegions) {
        static Optional<Facts> of(Catalog catalog) {
            return catalog.cluster()
                    .map(id -> new Facts(id, catalog.formatLevel(), !catalog.regions().isEmpty()));
        }
    }

    private interface Attempt {
        void run() throws InterruptedException;
    }

    StorageGuard(ObjectStore store, Clock clock, Randomness randomness) {
        this.store = store;
        this.clock = clock;
        this.randomness = randomness;
    }

    /// Blocks until the storage has replied.
    ///
    /// @throws TerraneException.Rejected if no cluster may be founded on it
    void checkBeforeFounding() throws InterruptedException {
        retry(() -> {
            refuseFormat1();
            StorageOwnership.checkUnused(store);
            StorageCheck.checkFitness(store, randomness);
        });
    }

    /// Checks and marks the storage, and then keeps the mark's level up to date. Never returns.
    ///
    /// @throws TerraneException.Rejected if this cluster must not use the storage
    void run(CatalogStore catalog) throws InterruptedException {
        Optional<FormatLevel> marked = Optional.empty();
        while (true) {
            var facts = catalog.read(Facts::of);
            if (facts.isPresent() && !facts.map(Facts::level).equals(marked)) {
                retry(() -> mark(facts.get()));
                marked = facts.map(Facts::level);
                owned.countDown();
            }
            clock.sleepUntilTick(marked.isPresent() ? RETRY_DELAY : CHECK_INTERVAL);
        }
    }

    private void refuseFormat1() throws InterruptedException {
        if (StorageMark.read(store).isEmpty()) {
            StoredFormat.of(store).checkOpenable("the shared storage", "--config FILE");
        }
    }

    private void mark(Facts facts) throws InterruptedException {
        refuseFormat1();
        var found =
                StorageOwnership.check(store, facts.cluster(), facts.level(), facts.hasRegions());
        StorageCheck.checkFitness(store, randomness);
        if (found.filter(mark -> mark.level().isAtLeast(facts.level())).isEmpty()) {
            new StorageMark(facts.cluster(), facts.level()).write(store);
            LOG.log(
                    Level.INFO,
                    "marked the shared storage: cluster={0} format_level={1}",
                    facts.cluster(),
                    facts.level());
        }
    }

    private void retry(Attempt attempt) throws InterruptedException {
        while (true) {
            try {
                attempt.run();
                lastFailure = null;
                return;
            } catch (TerraneException.Unavailable | TerraneException.Uncertain e) {
                var before = lastFailure;
                lastFailure = e;
                LOG.log(
                        before == null ? Level.WARNING : Level.DEBUG,
                        "cannot check the shared storage yet, trying again: {0} {1}",
                        e.code().text(),
                        e.text());
                clock.sleep(RETRY_DELAY);
            }
        }
    }

    /// Why the storage has not been checked yet, if an attempt has failed.
    Optional<TerraneException> lastFailure() {
        return Optional.ofNullable(lastFailure);
    }

    /// Blocks until the storage is known to be this cluster's.
    void awaitOwned() throws InterruptedException {
        owned.await();
    }

    /// @throws TerraneException.Unavailable unless the storage is known to be this cluster's within
    ///   a moment
    void checkOwned() throws InterruptedException {
        long deadline = clock.nanosAfter(PROBE_TIMEOUT);
        while (owned.getCount() > 0) {
            var failure = lastFailure();
            if (failure.isPresent() || clock.passed(deadline)) {
                throw TerraneException.unavailable(
                        ErrorCode.STORAGE_UNAVAILABLE,
                        "the metasrv has not checked the shared storage yet%s",
                        failure.map(e -> ": " + e.text()).orElse(""));
            }
            clock.sleep(CHECK_INTERVAL);
        }
    }

    @Override
    public String write(String nonce) throws InterruptedException {
        checkOwned();
        return new ObjectStoreProbe(store, randomness).write(nonce);
    }
}
