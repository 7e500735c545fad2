package terrane.engine.compaction;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.ThinnedTimes;

import java.util.BitSet;

/// Chooses the samples of one series that downsampling keeps. It keeps:
///
/// - of each interval the first, the last, the least and the greatest;
/// - each row that is added without a value, and the samples on both sides of it, of a stretch of
///   NaN, and of a stretch of histograms;
/// - the second sample of a series that begins or resumes, from which a query learns how often it
///   is scraped;
/// - both samples of each fall, unless the series is a gauge. So a counter rises by the same
///   between any two samples that are left.
///
/// The count of a histogram stands for its value. A stretch of histograms also ends with a reset
/// and with a change of their buckets' bounds.
public final class SeriesThinner {
    /// A reset takes a counter far down. A series that falls by no more than half in so many steps,
    /// and in one of so many of its steps, is a gauge.
    private static final int GAUGE_FALLS_MIN = 4;

    private static final int GAUGE_ONE_IN = 8;

    private enum Kind {
        NUMBER,
        NAN,
        HISTOGRAM,
        NO_VALUE
    }

    private final long intervalMillis;
    private final BitSet kept = new BitSet();
    private final BitSet falls = new BitSet();
    private int count;
    private int smallFalls;
    private boolean hasNegative;

    /// Of the last sample.
    private long interval;

    private long time;
    private Kind kind = Kind.NO_VALUE;
    private double value;
    private boolean isBeginning;
    private @Nullable NativeHistogram histogram;

    /// Of the samples of one kind since the interval has begun.
    private int leastAt;

    private int greatestAt;
    private double least;
    private double greatest;

    public SeriesThinner(long intervalMillis) {
        this.intervalMillis = intervalMillis;
    }

    /// Adds the next sample in order of time.
    public void add(long millis, double next) {
        add(millis, Double.isNaN(next) ? Kind.NAN : Kind.NUMBER, next, false);
    }

    /// Adds a histogram that may be left out.
    public void add(long millis, NativeHistogram next) {
        boolean isBreak =
                histogram != null
                        && (!next.hasLayoutOf(histogram)
                                || next.isGauge() != histogram.isGauge()
                                || (!next.isGauge() && next.isResetSince(histogram)));
        add(millis, Kind.HISTOGRAM, next.count(), isBreak);
        histogram = next;
    }

    /// Adds a stale marker, or a histogram that must stay.
    public void addWithoutValue(long millis) {
        add(millis, Kind.NO_VALUE, Double.NaN, true);
    }

    private void add(long millis, Kind nextKind, double next, boolean isBreak) {
        long nextInterval = ThinnedTimes.intervalNumber(millis, intervalMillis);
        if (isBeginning) {
            kept.set(count);
        }
        // Within an interval, an earlier downsampling may have made the gap.
        boolean hasPaused =
                nextInterval - 1 > interval
                        || (nextInterval != interval
                                && millis - time > ThinnedTimes.SCRAPE_MILLIS_MAX);
        isBeginning = kind == Kind.NO_VALUE ? nextKind != kind : hasPaused;
        if (count == 0 || nextInterval != interval || nextKind != kind || isBreak) {
            endStretch();
            kept.set(count);
            least = next;
            greatest = next;
            leastAt = count;
            greatestAt = count;
        } else if (next < least) {
            least = next;
            leastAt = count;
        } else if (next >= greatest) { // of equal ones the last, which is often kept anyway
            greatest = next;
            greatestAt = count;
        }
        if (kind == Kind.NUMBER && nextKind == Kind.NUMBER && next < value) {
            falls.set(count - 1, count + 1);
            smallFalls += 2 * next >= value ? 1 : 0;
        }
        hasNegative |= next < 0;
        interval = nextInterval;
        time = millis;
        kind = nextKind;
        value = next;
        count++;
    }

    private void endStretch() {
        if (count > 0) {
            kept.set(leastAt);
            kept.set(greatestAt);
            kept.set(count - 1);
        }
    }

    /// Call it once, after the last sample.
    ///
    /// @param metric the name of the series
    /// @return the numbers of the samples to keep, from 0
    public BitSet end(String metric) {
        endStretch();
        boolean looksLikeGauge =
                hasNegative || smallFalls >= Math.max(GAUGE_FALLS_MIN, count / GAUGE_ONE_IN);
        if (!looksLikeGauge || hasNameOfCounter(metric)) {
            kept.or(falls);
        }
        return kept;
    }

    private static boolean hasNameOfCounter(String metric) {
        return metric.endsWith("_total")
                || metric.endsWith("_count")
                || metric.endsWith("_sum")
                || metric.endsWith("_bucket");
    }
}
