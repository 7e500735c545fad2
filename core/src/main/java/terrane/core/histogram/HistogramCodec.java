package terrane.core.histogram;

import org.jspecify.annotations.Nullable;

import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;
import terrane.core.histogram.NativeHistogram.ResetHint;

import java.util.List;

/// The stored form of a [NativeHistogram] (`docs/formats/histograms.md`).
public final class HistogramCodec {
    private static final int FORM = 1;
    private static final String NAME = "native histogram";

    /// In the order of their numbers, which are the lowest two bits of the flags.
    private static final List<ResetHint> HINTS =
            List.of(ResetHint.UNKNOWN, ResetHint.RESET, ResetHint.NO_RESET, ResetHint.GAUGE);

    private static final int HINT_BITS = 3;
    private static final int WHOLE_COUNTS = 4;
    private static final int USUAL_THRESHOLD = 8;

    /// What Prometheus' client libraries use unless told otherwise.
    private static final double THRESHOLD = 0x1p-128;

    private static final double[] POWERS_OF_TEN = {1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6};

    /// In place of a number of decimal places: eight bytes follow.
    private static final int BITS_FOLLOW = 7;

    private HistogramCodec() {}

    /// @param histogram with a schema that [NativeHistogram#checked] returns
    public static byte[] encode(NativeHistogram histogram) {
        var out = new ByteWriter(48 + 3 * histogram.positive().size());
        write(out, histogram);
        return out.toBytes();
    }

    /// @throws TerraneException.Corrupt if it is not what was written
    public static NativeHistogram decode(byte[] bytes) {
        return decode(bytes, 0, bytes.length);
    }

    /// @throws TerraneException.Corrupt if it is not what was written
    public static NativeHistogram decode(byte[] bytes, int from, int length) {
        return decode(new ByteReader(bytes, from, length), null);
    }

    /// As [#decode(byte[])], and shares the indexes of its buckets with the sample before if it
    /// can.
    public static NativeHistogram decodeAfter(byte[] bytes, @Nullable NativeHistogram before) {
        return decode(new ByteReader(bytes), before);
    }

    private static NativeHistogram decode(ByteReader in, @Nullable NativeHistogram before) {
        var histogram = read(in, before);
        in.end(NAME);
        return histogram;
    }

    /// Whether all counts are integers that a double holds exactly.
    public static boolean hasWholeCounts(NativeHistogram histogram) {
        return isWhole(histogram.count())
                && isWhole(histogram.zeroCount())
                && isWhole(histogram.positive())
                && isWhole(histogram.negative());
    }

    private static boolean isWhole(HistogramBuckets buckets) {
        for (int i = 0; i < buckets.size(); i++) {
            if (!isWhole(buckets.count(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isWhole(double count) {
        return count >= 0 && count <= 0x1p53 && count == Math.rint(count);
    }

    public static void write(ByteWriter out, NativeHistogram histogram) {
        boolean isWhole = hasWholeCounts(histogram);
        boolean isUsual = histogram.zeroThreshold() == THRESHOLD;
        out.u8(FORM)
                .u8(
                        HINTS.indexOf(histogram.hint())
                                | (isWhole ? WHOLE_COUNTS : 0)
                                | (isUsual ? USUAL_THRESHOLD : 0))
                .signed(histogram.schema());
        number(out, histogram.sum());
        number(out, histogram.count());
        if (histogram.isCustom()) {
            out.varint(histogram.bounds().length);
            for (double bound : histogram.bounds()) {
                number(out, bound);
            }
        } else {
            if (!isUsual) {
                number(out, histogram.zeroThreshold());
            }
            number(out, histogram.zeroCount());
            buckets(out, histogram.negative(), isWhole);
        }
        buckets(out, histogram.positive(), isWhole);
    }

    /// @throws TerraneException.Corrupt if it is not what was written
    public static NativeHistogram read(ByteReader in) {
        return read(in, null);
    }

    private static NativeHistogram read(ByteReader in, @Nullable NativeHistogram before) {
        var positiveBefore = before == null ? HistogramBuckets.NONE : before.positive();
        var negativeBefore = before == null ? HistogramBuckets.NONE : before.negative();
        in.version(FORM, NAME);
        int flags = in.u8();
        long schema = in.signed();
        if (flags > (HINT_BITS | WHOLE_COUNTS | USUAL_THRESHOLD)) {
            throw in.corrupt("%s with flags %d".formatted(NAME, flags));
        }
        boolean isWhole = (flags & WHOLE_COUNTS) != 0;
        var hint = HINTS.get(flags & HINT_BITS);
        double sum = number(in);
        double count = number(in);
        if (schema == NativeHistogram.CUSTOM) {
            double[] bounds = new double[in.count(1)];
            for (int i = 0; i < bounds.length; i++) {
                bounds[i] = number(in);
            }
            var buckets = buckets(in, isWhole, positiveBefore);
            if (!NativeHistogram.fitsBounds(buckets, bounds)) {
                throw in.corrupt(NAME + " with a bucket that has no bound");
            }
            return NativeHistogram.custom(bounds, count, sum, buckets).withHint(hint);
        }
        if (schema < NativeHistogram.SCHEMA_MIN || schema > NativeHistogram.SCHEMA_MAX) {
            throw in.corrupt("%s of schema %d".formatted(NAME, schema));
        }
        double threshold = (flags & USUAL_THRESHOLD) != 0 ? THRESHOLD : number(in);
        double zeroCount = number(in);
        var negative = buckets(in, isWhole, negativeBefore);
        var positive = buckets(in, isWhole, positiveBefore);
        return NativeHistogram.exponential(
                        (int) schema, threshold, zeroCount, count, sum, positive, negative)
                .withHint(hint);
    }

    private static void buckets(ByteWriter out, HistogramBuckets buckets, boolean isWhole) {
        out.varint(buckets.size());
        long nextIndex = 0;
        long lastCount = 0;
        for (int from = 0; from < buckets.size(); ) {
            int to = from + 1;
            while (to < buckets.size() && buckets.index(to) == buckets.index(to - 1) + 1) {
                to++;
            }
            out.signed(buckets.index(from) - nextIndex).varint(to - from);
            nextIndex = buckets.index(to - 1) + 1L;
            for (; from < to; from++) {
                if (isWhole) {
                    out.signed((long) buckets.count(from) - lastCount);
                    lastCount = (long) buckets.count(from);
                } else {
                    number(out, buckets.count(from));
                }
            }
        }
    }

    private static HistogramBuckets buckets(
            ByteReader in, boolean isWhole, HistogramBuckets before) {
        int size = in.count(1);
        if (size == 0) {
            return HistogramBuckets.NONE;
        }
        boolean isShared = before.size() == size;
        int[] indexes = isShared ? before.indexes() : new int[size];
        double[] counts = new double[size];
        boolean isAscending = true;
        long index = 0;
        long count = 0;
        for (int at = 0; at < size; ) {
            index += in.signed();
            int length = in.varint32();
            long last = index + length - 1;
            if (length == 0
                    || length > size - at
                    || !HistogramBuckets.isInRange(index)
                    || !HistogramBuckets.isInRange(last)) {
                throw in.corrupt(
                        "%s with a run of %d buckets from %d".formatted(NAME, length, index));
            }
            isAscending &= at == 0 || indexes[at - 1] < index;
            if (isShared && (indexes[at] != index || indexes[at + length - 1] != last)) {
                isShared = false;
                indexes = indexes.clone();
            }
            for (int i = 0; !isShared && i < length; i++) {
                indexes[at + i] = (int) index + i;
            }
            for (int end = at + length; at < end; at++) {
                count += isWhole ? in.signed() : 0;
                counts[at] = isWhole ? (double) count : number(in);
            }
            index += length;
        }
        return isAscending
                ? HistogramBuckets.ofSparse(indexes, counts)
                : joined(in, indexes, counts);
    }

    /// Adds up the counts of an index that comes twice, as it may in the bytes of an INSERT.
    private static HistogramBuckets joined(ByteReader in, int[] indexes, double[] counts) {
        var buckets = new HistogramBuckets.Builder(counts.length);
        try {
            for (int i = 0; i < counts.length; i++) {
                buckets.add(indexes[i], counts[i]);
            }
        } catch (TerraneException.Rejected e) {
            throw in.corrupt(e.text());
        }
        return buckets.build();
    }

    /// Writes a short decimal as its digits and its number of places, and any other as its bits.
    private static void number(ByteWriter out, double value) {
        // What has fewer places has six too.
        boolean mayBeShort = Math.abs(value) >= 1e9 || Math.rint(value * 1e6) / 1e6 == value;
        for (int places = 0; mayBeShort && places < POWERS_OF_TEN.length; places++) {
            long digits = Math.round(value * POWERS_OF_TEN[places]);
            if (digits > -(1L << 52)
                    && digits < 1L << 52
                    && Double.compare(digits / POWERS_OF_TEN[places], value) == 0) {
                out.signed(digits << 3 | places);
                return;
            }
        }
        out.signed(BITS_FOLLOW).i64(Double.doubleToRawLongBits(value));
    }

    private static double number(ByteReader in) {
        long packed = in.signed();
        int places = (int) (packed & BITS_FOLLOW);
        return places == BITS_FOLLOW
                ? Double.longBitsToDouble(in.i64())
                : (packed >> 3) / POWERS_OF_TEN[places];
    }
}
