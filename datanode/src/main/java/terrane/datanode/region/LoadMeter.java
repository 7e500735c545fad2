package terrane.datanode.region;

import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.datanode.HostPlatform;
import terrane.datanode.replica.RegionMap;
import terrane.datanode.replica.RegionReplica;
import terrane.engine.manifest.RegionPaths;
import terrane.engine.storage.FileCache;
import terrane.wire.message.DatanodeRequest.CpuUsage;
import terrane.wire.message.DatanodeRequest.Measurement;
import terrane.wire.message.DatanodeRequest.RegionWork;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/// Measures what the datanode and the regions that it leads do, for the balancer and for
/// `region_statistics`. Has a thread of its own, so that no heartbeat waits for it.
final class LoadMeter implements AutoCloseable {
    /// The averages that the metasrv computes from it are over 100 s and more.
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private final RegionMap regionMap;
    private final FileCache cache;
    private final HostPlatform platform;
    private final long memtableBytesMax;
    private final Clock clock;
    private final AtomicReference<Optional<Measurement>> latest =
            new AtomicReference<>(Optional.empty());
    private final Thread thread;
    private long measuredNanos;
    private CpuUsage measuredUsage;

    /// @param memtableBytesMax the limit for unflushed rows of all regions
    LoadMeter(
            RegionMap regionMap,
            FileCache cache,
            HostPlatform platform,
            long memtableBytesMax,
            Clock clock) {
        this.regionMap = regionMap;
        this.cache = cache;
        this.platform = platform;
        this.memtableBytesMax = memtableBytesMax;
        this.clock = clock;
        measuredNanos = clock.nanos();
        measuredUsage = platform.cpuUsage();
        // At once, so that the metasrv knows the processors and the memory of a new datanode.
        latest.set(Optional.of(measure()));
        thread = Threads.virtual("load-meter", this::run);
    }

    private void run() {
        try {
            while (true) {
                clock.sleep(INTERVAL);
                latest.set(Optional.of(measure()));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// The latest measurement, unless an earlier call has returned it.
    Optional<Measurement> take() {
        return latest.getAndSet(Optional.empty());
    }

    private Measurement measure() {
        long nanos = clock.nanos();
        var usage = platform.cpuUsage();
        var cachedBytes = cache.sizeByFolder();
        var regions =
                regionMap.leading().stream().map(replica -> measure(replica, cachedBytes)).toList();
        // The difference of two counters of ticks can fall by one.
        var busy = usage.busy().minus(measuredUsage.busy());
        var measurement =
                new Measurement(
                        Duration.ofNanos(nanos - measuredNanos),
                        new CpuUsage(
                                usage.processId(),
                                usage.processors(),
                                busy.isNegative() ? Duration.ZERO : busy),
                        Math.max(0, memtableBytesMax - regionMap.memoryBytes()),
                        List.copyOf(regions));
        measuredNanos = nanos;
        measuredUsage = usage;
        return measurement;
    }

    private static RegionWork measure(RegionReplica replica, Map<String, Long> cachedBytes) {
        var traffic = replica.traffic();
        var folder = new RegionPaths(replica.region()).dataFolder();
        return new RegionWork(
                replica.region(),
                traffic.takeWrittenRows(),
                traffic.takeScannedRows(),
                traffic.writtenBytes(),
                replica.data().rowCount(),
                replica.data().memoryBytes(),
                replica.data().manifest().files().size(),
                cachedBytes.getOrDefault(folder, 0L));
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
