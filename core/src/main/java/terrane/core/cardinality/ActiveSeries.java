package terrane.core.cardinality;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// The series of one region that senders have written lately, by their hashes. Not thread-safe.
///
/// A *dormant* series is known, but counts against no limit until it is written again. Such are the
/// last series of a region that has been idle.
public final class ActiveSeries {
    /// A frontend reports a series again when it writes it this long after the last report, or
    /// sooner.
    public static final int REPORT_MINUTES = 10;

    /// So long after its last sample a series is active at least.
    public static final Duration ACTIVE_TIME = Duration.ofHours(1);

    private static final int KEPT_MINUTES = (int) ACTIVE_TIME.toMinutes() + REPORT_MINUTES;
    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

    /// Of a metric without series.
    private static final int METRIC_BYTES = 256;

    /// In a stamp, above the minute of the last report.
    private static final int DORMANT = 1 << 23;

    private final long startNanos;
    private final Map<String, Metric> metrics = new LinkedHashMap<>();
    private final Tally all = new Tally();
    private long nowNanos;
    private long sizeBytes;

    /// Begins high enough to give series that are older than this object a stamp.
    private int minute = KEPT_MINUTES;

    private static final class Metric {
        final SeriesStamps stamps = new SeriesStamps();
        final Tally tally = new Tally();
    }

    private static final class Tally {
        long active;

        /// In the minute that began with the first of them.
        private long added;

        private long addedSinceNanos;

        long added(long nanos) {
            return nanos - addedSinceNanos < MINUTE_NANOS ? added : 0;
        }

        void add(long nanos) {
            added = added(nanos) + 1;
            addedSinceNanos = added == 1 ? nanos : addedSinceNanos;
        }
    }

    public ActiveSeries(long nowNanos) {
        this.startNanos = nowNanos;
        this.nowNanos = nowNanos;
    }

    /// Sets the time for the other methods, and forgets the series that have ended.
    public void advance(long nanos) {
        nowNanos = nanos;
        int next = KEPT_MINUTES + (int) ((nanos - startNanos) / MINUTE_NANOS);
        if (next > minute) {
            minute = next;
            metrics.values().forEach(this::expire);
            metrics.values().removeIf(metric -> metric.stamps.size() == 0);
            sizeBytes =
                    metrics.values().stream()
                            .mapToLong(each -> METRIC_BYTES + each.stamps.sizeBytes())
                            .sum();
        }
    }

    private void expire(Metric metric) {
        metric.stamps.replaceAll(stamp -> {
            if (minute - (stamp & ~DORMANT) <= KEPT_MINUTES) {
                return stamp;
            }
            count(metric, isActive(stamp) ? -1 : 0);
            return SeriesStamps.NONE;
        });
    }

    private static boolean isActive(int stamp) {
        return stamp != SeriesStamps.NONE && stamp < DORMANT;
    }

    private void count(Metric metric, int change) {
        metric.tally.active += change;
        all.active += change;
    }

    private Metric metric(String dataId) {
        var metric = metrics.get(dataId);
        if (metric == null) {
            metric = new Metric();
            metrics.put(dataId, metric);
            sizeBytes += METRIC_BYTES + metric.stamps.sizeBytes();
        }
        return metric;
    }

    private void put(Metric metric, long hash, int before, int stamp) {
        long bytes = metric.stamps.sizeBytes();
        metric.stamps.put(hash, stamp);
        sizeBytes += metric.stamps.sizeBytes() - bytes;
        count(metric, (isActive(stamp) ? 1 : 0) - (isActive(before) ? 1 : 0));
    }

    /// Notes that a series is written, unless it is new and there is no room for it.
    ///
    /// @return the limit that refuses it
    public Optional<SeriesLimit> admit(
            String dataId, long hash, SeriesCount metricMax, SeriesCount regionMax) {
        var metric = metric(dataId);
        int before = metric.stamps.get(hash);
        if (before == SeriesStamps.NONE) {
            var reached = reached(metric.tally, metricMax, regionMax);
            if (reached.isPresent()) {
                return reached;
            }
            metric.tally.add(nowNanos);
            all.add(nowNanos);
        }
        put(metric, hash, before, minute);
        return Optional.empty();
    }

    private Optional<SeriesLimit> reached(
            Tally metric, SeriesCount metricMax, SeriesCount regionMax) {
        if (metric.active >= metricMax.active()) {
            return Optional.of(SeriesLimit.METRIC_SERIES);
        }
        if (all.active >= regionMax.active()) {
            return Optional.of(SeriesLimit.DATABASE_SERIES);
        }
        if (metric.added(nowNanos) >= metricMax.added()) {
            return Optional.of(SeriesLimit.METRIC_NEW_SERIES);
        }
        return all.added(nowNanos) >= regionMax.added()
                ? Optional.of(SeriesLimit.DATABASE_NEW_SERIES)
                : Optional.empty();
    }

    /// Notes that a series is written, if it is known. Takes no more memory.
    public void touch(String dataId, long hash) {
        var metric = metrics.get(dataId);
        int before = metric == null ? SeriesStamps.NONE : metric.stamps.get(hash);
        if (metric != null && before != SeriesStamps.NONE) {
            put(metric, hash, before, minute);
        }
    }

    /// Adds a series that the region has stored.
    ///
    /// @param age of its last sample
    public void restore(String dataId, long hash, Duration age) {
        var metric = metric(dataId);
        if (metric.stamps.get(hash) == SeriesStamps.NONE) {
            int stamp =
                    age.compareTo(ACTIVE_TIME) > 0
                            ? minute | DORMANT
                            : minute - (int) Math.max(0, age.toMinutes());
            put(metric, hash, SeriesStamps.NONE, stamp);
        }
    }

    /// Forgets all series of a metric that was dropped.
    public void remove(String dataId) {
        var metric = metrics.remove(dataId);
        if (metric != null) {
            all.active -= metric.tally.active;
            sizeBytes -= METRIC_BYTES + metric.stamps.sizeBytes();
        }
    }

    /// Begins to count new series anew. Before the stored series were restored, each one seemed
    /// new.
    public void forgetAdded() {
        all.added = 0;
        metrics.values().forEach(metric -> metric.tally.added = 0);
    }

    public SeriesCount count() {
        return new SeriesCount(all.active, all.added(nowNanos));
    }

    public long sizeBytes() {
        return sizeBytes;
    }
}
