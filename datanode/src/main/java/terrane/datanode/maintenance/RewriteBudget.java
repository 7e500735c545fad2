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
    void hurry(RegionId region) {
        long until = clock.nanosAfter(HURRY_TIMEOUT);
        synchronized (this) {
            hurried.put(region, until);
        }
    }

    /// @return whether a file of this size may be rewritten now
    boolean trySpend(RegionId region, long sizeBytes) {
        // The simulation may suspend a thread that reads the clock, so none holds the monitor then.
        return trySpend(region, sizeBytes, clock.nanos());
    }

    private synchronized boolean trySpend(RegionId region, long sizeBytes, long now) {
        hurried.values().removeIf(until -> until - now <= 0);
        if (hurried.containsKey(region)) {
            return true;
        }
        // What was not used in the last second counts, because the compactions look once a second.
        long from = Math.max(spentUntilNanos - now, -Duration.ofSeconds(1).toNanos());
        if (from > 0) {
            return false;
        }
        spentUntilNanos = now + from + (long) (1e9 * sizeBytes / BYTES_PER_SECOND);
        return true;
    }
}
