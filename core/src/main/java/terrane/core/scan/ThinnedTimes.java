package terrane.core.scan;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// The times of a region in which downsampling has removed samples, in milliseconds.
///
/// Downsampling keeps the first and the last sample of a series in each interval. So samples can be
/// missing only between two samples of one interval.
public final class ThinnedTimes {
    public static final ThinnedTimes NONE = new ThinnedTimes(List.of());

    /// Samples that are further apart do not show that their series has gone on. It is PromQL's
    /// usual lookback.
    public static final long SCRAPE_MILLIS_MAX = 300_000;

    /// @param lacksHistograms whether native histograms are among the removed samples
    public record Span(TimeRange times, long intervalMillis, boolean lacksHistograms) {}

    /// Disjoint and ascending.
    private final List<Span> spans = new ArrayList<>();

    private final ThinnedTimes ofHistograms;

    public ThinnedTimes(List<Span> all) {
        var some = all.stream().filter(Span::lacksHistograms).toList();
        ofHistograms = some.size() == all.size() ? this : new ThinnedTimes(some);
        for (var span :
                all.stream().sorted(Comparator.comparingLong(each -> each.times.from())).toList()) {
            if (!spans.isEmpty() && spans.getLast().times.overlaps(span.times)) {
                var last = spans.removeLast();
                long to = Math.max(last.times.to(), span.times.to());
                spans.add(
                        new Span(
                                new TimeRange(last.times.from(), to),
                                commonInterval(last.intervalMillis, span.intervalMillis),
                                last.lacksHistograms || span.lacksHistograms));
            } else {
                spans.add(span);
            }
        }
    }

    /// The number of the interval with a time. Intervals are open on the left, as PromQL's windows.
    public static long intervalNumber(long millis, long intervalMillis) {
        return Math.ceilDiv(millis, intervalMillis);
    }

    /// The shortest interval that both divide.
    public static long commonInterval(long one, long other) {
        return one / BigInteger.valueOf(one).gcd(BigInteger.valueOf(other)).longValue() * other;
    }

    /// The times in which it has removed native histograms.
    public ThinnedTimes ofHistograms() {
        return ofHistograms;
    }

    public boolean isEmpty() {
        return spans.isEmpty();
    }

    /// How far around these times a query needs samples; 0 if none of them is thinned.
    public long margin(long from, long to) {
        long interval = longestInterval(from, to);
        return interval == 0 ? 0 : Math.max(interval, SCRAPE_MILLIS_MAX);
    }

    /// Whether samples may have been removed between two neighbouring samples of a series.
    public boolean mayLackBetween(long earlier, long later) {
        long first = longestInterval(earlier, earlier);
        long second = longestInterval(later, later);
        long interval = Math.max(first, second);
        return Math.min(first, second) > 0
                && intervalNumber(earlier, interval) == intervalNumber(later, interval);
    }

    private long longestInterval(long from, long to) {
        long longest = 0;
        for (int i = firstReaching(from); i < spans.size() && spans.get(i).times.from() <= to; ) {
            longest = Math.max(longest, spans.get(i++).intervalMillis);
        }
        return longest;
    }

    private int firstReaching(long time) {
        int low = 0;
        int high = spans.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (spans.get(middle).times.to() < time) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
