package terrane.frontend.protocol.prometheus;

import org.jspecify.annotations.NullMarked;

import terrane.core.histogram.NativeHistogram;
import terrane.core.scan.SampleSink;
import terrane.query.promql.Labels;
import terrane.query.promql.PromValues;
import terrane.query.promql.RawSeries;
import terrane.query.promql.histogram.BoundedBucket;
import terrane.query.result.JsonBuffer;

import tools.jackson.core.JsonGenerator;
import tools.jackson.core.exc.JacksonIOException;

import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;

/// Writes the series of a query's result as Prometheus' API does.
@NullMarked
final class SeriesJson {
    /// So many are passed on together: more than the steps that a query may have.
    private static final int POINTS_MAX = 12_000;

    private static final byte[] BETWEEN = {'"', ']', ',', '['};

    private final JsonGenerator json;
    private final JsonBuffer text = new JsonBuffer();

    /// For some times the text before each value, from the end of the previous one on.
    private final JsonBuffer starts = new JsonBuffer();

    private int[] startPlaces = new int[0];
    private long[] knownTimes = new long[0];
    private int knownFrom;

    /// @param json writes to an [OutputStream]
    SeriesJson(JsonGenerator json) {
        this.json = json;
    }

    /// @param isMatrix if not, the series has one sample
    void write(RawSeries series, boolean isMatrix) {
        labels(json.writeStartObject().writeName("metric"), series.labels());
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

    static void labels(JsonGenerator json, Labels labels) {
        json.writeStartObject();
        for (int i = 0; i < labels.size(); i++) {
            json.writeStringProperty(labels.name(i), labels.value(i));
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
    @SuppressWarnings("ArrayEquals") // the series of a result share the array of their steps
    void points(RawSeries series) {
        long[] times = series.times();
        for (int from = 0; from < times.length; from += POINTS_MAX) {
            int count = Math.min(POINTS_MAX, times.length - from);
            if (from != knownFrom || !times.equals(knownTimes)) {
                writeStarts(times, from, count);
            }
            writePoints(series.values(), from, count);
            passText();
        }
    }

    private void writeStarts(long[] times, int from, int count) {
        knownTimes = times;
        knownFrom = from;
        starts.cut(0);
        startPlaces = new int[count + 1];
        for (int i = 0; i < count; i++) {
            time(starts.raw(BETWEEN), times[from + i]).raw(',').raw('"');
            startPlaces[i + 1] = starts.size();
        }
    }

    private void writePoints(double[] values, int from, int count) {
        long lastBits = Double.doubleToRawLongBits(SampleSink.ABSENT);
        int lastFrom = 0;
        int lastLength = 0;
        for (int i = 0; i < count; i++) {
            double value = values[from + i];
            if (SampleSink.isAbsent(value)) {
                continue;
            }
            text.raw(starts.bytes(), startPlaces[i], startPlaces[i + 1] - startPlaces[i]);
            if (Double.doubleToRawLongBits(value) == lastBits) {
                text.raw(text.bytes(), lastFrom, lastLength);
            } else {
                lastBits = Double.doubleToRawLongBits(value);
                lastFrom = text.size();
                PromValues.write(value, text);
                lastLength = text.size() - lastFrom;
            }
        }
    }

    /// The generator would encode each character again, so it writes only the first one.
    private void passText() {
        if (text.size() == 0) {
            return;
        }
        text.raw('"').raw(']');
        json.writeRawValue("[").flush();
        try {
            ((OutputStream) json.streamWriteOutputTarget())
                    .write(text.bytes(), BETWEEN.length, text.size() - BETWEEN.length);
        } catch (IOException e) {
            throw JacksonIOException.construct(e);
        }
        text.cut(0);
    }

    private static JsonBuffer time(JsonBuffer out, long millis) {
        int rest = (int) (millis % 1_000);
        if (rest <= 0) {
            return rest == 0
                    ? out.number(millis / 1_000)
                    : out.raw(BigDecimal.valueOf(millis, 3).toString());
        }
        return out.number(millis / 1_000)
                .raw('.')
                .raw((char) ('0' + rest / 100))
                .raw((char) ('0' + rest / 10 % 10))
                .raw((char) ('0' + rest % 10));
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
