package terrane.frontend.protocol.prometheus;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.WireFormat;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.frontend.write.MetricSamples;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.frontend.write.refused.RefusedRows;
import terrane.query.promql.RawSeries;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/// Decodes series and metadata of one request of remote write.
public final class RemoteWrite {
    private static final List<String> TYPES =
            List.of(
                    "unknown",
                    "counter",
                    "gauge",
                    "histogram",
                    "gaugehistogram",
                    "summary",
                    "info",
                    "stateset");

    // The tags of a sample's fields.
    private static final int VALUE = 1 << 3 | WireFormat.WIRETYPE_FIXED64;
    private static final int TIME = 2 << 3;

    private static final int EXEMPLAR_VALUE = 2 << 3 | WireFormat.WIRETYPE_FIXED64;

    private static final Pattern PART = Pattern.compile("_(bucket|sum|count)$");

    private static final int SINGLE_CACHE_BYTES = 1 << 20;

    private final MetricSamples samples = new MetricSamples(RefusedRows.Protocol.PROMETHEUS);
    private final List<ProtoMessage> pairs = new ArrayList<>();

    /// Null in version 1.0.
    private final @Nullable List<ProtoMessage> symbols;

    private final PlainSeriesReader plain;
    private final Set<String> described = new HashSet<>();

    RemoteWrite(
            byte[] body, @Nullable List<ProtoMessage> symbols, int seriesCount, ShapeCache shapes) {
        this.plain = new PlainSeriesReader(body, shapes, samples);
        this.symbols = symbols;
        samples.expect(seriesCount);
    }

    /// For a single request of version 1.0.
    public static MetricSamples decodeFirst(byte[] body) throws IOException {
        return decodeFirst(new ProtoMessage(body), new ShapeCache(SINGLE_CACHE_BYTES));
    }

    /// Version 1.0: `prometheus.WriteRequest`.
    static MetricSamples decodeFirst(ProtoMessage request, ShapeCache shapes) throws IOException {
        return new RemoteWriteRequest(request, false, shapes).decode(new boolean[0], new int[0]);
    }

    /// For a single request of version 2.0.
    public static MetricSamples decodeSecond(byte[] body) throws IOException {
        return decodeSecond(new ProtoMessage(body), new ShapeCache(SINGLE_CACHE_BYTES));
    }

    /// Version 2.0: `io.prometheus.write.v2.Request`, whose texts are references to symbols.
    static MetricSamples decodeSecond(ProtoMessage request, ShapeCache shapes) throws IOException {
        return new RemoteWriteRequest(request, true, shapes).decode(new boolean[0], new int[0]);
    }

    MetricSamples samples() {
        return samples;
    }

    void addSeries(ProtoMessage series) throws IOException {
        boolean isBegun =
                symbols == null ? plain.readFirst(series) : plain.readSecond(series, symbols);
        if (!isBegun) {
            readLabels(series);
            samples.series(pairs);
        }
        if (!isBegun || !plain.hasOnlyFloats) {
            addSamples(series, symbols == null ? 4 : 3, symbols == null ? 3 : 4);
        }
        if (symbols == null) {
            return;
        }
        var metric = samples.metric();
        var metadata = described.contains(metric) ? ProtoMessage.EMPTY : series.message(5);
        if (metadata.length() > 0) {
            described.add(metric);
            var type = type(metadata);
            samples.describe(
                    type.equals("histogram") || type.equals("summary")
                            ? PART.matcher(metric).replaceFirst("")
                            : metric,
                    type,
                    brief(symbol(symbols, metadata.number(3))),
                    brief(symbol(symbols, metadata.number(4))));
        }
    }

    /// Of version 1.0.
    void addMetadata(ProtoMessage metadata) throws IOException {
        samples.describe(metadata.text(2), type(metadata), metadata.text(4), metadata.text(5));
    }

    /// Each series may refer to the same long symbol.
    private static String brief(ProtoMessage text) {
        return new ProtoMessage(text.bytes(), text.from(), Math.min(text.length(), 1_024)).text();
    }

    private static ProtoMessage symbol(List<ProtoMessage> symbols, long number) throws IOException {
        if (number < 0 || number >= symbols.size()) {
            throw new IOException("it refers to symbol " + number + " of " + symbols.size());
        }
        return symbols.get((int) number);
    }

    private static String type(ProtoMessage metadata) throws IOException {
        long number = metadata.number(1);
        return TYPES.get(number > 0 && number < TYPES.size() ? (int) number : 0);
    }

    private void label(ProtoMessage label) throws IOException {
        var name = ProtoMessage.EMPTY;
        var value = ProtoMessage.EMPTY;
        var in = label.open();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == ProtoMessage.sizedTag(1)) {
                name = label.next(in);
            } else if (tag == ProtoMessage.sizedTag(2)) {
                value = label.next(in);
            } else {
                in.skipField(tag);
            }
        }
        pairs.add(name);
        pairs.add(value);
    }

    private void addSamples(ProtoMessage series, int histogramField, int exemplarField)
            throws IOException {
        var in = series.open();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == ProtoMessage.sizedTag(2)) {
                int outer = in.pushLimit(in.readRawVarint32());
                sample(in);
                in.popLimit(outer);
            } else if (tag == ProtoMessage.sizedTag(histogramField)) {
                histogram(series.next(in));
            } else if (tag == ProtoMessage.sizedTag(exemplarField)) {
                exemplar(series.next(in));
            } else {
                in.skipField(tag);
            }
        }
    }

    private void histogram(ProtoMessage message) {
        try {
            var sample = HistogramMessage.decode(message);
            sample.histogram()
                    .map(histogram -> histogram.checked(sample.hasIntegerCounts()))
                    .ifPresentOrElse(
                            histogram -> samples.add(sample.millis(), histogram),
                            () -> samples.addStaleHistogram(sample.millis()));
        } catch (TerraneException.Rejected e) {
            samples.refuseOfSeries(e.text());
        } catch (IOException e) {
            samples.refuseOfSeries("a native histogram is malformed: " + e.getMessage());
        }
    }

    private void exemplar(ProtoMessage message) {
        try {
            readLabels(message);
            double value = 0;
            var in = message.open();
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (tag == EXEMPLAR_VALUE) {
                    value = in.readDouble();
                } else {
                    in.skipField(tag);
                }
            }
            samples.addExemplar(message.number(3), value, pairs);
        } catch (IOException e) {
            samples.dropExemplar("it is malformed: " + e.getMessage());
        }
    }

    /// Fills [#pairs] with the labels of a series or an exemplar.
    private void readLabels(ProtoMessage owner) throws IOException {
        pairs.clear();
        if (symbols == null) {
            for (var label : owner.all(1)) {
                label(label);
            }
            return;
        }
        for (var in = owner.message(1).open(); !in.isAtEnd(); ) {
            pairs.add(symbol(symbols, in.readUInt32()));
            pairs.add(symbol(symbols, in.readUInt32()));
        }
    }

    private void sample(CodedInputStream in) throws IOException {
        double value = 0;
        long time = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case VALUE -> value = in.readDouble();
                case TIME -> time = in.readInt64();
                default -> in.skipField(tag);
            }
        }
        samples.add(time, value);
    }

    /// Encodes a `TimeSeries` of version 1.0, which remote read returns too.
    public static byte[] encode(RawSeries series) {
        var out = new ByteWriter();
        series.labels()
                .toMap()
                .forEach((name, value) ->
                        out.u8(ProtoMessage.sizedTag(1))
                                .bytes(
                                        new ByteWriter()
                                                .u8(ProtoMessage.sizedTag(1))
                                                .string(name)
                                                .u8(ProtoMessage.sizedTag(2))
                                                .string(value)
                                                .toBytes()));
        for (int i = 0; i < series.times().length; i++) {
            long time = series.times()[i];
            var histogram = series.histogram(i);
            if (histogram != null) {
                out.u8(ProtoMessage.sizedTag(4)).bytes(HistogramMessage.encode(time, histogram));
                continue;
            }
            out.u8(ProtoMessage.sizedTag(2)).u8(10 + CodedOutputStream.computeInt64SizeNoTag(time));
            out.u8(VALUE).i64(Double.doubleToRawLongBits(series.values()[i])).u8(TIME).varint(time);
        }
        return out.toBytes();
    }
}
