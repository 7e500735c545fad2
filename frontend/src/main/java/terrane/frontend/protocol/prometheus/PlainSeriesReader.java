package terrane.frontend.protocol.prometheus;

import com.google.protobuf.WireFormat;

import terrane.frontend.write.MetricSamples;
import terrane.frontend.write.ProtoMessage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/// Reads the series of one request that have only labels and float samples, as nearly all have, in
/// one pass and without objects. It reports no mistakes: it adds nothing of a series that is
/// unusual in any way, and [RemoteWrite] decodes that.
final class PlainSeriesReader {
    private static final VarHandle DOUBLE =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

    // The tags of a series' fields. The last two are those of version 2.0.
    private static final int LABELS = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int SAMPLE = 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int METADATA = 5 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int CREATED = 6 << 3;

    // Of a label's fields.
    private static final int NAME = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int TEXT = 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    // Of a sample's fields.
    private static final int VALUE = 1 << 3 | WireFormat.WIRETYPE_FIXED64;
    private static final int TIME = 2 << 3;
    private static final int START_TIME = 3 << 3;

    private final MetricSamples samples;
    private final SentLabels labels;
    private final RepeatedLabels repeated;
    private final byte[] body;
    private int at;
    private boolean isPlain;
    private long[] times = new long[4];
    private double[] values = new double[4];
    private int sampleCount;

    /// @param body holds all series and symbols that this reader will get
    PlainSeriesReader(byte[] body, ShapeCache shapes, MetricSamples samples) {
        this.body = body;
        this.samples = samples;
        this.labels = new SentLabels(body, shapes);
        this.repeated = new RepeatedLabels(body, samples);
    }

    /// Adds a series of version 1.0.
    ///
    /// @return whether it did
    boolean readFirst(ProtoMessage series) {
        int end = begin(series);
        int from = at;
        skipLabel(end);
        int restFrom = at;
        while (isPlain && at < end && body[at] == LABELS) {
            skipLabel(end);
        }
        int to = at;
        while (isPlain && at < end) {
            isPlain = body[at++] == SAMPLE;
            sample(endOfField(end));
        }
        if (isPlain && !repeated.begin(from, restFrom, to)) {
            for (at = from; isPlain && at < to; ) {
                at++;
                label(endOfField(to));
            }
            isPlain = isPlain && repeated.learn(from, restFrom, to, labels);
        }
        return finish();
    }

    private void skipLabel(int end) {
        isPlain &= at < end && body[at++] == LABELS;
        at = endOfField(end);
    }

    /// Adds a series of version 2.0, without its metadata.
    ///
    /// @return whether it did
    boolean readSecond(ProtoMessage series, List<ProtoMessage> symbols) {
        int end = begin(series);
        isPlain = at < end && body[at++] == LABELS;
        int to = endOfField(end);
        int from = at;
        varint(to);
        varint(to);
        int restFrom = at;
        at = to;
        while (isPlain && at < end) {
            switch (body[at++]) {
                case SAMPLE -> sample(endOfField(end));
                case METADATA -> at = endOfField(end);
                case CREATED -> varint(end);
                default -> isPlain = false;
            }
        }
        if (isPlain && !repeated.begin(from, restFrom, to)) {
            at = from;
            references(to, symbols);
            isPlain = isPlain && repeated.learn(from, restFrom, to, labels);
        }
        return finish();
    }

    /// @return where the series ends
    private int begin(ProtoMessage series) {
        at = series.from();
        isPlain = true;
        sampleCount = 0;
        labels.clear();
        return at + series.length();
    }

    private boolean finish() {
        if (!isPlain) {
            return false;
        }
        for (int i = 0; i < sampleCount; i++) {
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

    private void sample(int end) {
        double value = 0;
        long time = 0;
        while (isPlain && at < end) {
            int tag = body[at++];
            if (tag == VALUE && end - at >= Double.BYTES) {
                value = (double) DOUBLE.get(body, at);
                at += Double.BYTES;
            } else if (tag == TIME) {
                time = varint(end);
            } else if (tag == START_TIME) {
                varint(end);
            } else {
                isPlain = false;
            }
        }
        if (sampleCount == times.length) {
            times = Arrays.copyOf(times, 2 * sampleCount);
            values = Arrays.copyOf(values, 2 * sampleCount);
        }
        times[sampleCount] = time;
        values[sampleCount++] = value;
    }

    /// Reads the length of a field.
    ///
    /// @param end of the message that has the field
    private int endOfField(int end) {
        long length = at < end && body[at] >= 0 ? body[at++] : varint(end);
        isPlain &= length >= 0 && length <= end - at;
        return isPlain ? at + (int) length : at;
    }

    private long varint(int end) {
        long number = 0;
        for (int shift = 0; shift < Long.SIZE && at < end; shift += 7) {
            byte next = body[at++];
            number |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return number;
            }
        }
        isPlain = false;
        return 0;
    }
}
