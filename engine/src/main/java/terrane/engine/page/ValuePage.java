package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.AggregateRequest.Function;
import terrane.engine.mask.Masks;
import terrane.engine.mask.RangeBits;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Decoded numbers of one column. Integers take as few bytes as the largest difference between them
/// needs: metrics mostly take one.
public final class ValuePage implements ScanCache.Entry {
    private static final VarHandle WORD =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long SIGNS = 0x8080_8080_8080_8080L;
    private static final long EVEN_BYTES = 0x00FF_00FF_00FF_00FFL;
    private static final long LANES = 0x0001_0001_0001_0001L;

    /// Of bytes, the sum before every so many is kept: 6 % more memory, and a sum of any length
    /// reads two lines of the processor's cache.
    private static final int SUM_ROWS = 64;

    /// The least and the greatest of every so many values are kept: 6 % more memory for bytes.
    private static final int BOUND_ROWS = 256;

    private final int firstRow;
    private final int endRow;
    private final long @Nullable [] validity;

    /// What is added to each stored integer.
    private final long base;

    private final byte[] bytes;
    private final int[] sumsOfBytes;
    private final short[] shorts;
    private final int[] ints;
    private final long[] longs;
    private final double[] doubles;

    /// Those of doubles are computed when a query first needs them.
    private volatile long @Nullable [] bounds;

    private ValuePage(
            int firstRow,
            int endRow,
            long @Nullable [] validity,
            long base,
            byte[] bytes,
            short[] shorts,
            int[] ints,
            long[] longs,
            double[] doubles) {
        this.firstRow = firstRow;
        this.endRow = endRow;
        this.validity = validity;
        this.base = base;
        this.bytes = bytes;
        this.sumsOfBytes = new int[bytes.length / SUM_ROWS + 1];
        for (int i = 1; i < sumsOfBytes.length; i++) {
            sumsOfBytes[i] = sumsOfBytes[i - 1] + sumOfBytes((i - 1) * SUM_ROWS, i * SUM_ROWS);
        }
        this.shorts = shorts;
        this.ints = ints;
        this.longs = longs;
        this.doubles = doubles;
    }

    /// @param validity a bit for each row that is not null; null if none is. Kept, not copied
    /// @param values one for each row, and perhaps more. Copied
    public static ValuePage of(
            int firstRow, int endRow, long @Nullable [] validity, long[] values) {
        int rows = endRow - firstRow;
        long[] bounds = new long[2 * Math.ceilDiv(rows, BOUND_ROWS)];
        int[] distances = new int[BOUND_ROWS];
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        for (int i = 0; i < bounds.length; i += 2) {
            int from = i / 2 * BOUND_ROWS;
            findBounds(values, from, Math.min(rows, from + BOUND_ROWS), distances, bounds, i);
            least = Math.min(least, bounds[i]);
            most = Math.max(most, bounds[i + 1]);
        }
        long width = most - least; // negative if it does not fit
        byte[] bytes = new byte[0];
        short[] shorts = new short[0];
        int[] ints = new int[0];
        long[] longs = new long[0];
        long base = 0;
        if (width >= 0 && width <= 0xFF) {
            base = least - Byte.MIN_VALUE;
            bytes = new byte[rows];
            for (int i = 0; i < rows; i++) {
                bytes[i] = (byte) (values[i] - base);
            }
        } else if (width >= 0 && width <= 0xFFFF) {
            base = least - Short.MIN_VALUE;
            shorts = new short[rows];
            for (int i = 0; i < rows; i++) {
                shorts[i] = (short) (values[i] - base);
            }
        } else if (width >= 0 && width <= 0xFFFF_FFFFL) {
            base = least - Integer.MIN_VALUE;
            ints = new int[rows];
            for (int i = 0; i < rows; i++) {
                ints[i] = (int) (values[i] - base);
            }
        } else {
            longs = Arrays.copyOf(values, rows);
        }
        var page =
                new ValuePage(
                        firstRow,
                        endRow,
                        validity,
                        base,
                        bytes,
                        shorts,
                        ints,
                        longs,
                        new double[0]);
        page.bounds = bounds;
        return page;
    }

    /// Processors without AVX-512 compare several integers at once only up to 32 bits.
    ///
    /// @param distances has room for the rows
    private static void findBounds(
            long[] values, int from, int to, int[] distances, long[] into, int at) {
        long origin = values[from];
        boolean mayWrap = Math.abs(origin >> 1) > Long.MAX_VALUE >> 2;
        if (mayWrap || !findDistances(values, from, to - from, distances)) {
            findBounds(values, from, to, into, at);
            return;
        }
        int least = 0;
        int most = 0;
        for (int i = 0; i < to - from; i++) {
            least = Math.min(least, distances[i]);
            most = Math.max(most, distances[i]);
        }
        into[at] = origin + least;
        into[at + 1] = origin + most;
    }

    /// @return whether all distances from the first value fit
    private static boolean findDistances(long[] values, int from, int count, int[] into) {
        long origin = values[from];
        long bits = 0;
        for (int i = 0; i < count; i++) {
            long distance = values[from + i] - origin;
            into[i] = (int) distance;
            bits |= distance - Integer.MIN_VALUE;
        }
        return bits >>> Integer.SIZE == 0;
    }

    private static void findBounds(long[] values, int from, int to, long[] into, int at) {
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        for (int i = from; i < to; i++) {
            least = Math.min(least, values[i]);
            most = Math.max(most, values[i]);
        }
        into[at] = least;
        into[at + 1] = most;
    }

    /// As the other, for floating-point numbers.
    public static ValuePage of(
            int firstRow, int endRow, long @Nullable [] validity, double[] values) {
        return new ValuePage(
                firstRow,
                endRow,
                validity,
                0,
                new byte[0],
                new short[0],
                new int[0],
                new long[0],
                Arrays.copyOf(values, endRow - firstRow));
    }

    public boolean has(int row) {
        return row >= firstRow && row < endRow;
    }

    public int firstRow() {
        return firstRow;
    }

    public int endRow() {
        return endRow;
    }

    public boolean hasNulls() {
        return validity != null;
    }

    public boolean isNull(int row) {
        int i = row - firstRow;
        return validity != null && (validity[i >> 6] & (1L << i)) == 0;
    }

    /// Floating-point numbers, from [#firstRow] on.
    public double[] doubles() {
        return doubles;
    }

    /// Copies the integers of some rows.
    public void read(int from, int to, long[] into) {
        int first = from - firstRow;
        int rows = to - from;
        if (bytes.length > 0) {
            widen(bytes, first, base, into, rows);
        } else if (shorts.length > 0) {
            widen(shorts, first, base, into, rows);
        } else if (ints.length > 0) {
            widen(ints, first, base, into, rows);
        } else {
            System.arraycopy(longs, first, into, 0, rows);
        }
    }

    private static void widen(byte[] values, int first, long base, long[] into, int rows) {
        for (int i = 0; i < rows; i++) {
            into[i] = base + values[first + i];
        }
    }

    private static void widen(short[] values, int first, long base, long[] into, int rows) {
        for (int i = 0; i < rows; i++) {
            into[i] = base + values[first + i];
        }
    }

    private static void widen(int[] values, int first, long base, long[] into, int rows) {
        for (int i = 0; i < rows; i++) {
            into[i] = base + values[first + i];
        }
    }

    /// How many words [#findBetween] needs for so many rows.
    public static int maskWords(int rows) {
        return Masks.words(rows) + 1;
    }

    /// Sets a bit for each of some rows whose value lies in a range. What stands in the place of a
    /// null counts too. The bounds decide for most rows, which are not read then.
    ///
    /// @param least of doubles a [#sortKey], as is `most`
    /// @param into see [#maskWords]
    public void findBetween(int from, int to, long least, long most, long[] into) {
        long[] all = bounds();
        int first = (from - firstRow) & -Long.SIZE;
        int word = 0;
        for (int at = first; at < to - firstRow; ) {
            int end = Math.min(to - firstRow, (at | (BOUND_ROWS - 1)) + 1);
            long lower = all[at / BOUND_ROWS * 2];
            long upper = all[at / BOUND_ROWS * 2 + 1];
            boolean isInside = least <= lower && upper <= most;
            if (isInside || upper < least || most < lower || most < least) {
                for (; at < end; at += Long.SIZE) {
                    into[word++] = isInside ? -1 : 0;
                }
                continue;
            }
            long lowest = Math.max(least, lower);
            long highest = Math.min(most, upper);
            boolean isNarrow = bytes.length > 0 && upper - lower <= Byte.MAX_VALUE;
            for (; at < end; at += Long.SIZE) {
                into[word++] =
                        isNarrow && at + Long.SIZE <= bytes.length
                                ? RangeBits.betweenNarrow(bytes, at, lowest - base, highest - base)
                                : between(at, lowest, highest);
            }
        }
        if (first < from - firstRow) {
            Masks.copy(into, from - firstRow - first, into, to - from);
        }
    }

    /// @param least within the bounds of the page, as is `most`
    private long between(int at, long least, long most) {
        int count = Math.min(Long.SIZE, endRow - firstRow - at);
        if (bytes.length > 0) {
            return RangeBits.between(bytes, at, count, least - base, most - base);
        }
        if (shorts.length > 0) {
            return RangeBits.between(shorts, at, count, least - base, most - base);
        }
        if (ints.length > 0) {
            return RangeBits.between(ints, at, count, least - base, most - base);
        }
        return longs.length > 0
                ? RangeBits.between(longs, at, count, least, most)
                : RangeBits.between(doubles, at, count, least, most);
    }

    /// Sets a bit for each of some rows that is not null.
    public void findValues(int from, int to, long[] into) {
        if (validity == null) {
            Arrays.fill(into, 0, Masks.words(to - from), -1);
        } else {
            Masks.copy(validity, from - firstRow, into, to - from);
        }
    }

    /// The first of some rows that is not null, or else `to`.
    public int firstValue(int from, int to) {
        return validity == null
                ? from
                : firstRow + Masks.firstSet(validity, from - firstRow, to - firstRow);
    }

    /// The first of some rows that is null, or else `to`.
    public int firstNull(int from, int to) {
        return validity == null
                ? to
                : firstRow + Masks.firstClear(validity, from - firstRow, to - firstRow);
    }

    /// A bit for each of some rows that is not null; null if none is.
    ///
    /// @param from a multiple of 64 behind [#firstRow]
    public long @Nullable [] validity(int from, int to) {
        int word = (from - firstRow) >> 6;
        return validity == null
                ? null
                : Arrays.copyOfRange(validity, word, word + ((to - from + 63) >> 6));
    }

    /// The result of some rows of integers, none of which is null. Loops over narrow arrays take a
    /// third of a nanosecond for each value.
    ///
    /// @throws ArithmeticException if a sum does not fit
    public long result(Function function, int firstOfThem, int endOfThem) {
        int from = firstOfThem - firstRow;
        int to = endOfThem - firstRow;
        return switch (function) {
            case COUNT -> to - from;
            case SUM -> Math.addExact(Math.multiplyExact(base, (long) (to - from)), sum(from, to));
            case MIN -> extreme(from, to, true);
            case MAX -> extreme(from, to, false);
            case FIRST, LAST, FIRST_TIME, LAST_TIME -> throw function.unexpected();
        };
    }

    private long extreme(int from, int to, boolean isLeast) {
        if (to - from < BOUND_ROWS / 4) {
            return base + (isLeast ? least(from, to) : greatest(from, to));
        }
        long[] known = bounds();
        long flip = isLeast ? 0 : -1; // turns the order round
        int side = isLeast ? 0 : 1;
        int first = Math.ceilDiv(from, BOUND_ROWS);
        int end = to / BOUND_ROWS;
        long best = Long.MAX_VALUE;
        for (int i = first; i < end; i++) {
            best = Math.min(best, known[2 * i + side] ^ flip);
        }
        int head = Math.min(to, first * BOUND_ROWS);
        if (from < head && (known[2 * (first - 1) + side] ^ flip) < best) {
            best =
                    Math.min(
                            best,
                            (base + (isLeast ? least(from, head) : greatest(from, head))) ^ flip);
        }
        int tail = Math.max(head, end * BOUND_ROWS);
        if (tail < to && (known[2 * end + side] ^ flip) < best) {
            best = Math.min(best, (base + (isLeast ? least(tail, to) : greatest(tail, to))) ^ flip);
        }
        return best ^ flip;
    }

    /// The value of a row that is not null: an integer or the bits of a double.
    public long bits(int row) {
        return doubles.length > 0
                ? Double.doubleToRawLongBits(doubles[row - firstRow])
                : result(Function.MAX, row, row + 1);
    }

    /// No value of these rows is less. Of doubles it is a [#sortKey]. What stands in the place of a
    /// null counts too.
    public long lowerBound(int from, int to) {
        long[] all = bounds();
        long least = Long.MAX_VALUE;
        for (int i = (from - firstRow) / BOUND_ROWS; i * BOUND_ROWS < to - firstRow; i++) {
            least = Math.min(least, all[2 * i]);
        }
        return least;
    }

    /// As [#lowerBound]: no value of these rows is greater.
    public long upperBound(int from, int to) {
        long[] all = bounds();
        long most = Long.MIN_VALUE;
        for (int i = (from - firstRow) / BOUND_ROWS; i * BOUND_ROWS < to - firstRow; i++) {
            most = Math.max(most, all[2 * i + 1]);
        }
        return most;
    }

    /// An integer in the order of the doubles: NaN is the greatest, and both zeros are equal.
    public static long sortKey(double value) {
        return RangeBits.sortKey(value);
    }

    private long[] bounds() {
        long[] known = bounds;
        if (known == null) {
            int rows = endRow - firstRow;
            known = new long[2 * Math.ceilDiv(rows, BOUND_ROWS)];
            for (int i = 0; i < known.length; i += 2) {
                int from = i / 2 * BOUND_ROWS;
                findBounds(from, Math.min(rows, from + BOUND_ROWS), known, i);
            }
            bounds = known;
        }
        return known;
    }

    private void findBounds(int from, int to, long[] into, int at) {
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        for (int i = from; i < to; i++) {
            long key = sortKey(doubles[i]);
            least = Math.min(least, key);
            most = Math.max(most, key);
        }
        into[at] = least;
        into[at + 1] = most;
    }

    private long sum(int from, int to) {
        long sum = 0;
        if (bytes.length > 0) {
            sum = to - from < SUM_ROWS ? sumOfBytes(from, to) : sumBefore(to) - sumBefore(from);
        } else if (shorts.length > 0) {
            for (int i = from; i < to; i++) {
                sum += shorts[i];
            }
        } else if (ints.length > 0) {
            for (int i = from; i < to; i++) {
                sum += ints[i];
            }
        } else {
            for (int i = from; i < to; i++) {
                sum = Math.addExact(sum, longs[i]);
            }
        }
        return sum;
    }

    private int sumBefore(int end) {
        return sumsOfBytes[end / SUM_ROWS] + sumOfBytes(end - end % SUM_ROWS, end);
    }

    /// Adds eight bytes at a time, as unsigned numbers in four lanes of 16 bits.
    private int sumOfBytes(int from, int to) {
        int sum = 0;
        int i = from;
        for (; i <= to - Long.BYTES; i += Long.BYTES) {
            long word = (long) WORD.get(bytes, i) ^ SIGNS;
            long lanes = (word & EVEN_BYTES) + ((word >>> 8) & EVEN_BYTES);
            sum += (int) ((lanes * LANES) >>> 48);
        }
        sum += Byte.MIN_VALUE * (i - from);
        for (; i < to; i++) {
            sum += bytes[i];
        }
        return sum;
    }

    private long least(int from, int to) {
        if (longs.length > 0) {
            long least = Long.MAX_VALUE;
            for (int i = from; i < to; i++) {
                least = Math.min(least, longs[i]);
            }
            return least;
        }
        int least = Integer.MAX_VALUE;
        if (bytes.length > 0) {
            for (int i = from; i < to; i++) {
                least = Math.min(least, bytes[i]);
            }
        } else if (shorts.length > 0) {
            for (int i = from; i < to; i++) {
                least = Math.min(least, shorts[i]);
            }
        } else {
            for (int i = from; i < to; i++) {
                least = Math.min(least, ints[i]);
            }
        }
        return least;
    }

    private long greatest(int from, int to) {
        if (longs.length > 0) {
            long greatest = Long.MIN_VALUE;
            for (int i = from; i < to; i++) {
                greatest = Math.max(greatest, longs[i]);
            }
            return greatest;
        }
        int greatest = Integer.MIN_VALUE;
        if (bytes.length > 0) {
            for (int i = from; i < to; i++) {
                greatest = Math.max(greatest, bytes[i]);
            }
        } else if (shorts.length > 0) {
            for (int i = from; i < to; i++) {
                greatest = Math.max(greatest, shorts[i]);
            }
        } else {
            for (int i = from; i < to; i++) {
                greatest = Math.max(greatest, ints[i]);
            }
        }
        return greatest;
    }

    @Override
    public long sizeBytes() {
        long values = bytes.length + 2L * shorts.length + 4L * (ints.length + sumsOfBytes.length);
        long wide = 8L * (longs.length + doubles.length + 2L * (endRow - firstRow) / BOUND_ROWS);
        return values + wide + (validity == null ? 0 : 8L * validity.length) + 150;
    }
}
