package terrane.datanode.replica;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.LeaderHint;
import terrane.core.ProcedureId;
import terrane.core.RegionId;
import terrane.core.TerraneException;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/// Finds the replica of a region on this datanode, or the datanode to which the region has moved.
public final class RegionMap implements AutoCloseable {
    /// 10,000 hints of some 200 bytes are 2 MB. If a frontend needs a forgotten one, it asks the
    /// metasrv.
    static final int HINTS_MAX = 10_000;

    private final Map<RegionId, RegionReplica> replicas = new ConcurrentHashMap<>();

    /// The leaders of regions that were here before. Guarded by itself.
    private final LinkedHashMap<RegionId, LeaderHint> leaderHints = new LinkedHashMap<>();

    /// The bytes of all batches that were ever written here.
    private final LongAdder writtenBytes = new LongAdder();

    /// The last result of [#memoryBytes], less `writtenBytes` at that time.
    private volatile long countedBytes;

    /// The replicas that a procedure or the metasrv has used since the last [#clearUsed], which is
    /// called every minute.
    private final Set<RegionReplica> used = ConcurrentHashMap.newKeySet();

    /// The region's replica in whatever role.
    public Optional<RegionReplica> find(RegionId region) {
        return Optional.ofNullable(replicas.get(region));
    }

    /// @throws TerraneException.NotLeader if there is no replica; names the leader if it is known
    public RegionReplica get(RegionId region) {
        var replica = replicas.get(region);
        if (replica == null) {
            throw new TerraneException.NotLeader(
                    ErrorCode.REGION_ELSEWHERE,
                    "this datanode has no replica of the region: region=" + region,
                    leaderHint(region),
                    null);
        }
        return replica;
    }

    /// The replica that belongs to this procedure.
    ///
    /// @throws TerraneException.Rejected if there is none, or it belongs to another procedure
    public RegionReplica getFor(ProcedureId procedure, RegionId region) {
        var replica = replicas.get(region);
        if (replica == null || !replica.procedure().equals(procedure)) {
            throw TerraneException.rejected(
                    ErrorCode.REGION_NOT_FOUND,
                    "this datanode has no replica for that procedure: region=%s procedure=%s",
                    region,
                    procedure);
        }
        used.add(replica);
        return replica;
    }

    void markUsed(RegionReplica replica) {
        used.add(replica);
    }

    public boolean isUsed(RegionReplica replica) {
        return used.contains(replica);
    }

    public void clearUsed() {
        used.clear();
    }

    public List<RegionReplica> all() {
        return List.copyOf(replicas.values());
    }

    public int size() {
        return replicas.size();
    }

    // ------------------------------------------------------------ adding and removing

    /// Adds a new replica, and closes the one that it replaces.
    public void put(RegionReplica replica) {
        close(replicas.put(replica.region(), replica));
    }

    /// Removes and closes a replica, unless another one has replaced it.
    public void remove(RegionReplica replica) {
        if (replicas.remove(replica.region(), replica)) {
            close(replica);
        }
    }

    private void close(@Nullable RegionReplica replica) {
        if (replica != null) {
            replica.describe()
                    .hint()
                    .filter(hint -> !hint.leader().equals(replica.identity().node()))
                    .ifPresent(this::remember);
            replica.close();
            used.remove(replica); // otherwise its rows would stay in memory for another minute
        }
    }

    /// Forgets the oldest hint if there are too many.
    void remember(LeaderHint hint) {
        synchronized (leaderHints) {
            leaderHints.putLast(hint.region(), hint);
            if (leaderHints.size() > HINTS_MAX) {
                leaderHints.pollFirstEntry();
            }
        }
    }

    private @Nullable LeaderHint leaderHint(RegionId region) {
        synchronized (leaderHints) {
            return leaderHints.get(region);
        }
    }

    @Override
    public void close() {
        List.copyOf(replicas.values()).forEach(this::remove);
    }

    // ------------------------------------------------------------ leaders and followers

    /// The replicas that lead now.
    public List<RegionReplica> leading() {
        var leading = new ArrayList<RegionReplica>();
        for (var replica : replicas.values()) {
            if (replica.role() instanceof RegionRole.Leading) {
                leading.add(replica);
            }
        }
        return leading;
    }

    public int leadingCount() {
        return leading().size();
    }

    /// The followers that [FollowerManager] has opened, without those of migrations.
    List<RegionReplica> managedFollowers() {
        return replicas.values().stream()
                .filter(FollowerManager::isManaged)
                .filter(replica -> replica.role() instanceof RegionRole.Following)
                .toList();
    }

    // ------------------------------------------------------------ memory

    /// The part of [#memoryBytes] that the series of metrics take.
    public long metricSeriesBytes() {
        var followers = Set.copyOf(managedFollowers());
        return replicas.values().stream()
                .filter(replica -> !followers.contains(replica))
                .mapToLong(replica -> replica.data().metricSeriesBytes())
                .sum();
    }

    /// The bytes of unflushed rows in [#managedFollowers].
    public long followerBytes() {
        return managedFollowers().stream().mapToLong(replica -> replica.data().memoryBytes()).sum();
    }

    /// Counts the bytes of unflushed rows on this datanode, in every replica. Leaves out the
    /// [#managedFollowers], which have a limit of their own: no flush here makes them smaller.
    public long memoryBytes() {
        long writtenBefore = writtenBytes.sum();
        long bytes =
                replicas.values().stream().mapToLong(replica -> replica.data().memoryBytes()).sum()
                        - followerBytes();
        countedBytes = bytes - writtenBefore;
        return bytes;
    }

    /// The last [#memoryBytes] and what was written since. Cheap enough for every write.
    public long memoryEstimateBytes() {
        return countedBytes + writtenBytes.sum();
    }

    public void countWritten(long bytes) {
        writtenBytes.add(bytes);
    }
}
