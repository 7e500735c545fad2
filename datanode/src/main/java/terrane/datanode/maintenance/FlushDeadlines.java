package terrane.datanode.maintenance;

import terrane.core.RegionId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.wal.UnflushedSum;
import terrane.datanode.DatanodeConfig.FlushLimits;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Decides which regions must be flushed because their rows are old, or lie far back in the log.
/// For one thread.
///
/// A leader flushes rows that it has written after half to three quarters of the age limit,
/// depending on the region's id, so that regions which are written together are not flushed
/// together. It does not know the age of rows that it has replayed, because the clocks of two
/// machines are never compared. It flushes these within an eighth of the limit, and within half as
/// much for each further epoch that they have outlived. So the waits of all leaders together stay
/// below the limit: 3/4 + 1/8 + 1/16 + … < 1.
final class FlushDeadlines {
    /// After so many epochs the wait is shorter than a flush, so a region that keeps moving is
    /// flushed before its handover.
    private static final int EPOCHS_MAX = 12;

    private final FlushLimits limits;

    /// One for each region that this datanode leads with unflushed rows.
    private Map<RegionReplica, Waiting> waiting = new HashMap<>();

    private long lastCheckNanos;

    /// The unflushed rows of a region.
    ///
    /// @param flushed the region's flushed offset; when it changes, these rows are in files
    /// @param dueNanos when they are flushed
    /// @param nextSinceNanos rows that the next flush does not take were written after this time
    private record Waiting(WalOffset flushed, long dueNanos, long nextSinceNanos) {}

    FlushDeadlines(FlushLimits limits, long nowNanos) {
        this.limits = limits;
        this.lastCheckNanos = nowNanos;
    }

    /// @param ends where each partition of the log has ended a short while ago
    /// @return the regions to flush now, the most overdue first
    List<RegionReplica> findDue(
            List<RegionReplica> leading, Map<WalPartition, WalOffset> ends, long nowNanos) {
        var next = new HashMap<RegionReplica, Waiting>();
        var due = new ArrayList<Map.Entry<RegionReplica, Long>>();
        for (var replica : leading) {
            if (!replica.data().unflushed().equals(UnflushedSum.NOTHING)) {
                var rows = waitingOf(replica, nowNanos);
                next.put(replica, rows);
                long leftNanos = rows.dueNanos() - nowNanos;
                if (isOld(leftNanos) || isFarBack(replica, ends)) {
                    due.add(Map.entry(replica, leftNanos));
                }
            }
        }
        waiting = next;
        lastCheckNanos = nowNanos;
        due.sort(Comparator.comparing(Map.Entry::getValue));
        return due.stream().map(Map.Entry::getKey).toList();
    }

    private static boolean isOld(long leftNanos) {
        return leftNanos <= 0;
    }

    private Waiting waitingOf(RegionReplica replica, long nowNanos) {
        boolean isFlushing = replica.data().isFlushing();
        var flushed = replica.data().manifest().flushed();
        var before = waiting.get(replica);
        if (before != null && before.flushed().equals(flushed)) {
            return isFlushing ? before : new Waiting(flushed, before.dueNanos(), nowNanos);
        }
        long sinceNanos = before == null ? lastCheckNanos : before.nextSinceNanos();
        return new Waiting(flushed, sinceNanos + waitNanos(replica), sinceNanos);
    }

    private long waitNanos(RegionReplica replica) {
        long ageNanos = limits.age().toNanos();
        long epochs = epochsOutlived(replica);
        return epochs == 0
                ? spread(ageNanos, replica.region())
                : spread(ageNanos / 6, replica.region()) >> Math.min(epochs - 1, Long.SIZE - 1);
    }

    /// How many epochs have begun since the oldest unflushed row was written, or a few more; 0 if
    /// this leader has written all of them.
    private static long epochsOutlived(RegionReplica replica) {
        var manifest = replica.data().manifest();
        return replica.role() instanceof RegionRole.Leading leading
                        && hasReplayedRows(leading)
                        && manifest.fenceEpoch().value() < leading.epoch().value()
                ? leading.epoch().value() - manifest.fenceEpoch().value()
                : 0;
    }

    private static boolean hasReplayedRows(RegionRole.Leading leading) {
        return !leading.report().unflushed().equals(UnflushedSum.NOTHING);
    }

    /// Whether the region moves too often for a leader to flush it in the background.
    static boolean hasOutlivedManyEpochs(RegionReplica replica) {
        return epochsOutlived(replica) >= EPOCHS_MAX;
    }

    private boolean isFarBack(RegionReplica replica, Map<WalPartition, WalOffset> ends) {
        var end = ends.get(replica.identity().wal());
        return end != null
                && end.minus(replica.data().neededFrom())
                        > spread(limits.records(), replica.region());
    }

    /// Half to three quarters of a limit, always the same for one region.
    private static long spread(long limit, RegionId region) {
        return (long) (limit * (0.5 + fraction(region) / 4));
    }

    /// From 0 to below 1. Regions with neighbouring ids get values that lie far apart.
    static double fraction(RegionId region) {
        long id = region.value();
        return ((((id >>> 32) + (id & 0xFFFFFFFFL) * 7_919) * 0x9E3779B97F4A7C15L) >>> 11)
                / (double) (1L << 53);
    }
}
