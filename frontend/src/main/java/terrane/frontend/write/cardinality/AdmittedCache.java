package terrane.frontend.write.cardinality;

import terrane.core.HeapLimit;
import terrane.core.cardinality.ActiveSeries;
import terrane.core.cardinality.SeriesStamps;
import terrane.core.time.Clock;
import terrane.frontend.write.series.SeriesNumberCache;

import java.time.Duration;
import java.util.BitSet;
import java.util.concurrent.locks.ReentrantLock;

/// The series that leaders have let in during the last minutes. They pass without a request.
/// Thread-safe.
final class AdmittedCache {
    /// Twelve million series, or three for each GiB of heap. With more, it begins anew.
    private static final long BYTES_MAX = HeapLimit.of(128L << 20, 32);

    private static final long MINUTE_NANOS = Duration.ofMinutes(1).toNanos();

    /// A series that has passed may go on by its number, unseen here.
    private static final long KEPT_MINUTES =
            ActiveSeries.REPORT_MINUTES - SeriesNumberCache.LIFETIME.toMinutes();

    private final Clock clock;
    private final long startNanos;
    private final ReentrantLock lock = new ReentrantLock();

    /// With the minute of their admission.
    private SeriesStamps series = new SeriesStamps();

    private int minute = 1;

    AdmittedCache(Clock clock) {
        this.clock = clock;
        this.startNanos = clock.nanos();
    }

    /// The places of the keys that it lacks.
    BitSet missing(long[] keys) {
        var missing = new BitSet();
        lock.lock();
        try {
            advance();
            for (int i = 0; i < keys.length; i++) {
                if (series.get(keys[i]) == SeriesStamps.NONE) {
                    missing.set(i);
                }
            }
        } finally {
            lock.unlock();
        }
        return missing;
    }

    private void advance() {
        int now = 1 + (int) ((clock.nanos() - startNanos) / MINUTE_NANOS);
        if (now > minute) {
            minute = now;
            series.replaceAll(stamp -> now - stamp < KEPT_MINUTES ? stamp : SeriesStamps.NONE);
        }
    }

    void add(long[] keys) {
        lock.lock();
        try {
            for (long key : keys) {
                series.put(key, minute);
            }
            series = series.sizeBytes() > BYTES_MAX ? new SeriesStamps() : series;
        } finally {
            lock.unlock();
        }
    }
}
