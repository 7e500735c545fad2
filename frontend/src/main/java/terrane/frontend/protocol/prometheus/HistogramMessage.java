package terrane.frontend.protocol.prometheus;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;

import terrane.core.bytes.ByteWriter;
import terrane.core.histogram.HistogramBuckets;
import terrane.core.histogram.HistogramCodec;
import terrane.core.histogram.NativeHistogram;
import terrane.core.histogram.NativeHistogram.ResetHint;
import terrane.core.scan.SampleSink;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.PromValues;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.DoubleStream;

/// Reads and writes the message `Histogram`, which is the same in both versions of remote write and
/// in remote read.
public final class HistogramMessage {
    /// In the order of their numbers.
    private static final List<ResetHint> HINTS =
            List.of(ResetHint.UNKNOWN, ResetHint.RESET, ResetHint.NO_RESET, ResetHint.GAUGE);

    private static final int DOUBLE = WireFormat.WIRETYPE_FIXED64;

    // The tags of single fields.
    private static final int INTEGER_COUNT = 1 << 3;
    private static final int FLOAT_COUNT = (2 << 3) | DOUBLE;
    private static final int SUM = (3 << 3) | DOUBLE;
    private static final int SCHEMA = 4 << 3;
    private static final int ZERO_THRESHOLD = (5 << 3) | DOUBLE;
    private static final int INTEGER_ZERO_COUNT = 6 << 3;
    private static final int FLOAT_ZERO_COUNT = (7 << 3) | DOUBLE;
    private static final int HINT = 14 << 3;
    private static final int TIME = 15 << 3;
    private static final int SPAN_OFFSET = 1 << 3;
    private static final int SPAN_LENGTH = 2 << 3;

    // The numbers of repeated fields. Each side has three: spans, integer deltas and float counts.
    private static final int NEGATIVE = 8;
    private static final int POSITIVE = 11;
    private static final int BOUNDS = 16;

    /// Of all repeated fields. A number takes eight times more memory here than in the message.
    private static final int NUMBERS_MAX = 8 * NativeHistogram.BUCKETS_MAX;

    private final Side negative = new Side();
    private final Side positive = new Side();
    private final Numbers bounds = new Numbers();
    private int numberCount;
    private boolean isFloat;
    private double count;
    private double sum;
    private int schema;
    private double zeroThreshold;
    private double zeroCount;
    private int hint;
    private long millis;

    /// @param histogram empty for a stale marker; not [NativeHistogram#checked]
    public record Sample(
            long millis, Optional<NativeHistogram> histogram, boolean hasIntegerCounts) {}

    /// @param spans the offset and the length of each
    private record Side(Numbers spans, Numbers deltas, Numbers counts) {
        Side() {
            this(new Numbers(), new Numbers(), new Numbers());
        }
    }

    /// Of a repeated field: integers, or the bits of doubles.
    private static final class Numbers {
        private static final long[] NONE = {};

        private long[] all = NONE;
        private int size;

        void expect(int more) {
            if (size + more > all.length) {
                all = Arrays.copyOf(all, Math.max(size + more, 2 * size + 2));
            }
        }

        void add(long number) {
            expect(1);
            all[size++] = number;
        }

        double[] doubles() {
            double[] values = new double[size];
            for (int i = 0; i < size; i++) {
                values[i] = Double.longBitsToDouble(all[i]);
            }
            return values;
        }

        /// The counts of buckets, from the differences between neighbours.
        double[] runningSums() {
            double[] counts = new double[size];
            long current = 0;
            for (int i = 0; i < size; i++) {
                current += all[i];
                counts[i] = (double) current;
            }
            return counts;
        }
    }

    private HistogramMessage() {}

    /// @throws terrane.core.TerraneException.Rejected if its buckets do not fit its spans
    public static Sample decode(ProtoMessage message) throws IOException {
        var reader = new HistogramMessage();
        var in = message.open();
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            reader.field(tag, in);
        }
        return new Sample(
                reader.millis,
                SampleSink.isAbsent(reader.sum) ? Optional.empty() : Optional.of(reader.build()),
                !reader.isFloat);
    }

    private void field(int tag, CodedInputStream in) throws IOException {
        isFloat |= tag == FLOAT_COUNT;
        switch (tag) {
            case INTEGER_COUNT -> count = unsigned(in.readUInt64());
            case FLOAT_COUNT -> count = in.readDouble();
            case SUM -> sum = in.readDouble();
            case SCHEMA -> schema = in.readSInt32();
            case ZERO_THRESHOLD -> zeroThreshold = in.readDouble();
            case INTEGER_ZERO_COUNT -> zeroCount = unsigned(in.readUInt64());
            case FLOAT_ZERO_COUNT -> zeroCount = in.readDouble();
            case HINT -> hint = in.readEnum();
            case TIME -> millis = in.readInt64();
            default -> repeated(tag, in);
        }
    }

    private static double unsigned(long value) {
        return value + (value < 0 ? 0x1p64 : 0);
    }

    /// Numbers may come packed or one by one.
    private void repeated(int tag, CodedInputStream in) throws IOException {
        int field = WireFormat.getTagFieldNumber(tag);
        int type = WireFormat.getTagWireType(tag);
        boolean isSized = type == WireFormat.WIRETYPE_LENGTH_DELIMITED;
        var side = field < POSITIVE ? negative : positive;
        if (isSized && (field == NEGATIVE || field == POSITIVE)) {
            span(in, side);
        } else if ((field == NEGATIVE + 1 || field == POSITIVE + 1)
                && (isSized || type == WireFormat.WIRETYPE_VARINT)) {
            numbers(in, isSized, false, side.deltas());
        } else if ((field == NEGATIVE + 2 || field == POSITIVE + 2 || field == BOUNDS)
                && (isSized || type == DOUBLE)) {
            numbers(in, isSized, true, field == BOUNDS ? bounds : side.counts());
        } else {
            in.skipField(tag);
        }
    }

    private void numbers(CodedInputStream in, boolean isPacked, boolean isDouble, Numbers target)
            throws IOException {
        if (!isPacked) {
            countNumber();
            target.add(isDouble ? in.readFixed64() : in.readSInt64());
            return;
        }
        int outer = in.pushLimit(in.readRawVarint32());
        target.expect(
                Math.min(NUMBERS_MAX, in.getBytesUntilLimit() / (isDouble ? Double.BYTES : 1)));
        while (!in.isAtEnd()) {
            countNumber();
            target.add(isDouble ? in.readFixed64() : in.readSInt64());
        }
        in.popLimit(outer);
    }

    private void countNumber() {
        if (++numberCount > NUMBERS_MAX) {
            throw PromValues.invalid(
                    "a native histogram has too many buckets; lower its resolution: limit="
                            + NativeHistogram.BUCKETS_MAX);
        }
    }

    private void span(CodedInputStream in, Side side) throws IOException {
        countNumber();
        long offset = 0;
        long length = 0;
        int outer = in.pushLimit(in.readRawVarint32());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (tag) {
                case SPAN_OFFSET -> offset = in.readSInt32();
                case SPAN_LENGTH -> length = Integer.toUnsignedLong(in.readUInt32());
                default -> in.skipField(tag);
            }
        }
        in.popLimit(outer);
        side.spans().add(offset);
        side.spans().add(length);
    }

    private NativeHistogram build() {
        return new NativeHistogram(
                schema,
                zeroThreshold,
                zeroCount,
                count,
                sum,
                buckets(positive),
                buckets(negative),
                bounds.doubles(),
                hint > 0 && hint < HINTS.size() ? HINTS.get(hint) : ResetHint.UNKNOWN);
    }

    private HistogramBuckets buckets(Side side) {
        if ((isFloat ? side.deltas() : side.counts()).size > 0) {
            throw PromValues.invalid("a native histogram must not mix integer and float counts");
        }
        return buckets(
                Arrays.copyOf(side.spans().all, side.spans().size),
                isFloat ? side.counts().doubles() : side.deltas().runningSums());
    }

    /// @param spans the offset and the length of each
    /// @throws terrane.core.TerraneException.Rejected if they do not fit the counts
    public static HistogramBuckets buckets(long[] spans, double[] counts) {
        long needed = 0;
        for (int i = 0; i < spans.length; i += 2) {
            if (i > 0 && spans[i] < 0) {
                throw PromValues.invalid(
                        "only the first span of a native histogram may have a negative offset");
            }
            needed += spans[i + 1];
        }
        if (needed != counts.length) {
            throw PromValues.invalid(
                    "a native histogram must have as many buckets as its spans need");
        }
        var buckets = new HistogramBuckets.Builder(counts.length);
        long index = 0;
        int place = 0;
        for (int i = 0; i < spans.length; i += 2) {
            index += spans[i];
            for (long end = index + spans[i + 1]; index < end; index++) {
                buckets.add(index, counts[place++]);
            }
        }
        return buckets.build();
    }

    /// Writes integer counts if they are whole and add up, as the protocol demands of them.
    public static byte[] encode(long millis, NativeHistogram histogram) {
        double total =
                histogram.zeroCount() + histogram.positive().total() + histogram.negative().total();
        boolean isInteger =
                HistogramCodec.hasWholeCounts(histogram)
                        && (Double.isNaN(histogram.sum())
                                ? total <= histogram.count()
                                : total == histogram.count());
        var out = new ByteWriter();
        if (isInteger) {
            out.u8(INTEGER_COUNT).varint((long) histogram.count());
            out.u8(INTEGER_ZERO_COUNT).varint((long) histogram.zeroCount());
        } else {
            real(out.u8(FLOAT_COUNT), histogram.count());
            real(out.u8(FLOAT_ZERO_COUNT), histogram.zeroCount());
        }
        real(out.u8(SUM), histogram.sum());
        real(out.u8(ZERO_THRESHOLD), histogram.zeroThreshold());
        out.u8(SCHEMA).signed(histogram.schema());
        side(out, NEGATIVE, histogram.negative(), isInteger);
        side(out, POSITIVE, histogram.positive(), isInteger);
        out.u8(HINT).u8(HINTS.indexOf(histogram.hint())).u8(TIME).varint(millis);
        if (histogram.bounds().length > 0) {
            out.varint(ProtoMessage.sizedTag(BOUNDS));
            out.varint((long) Double.BYTES * histogram.bounds().length);
            DoubleStream.of(histogram.bounds()).forEach(bound -> real(out, bound));
        }
        return out.toBytes();
    }

    private static void real(ByteWriter out, double value) {
        out.i64(Double.doubleToRawLongBits(value));
    }

    private static void side(ByteWriter out, int field, HistogramBuckets all, boolean isInteger) {
        var counts = new ByteWriter();
        long nextIndex = 0;
        int first = 0;
        for (int i = 0; i < all.size(); i++) {
            if (isInteger) {
                counts.signed((long) all.count(i) - (i == 0 ? 0 : (long) all.count(i - 1)));
            } else {
                real(counts, all.count(i));
            }
            if (i + 1 == all.size() || all.index(i + 1) != all.index(i) + 1) {
                var span = new ByteWriter().u8(SPAN_OFFSET).signed(all.index(first) - nextIndex);
                span.u8(SPAN_LENGTH).varint(i + 1L - first);
                out.u8(ProtoMessage.sizedTag(field)).bytes(span.toBytes());
                nextIndex = all.index(i) + 1L;
                first = i + 1;
            }
        }
        if (all.size() > 0) {
            out.u8(ProtoMessage.sizedTag(field + (isInteger ? 1 : 2))).bytes(counts.toBytes());
        }
    }
}
