package terrane.datanode.cardinality;

import org.jspecify.annotations.Nullable;

import terrane.core.RegionId;
import terrane.core.bytes.ByteWriter;
import terrane.core.cardinality.ActiveSeries;
import terrane.core.cardinality.SeriesCount;
import terrane.core.table.DroppedMetric;
import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.wire.message.RegionRequest.AdmitSeries;
import terrane.wire.message.RegionRequest.AdmittedSeries;
import terrane.wire.message.RegionRequest.MetricSeries;

import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;

/// Decides for one leader which series pass. Thread-safe.
///
/// A new leader knows no series. It lets all pass and counts them, and reads the stored ones only
/// when a limit is reached or a request is strict. So a move of a region that is far from the
/// default limits costs nothing.
final class RegionLimiter {
    private static final System.Logger LOG = System.getLogger(RegionLimiter.class.getName());

    /// From its start, strict requests wait so long for the reading. Then all series pass until it
    /// ends.
    static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration FAILED_DELAY = Duration.ofSeconds(30);

    private final RegionId region;
    private final Clock clock;
    private final ReentrantLock lock = new ReentrantLock();

    // The lock guards everything below.
    private final ActiveSeries series;
    private boolean isRestored;
    private int schemaVersion;

    /// The data ids of the metrics that were dropped by that version.
    private Set<String> dropped = Set.of();

    /// Is done when the latest reading has ended. Null before the first.
    private @Nullable CompletableFuture<Void> restoring;

    private long restoreStartNanos;
    private boolean hasWarned;
    private volatile long sizeBytes;

    /// Reads the stored series.
    interface Source {
        void read(StoredSeriesReader.Receiver receiver) throws InterruptedException;
    }

    RegionLimiter(RegionId region, Clock clock) {
        this.region = region;
        this.clock = clock;
        this.series = new ActiveSeries(clock.nanos());
    }

    long sizeBytes() {
        return sizeBytes;
    }

    /// Makes the room of dropped metrics free.
    void forgetDropped(TableSchema schema) {
        locked(() -> {
            if (schema.version() > schemaVersion) {
                schemaVersion = schema.version();
                dropped = DroppedMetric.of(region.table(), schema).keySet();
                dropped.forEach(series::remove);
            }
        });
    }

    /// @param bytesMax with more memory it adds no series, and so must let all pass
    AdmittedSeries admit(AdmitSeries request, Source stored, long bytesMax)
            throws InterruptedException {
        if (request.isStrict()) {
            awaitRestored(stored, bytesMax);
        }
        lock.lockInterruptibly();
        try {
            series.advance(clock.nanos());
            var refusals = new ByteWriter();
            for (var metric : request.metrics()) {
                for (long hash : metric.hashes()) {
                    refusals.u8(admit(metric, hash, request.regionMax(), stored, bytesMax));
                }
            }
            sizeBytes = series.sizeBytes();
            return new AdmittedSeries(refusals.toBytes(), series.count());
        } finally {
            lock.unlock();
        }
    }

    /// @return 0, or the tag of the limit that refuses the series
    private int admit(
            MetricSeries metric, long hash, SeriesCount regionMax, Source stored, long bytesMax) {
        if (isFull(bytesMax)) {
            series.touch(metric.dataId(), hash);
            return 0;
        }
        var reached = series.admit(metric.dataId(), hash, metric.max(), regionMax);
        if (reached.isPresent() && !isRestored) {
            var _ = restore(stored, bytesMax);
            reached =
                    series.admit(
                            metric.dataId(), hash, SeriesCount.UNLIMITED, SeriesCount.UNLIMITED);
        }
        return reached.isPresent() ? reached.get().tag() : 0;
    }

    /// A series that passes meanwhile is not remembered, so it must be read again before any is
    /// refused.
    private boolean isFull(long bytesMax) {
        if (series.sizeBytes() < bytesMax) {
            return false;
        }
        isRestored = false;
        if (!hasWarned) {
            hasWarned = true;
            LOG.log(
                    Level.WARNING,
                    "series are too many to be counted, so no limit refuses any; give the datanode"
                            + " more heap: region={0} series={1}",
                    region,
                    series.count().active());
        }
        return true;
    }

    private void awaitRestored(Source stored, long bytesMax) throws InterruptedException {
        CompletableFuture<Void> running;
        long deadline;
        lock.lockInterruptibly();
        try {
            if (isRestored || isFull(bytesMax)) {
                return;
            }
            running = restore(stored, bytesMax);
            deadline = restoreStartNanos + RESTORE_TIMEOUT.toNanos();
        } finally {
            lock.unlock();
        }
        try {
            clock.get(running, clock.until(deadline));
        } catch (TimeoutException | ExecutionException e) {
            // A limit must not hold up the series that the region has.
        }
    }

    /// Begins to read the stored series, unless that runs or has just failed. The caller holds the
    /// lock.
    private CompletableFuture<Void> restore(Source stored, long bytesMax) {
        if (restoring == null
                || (restoring.isDone()
                        && clock.passed(restoreStartNanos + FAILED_DELAY.toNanos()))) {
            var done = new CompletableFuture<Void>();
            restoring = done;
            restoreStartNanos = clock.nanos();
            Threads.virtual("stored-series-" + region, () -> read(stored, bytesMax, done));
        }
        return restoring;
    }

    private void read(Source stored, long bytesMax, CompletableFuture<Void> done) {
        try {
            stored.read((dataId, hash, age) ->
                    locked(() -> {
                        if (!isFull(bytesMax) && !dropped.contains(dataId)) {
                            series.restore(dataId, hash, age);
                        }
                    }));
            locked(() -> {
                series.forgetAdded();
                sizeBytes = series.sizeBytes();
                isRestored = !isFull(bytesMax);
            });
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // The replica may be closed at any moment.
            LOG.log(
                    Level.WARNING,
                    "the stored series could not be read, so no limit refuses any for now:"
                            + " region={0} cause={1}",
                    region,
                    e.toString());
        } finally {
            done.complete(null);
        }
    }

    private void locked(Runnable task) {
        lock.lock();
        try {
            task.run();
        } finally {
            lock.unlock();
        }
    }
}
