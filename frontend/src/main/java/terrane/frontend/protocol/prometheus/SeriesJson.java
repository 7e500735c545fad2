package terrane.frontend.protocol.prometheus;

import org.jspecify.annotations.NullMarked;

import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.SampleSink;
import terrane.query.promql.PromValues;
import terrane.query.promql.RawSeries;
import terrane.query.promql.histogram.BoundedBucket;

import tools.jackson.core.JsonGenerator;

import java.math.BigDecimal;
import java.util.Arrays;

/// Writes the series of a query's result as Prometheus' API does.
@NullMarked
final class SeriesJson {
    private SeriesJson() {}

    /// @param isMatrix if not, the series has one sample
    static void write(JsonGenerator json, RawSeries series, boolean isMatrix) {
        json.writeStartObject().writeObjectPropertyStart("metric");
        series.labels().toMap().forEach(json::writeStringProperty);
        json.writeEndObject();
        if (!isMatrix && series.hasHistograms()) {
            histograms(json.writeName("histogram"), series);
        } else if (!isMatrix) {
            points(json.writeName("value"), series);
        } else {
            if (!Arrays.stream(series.values()).allMatch(SampleSink::isAbsent)) {
                points(json.writeArrayPropertyStart("values"), series);
                json.writeEndArray();
            }
            if (series.hasHistograms()) {
                histograms(json.writeArrayPropertyStart("histograms"), series);
                json.writeEndArray();
            }
        }
        json.writeEndObject();
    }

    static void points(JsonGenerator json, RawSeries series) {
        for (int i = 0; i < series.times().length; i++) {
            if (!SampleSink.isAbsent(series.values()[i])) {
                point(json, series.times()[i], PromValues.format(series.values()[i]));
            }
        }
    }

    static void point(JsonGenerator json, long millis, String value) {
        time(json.writeStartArray(), millis).writeString(value).writeEndArray();
    }

    private static JsonGenerator time(JsonGenerator json, long millis) {
        return millis % 1_000 == 0
                ? json.writeNumber(millis / 1_000)
                : json.writeNumber(BigDecimal.valueOf(millis, 3));
    }

    private static void histograms(JsonGenerator json, RawSeries series) {
        for (int i = 0; i < series.times().length; i++) {
            var histogram = series.histogram(i);
            if (histogram != null) {
                histogram(time(json.writeStartArray(), series.times()[i]), histogram);
                json.writeEndArray();
            }
        }
    }

    private static void histogram(JsonGenerator json, NativeHistogram histogram) {
        json.writeStartObject()
                .writeStringProperty("count", PromValues.format(histogram.count()))
                .writeStringProperty("sum", PromValues.format(histogram.sum()));
        var buckets = BoundedBucket.of(histogram);
        if (!buckets.isEmpty()) {
            json.writeArrayPropertyStart("buckets");
            for (var bucket : buckets) {
                json.writeStartArray()
                        .writeNumber(boundaryRule(bucket))
                        .writeString(PromValues.format(bucket.lower()))
                        .writeString(PromValues.format(bucket.upper()))
                        .writeString(PromValues.format(bucket.count()))
                        .writeEndArray();
            }
            json.writeEndArray();
        }
        json.writeEndObject();
    }

    /// 0 is open on the left, 1 open on the right, and 3 closed.
    private static int boundaryRule(BoundedBucket bucket) {
        return !bucket.isLowerIncluded() ? 0 : bucket.isUpperIncluded() ? 3 : 1;
    }
}
