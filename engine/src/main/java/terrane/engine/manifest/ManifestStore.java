package terrane.engine.manifest;

import terrane.core.ClusterId;
import terrane.core.Epoch;
import terrane.core.ErrorCode;
import terrane.core.Incarnation;
import terrane.core.Invariant;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageDeniedException;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/// Reads and writes the manifest of one region: numbered objects, each a complete version, created
/// once and never overwritten. Any number of nodes may use it at once; if two create the same
/// number, one of them wins.
///
/// Methods throw [TerraneException.Unavailable] if the store does not reply, and
/// [TerraneException.Corrupt] if a version is damaged. Only the region's thread writes through an
/// instance.
public final class ManifestStore {
    /// [#prune] always keeps this many versions, so that operators can see what happened.
    public static final int VERSIONS_KEPT = 16;

    /// Attempts to list and read the latest version. One fails only if the version was deleted
    /// between the two.
    private static final int LATEST_ATTEMPTS_MAX = 8;

    /// A claim loses only to writers of lower epochs that have started already. There are few.
    private static final int CLAIM_ATTEMPTS_MAX = 100;

    private final ObjectStore store;
    private final ClusterId cluster;
    private final RegionPaths paths;
    private final Randomness randomness;
    private final Backoff backoff;
    private final Optional<ManifestBundleStore> bundles;

    /// The version whose create has no known outcome yet; 0 if there is none.
    private volatile long pendingVersion;

    private OptionalLong claimedVersion = OptionalLong.empty();

    /// @param createTimeout how long to repeat a create without a known outcome before returning
    ///   [ManifestWriteResult.Unknown]
    public ManifestStore(
            ObjectStore store,
            ClusterId cluster,
            RegionPaths paths,
            Clock clock,
            Randomness randomness,
            Duration createTimeout) {
        this(
                store,
                cluster,
                paths,
                randomness,
                new Backoff(clock, randomness, createTimeout),
                Optional.empty());
    }

    private ManifestStore(
            ObjectStore store,
            ClusterId cluster,
            RegionPaths paths,
            Randomness randomness,
            Backoff backoff,
            Optional<ManifestBundleStore> bundles) {
        this.bundles = bundles;
        this.store = store;
        this.cluster = cluster;
        this.paths = paths;
        this.randomness = randomness;
        this.backoff = backoff;
    }

    /// The store for a region whose first version may still be in a bundle.
    public ManifestStore with(ManifestBundleStore bundled) {
        return new ManifestStore(store, cluster, paths, randomness, backoff, Optional.of(bundled));
    }

    /// As [#latest], of another region of the cluster.
    public Optional<Manifest> latestOf(RegionId other) throws InterruptedException {
        return new ManifestStore(
                        store, cluster, new RegionPaths(other), randomness, backoff, bundles)
                .latest();
    }

    /// Reads the version with the highest number; empty if the region has none yet.
    public Optional<Manifest> latest() throws InterruptedException {
        for (int i = 0; i < LATEST_ATTEMPTS_MAX; i++) {
            var versions = versions();
            if (versions.isEmpty() && bundles.isPresent()) {
                bundles.get().unpack(paths.region());
                versions = versions(); // also without a bundle: it may just have been unpacked
            }
            if (versions.isEmpty()) {
                return Optional.empty();
            }
            var newest = read(versions.getLast());
            if (newest.isPresent()) {
                return newest;
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.STORAGE_UNAVAILABLE,
                "manifest versions are deleted while they are read, try again: region=%s",
                paths.region());
    }

    /// Reads one version; empty if it does not exist or was pruned.
    public Optional<Manifest> read(long version) throws InterruptedException {
        return store.read(paths.manifest(version)).map(bytes -> decode(version, bytes));
    }

    /// Reads a version that a snapshot keeps, see [Manifest#holds].
    ///
    /// @throws TerraneException.Corrupt if it does not exist
    public Manifest readHeld(long version) throws InterruptedException {
        return read(version)
                .orElseThrow(() ->
                        TerraneException.corrupt(
                                ErrorCode.CORRUPT_MANIFEST,
                                "a version that a snapshot keeps is missing; restore it, or drop"
                                        + " the snapshot: object=%s",
                                paths.manifest(version)));
    }

    /// Identifies the writer of one new version by a new nonce. Use it for one version only.
    public Manifest.Writer writer(Epoch epoch, Incarnation incarnation) {
        return new Manifest.Writer(epoch, incarnation, randomness.nextLong());
    }

    /// Creates a version. Its number must follow the latest one that the caller knows, and its
    /// writer must come from [#writer]. Repeats the attempt while the outcome is unknown, until the
    /// timeout.
    ///
    /// @throws TerraneException.Unavailable if the store denies the create and no earlier attempt
    ///   can still take effect: the version does not exist
    public ManifestWriteResult create(Manifest next) throws InterruptedException {
        if (bundles.isPresent()) {
            bundles.get().unpackKnown(paths.region());
        }
        return create(next, backoff.deadlineNanos());
    }

    /// Creates the first manifest of a region. [#claim] calls it only if the region has none, and
    /// replaces its version and writer.
    @FunctionalInterface
    public interface InitialManifest {
        Manifest create() throws InterruptedException;
    }

    /// Writes the content of the latest version again as the next one, under `epoch`. From then on
    /// no writer of a lower epoch can create a version. Claiming twice does no harm.
    ///
    /// @return never [ManifestWriteResult.Lost]
    public ManifestWriteResult claim(Epoch epoch, Incarnation incarnation, InitialManifest initial)
            throws InterruptedException {
        return claim(epoch, incarnation, initial, UnaryOperator.identity());
    }

    /// @param change applied to the content if there was a version before
    public ManifestWriteResult claim(
            Epoch epoch,
            Incarnation incarnation,
            InitialManifest initial,
            UnaryOperator<Manifest> change)
            throws InterruptedException {
        long deadlineNanos = backoff.deadlineNanos();
        var base = latest();
        for (int attempt = 0; attempt < CLAIM_ATTEMPTS_MAX; attempt++) {
            var writer = writer(epoch, incarnation);
            if (base.isPresent() && supersedes(base.get(), writer)) {
                return new ManifestWriteResult.Superseded(base.get());
            }
            var next =
                    base.isPresent()
                            ? change.apply(base.get().next(writer))
                            : initial.create().at(1, writer);
            switch (create(next, deadlineNanos)) {
                case ManifestWriteResult.Created created -> {
                    claimedVersion = OptionalLong.of(next.version());
                    return created;
                }
                case ManifestWriteResult.Lost lost -> base = Optional.of(lost.winner());
                case ManifestWriteResult.Superseded superseded -> {
                    return superseded;
                }
                case ManifestWriteResult.Unknown unknown -> {
                    return unknown;
                }
            }
        }
        throw TerraneException.unavailable(
                ErrorCode.STORAGE_UNAVAILABLE,
                "writers of lower epochs created every version that this claim tried, try again:"
                        + " region=%s epoch=%s attempts=%d",
                paths.region(),
                epoch,
                CLAIM_ATTEMPTS_MAX);
    }

    /// Tries once to create version 1, with a single request. That is a claim only if no other
    /// leader has had the region by then, which the caller must prove.
    ///
    /// @return empty if the version exists, or the outcome is unknown; [#claim] settles both
    public Optional<Manifest> tryCreateFirst(Epoch epoch, Incarnation incarnation, Manifest initial)
            throws InterruptedException {
        var first = initial.at(1, writer(epoch, incarnation));
        var result = store.create(paths.manifest(1), ManifestCodec.encode(first));
        return result == ObjectStore.CreateResult.CREATED ? Optional.of(first) : Optional.empty();
    }

    /// Returns whether the outcome of every create is known. A manifest is frozen only if it is.
    public boolean isSettled() {
        return pendingVersion == 0;
    }

    /// Counts the stored versions. After many handovers a leader claims once more so that it can
    /// prune them.
    public int versionCount() throws InterruptedException {
        return versions().size();
    }

    /// Deletes old versions, except those that snapshots keep. Each version is complete, so none
    /// needs the ones before it. Only a leader that has claimed the manifest may do so, and only
    /// below its claim: otherwise a former leader could create a deleted number again. Version 1
    /// stays, so that [#tryCreateFirst] notices a region id that an outdated catalog gives out
    /// again.
    ///
    /// @param latest the latest version
    /// @return how many were deleted
    public int prune(Manifest latest) throws InterruptedException {
        if (claimedVersion.isEmpty()) {
            return 0;
        }
        long below = Math.min(claimedVersion.getAsLong(), latest.version() - VERSIONS_KEPT + 1);
        var held = latest.holds().stream().map(Manifest.Hold::version).toList();
        var old =
                versions().stream()
                        .filter(version ->
                                version > 1 && version < below && !held.contains(version))
                        .map(paths::manifest)
                        .toList();
        store.deleteAll(old);
        return old.size();
    }

    private ManifestWriteResult create(Manifest next, long deadlineNanos)
            throws InterruptedException {
        Invariant.check(
                next.version() >= 1 && next.region().equals(paths.region()),
                "manifest of another region or without a number: region=%s version=%d",
                next.region(),
                next.version());
        byte[] bytes = ManifestCodec.encode(next);
        boolean wasSettled = isSettled();
        pendingVersion = next.version();
        for (int attempts = 0; ; attempts++) {
            var result = attempt(next, bytes, wasSettled && attempts == 0);
            if (result.isPresent()) {
                pendingVersion = 0;
                return result.get();
            }
            if (!backoff.sleep(attempts, deadlineNanos)) {
                return new ManifestWriteResult.Unknown(next.version());
            }
        }
    }

    /// Returns empty if the caller must create the same version again.
    ///
    /// @param isFirst whether no earlier attempt has an unknown outcome
    private Optional<ManifestWriteResult> attempt(Manifest next, byte[] bytes, boolean isFirst)
            throws InterruptedException {
        ObjectStore.CreateResult result;
        try {
            result = store.create(paths.manifest(next.version()), bytes);
        } catch (TerraneException.Unavailable e) {
            if (!StorageDeniedException.isCauseOf(e)) {
                return Optional.empty();
            }
            if (isFirst) {
                pendingVersion = 0;
                throw e;
            }
            // An earlier attempt may have created the version. A read can tell, as after a refusal.
            result = ObjectStore.CreateResult.REFUSED;
        }
        try {
            return switch (result) {
                case CREATED -> Optional.of(resolveSuccess(next));
                case REFUSED -> resolveRefusal(next);
                case UNKNOWN -> Optional.empty();
            };
        } catch (TerraneException.Unavailable e) {
            return Optional.empty();
        }
    }

    private Optional<ManifestWriteResult> resolveRefusal(Manifest next)
            throws InterruptedException {
        var winner = read(next.version());
        if (winner.isEmpty()) { // the version that was in the way does not exist after all
            return Optional.empty();
        }
        boolean isOwn = winner.get().writer().equals(next.writer());
        return Optional.of(isOwn ? resolveSuccess(next) : resolveLoss(next, winner.get()));
    }

    /// Pruning frees numbers below the last claim. A writer that has been paused since before that
    /// claim can create such a number. So a version counts only if there is none above it. Names
    /// sort as their numbers do, so the listing can begin after this version. Reading only the next
    /// number would not do: it may have been pruned too.
    private ManifestWriteResult resolveSuccess(Manifest next) throws InterruptedException {
        boolean isLatest =
                store.listAfter(paths.manifestFolder(), paths.manifest(next.version())).stream()
                        .noneMatch(object -> paths.versionOf(object.name()).isPresent());
        return isLatest
                ? new ManifestWriteResult.Created(next)
                : resolveLoss(next, latest().orElse(next));
    }

    private static ManifestWriteResult resolveLoss(Manifest next, Manifest winner) {
        return supersedes(winner, next.writer())
                ? new ManifestWriteResult.Superseded(winner)
                : new ManifestWriteResult.Lost(winner);
    }

    private static boolean supersedes(Manifest manifest, Manifest.Writer writer) {
        var other = manifest.writer();
        return other.epoch().isAbove(writer.epoch())
                || (other.epoch().equals(writer.epoch())
                        && !other.incarnation().equals(writer.incarnation()));
    }

    private List<Long> versions() throws InterruptedException {
        return store.list(paths.manifestFolder()).stream()
                .map(object -> paths.versionOf(object.name()))
                .filter(OptionalLong::isPresent)
                .map(OptionalLong::getAsLong)
                .toList();
    }

    private Manifest decode(long version, byte[] bytes) {
        var manifest = ManifestCodec.decode(bytes);
        if (manifest.version() != version
                || !manifest.region().equals(paths.region())
                || !manifest.cluster().equals(cluster)) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_MANIFEST,
                    "manifest belongs to another region, cluster or version than its name says:"
                            + " object=%s cluster=%s region=%s version=%d",
                    paths.manifest(version),
                    manifest.cluster(),
                    manifest.region(),
                    manifest.version());
        }
        return manifest;
    }

    /// Sleeps between attempts, until a deadline. Draws each delay at random from the upper half of
    /// a range that doubles each time: otherwise all regions would try again at once when the store
    /// comes back.
    private record Backoff(Clock clock, Randomness randomness, Duration timeout) {
        private static final Duration FIRST_DELAY = Duration.ofMillis(10);

        /// 10 ms · 2⁶ = 640 ms, which is less than the latency of an overloaded store.
        private static final int DOUBLINGS_MAX = 6;

        long deadlineNanos() {
            return clock.nanosAfter(timeout);
        }

        boolean sleep(int attempts, long deadlineNanos) throws InterruptedException {
            long most = FIRST_DELAY.toNanos() << Math.min(attempts, DOUBLINGS_MAX);
            var delay =
                    Duration.ofNanos(
                            most / 2 + Long.remainderUnsigned(randomness.nextLong(), most / 2));
            if (clock.until(deadlineNanos).compareTo(delay) <= 0) {
                return false;
            }
            clock.sleep(delay);
            return true;
        }
    }
}
