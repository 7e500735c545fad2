package terrane.datanode.write;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.datanode.read.RetainedMemtables;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.function.ToLongFunction;

/// Limits the memory that unflushed rows take on this datanode. It chooses the regions to flush,
/// and refuses writes while the memory is full.
public final class WriteBufferManager {
    private final RegionMap regionMap;
    private final long regionFlushBytes;
    private final long bytesMax;
    private final SeriesAllowance allowance;
    private final RetainedMemtables retained;

    /// What the allowance covered at the last count.
    private volatile long coveredBytes;

    /// Wakes the `FlushScheduler`. One element is enough.
    private final ArrayBlockingQueue<Boolean> shortage = new ArrayBlockingQueue<>(1);

    /// @param regionFlushBytes a region with more unflushed bytes is flushed
    /// @param bytesMax above this, writes are refused; from half of it on, the largest regions are
    ///   flushed
    public WriteBufferManager(RegionMap regionMap, long regionFlushBytes, long bytesMax) {
        this(regionMap, regionFlushBytes, bytesMax, SeriesAllowance.ofThisProcess());
    }

    WriteBufferManager(
            RegionMap regionMap, long regionFlushBytes, long bytesMax, SeriesAllowance allowance) {
        this.allowance = allowance;
        this.regionMap = regionMap;
        this.regionFlushBytes = regionFlushBytes;
        this.bytesMax = bytesMax;
        this.retained = new RetainedMemtables(bytesMax, allowance.bytesMax());
    }

    public RetainedMemtables retained() {
        return retained;
    }

    /// The limit for unflushed rows now. They yield up to half of it to the rows that reads keep.
    private long limitBytes() {
        return bytesMax - Math.min(retained.bytes(), bytesMax) / 2;
    }

    /// Checks that there is memory for another write.
    ///
    /// @throws TerraneException.Unavailable while unflushed rows take too much
    public void checkMemory() {
        long limit = limitBytes();
        if (regionMap.memoryEstimateBytes() - coveredBytes <= limit / 2) {
            return;
        }
        var _ = shortage.offer(true);
        if (regionMap.memoryEstimateBytes() - coveredBytes <= limit) {
            return;
        }
        long bytes = countBytes(); // a flush may have ended since it was last counted
        if (bytes > limit) {
            throw TerraneException.unavailable(
                    ErrorCode.OVERLOADED,
                    "too many rows wait to be flushed: bytes=%d bytes_max=%d",
                    bytes,
                    limit);
        }
    }

    /// The bytes that count against the limit: all but the series that the allowance covers.
    private long countBytes() {
        long covered = allowance.cover(this, regionMap.metricSeriesBytes());
        coveredBytes = covered;
        return regionMap.memoryBytes() - covered;
    }

    /// Waits until writes have filled half of the memory.
    ///
    /// @return false if the time was over before
    public boolean awaitShortage(Clock clock, Duration atMost) throws InterruptedException {
        return clock.poll(shortage, atMost) != null;
    }

    /// The regions that this datanode leads and must flush now, the largest first.
    public List<RegionReplica> findDue() {
        long inMemory = countBytes();
        double coveredShare =
                Math.min(1, coveredBytes / (double) Math.max(1, regionMap.metricSeriesBytes()));
        ToLongFunction<RegionReplica> counted =
                replica ->
                        replica.data().memoryBytes()
                                - (long) (coveredShare * replica.data().metricSeriesBytes());
        var due = new ArrayList<RegionReplica>();
        for (var replica : largestFirst(regionMap.leading(), counted)) {
            long bytes = counted.applyAsLong(replica);
            // After a TRUNCATE the flush takes the old files off the manifest.
            boolean hasOldFiles =
                    replica.data().files().size() < replica.data().manifest().files().size();
            if (isLarge(replica) || inMemory > limitBytes() / 2 || hasOldFiles) {
                due.add(replica);
                inMemory -= bytes;
            }
        }
        return due;
    }

    /// Reads each size once. Writes change the sizes all the time, and a sort throws an exception
    /// if its keys change while it runs.
    public static <T> List<T> largestFirst(Collection<T> all, ToLongFunction<T> bytes) {
        record Sized<T>(T item, long bytes) {}
        return all.stream()
                .map(item -> new Sized<>(item, bytes.applyAsLong(item)))
                .sorted((a, b) -> Long.compare(b.bytes(), a.bytes()))
                .map(Sized::item)
                .toList();
    }

    public boolean isDue(RegionReplica replica) {
        return isLarge(replica) || countBytes() > limitBytes() / 2;
    }

    private boolean isLarge(RegionReplica replica) {
        return replica.data().flushWeightBytes() > regionFlushBytes;
    }
}
