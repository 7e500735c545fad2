package terrane.datanode.maintenance;

import terrane.core.RegionId;
import terrane.core.time.Clock;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// Paces the rewriting of inherited files on one datanode, so that a split of a large region does
/// not take the disk and the network from queries. Thread-safe.
final class RewriteBudget {
    /// 58 GB an hour, which takes about a quarter of a processor.
    private static final long BYTES_PER_SECOND = 16 << 20;

    /// Whoever waits for a region repeats the request more often.
    private static final Duration HURRY_TIMEOUT = Duration.ofSeconds(30);

    private final Clock clock;

    /// Until when the files of a region do not count.
    private final Map<RegionId, Long> hurried = new HashMap<>();

    private long spentUntilNanos;

    RewriteBudget(Clock clock) {
        this.clock = clock;
        this.spentUntilNanos = clock.nanos();
    }

    /// A merge or a snapshot waits for the region's files.
    synchronized void hurry(RegionId region) {
        hurried.put(region, clock.nanosAfter(HURRY_TIMEOUT));
    }

    /// @return whether a file of this size may be rewritten now
    synchronized boolean trySpend(RegionId region, long sizeBytes) {
        hurried.values().removeIf(clock::passed);
        if (hurried.containsKey(region)) {
            return true;
        }
        // What was not used in the last second counts, because the compactions look once a second.
        long from = Math.max(spentUntilNanos - clock.nanos(), -Duration.ofSeconds(1).toNanos());
        if (from > 0) {
            return false;
        }
        spentUntilNanos = clock.nanos() + from + (long) (1e9 * sizeBytes / BYTES_PER_SECOND);
        return true;
    }
}
