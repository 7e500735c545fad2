package terrane.datanode.replica;

import terrane.core.ProcedureId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.core.wal.UnflushedSum;
import terrane.datanode.wal.WalClientPool;
import terrane.datanode.write.WriteBufferManager;
import terrane.engine.manifest.IdleRangeStore;
import terrane.wire.message.Instruction;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;

/// Opens the followers that tables ask for with `WITH (followers = …)`, so that a failover need not
/// replay the log. The metasrv names their regions again every few moments; `Housekeeping` closes
/// what it no longer names. Safety does not depend on them: a failover claims the manifest and
/// fences the log with or without a follower.
///
/// A follower stops if the log was pruned before it could read it, or if a record is unreadable.
/// This class then opens a new one at the latest manifest. After an unreadable record it first
/// waits for a manifest that is past the record, because a new follower would stop there, too.
public final class FollowerManager implements AutoCloseable {
    /// These followers belong to no procedure.
    public static final ProcedureId NO_PROCEDURE = new ProcedureId(new UUID(0, 0));

    private static final System.Logger LOG = System.getLogger(FollowerManager.class.getName());

    /// How often the memory is checked, also without a word from the metasrv.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    /// Regions that the metasrv named longer ago are not opened any more.
    private static final Duration NAMED_TIMEOUT = Duration.ofSeconds(10);

    /// After memory was short, nothing is opened for this time. Otherwise the same follower would
    /// be closed and opened without end.
    private static final Duration MEMORY_DELAY = Duration.ofSeconds(30);

    private final RegionMap regionMap;
    private final RegionOpener regionOpener;
    private final IdleRangeStore idleRanges;
    private final WalClientPool walClients;
    private final Clock clock;
    private final Limits limits;

    /// Wakes the thread. One element is enough.
    private final ArrayBlockingQueue<Boolean> signal = new ArrayBlockingQueue<>(1);

    /// For each follower, the flushed offset that the metasrv had named when the manifest was last
    /// loaded. The offset may be the end of an idle range, which no manifest version has.
    private final Map<RegionReplica, WalOffset> loadedFor = new HashMap<>();

    private volatile Named named;
    private long memoryShortUntilNanos;
    private volatile long claimingUntilNanos;
    private volatile boolean isClosed;

    /// The regions that the metasrv named last.
    private record Named(List<Instruction.FollowedRegion> regions, long untilNanos) {}

    /// @param bytesMax for the unflushed rows of all these followers together
    /// @param claimDelay for so long after a claim no follower is opened
    public record Limits(long bytesMax, Duration claimDelay) {
        /// Regions without a leader are more urgent than regions without a follower. During a
        /// failover a datanode is asked to follow some regions before it has claimed all others,
        /// and reading their logs would slow down the claims.
        public static Limits of(long bytesMax) {
            return new Limits(bytesMax, Duration.ofSeconds(1));
        }
    }

    public FollowerManager(
            RegionMap regionMap,
            RegionOpener regionOpener,
            IdleRangeStore idleRanges,
            WalClientPool walClients,
            Clock clock,
            Limits limits) {
        this.regionMap = regionMap;
        this.regionOpener = regionOpener;
        this.idleRanges = idleRanges;
        this.walClients = walClients;
        this.clock = clock;
        this.limits = limits;
        this.named = new Named(List.of(), clock.nanos());
        this.memoryShortUntilNanos = clock.nanos();
        this.claimingUntilNanos = clock.nanos();
    }

    /// Whether this class has opened the replica, and no procedure has taken it over since.
    public static boolean isManaged(RegionReplica replica) {
        return replica.procedure().equals(NO_PROCEDURE);
    }

    public void start() {
        Threads.virtual("followers", this::run);
    }

    /// Takes the regions to follow from now on. Returns at once, with the followers that are there.
    /// An empty list closes all followers; otherwise those that are no longer named are closed
    /// after a while.
    public Instruction.FollowReply follow(Instruction.Follow instruction) {
        named = new Named(instruction.regions(), clock.nanosAfter(NAMED_TIMEOUT));
        signal.offer(true);
        if (instruction.regions().isEmpty()) {
            regionMap.managedFollowers().forEach(regionMap::remove);
        }
        var found = new ArrayList<Instruction.RegionProgress>();
        for (var region : instruction.regions()) {
            findFollower(region)
                    .ifPresent(follower -> {
                        regionMap.markUsed(follower);
                        found.add(
                                new Instruction.RegionProgress(
                                        region.region(), follower.progress()));
                    });
        }
        return new Instruction.FollowReply(found);
    }

    /// Loads the latest manifest into a follower that has a version below `version`. The metasrv
    /// tells of flushes only, and a read must also know what compactions have replaced. Leaves the
    /// replica of a procedure alone.
    public void loadManifest(RegionReplica follower, long version) throws InterruptedException {
        try (var _ = regionOpener.lock(follower.region())) {
            if (isManaged(follower)
                    && follower.role() instanceof RegionRole.Following
                    && follower.data().manifest().version() < version) {
                var _ = regionOpener.loadLatestManifest(follower);
            }
        }
    }

    /// This datanode claims a region: followers wait.
    public void pauseForClaim() {
        claimingUntilNanos = clock.nanosAfter(limits.claimDelay());
    }

    private Optional<RegionReplica> findFollower(Instruction.FollowedRegion region) {
        return regionMap
                .find(region.region())
                .filter(FollowerManager::isManaged)
                .filter(replica -> replica.role() instanceof RegionRole.Following);
    }

    private void run() {
        try {
            while (!isClosed) {
                clock.poll(signal, clock.untilTick(CHECK_INTERVAL));
                runOnce();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Opens the missing followers one after the other, and loads new manifests into the others.
    public void runOnce() throws InterruptedException {
        closeLargest();
        loadedFor.keySet().retainAll(Set.copyOf(regionMap.managedFollowers()));
        var now = named;
        for (var region : now.regions()) {
            if (isClosed || clock.passed(now.untilNanos())) {
                return;
            }
            try {
                openOrUpdate(region);
            } catch (TerraneException e) {
                LOG.log(
                        Level.INFO,
                        "the region cannot be followed yet: region={0} cause={1}",
                        region.region(),
                        e.getMessage());
            }
        }
    }

    private void openOrUpdate(Instruction.FollowedRegion region) throws InterruptedException {
        try (var _ = regionOpener.lock(region.region())) {
            var existing = regionMap.find(region.region());
            if (existing.isEmpty()) {
                open(region);
            } else if (existing.get().role() instanceof RegionRole.Stopped) {
                if (canReplace(existing.get())) {
                    open(region);
                }
            } else if (isManaged(existing.get())) {
                regionMap.markUsed(existing.get());
                dropFlushedRows(existing.get(), region.flushed());
            }
        }
        warmUp(region);
    }

    /// Loads the manifest if its files may have rows that the follower still has in memory.
    private void dropFlushedRows(RegionReplica follower, WalOffset flushed)
            throws InterruptedException {
        if (follower.data().neededFrom().isBelow(flushed)
                && !follower.data().unflushed().equals(UnflushedSum.NOTHING)
                && !flushed.equals(loadedFor.get(follower))
                && regionOpener.loadLatestManifest(follower)) {
            loadedFor.put(follower, flushed);
        }
    }

    /// After a failover the follower has to append a fence at once. So the producer must be there,
    /// and must have been used.
    private void warmUp(Instruction.FollowedRegion region) throws InterruptedException {
        if (isClosed) {
            return;
        }
        var producer = walClients.producer(region.wal());
        if (!producer.isUsed()) {
            regionOpener.warmUp(producer, region.region());
        }
    }

    /// Whether a new follower would get past the record at which this one has stopped.
    private boolean canReplace(RegionReplica stopped) throws InterruptedException {
        var unreadable = stopped.state().unreadableOffset();
        if (unreadable.isEmpty()) {
            return true;
        }
        var latest = regionOpener.latestManifest(stopped.manifests(), stopped.region());
        return unreadable.get().isBelow(latest.flushed())
                || latest.skipped().contains(unreadable.get());
    }

    private void open(Instruction.FollowedRegion region) throws InterruptedException {
        if (clock.passed(memoryShortUntilNanos) && clock.passed(claimingUntilNanos)) {
            idleRanges.refresh();
            var replica = regionOpener.follow(NO_PROCEDURE, region.region(), region.wal());
            regionMap.markUsed(replica);
            if (isClosed) {
                regionMap.remove(replica); // `RegionMap.close` may have missed it
            }
        }
    }

    /// Closes the largest followers while all together take too much memory. Only their leaders can
    /// flush their rows. A follower that is opened again later starts behind the last flush.
    private void closeLargest() {
        var followers =
                new ArrayList<>(
                        WriteBufferManager.largestFirst(
                                regionMap.managedFollowers(), FollowerManager::bytes));
        long bytes = followers.stream().mapToLong(FollowerManager::bytes).sum();
        while (bytes > limits.bytesMax() && !followers.isEmpty()) {
            var largest = followers.removeFirst();
            bytes -= bytes(largest);
            LOG.log(
                    Level.WARNING,
                    "closed a follower because followers take too much memory:"
                            + " region={0} bytes={1} bytes_max={2}",
                    largest.region(),
                    bytes(largest),
                    limits.bytesMax());
            regionMap.remove(largest);
            memoryShortUntilNanos = clock.nanosAfter(MEMORY_DELAY);
        }
    }

    private static long bytes(RegionReplica replica) {
        return replica.data().memoryBytes();
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
