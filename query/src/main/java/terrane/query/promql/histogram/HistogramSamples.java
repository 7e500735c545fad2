package terrane.query.promql.histogram;

import org.jspecify.annotations.Nullable;

import terrane.core.histogram.NativeHistogram;
import terrane.query.promql.PromExpr.Edges;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.Rollup;

import java.util.ArrayList;
import java.util.Objects;

/// The histograms of one series that the incomplete windows of a [Rollup] need, in order of time.
///
/// Most functions need only the histograms at the edges of windows and around resets. Of the others
/// this keeps the time alone, so that the increase of a week holds a few histograms of a series.
final class HistogramSamples {
    private static final int SAMPLE_BYTES = 40;

    /// For estimates: a histogram of about 70 buckets.
    private static final int USUAL_BYTES = 1_024;

    /// The threads of a query count in one place, so they do not for each sample.
    private static final int UNCOUNTED_BYTES_MAX = 64 << 10;

    private final Rollup rollup;
    private final QueryMemory memory;
    private final boolean findsResets;
    private final boolean needsAll;
    private final boolean needsBuckets;
    private final ArrayList<Sample> samples = new ArrayList<>();

    /// The last sample, with its buckets in any case: they tell of a reset.
    private @Nullable NativeHistogram latest;

    private long lastResetTime = Long.MIN_VALUE;
    private boolean hasGauges;
    private long heldBytes;
    private long countedBytes;

    /// @param isReset whether the counter has started again since the sample before
    private record Sample(long time, @Nullable NativeHistogram histogram, boolean isReset) {
        long sizeBytes() {
            return SAMPLE_BYTES + (histogram == null ? 0 : histogram.sizeBytes());
        }
    }

    HistogramSamples(Rollup rollup, boolean needsBuckets, QueryMemory memory) {
        this.needsBuckets = needsBuckets;
        this.rollup = rollup;
        this.memory = memory;
        this.findsResets =
                switch (rollup.function()) {
                    case RATE, INCREASE, IRATE, RESETS -> true;
                    default -> false;
                };
        this.needsAll = needsAll(rollup);
    }

    /// See [HistogramWindow#heldBytes].
    static long heldBytes(Rollup rollup, long samples) {
        var ends = rollup.ends();
        long openWindows =
                ends.interval() == 0
                        ? 1
                        : Math.min(ends.count(), 1 + rollup.before() / ends.interval());
        // Each edge lies between two samples.
        long whole = needsAll(rollup) ? samples : Math.min(samples, 4 * openWindows);
        return SAMPLE_BYTES * samples + USUAL_BYTES * (whole + 1);
    }

    private static boolean needsAll(Rollup rollup) {
        return switch (rollup.function()) {
            case IRATE, IDELTA, CHANGES, SUM_OVER_TIME, AVG_OVER_TIME -> true;
            default -> rollup.edges() != Edges.PLAIN;
        };
    }

    int size() {
        return samples.size();
    }

    long time(int place) {
        return samples.get(place).time();
    }

    long[] times() {
        return samples.stream().mapToLong(Sample::time).toArray();
    }

    boolean isReset(int place) {
        return samples.get(place).isReset();
    }

    /// Whether the counter has started again at some of these samples.
    boolean hasReset(int from, int to) {
        for (int place = from; place < to && time(place) <= lastResetTime; place++) {
            if (isReset(place)) {
                return true;
            }
        }
        return false;
    }

    /// @param place at the edge of a window, or beside a reset, unless the function needs all
    NativeHistogram get(int place) {
        return Objects.requireNonNull(samples.get(place).histogram());
    }

    /// Whether some of these samples is a gauge.
    boolean hasGauge(int from, int to) {
        for (int place = from; hasGauges && place < to; place++) {
            var histogram = samples.get(place).histogram();
            if (histogram != null && histogram.isGauge()) {
                return true;
            }
        }
        return false;
    }

    void add(long time, NativeHistogram histogram) {
        int last = size() - 1;
        var before = latest;
        latest = histogram;
        var sample =
                new Sample(
                        time,
                        needsBuckets ? histogram : histogram.withoutBuckets(),
                        findsResets && before != null && histogram.isResetSince(before));
        heldBytes += sample.sizeBytes();
        hasGauges |= histogram.isGauge();
        lastResetTime = sample.isReset() ? time : lastResetTime;
        if (!needsAll
                && last >= 1
                && !sample.isReset()
                && !isReset(last)
                && get(last).isGauge() == histogram.isGauge()
                && !hasEdge(time(last - 1), time)) {
            heldBytes -= get(last).sizeBytes();
            samples.set(last, new Sample(time(last), null, false));
        }
        samples.add(sample);
        if (heldBytes - countedBytes > UNCOUNTED_BYTES_MAX) {
            countMemory();
        }
    }

    private void countMemory() {
        long bytes = heldBytes + (needsBuckets || latest == null ? 0 : latest.sizeBytes());
        memory.add(bytes - countedBytes);
        countedBytes = bytes;
    }

    /// Whether a window begins or ends between two times, or at one of them.
    private boolean hasEdge(long from, long to) {
        return hasEnd(from, to) || hasEnd(from + rollup.before(), to + rollup.before());
    }

    private boolean hasEnd(long from, long to) {
        var ends = rollup.ends();
        if (to - from >= ends.interval() && from <= ends.end() && to >= ends.start()) {
            return true; // spares a division
        }
        long step = ends.interval() == 0 ? 0 : Math.ceilDiv(from - ends.start(), ends.interval());
        long end = ends.time(Math.clamp(step, 0, ends.count() - 1));
        return end >= from && end <= to;
    }

    /// The first sample from `from` on that is later than a time.
    int behind(int from, long time) {
        int at = from;
        while (at < size() && time(at) <= time) {
            at++;
        }
        return at;
    }

    void dropUntil(long time) {
        var dropped = samples.subList(0, behind(0, time));
        for (var sample : dropped) {
            heldBytes -= sample.sizeBytes();
        }
        dropped.clear();
        samples.trimToSize();
        latest = samples.isEmpty() ? null : latest;
        countMemory();
    }
}
