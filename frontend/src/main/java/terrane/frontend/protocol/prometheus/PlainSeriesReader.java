package terrane.frontend.protocol.prometheus;

import com.google.protobuf.WireFormat;

import terrane.frontend.write.MetricSamples;
import terrane.frontend.write.proto.ProtoMessage;

import java.util.List;

/// Reads the labels and the float samples of one request in one pass and without objects. It
/// reports no mistakes: it adds nothing of a series that is unusual in any way, and [RemoteWrite]
/// decodes that.
final class PlainSeriesReader extends SeriesCursor {

    // Of a label's fields.
    private static final int NAME = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int TEXT = 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private final MetricSamples samples;
    private final SentLabels labels;
    private final RepeatedLabels repeated;

    /// @param body holds all series and symbols that this reader will get
    PlainSeriesReader(byte[] body, ShapeCache shapes, MetricSamples samples) {
        super(body);
        this.samples = samples;
        this.labels = new SentLabels(body, shapes);
        this.repeated = new RepeatedLabels(body, samples);
    }

    /// Begins a series of version 1.0, and adds its samples if it [has only
    /// floats][#hasOnlyFloats].
    ///
    /// @return whether it did
    boolean readFirst(ProtoMessage series) {
        walkFirst(series);
        if (isPlain && !repeated.begin(labelsFrom, restFrom, labelsTo)) {
            labels.clear();
            for (at = labelsFrom; isPlain && at < labelsTo; ) {
                at++;
                label(endOfField(labelsTo));
            }
            isPlain = isPlain && repeated.learn(labelsFrom, restFrom, labelsTo, labels);
        }
        return finish();
    }

    /// As [#readFirst], for version 2.0. Leaves out the metadata.
    boolean readSecond(ProtoMessage series, List<ProtoMessage> symbols) {
        walkSecond(series);
        if (isPlain && !repeated.begin(labelsFrom, restFrom, labelsTo)) {
            labels.clear();
            at = labelsFrom;
            references(labelsTo, symbols);
            isPlain = isPlain && repeated.learn(labelsFrom, restFrom, labelsTo, labels);
        }
        return finish();
    }

    private boolean finish() {
        if (!isPlain) {
            return false;
        }
        for (int i = 0; hasOnlyFloats && i < sampleCount; i++) {
            samples.add(times[i], values[i]);
        }
        return true;
    }

    private void label(int end) {
        int nameFrom = text(NAME, end);
        int nameTo = at;
        int valueFrom = text(TEXT, end);
        isPlain &= at == end && labels.add(nameFrom, nameTo, valueFrom, end);
    }

    /// Passes over a text, which senders leave out if it is empty.
    ///
    /// @return where it begins
    private int text(int tag, int end) {
        if (at == end || body[at] != tag) {
            return at;
        }
        at++;
        int to = endOfField(end);
        int from = at;
        at = to;
        return from;
    }

    private void references(int end, List<ProtoMessage> symbols) {
        while (isPlain && at < end) {
            long name = varint(end);
            long value = varint(end);
            isPlain &=
                    Math.min(name, value) >= 0
                            && Math.max(name, value) < symbols.size()
                            && add(symbols.get((int) name), symbols.get((int) value));
        }
    }

    private boolean add(ProtoMessage name, ProtoMessage value) {
        return labels.add(
                name.from(),
                name.from() + name.length(),
                value.from(),
                value.from() + value.length());
    }
}
