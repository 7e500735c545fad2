package terrane.core.memory;

import java.time.Duration;

/// Decides from the use of a heap when reads must make room.
///
/// @param allReads that run in the process
public record HeapPressure(long heapBytes, int allReads) {
    /// A collection of a large heap takes seconds, so it is put off for longer.
    private static final long RESERVE_BYTES_MAX = 1L << 30;

    /// About what a stream sends ahead of its reader, also of one that is about to end.
    private static final long BYTES_PER_READ = 4 << 20;

    /// So few reads may fill more of the heap: without the others, each would gain little.
    private static final int FEW_READS = 4;

    /// How fast queries can fill a heap.
    private static final long BYTES_PER_MILLI = 4 << 20;

    private static final long CHECK_MILLIS_MIN = 2;
    private static final long IDLE_CHECK_MILLIS_MIN = 10;
    private static final long CHECK_MILLIS_MAX = 1_000;

    private static final Duration QUICK_WIDENING = Duration.ofMillis(100);
    private static final Duration SLOW_WIDENING = Duration.ofSeconds(1);

    /// What reads may still take between an alarm and their end.
    private long reserveBytes() {
        return Math.min(
                RESERVE_BYTES_MAX,
                Math.clamp(allReads * BYTES_PER_READ, heapBytes / 8, heapBytes / 4));
    }

    /// The use, garbage included, above which a collection must find out how much lives.
    ///
    /// @param liveBytes what the last one has left, or the least use since
    public long alarmBytes(long liveBytes) {
        return Math.max(heapBytes - reserveBytes(), liveBytes + (heapBytes - liveBytes) / 3);
    }

    /// Whether the next alarm would follow at once.
    public boolean isTight(long liveBytes) {
        return heapBytes - liveBytes < reserveBytes() * 7 / 4;
    }

    /// How many of a node's reads may go on.
    ///
    /// @param cachedBytes the part of `liveBytes` that caches have given up. Many reads would fill
    ///   them again at once
    public int keptReads(long liveBytes, long cachedBytes, int reads) {
        if (heapBytes - liveBytes + cachedBytes < reserveBytes() * 3 / 4) {
            return reads <= 1 ? 0 : Math.ceilDiv(reads, 4);
        }
        return isTight(liveBytes) && reads > FEW_READS ? Math.ceilDiv(reads, 2) : reads;
    }

    /// How much a [HeapBorrower] may hold in all. It loses that before the earliest alarm.
    ///
    /// @param usedBytes garbage and `borrowedBytes` included
    public long loanBytes(long usedBytes, long borrowedBytes) {
        return usedBytes > heapBytes - heapBytes / 4
                ? 0
                : borrowedBytes + Math.max(0, heapBytes / 8 * 5 - usedBytes);
    }

    /// How long the heap need not be looked at.
    public Duration checkInterval(long usedBytes) {
        return Duration.ofMillis(
                Math.clamp(
                        (alarmBytes(0) - usedBytes) / BYTES_PER_MILLI,
                        allReads > 0 ? CHECK_MILLIS_MIN : IDLE_CHECK_MILLIS_MIN,
                        CHECK_MILLIS_MAX));
    }

    /// After so long, a node that has shed reads admits one more. It does so even in a full heap,
    /// or a few slow readers would keep all dashboards out.
    public Duration wideningInterval(long usedBytes) {
        return heapBytes - usedBytes > 4 * reserveBytes() ? QUICK_WIDENING : SLOW_WIDENING;
    }
}
