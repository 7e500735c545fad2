package terrane.frontend.protocol.prometheus;

import com.google.protobuf.WireFormat;

import terrane.frontend.write.proto.ProtoMessage;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Walks over a series of remote write, without objects. It reads the float samples, and finds
/// where the labels lie.
abstract sealed class SeriesCursor permits PlainSeriesReader, SingleSampleReader {
    private static final VarHandle DOUBLE =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

    // The tags of a series' fields. The last two are those of version 2.0.
    private static final int LABELS = 1 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int SAMPLE = 2 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int METADATA = 5 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int CREATED = 6 << 3;

    // Native histograms and exemplars. Version 2.0 has swapped them.
    private static final int THIRD = 3 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int FOURTH = 4 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;

    // Of a sample's fields.
    private static final int VALUE = 1 << 3 | WireFormat.WIRETYPE_FIXED64;
    private static final int TIME = 2 << 3;
    private static final int START_TIME = 3 << 3;

    final byte[] body;
    int at;

    /// False as soon as the series is unusual or malformed.
    boolean isPlain;

    /// False if the series has a native histogram or an exemplar.
    boolean hasOnlyFloats;

    // Where the labels begin, where the second one does, and where they end.
    int labelsFrom;
    int restFrom;
    int labelsTo;

    int metadataFrom;
    int metadataTo;
    long[] times = new long[4];
    double[] values = new double[4];
    int sampleCount;

    SeriesCursor(byte[] body) {
        this.body = body;
    }

    /// Of version 1.0.
    final void walkFirst(ProtoMessage series) {
        int end = begin(series);
        labelsFrom = at;
        skipLabel(end);
        restFrom = at;
        while (isPlain && at < end && body[at] == LABELS) {
            skipLabel(end);
        }
        labelsTo = at;
        while (isPlain && at < end) {
            switch (body[at++]) {
                case SAMPLE -> sample(endOfField(end));
                case THIRD, FOURTH -> skipOther(end);
                default -> isPlain = false;
            }
        }
    }

    /// Of version 2.0, whose labels are references to symbols.
    final void walkSecond(ProtoMessage series) {
        int end = begin(series);
        isPlain = at < end && body[at++] == LABELS;
        labelsTo = endOfField(end);
        labelsFrom = at;
        varint(labelsTo);
        varint(labelsTo);
        restFrom = at;
        at = labelsTo;
        metadataFrom = metadataTo;
        while (isPlain && at < end) {
            switch (body[at++]) {
                case SAMPLE -> sample(endOfField(end));
                case METADATA -> {
                    metadataTo = endOfField(end);
                    metadataFrom = at;
                    at = metadataTo;
                }
                case CREATED -> varint(end);
                case THIRD, FOURTH -> skipOther(end);
                default -> isPlain = false;
            }
        }
    }

    /// @return where the series ends
    private int begin(ProtoMessage series) {
        at = series.from();
        isPlain = true;
        hasOnlyFloats = true;
        sampleCount = 0;
        return at + series.length();
    }

    private void skipOther(int end) {
        hasOnlyFloats = false;
        at = endOfField(end);
    }

    private void skipLabel(int end) {
        isPlain &= at < end && body[at++] == LABELS;
        at = endOfField(end);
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
    final int endOfField(int end) {
        long length = at < end && body[at] >= 0 ? body[at++] : varint(end);
        isPlain &= length >= 0 && length <= end - at;
        return isPlain ? at + (int) length : at;
    }

    final long varint(int end) {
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
