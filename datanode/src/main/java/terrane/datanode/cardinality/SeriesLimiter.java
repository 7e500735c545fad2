package terrane.datanode.cardinality;

import terrane.core.HeapLimit;
import terrane.core.time.Clock;
import terrane.datanode.replica.RegionReplica;
import terrane.datanode.replica.RegionRole;
import terrane.engine.fetch.FileFetcher;
import terrane.engine.region.RegionEngine;
import terrane.wire.message.RegionRequest;

import java.util.Map;
import java.util.WeakHashMap;

/// Answers [RegionRequest.AdmitSeries] for all regions of a datanode, within one budget of memory.
/// Thread-safe.
public final class SeriesLimiter {
    /// At least 50 million series, or 3 million for each GiB of heap.
    private static final long BYTES_MAX = HeapLimit.of(1L << 30, 16);

    private final StoredSeriesReader reader;
    private final Clock clock;

    /// A replica leads only once. Its entry ends with it.
    private final Map<RegionReplica, RegionLimiter> regions = new WeakHashMap<>();

    public SeriesLimiter(RegionEngine engine, FileFetcher fetcher, Clock clock) {
        this.reader = new StoredSeriesReader(engine, fetcher, clock);
        this.clock = clock;
    }

    /// @throws terrane.core.TerraneException.NotLeader unless the replica leads under the epoch of
    ///   the request
    public RegionRequest.AdmittedSeries admit(
            RegionReplica replica, RegionRequest.AdmitSeries request) throws InterruptedException {
        var _ = replica.position(request.epoch());
        RegionLimiter own;
        long othersBytes;
        synchronized (regions) {
            regions.keySet().removeIf(each -> each.role() instanceof RegionRole.Stopped);
            own = regions.computeIfAbsent(replica, _ -> new RegionLimiter(request.region(), clock));
            othersBytes =
                    regions.values().stream().mapToLong(RegionLimiter::sizeBytes).sum()
                            - own.sizeBytes();
        }
        own.forgetDropped(replica.data().schema());
        return own.admit(
                request,
                receiver -> reader.read(replica, request.epoch(), receiver),
                BYTES_MAX - othersBytes);
    }
}
