package terrane.frontend.protocol.prometheus;

import org.jspecify.annotations.NullMarked;

import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.SampleSink;
import terrane.query.promql.PromValues;
import terrane.query.promql.RawSeries;
import terrane.query.promql.histogram.BoundedBucket;
import terrane.query.result.JsonBuffer;

import tools.jackson.core.JsonGenerator;

import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;

/// Writes the series of a query's result as Prometheus' API does.
@NullMarked
final class SeriesJson {
    /// Of the points that are passed to the generator together.
    private static final int TEXT_BYTES_MAX = 1 << 15;

    private final JsonGenerator json;
    private final JsonBuffer text = new JsonBuffer();

    SeriesJson(JsonGenerator json) {
        this.json = json;
    }

    /// @param isMatrix if not, the series has one sample
    void write(RawSeries series, boolean isMatrix) {
        json.writeStartObject().writeObjectPropertyStart("metric");
        var labels = series.labels();
        for (int i = 0; i < labels.size(); i++) {
            json.writeStringProperty(labels.name(i), labels.value(i));
        }
        json.writeEndObject();
        if (!isMatrix && series.hasHistograms()) {
            histograms(json.writeName("histogram"), series);
        } else if (!isMatrix) {
            json.writeName("value");
            points(series);
        } else {
            if (hasFloats(series)) {
                json.writeArrayPropertyStart("values");
                points(series);
                json.writeEndArray();
            }
            if (series.hasHistograms()) {
                histograms(json.writeArrayPropertyStart("histograms"), series);
                json.writeEndArray();
            }
        }
        json.writeEndObject();
    }

    private static boolean hasFloats(RawSeries series) {
        for (double value : series.values()) {
            if (!SampleSink.isAbsent(value)) {
                return true;
            }
        }
        return false;
    }

    /// Nearly all of a reply is points, so they are written as finished text.
    void points(RawSeries series) {
        long[] times = series.times();
        double[] values = series.values();
        int valueFrom = 0;
        int valueLength = 0;
        for (int i = 0; i < times.length; i++) {
            if (SampleSink.isAbsent(values[i])) {
                continue;
            }
            boolean isFirst = text.size() == 0;
            time(text.raw(isFirst ? "[" : ",["), times[i]).raw(",\"");
            if (!isFirst
                    && Double.compare(values[i], values[i - 1]) == 0
                    && !Double.isNaN(values[i])) {
                text.raw(text.bytes(), valueFrom, valueLength);
            } else {
                valueFrom = text.size();
                PromValues.write(values[i], text);
                valueLength = text.size() - valueFrom;
            }
            if (text.raw("\"]").size() >= TEXT_BYTES_MAX) {
                passText();
            }
        }
        passText();
    }

    private void passText() {
        if (text.size() > 0) {
            json.writeRawValue(
                    new String(text.bytes(), 0, text.size(), StandardCharsets.ISO_8859_1));
            text.cut(0);
        }
    }

    private static JsonBuffer time(JsonBuffer out, long millis) {
        return millis % 1_000 == 0
                ? out.number(millis / 1_000)
                : out.raw(BigDecimal.valueOf(millis, 3).toString());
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
