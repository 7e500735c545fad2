package terrane.datanode.maintenance;

import terrane.core.Epoch;
import terrane.core.FormatLevel;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.datanode.AckMode;
import terrane.datanode.DatanodeConfig.FlushLimits;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.engine.manifest.IdleRange;
import terrane.engine.manifest.IdleRangeStore;
import terrane.engine.manifest.Manifest;
import terrane.engine.manifest.ManifestStore;
import terrane.engine.region.RegionData;
import terrane.engine.storage.ObjectStore;
import terrane.engine.storage.StorageMark;
import terrane.engine.wal.Wal;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Lets the log be pruned behind regions that have nothing to flush, while other regions write to
/// their partitions. It stores an [IdleRange] for each of them, all in one object. Heartbeats then
/// report the end of the range as the region's flushed offset.
///
/// Below format level 3 a datanode may run that does not know ranges. Then each region gets a
/// manifest version with a higher flushed offset instead, and seldom, because that costs requests.
public final class IdleLogReleaser implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(IdleLogReleaser.class.getName());

    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    /// Without ranges, every so many rounds create manifest versions: every three hours by default,
    /// which is one request an hour for each region.
    private static final int ROUNDS_PER_VERSION = 18;

    /// A range that has not changed for so many rounds may be of a dropped table.
    private static final int UNCHANGED_ROUNDS_MAX = 6;

    /// Ranges of dropped tables that one round removes. Each takes a request.
    private static final int REMOVALS_MAX = 32;

    private final RegionMap regionMap;
    private final IdleRangeStore ranges;
    private final Dependencies dependencies;
    private final FlushLimits limits;
    private final Clock clock;

    private volatile Map<WalPartition, WalOffset> ends = Map.of();
    private volatile boolean isClosed;
    private boolean canWriteRanges;
    private long nextRoundNanos;
    private long round;

    /// The round since which each range of another datanode is stored, or in which it was checked.
    private Map<IdleRange, Long> unchangedSince = Map.of();

    /// @param manifests of any region
    public record Dependencies(
            Wal wal, ObjectStore store, Function<RegionId, ManifestStore> manifests, AckMode ack) {}

    /// A region without unflushed records below `end`.
    private record Idle(
            RegionReplica replica, Epoch epoch, RegionData.Flushing state, WalOffset end) {
        long distance() {
            return end.minus(replica.data().neededFrom());
        }
    }

    public IdleLogReleaser(
            RegionMap regionMap,
            IdleRangeStore ranges,
            Dependencies dependencies,
            FlushLimits limits,
            Clock clock) {
        this.regionMap = regionMap;
        this.ranges = ranges;
        this.dependencies = dependencies;
        this.limits = limits;
        this.clock = clock;
        this.nextRoundNanos = clock.nanosAfter(limits.age());
    }

    public void start() {
        Threads.virtual("idle-regions", this::run);
    }

    private void run() {
        var quarter = limits.age().dividedBy(4);
        try {
            while (!isClosed) {
                clock.sleep(quarter.compareTo(CHECK_INTERVAL) < 0 ? quarter : CHECK_INTERVAL);
                releaseQuietly();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void releaseQuietly() throws InterruptedException {
        try {
            release();
        } catch (TerraneException e) {
            LOG.log(Level.INFO, "idle regions release the log later: cause={0}", e.text());
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "idle regions cannot release the log; this is tried again", e);
        }
    }

    @Override
    public void close() {
        isClosed = true;
    }

    /// Where the partitions of this datanode's regions ended at the last check.
    public Map<WalPartition, WalOffset> ends() {
        return ends;
    }

    /// Releases the log if the age limit has passed since the last round, or if a region is too
    /// many records behind.
    void release() throws InterruptedException {
        var leading = regionMap.leading();
        ends = readEnds(leading);
        var idle = new ArrayList<Idle>();
        leading.forEach(replica -> findIdle(replica).ifPresent(idle::add));
        boolean isTime = clock.passed(nextRoundNanos);
        boolean isDue =
                idle.stream().anyMatch(each -> isFar(each) || (isTime && each.distance() > 0));
        if (!isDue || isClosed) {
            return;
        }
        if (canWriteRanges()) {
            writeRanges(leading, idle);
        } else {
            boolean isTurn = isTime && round % ROUNDS_PER_VERSION == 0;
            for (var each : idle) {
                if (isFar(each) || (isTurn && each.distance() > 0)) {
                    createVersion(each.replica());
                }
            }
        }
        if (isTime || canWriteRanges) {
            round++;
            nextRoundNanos = clock.nanosAfter(limits.age());
        }
    }

    private boolean isFar(Idle idle) {
        return idle.distance() >= limits.records();
    }

    private boolean canWriteRanges() throws InterruptedException {
        if (!canWriteRanges) {
            canWriteRanges =
                    StorageMark.read(dependencies.store())
                            .filter(mark -> mark.level().isAtLeast(FormatLevel.RECOVERY))
                            .isPresent();
        }
        return canWriteRanges;
    }

    /// Leaves out a partition whose broker does not reply.
    private Map<WalPartition, WalOffset> readEnds(List<RegionReplica> leading)
            throws InterruptedException {
        var read = new HashMap<WalPartition, WalOffset>();
        for (var wal : leading.stream().map(each -> each.identity().wal()).distinct().toList()) {
            try {
                read.put(wal, dependencies.wal().end(wal));
            } catch (TerraneException e) {
                LOG.log(Level.INFO, "the log is released later: cause={0}", e.text());
            }
        }
        return Map.copyOf(read);
    }

    /// The end of the log was read before the check of the lease, so everything of the region below
    /// it is applied. A leader that reads its log back needs no clock for that: it has applied what
    /// it has read.
    private Optional<Idle> findIdle(RegionReplica replica) {
        var end = ends.get(replica.identity().wal());
        if (end == null
                || !(replica.role() instanceof RegionRole.Leading leading)
                || !isQuiet(replica, leading.epoch())) {
            return Optional.empty();
        }
        boolean readsBack = dependencies.ack() == AckMode.READBACK;
        return replica.data()
                .idle()
                .filter(state -> state.fenceEpoch().equals(leading.epoch()))
                .map(state ->
                        new Idle(replica, leading.epoch(), state, readsBack ? state.upTo() : end));
    }

    private static boolean isQuiet(RegionReplica replica, Epoch epoch) {
        try {
            return replica.isQuiet(epoch);
        } catch (TerraneException.NotLeader e) {
            return false;
        }
    }

    // ------------------------------------------------------------ ranges

    /// Writes the ranges that have not grown, too: they replace an object that was damaged.
    private void writeRanges(List<RegionReplica> leading, List<Idle> idle)
            throws InterruptedException {
        var added = new ArrayList<Map.Entry<Idle, IdleRange>>();
        for (var each : idle) {
            var manifest = each.replica().data().manifest();
            if (each.state().schema().version() > manifest.schema().version()) {
                createVersion(each.replica()); // replay must not skip the record of the schema
            } else if (manifest.flushed().isBelow(each.end())) {
                added.add(Map.entry(each, range(manifest, each)));
            }
        }
        if (added.isEmpty()) {
            return;
        }
        ranges.refresh();
        ranges.write(added.stream().map(Map.Entry::getValue).toList(), findObsolete(leading));
        for (var entry : added) {
            // A successor may have opened the region before the range was stored, and needs the log
            // from an earlier offset. While the lease holds there is no successor.
            var each = entry.getKey();
            if (each.replica().holdsLease(each.epoch())) {
                each.replica().data().release(each.end());
            }
        }
    }

    private static IdleRange range(Manifest manifest, Idle idle) {
        return new IdleRange(
                manifest.region(),
                manifest.walTopicId(),
                manifest.flushed(),
                idle.end(),
                idle.state().fenceEpoch());
    }

    /// The ranges that the manifests of this datanode's regions have passed, and some of regions
    /// that no longer exist.
    private Set<IdleRange> findObsolete(List<RegionReplica> leading) throws InterruptedException {
        var own = new HashMap<RegionId, Manifest>();
        leading.forEach(replica -> own.put(replica.region(), replica.data().manifest()));
        var obsolete = new HashSet<IdleRange>();
        var others = new ArrayList<IdleRange>();
        for (var range : ranges.all()) {
            var manifest = own.get(range.region());
            if (manifest == null) {
                others.add(range);
            } else if (range.walTopicId().equals(manifest.walTopicId())
                    ? range.isPassedBy(manifest)
                    : range.fenceEpoch().value() < manifest.writer().epoch().value()) {
                obsolete.add(range);
            }
        }
        obsolete.addAll(findAbandoned(others));
        return obsolete;
    }

    /// Reads the manifests of the ranges that have been the same for longest, up to the first one
    /// that is still needed.
    private List<IdleRange> findAbandoned(List<IdleRange> others) throws InterruptedException {
        var since = new HashMap<IdleRange, Long>();
        others.forEach(range -> since.put(range, unchangedSince.getOrDefault(range, round)));
        unchangedSince = since;
        var suspects =
                others.stream()
                        .filter(range ->
                                round - since.getOrDefault(range, round) >= UNCHANGED_ROUNDS_MAX)
                        .sorted(Comparator.comparing(range -> since.getOrDefault(range, round)))
                        .limit(REMOVALS_MAX)
                        .toList();
        var abandoned = new ArrayList<IdleRange>();
        for (var range : suspects) {
            since.put(range, round); // also if its manifest cannot be read
            var latest = dependencies.manifests().apply(range.region()).latest();
            if (latest.isPresent() && !range.isPassedBy(latest.get())) {
                break;
            }
            abandoned.add(range);
        }
        return abandoned;
    }

    // ------------------------------------------------------------ manifest versions

    /// Advances the flushed offset in the manifest, unless the region is being flushed or moved.
    private void createVersion(RegionReplica replica) throws InterruptedException {
        if (!replica.manifestLock().tryAcquire()) {
            return;
        }
        try {
            var idle = findIdle(replica); // again: no flush can come between this and the version
            if (idle.isPresent() && replica.manifestLock().beginCreating(Duration.ZERO)) {
                replica.create(advanced(idle.get())).ifPresent(replica.data()::adopt);
            }
        } finally {
            replica.manifestLock().release();
        }
    }

    private static Manifest advanced(Idle idle) {
        var replica = idle.replica();
        var now = replica.data().manifest();
        var state = idle.state();
        var incarnation = replica.identity().node().incarnation();
        return now.withContent(
                        state.schema(),
                        WalOffset.max(state.upTo(), WalOffset.max(now.flushed(), idle.end())),
                        state.fenceEpoch(),
                        now.files(),
                        state.keys())
                .next(replica.manifests().writer(idle.epoch(), incarnation));
    }
}
