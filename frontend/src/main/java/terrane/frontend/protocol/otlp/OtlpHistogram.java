package terrane.frontend.protocol.otlp;

import io.opentelemetry.proto.metrics.v1.ExponentialHistogramDataPoint;

import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.NativeHistogram;
import terrane.core.histogram.NativeHistogram.ResetHint;
import terrane.query.promql.PromValues;

/// Converts OpenTelemetry's exponential histograms to native ones.
final class OtlpHistogram {
    /// What Prometheus gives a point that names none.
    private static final double ZERO_THRESHOLD = 1e-128;

    private OtlpHistogram() {}

    /// @param isDelta makes it a gauge histogram, because its counts may fall without a reset
    /// @throws terrane.core.TerraneException.Rejected if no native histogram can hold it
    static NativeHistogram convert(ExponentialHistogramDataPoint point, boolean isDelta) {
        if (point.getScale() < NativeHistogram.SCHEMA_MIN) {
            throw PromValues.invalid(
                    ("an exponential histogram needs a scale of %d or more;"
                                    + " allow it more buckets: scale=%d")
                            .formatted(NativeHistogram.SCHEMA_MIN, point.getScale()));
        }
        return NativeHistogram.exponential(
                        point.getScale(),
                        point.getZeroThreshold() == 0 ? ZERO_THRESHOLD : point.getZeroThreshold(),
                        (double) point.getZeroCount(),
                        (double) point.getCount(),
                        point.getSum(),
                        buckets(point.getPositive()),
                        buckets(point.getNegative()))
                .withHint(isDelta ? ResetHint.GAUGE : ResetHint.UNKNOWN)
                .checked(true);
    }

    /// OpenTelemetry numbers a bucket by its lower bound, Prometheus by its upper one.
    private static HistogramBuckets buckets(ExponentialHistogramDataPoint.Buckets given) {
        var buckets = new HistogramBuckets.Builder(given.getBucketCountsCount());
        for (int i = 0; i < given.getBucketCountsCount(); i++) {
            buckets.add(given.getOffset() + 1L + i, (double) given.getBucketCounts(i));
        }
        return buckets.build();
    }
}
