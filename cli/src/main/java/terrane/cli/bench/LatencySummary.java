package terrane.cli.bench;

import org.HdrHistogram.Histogram;

import java.util.Collection;

/// Percentiles of latencies, in milliseconds. All are 0 if there were none.
public record LatencySummary(long count, double p50, double p90, double p99, double max) {
    /// Significant digits of each value.
    private static final int PRECISION = 3;

    private static final double NANOS_PER_MILLI = 1e6;

    static double millis(long nanos) {
        return nanos / NANOS_PER_MILLI;
    }

    public static LatencySummary of(Collection<Long> nanos) {
        var histogram = new Histogram(PRECISION);
        nanos.forEach(histogram::recordValue);
        return of(histogram);
    }

    static LatencySummary of(Histogram nanos) {
        return new LatencySummary(
                nanos.getTotalCount(),
                nanos.getValueAtPercentile(50) / NANOS_PER_MILLI,
                nanos.getValueAtPercentile(90) / NANOS_PER_MILLI,
                nanos.getValueAtPercentile(99) / NANOS_PER_MILLI,
                nanos.getMaxValue() / NANOS_PER_MILLI);
    }
}
