package terrane.datanode.maintenance;

import terrane.core.Epoch;
import terrane.core.Node;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.datanode.DatanodeConfig.Cleanup;
import terrane.datanode.heartbeat.LeaseTable;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.engine.compaction.CompactionPicker;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestWriteResult;
import terrane.engine.manifest.OrphanFileCleaner;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.storage.ObjectStore;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/// Cleans up, usually once a minute:
///
/// - closes replicas that nothing uses any more;
/// - deletes files on shared storage that compactions have replaced or failed flushes have left;
/// - deletes old manifest versions;
/// - once an hour deletes what ended nodes have left of unfinished uploads.
public final class Housekeeping implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Housekeeping.class.getName());

    /// A region that does not change is swept every so many list intervals: once a day by default.
    /// Only a late upload of a former leader can leave a file there.
    private static final int IDLE_INTERVALS = 144;

    /// The first sweeps of a new leader's unchanged regions are spread over so many list intervals:
    /// six hours by default.
    private static final int FIRST_INTERVALS = 36;

    /// A claim after this many versions allows to delete the older ones: some 64 small objects.
    private static final long VERSIONS_MAX = 64;

    private static final Duration UPLOADS_INTERVAL = Duration.ofHours(1);

    /// While storage does not say whether it has created a manifest version.
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /// The region cannot be flushed while its files are cleaned up. The next round deletes the
    /// rest.
    private static final Duration ORPHANS_TIMEOUT = Duration.ofSeconds(5);

    private final RegionMap regionMap;
    private final LeaseTable leases;
    private final ObjectStore store;
    private final Node node;
    private final Clock clock;
    private final Cleanup settings;
    private final Supplier<Set<String>> unpublished;
    private final IntConsumer onOrphansDeleted;
    private long nextUploadsNanos;
    private volatile boolean isClosed;

    /// The replicas that nothing used in the last round.
    private Set<RegionReplica> unused = Set.of();

    /// One for each region that this datanode leads.
    private final Map<RegionReplica, Cleaning> cleanings = new HashMap<>();

    /// What is remembered of one region between rounds.
    private static final class Cleaning {
        private final OrphanFileCleaner cleaner;

        /// The manifest version of the last complete sweep, or with which the leader began.
        private long sweptVersion;

        /// No sweep before this time.
        private long earliestNanos;

        /// A sweep at this time, even if nothing has changed.
        private long latestNanos;

        /// The manifest version at which older ones were last deleted, or the one before that with
        /// which the leader began.
        private long prunedVersion;

        Cleaning(OrphanFileCleaner cleaner) {
            this.cleaner = cleaner;
        }
    }

    /// @param unpublished the names of merged files that no manifest has yet
    /// @param onOrphansDeleted takes the number of deleted files
    public Housekeeping(
            RegionMap regionMap,
            LeaseTable leases,
            ObjectStore store,
            Node node,
            Clock clock,
            Cleanup settings,
            Supplier<Set<String>> unpublished,
            IntConsumer onOrphansDeleted) {
        this.regionMap = regionMap;
        this.leases = leases;
        this.store = store;
        this.node = node;
        this.clock = clock;
        this.settings = settings;
        this.unpublished = unpublished;
        this.onOrphansDeleted = onOrphansDeleted;
        this.nextUploadsNanos = clock.nanosAfter(UPLOADS_INTERVAL);
    }

    public void start() {
        Threads.virtual("housekeeping", this::run);
    }

    private void run() {
        try {
            while (!isClosed) {
                clock.sleep(settings.interval());
                runOnce();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void runOnce() throws InterruptedException {
        try {
            closeUnused();
            cleanUpLeaders();
            deleteAbandonedUploads();
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "housekeeping failed and is tried again", e);
        }
    }

    /// Each datanode does this, because any of them may be the only one.
    private void deleteAbandonedUploads() throws InterruptedException {
        if (!clock.passed(nextUploadsNanos)) {
            return;
        }
        nextUploadsNanos = clock.nanosAfter(UPLOADS_INTERVAL);
        try {
            int deleted = store.deleteAbandonedUploads();
            if (deleted > 0) {
                LOG.log(
                        Level.INFO,
                        "deleted unfinished uploads of ended nodes: count={0}",
                        deleted);
            }
        } catch (TerraneException e) {
            LOG.log(Level.INFO, "unfinished uploads are deleted later: cause={0}", e.text());
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }

    // ------------------------------------------------------------ unused replicas

    /// Closes the replicas that nothing has used for a round. Their rows would stay in memory for
    /// ever: the metasrv may not have reached this datanode when it sent the instruction to close
    /// them, and does not repeat it.
    void closeUnused() {
        var now = new HashSet<RegionReplica>();
        for (var replica : regionMap.all()) {
            if (isUsed(replica)) {
                continue;
            }
            if (unused.contains(replica)) {
                LOG.log(
                        Level.INFO,
                        "closed an unused replica: region={0} role={1}",
                        replica.region(),
                        replica.role());
                regionMap.remove(replica);
            } else {
                now.add(replica);
            }
        }
        unused = now;
        regionMap.clearUsed();
    }

    private boolean isUsed(RegionReplica replica) {
        var region = replica.region();
        return switch (replica.role()) {
            case RegionRole.Following _ -> regionMap.isUsed(replica);
            case RegionRole.Preparing preparing -> !leases.isOver(region, preparing.epoch());
            case RegionRole.Leading leading -> !leases.isOver(region, leading.epoch());
            case RegionRole.HandingOver handing -> !leases.isOver(region, handing.epoch());
            case RegionRole.HandedOver _, RegionRole.Stopped _ -> false;
        };
    }

    // ------------------------------------------------------------ regions that this datanode leads

    void cleanUpLeaders() throws InterruptedException {
        var leading = regionMap.leading();
        // If a region comes back, the grace period of its files begins again.
        cleanings.keySet().retainAll(Set.copyOf(leading));
        for (var replica : leading) {
            if (replica.role() instanceof RegionRole.Leading now) {
                cleanUp(replica, now);
            }
        }
    }

    private void cleanUp(RegionReplica replica, RegionRole.Leading leading)
            throws InterruptedException {
        var epoch = leading.epoch();
        var cleaning = cleanings.computeIfAbsent(replica, _ -> startCleaning(replica, leading));
        if (replica.state().hasEnded() || !replica.manifestLock().tryAcquire()) {
            return;
        }
        try {
            deleteOrphans(replica, epoch, cleaning);
            if (replica.manifestLock().beginCreating(Duration.ZERO)) {
                dropExpired(replica, epoch);
                deleteOldVersions(replica, epoch, cleaning);
            }
        } catch (TerraneException e) {
            LOG.log(
                    Level.INFO,
                    "housekeeping is tried again later: region={0} cause={1}",
                    replica.region(),
                    e.getMessage());
        } finally {
            replica.manifestLock().release();
        }
    }

    /// Deletes the files that compactions have replaced, and those of flushes that failed after the
    /// upload: no manifest names them, or ever will. The caller holds the manifest lock, so no
    /// flush is running that has uploaded a file and will still name it; a compaction says which
    /// one it will. If anything is in doubt, nothing is deleted.
    private void deleteOrphans(RegionReplica replica, Epoch epoch, Cleaning cleaning)
            throws InterruptedException {
        if (!isSweepDue(replica, cleaning)) {
            return;
        }
        cleaning.earliestNanos = clock.nanosAfter(settings.listInterval());
        long deadline = clock.nanosAfter(ORPHANS_TIMEOUT);
        try {
            var files =
                    cleaning.cleaner.sweep(
                            epoch,
                            () -> canDelete(replica, epoch) && !clock.passed(deadline),
                            unpublished);
            if (canDelete(replica, epoch)) {
                cleaning.sweptVersion = replica.data().manifest().version();
                cleaning.latestNanos =
                        clock.nanosAfter(settings.listInterval().multipliedBy(IDLE_INTERVALS));
            }
            if (!files.isEmpty()) {
                onOrphansDeleted.accept(files.size());
                LOG.log(
                        Level.INFO,
                        "deleted files that no manifest lists: region={0} files={1}",
                        replica.region(),
                        files);
            }
        } catch (TerraneException e) {
            LOG.log(
                    Level.INFO,
                    "unlisted files are deleted later: region={0} cause={1}",
                    replica.region(),
                    e.text());
        }
    }

    /// A sweep takes three requests, so it needs a reason: files may have left the manifest, a
    /// flush has failed, or the grace period of a file is over.
    private boolean isSweepDue(RegionReplica replica, Cleaning cleaning) {
        return clock.passed(cleaning.earliestNanos)
                && (replica.data().manifest().version() != cleaning.sweptVersion
                        || replica.data().isFlushing()
                        || cleaning.cleaner.hasDueFiles()
                        || clock.passed(cleaning.latestNanos));
    }

    private Cleaning startCleaning(RegionReplica replica, RegionRole.Leading leading) {
        var cleaner =
                new OrphanFileCleaner(
                        store,
                        new RegionPaths(replica.region()),
                        replica.manifests(),
                        clock,
                        settings.gracePeriod());
        var cleaning = new Cleaning(cleaner);
        long spreadNanos = settings.listInterval().multipliedBy(FIRST_INTERVALS).toNanos();
        cleaning.sweptVersion = leading.report().manifestVersion();
        cleaning.prunedVersion = cleaning.sweptVersion - 1;
        cleaning.earliestNanos = clock.nanos();
        cleaning.latestNanos =
                clock.nanos() + (long) (spreadNanos * FlushDeadlines.fraction(replica.region()));
        return cleaning;
    }

    private boolean canDelete(RegionReplica replica, Epoch epoch) {
        return replica.role() instanceof RegionRole.Leading leading
                && leading.epoch().equals(epoch)
                && leases.isHeld(replica.region(), epoch)
                && !replica.state().hasEnded(); // its children may list any of its files
    }

    /// Takes files off the manifest in which all rows have expired. [#deleteOrphans] deletes them
    /// later.
    private void dropExpired(RegionReplica replica, Epoch epoch) throws InterruptedException {
        var now = replica.data().manifest();
        var retention = replica.retention(replica.data().schema());
        var kept = new ArrayList<>(now.files());
        kept.removeAll(Set.copyOf(CompactionPicker.expired(now.files(), retention)));
        if (kept.size() == now.files().size()) {
            return;
        }
        var next =
                now.withContent(now.schema(), now.flushed(), now.fenceEpoch(), kept, now.keys())
                        .next(replica.manifests().writer(epoch, node.incarnation()));
        replica.create(next).ifPresent(replica.data()::adopt);
        LOG.log(
                Level.INFO,
                "expired: region={0} files={1}",
                replica.region(),
                now.files().size() - kept.size());
    }

    private void deleteOldVersions(RegionReplica replica, Epoch epoch, Cleaning cleaning)
            throws InterruptedException {
        long version = replica.data().manifest().version();
        if (version / VERSIONS_MAX == cleaning.prunedVersion / VERSIONS_MAX
                || !replica.isQuiet(epoch)) {
            return;
        }
        var result = claim(replica, epoch);
        while (result instanceof ManifestWriteResult.Unknown
                && replica.role() instanceof RegionRole.Leading) {
            clock.sleep(RETRY_DELAY);
            result = claim(replica, epoch);
        }
        if (adopt(replica, result).isPresent()) {
            replica.manifests().prune(replica.data().manifest());
            cleaning.prunedVersion = replica.data().manifest().version();
        }
    }

    private ManifestWriteResult claim(RegionReplica replica, Epoch epoch)
            throws InterruptedException {
        var latest = replica.data().manifest();
        return replica.manifests().claim(epoch, node.incarnation(), () -> latest);
    }

    private static Optional<Manifest> adopt(RegionReplica replica, ManifestWriteResult result) {
        return switch (result) {
            case ManifestWriteResult.Created created -> {
                replica.data().adopt(created.manifest());
                yield Optional.of(created.manifest());
            }
            case ManifestWriteResult.Superseded superseded -> {
                replica.stop("the manifest names a later leader: " + superseded.latest().writer());
                yield Optional.empty();
            }
            case ManifestWriteResult.Lost lost -> {
                replica.stop("the manifest has an impossible version: " + lost.winner().writer());
                yield Optional.empty();
            }
            case ManifestWriteResult.Unknown _ -> Optional.empty();
        };
    }
}
