package terrane.cli.importing.history.metrics;

import terrane.core.histogram.NativeHistogram;
import terrane.core.histogram.NativeHistogram.ResetHint;
import terrane.core.scan.SampleSink;
import terrane.frontend.protocol.prometheus.HistogramMessage;
import terrane.frontend.write.proto.ProtoMessage;

import java.io.IOException;
import java.util.Arrays;

/// Decodes Prometheus' chunks of native histograms: a count, the layout of the buckets, then the
/// samples. Integers are differences of differences, and floats are as in [XorChunk].
final class HistogramChunk {
    /// The widths of an integer, by the number of 1 bits before it.
    private static final int[] BITS = {0, 3, 6, 9, 12, 18, 25, 56, 64};

    private static final int GAUGE_FLAGS = 0b11;

    private final ChunkBits in;
    private final boolean isFloat;
    private final int flags;
    private final double zeroThreshold;
    private final int schema;
    private final long[] positiveSpans;
    private final long[] negativeSpans;
    private final double[] bounds;

    /// One number of each sample.
    private interface NumberReader {
        double next() throws IOException;
    }

    private final class IntegerReader {
        private final boolean isFirstUnsigned;
        private boolean hasBegun;
        private long value;
        private long step;

        IntegerReader(boolean isFirstUnsigned) {
            this.isFirstUnsigned = isFirstUnsigned;
        }

        long next() throws IOException {
            if (hasBegun) {
                step += in.signed(BITS);
                value += step;
            } else {
                value = isFirstUnsigned ? in.unsigned(BITS) : in.signed(BITS);
            }
            hasBegun = true;
            return value;
        }
    }

    private HistogramChunk(ChunkBits in, boolean isFloat) throws IOException {
        this.in = in;
        this.isFloat = isFloat;
        flags = (int) in.bits(8) >> 6;
        int exponent = (int) in.bits(8);
        zeroThreshold =
                exponent == 0 ? 0 : exponent == 255 ? real() : Math.scalb(0.5, exponent - 243);
        schema = (int) in.signed(BITS);
        positiveSpans = spans();
        negativeSpans = spans();
        bounds = new double[schema == NativeHistogram.CUSTOM ? size(in.unsigned(BITS)) : 0];
        for (int i = 0; i < bounds.length; i++) {
            long thousandths = in.unsigned(BITS);
            bounds[i] = thousandths == 0 ? real() : (thousandths - 1) / 1_000.0;
        }
    }

    static void decode(ProtoMessage data, boolean isFloat, SampleReader.Receiver receiver)
            throws IOException, InterruptedException {
        var in = new ChunkBits(data);
        long count = in.bits(16);
        if (count > 0) {
            new HistogramChunk(in, isFloat).samples(count, receiver);
        }
    }

    private double real() throws IOException {
        return Double.longBitsToDouble(in.bits(64));
    }

    /// Of something that takes at least one bit for each item.
    private int size(long items) throws IOException {
        if (items < 0 || items > in.remainingBits()) {
            throw new IOException("a chunk of histograms is cut short");
        }
        return (int) items;
    }

    /// @return the offset and the length of each
    private long[] spans() throws IOException {
        long[] spans = new long[2 * size(in.unsigned(BITS))];
        for (int i = 0; i < spans.length; i += 2) {
            spans[i + 1] = size(in.unsigned(BITS));
            spans[i] = in.signed(BITS);
        }
        return spans;
    }

    private NumberReader counter(boolean isFirstUnsigned) {
        if (isFloat) {
            return in.new FloatReader()::next;
        }
        var integers = new IntegerReader(isFirstUnsigned);
        return () -> (double) integers.next();
    }

    private NumberReader[] counters(long[] spans) throws IOException {
        long buckets = 0;
        for (int i = 1; i < spans.length; i += 2) {
            buckets += spans[i];
        }
        var counters = new NumberReader[size(buckets)];
        Arrays.setAll(counters, _ -> counter(false));
        return counters;
    }

    /// An integer bucket is stored as its difference from the one before it.
    private double[] counts(NumberReader[] buckets) throws IOException {
        double[] counts = new double[buckets.length];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = buckets[i].next() + (isFloat || i == 0 ? 0 : counts[i - 1]);
        }
        return counts;
    }

    private void samples(long size, SampleReader.Receiver receiver)
            throws IOException, InterruptedException {
        var times = new IntegerReader(false);
        var counts = counter(true);
        var zeroCounts = counter(true);
        var sums = in.new FloatReader();
        var positive = counters(positiveSpans);
        var negative = counters(negativeSpans);
        for (int i = 0; i < size; i++) {
            long millis = times.next();
            double count = counts.next();
            double zeroCount = zeroCounts.next();
            double sum = sums.next();
            if (SampleSink.isAbsent(sum)) { // a stale marker has no buckets
                receiver.sample(millis, sum);
                continue;
            }
            receiver.histogram(
                    millis,
                    new NativeHistogram(
                            schema,
                            zeroThreshold,
                            zeroCount,
                            count,
                            sum,
                            HistogramMessage.buckets(positiveSpans, counts(positive)),
                            HistogramMessage.buckets(negativeSpans, counts(negative)),
                            bounds,
                            hint(i)));
        }
    }

    private ResetHint hint(int sample) {
        return flags == GAUGE_FLAGS
                ? ResetHint.GAUGE
                : sample > 0 ? ResetHint.NO_RESET : ResetHint.UNKNOWN;
    }
}
