package terrane.engine.page;

import org.jspecify.annotations.Nullable;

import terrane.core.scan.AggregateRequest.Function;
import terrane.engine.mask.RangeBits;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/// Integers, in as few bytes as the largest difference between them needs: metrics mostly take one.
public final class IntegerPage extends ValuePage {
    private static final VarHandle WORD =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long SIGNS = 0x8080_8080_8080_8080L;
    private static final long EVEN_BYTES = 0x00FF_00FF_00FF_00FFL;
    private static final long LANES = 0x0001_0001_0001_0001L;

    /// Of bytes, the sum before every so many is kept: 6 % more memory, and a sum of any length
    /// reads two lines of the processor's cache.
    private static final int SUM_ROWS = 64;

    /// What is added to each stored integer.
    private final long base;

    private final byte[] bytes;
    private final int[] sumsOfBytes;
    private final short[] shorts;
    private final int[] ints;
    private final long[] longs;
    private final long[] bounds;

    /// Of integers that lie too far apart for [Distances].
    IntegerPage(int firstRow, int endRow, long @Nullable [] validity, long[] values) {
        super(firstRow, endRow, validity);
        int rows = endRow - firstRow;
        this.bounds = new long[2 * Math.ceilDiv(rows, BOUND_ROWS)];
        for (int i = 0; i < bounds.length; i += 2) {
            int from = i / 2 * BOUND_ROWS;
            findBounds(values, from, Math.min(rows, from + BOUND_ROWS), bounds, i);
        }
        this.base = 0;
        this.bytes = new byte[0];
        this.shorts = new short[0];
        this.ints = new int[0];
        this.longs = Arrays.copyOf(values, rows);
        this.sumsOfBytes = new int[1];
    }

    IntegerPage(int firstRow, int endRow, long @Nullable [] validity, Distances distances) {
        super(firstRow, endRow, validity);
        int rows = endRow - firstRow;
        this.bounds = new long[2 * Math.ceilDiv(rows, BOUND_ROWS)];
        long least = Long.MAX_VALUE;
        long most = Long.MIN_VALUE;
        for (int i = 0; i < bounds.length; i += 2) {
            int from = i / 2 * BOUND_ROWS;
            findBounds(distances, from, Math.min(rows, from + BOUND_ROWS), bounds, i);
            least = Math.min(least, bounds[i]);
            most = Math.max(most, bounds[i + 1]);
        }
        int needed = Long.SIZE - Long.numberOfLeadingZeros(most - least);
        int bits = needed <= Byte.SIZE ? Byte.SIZE : Integer.highestOneBit(2 * needed - 1);
        this.base = least + (1L << (bits - 1));
        this.bytes = new byte[bits == Byte.SIZE ? rows : 0];
        this.shorts = new short[bits == Short.SIZE ? rows : 0];
        this.ints = new int[bits == Integer.SIZE ? rows : 0];
        this.longs = new long[0];
        this.sumsOfBytes = new int[bytes.length / SUM_ROWS + 1];
        int shift = (int) (distances.origin - base);
        narrow(distances.values, shift, bytes);
        narrow(distances.values, shift, shorts);
        narrow(distances.values, shift, ints);
        addUp();
    }

    /// Of rows without a null.
    IntegerPage(int firstRow, SmallIntegers integers) {
        int rows = integers.distances().length;
        super(firstRow, firstRow + rows, null);
        this.bounds = new long[2 * Math.ceilDiv(rows, BOUND_ROWS)];
        for (int i = 0; i < bounds.length; i += 2) {
            int from = i / 2 * BOUND_ROWS;
            integers.findBounds(from, Math.min(rows, from + BOUND_ROWS), bounds, i);
        }
        this.base = integers.base();
        this.bytes = integers.distances();
        this.shorts = new short[0];
        this.ints = new int[0];
        this.longs = new long[0];
        this.sumsOfBytes = new int[rows / SUM_ROWS + 1];
        addUp();
    }

    private static void narrow(int[] values, int shift, byte[] into) {
        for (int i = 0; i < into.length; i++) {
            into[i] = (byte) (values[i] + shift);
        }
    }

    private static void narrow(int[] values, int shift, short[] into) {
        for (int i = 0; i < into.length; i++) {
            into[i] = (short) (values[i] + shift);
        }
    }

    private static void narrow(int[] values, int shift, int[] into) {
        for (int i = 0; i < into.length; i++) {
            into[i] = values[i] + shift;
        }
    }

    /// As [#sumOfBytes], but the lanes are added only once for each sum.
    private void addUp() {
        int sum = 0;
        for (int i = 1; i < sumsOfBytes.length; i++) {
            long lanes = 0;
            for (int at = 0; at < SUM_ROWS; at += Long.BYTES) {
                long word = (long) WORD.get(bytes, (i - 1) * SUM_ROWS + at) ^ SIGNS;
                lanes += (word & EVEN_BYTES) + ((word >>> 8) & EVEN_BYTES);
            }
            sum += (int) ((lanes * LANES) >>> 48) + Byte.MIN_VALUE * SUM_ROWS;
            sumsOfBytes[i] = sum;
        }
    }

    private static void findBounds(Distances distances, int from, int to, long[] into, int at) {
        int[] values = distances.values;
        int least = Integer.MAX_VALUE;
        int most = Integer.MIN_VALUE;
        for (int i = from; i < to; i++) {
            least = Math.min(least, values[i]);
            most = Math.max(most, values[i]);
        }
        into[at] = distances.origin + least;
        into[at + 1] = distances.origin + most;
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

    @Override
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

    /// As [#read], for a page of [Distances] whose values are exact as doubles.
    void readAsDoubles(int from, int to, double[] into) {
        int first = from - firstRow;
        double origin = (double) base;
        if (bytes.length > 0) {
            for (int i = 0; i < to - from; i++) {
                into[i] = origin + bytes[first + i];
            }
        } else if (shorts.length > 0) {
            for (int i = 0; i < to - from; i++) {
                into[i] = origin + shorts[first + i];
            }
        } else {
            for (int i = 0; i < to - from; i++) {
                into[i] = origin + ints[first + i];
            }
        }
    }

    @Override
    public long bits(int row) {
        int at = row - firstRow;
        if (bytes.length > 0) {
            return base + bytes[at];
        }
        if (shorts.length > 0) {
            return base + shorts[at];
        }
        return ints.length > 0 ? base + ints[at] : longs[at];
    }

    @Override
    void compare(int from, int to, long least, long most, long[] into, int word) {
        int block = from / BOUND_ROWS * 2;
        boolean areClose = bytes.length > 0 && bounds[block + 1] - bounds[block] <= Byte.MAX_VALUE;
        for (int at = from, next = word; at < to; at += Long.SIZE) {
            into[next++] =
                    areClose && at + Long.SIZE <= bytes.length
                            ? RangeBits.betweenNarrow(bytes, at, least - base, most - base)
                            : between(at, least, most);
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
        return RangeBits.between(longs, at, count, least, most);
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
    long[] bounds() {
        return bounds;
    }

    @Override
    long valueBytes() {
        return bytes.length
                + 2L * shorts.length
                + 4L * (ints.length + sumsOfBytes.length)
                + 8L * longs.length;
    }
}
