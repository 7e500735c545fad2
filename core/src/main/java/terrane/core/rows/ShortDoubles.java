package terrane.core.rows;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntConsumer;

/// Stores each double in as few bytes as it needs: `docs/formats/rows.md`. The samples of a scrape
/// have nothing in common, so no exponent and no width suits them all. But most are small integers
/// or short decimals.
///
/// Each value has a *head* of one byte. All heads come first, and then the digits of those that
/// have some.
final class ShortDoubles {
    private static final VarHandle LONG =
            MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    /// A head below this is the value itself.
    private static final int HAS_DIGITS = 0x80;

    /// In place of an exponent: the digits are the bits of the double.
    private static final int BITS = 15;

    /// Exporters count nanoseconds at most, and each try costs a division.
    private static final int TRIED_EXPONENT_MAX = 9;

    private static final int BLOCK = PackedIntegers.BLOCK;

    private static final long EACH_BYTE = 0x0101010101010101L;

    private ShortDoubles() {}

    /// The most bytes that [#write] touches.
    static int sizeAtMost(int count) {
        return 9 * count + PackedIntegers.SPARE_BYTES;
    }

    /// @param in has `count` doubles of eight bytes from `from` on
    /// @return how many bytes of `out` are written
    static int write(byte[] in, int from, int count, byte[] out) {
        int at = count;
        for (int i = 0; i < count; i++) {
            long bits = (long) LONG.get(in, from + 8 * i);
            double value = Double.longBitsToDouble(bits);
            int small = (int) value & (HAS_DIGITS - 1);
            if (Double.doubleToRawLongBits(small) == bits) {
                out[i] = (byte) small;
                continue;
            }
            int exponent = 0;
            long digits = Decimals.scaled(value, 0);
            while (digits == Long.MIN_VALUE && exponent < TRIED_EXPONENT_MAX) {
                digits = Decimals.scaled(value, ++exponent);
            }
            boolean isShort = digits != Long.MIN_VALUE;
            long stored = isShort ? (digits << 1) ^ (digits >> 63) : bits;
            int length = (71 - Long.numberOfLeadingZeros(stored | 1)) >> 3;
            out[i] = (byte) (HAS_DIGITS | (isShort ? exponent : BITS) << 3 | (length - 1));
            LONG.set(out, at, stored);
            at += length;
        }
        return at;
    }

    /// How many bytes of digits belong to some heads.
    static int digitBytes(byte[] in, int from, int to) {
        int bytes = 0;
        int at = from;
        for (; at + Long.BYTES <= to; at += Long.BYTES) { // eight heads at a time
            long heads = (long) LONG.get(in, at);
            long withDigits = (heads >>> 7) & EACH_BYTE;
            bytes += (int) ((((heads & (7 * withDigits)) + withDigits) * EACH_BYTE) >>> 56);
        }
        for (; at < to; at++) {
            bytes += digitBytes(in[at]);
        }
        return bytes;
    }

    private static int digitBytes(byte head) {
        return ((head & 7) + 1) & (head >> 7);
    }

    /// @param at of the first head; [PackedIntegers#SPARE_BYTES] follow the last digits
    static void read(byte[] in, int at, int count, double[] into, int from) {
        int digitsAt = at + count;
        for (int i = 0; i < count; i++) {
            byte head = in[at + i];
            into[from + i] = value(in, head, digitsAt);
            digitsAt += digitBytes(head);
        }
    }

    /// Adds the position of the first head, and then that of the digits of each [#BLOCK].
    static void mark(byte[] in, int at, int count, IntConsumer marks) {
        marks.accept(at);
        for (int start = 0, digitsAt = at + count; start < count; start += BLOCK) {
            marks.accept(digitsAt);
            digitsAt += digitBytes(in, at + start, at + Math.min(count, start + BLOCK));
        }
    }

    /// Reads some of `count` values.
    ///
    /// @param marks ascending positions, among them all or none of those of [#mark]
    /// @param places ascending
    static double[] read(byte[] in, int at, int count, int[] marks, int[] places) {
        double[] values = new double[places.length];
        int firstMark = Arrays.binarySearch(marks, at);
        int digitsAt = at + count;
        int passed = 0;
        for (int i = 0; i < places.length; i++) {
            if (firstMark >= 0 && (places[i] & -BLOCK) > passed) {
                passed = places[i] & -BLOCK;
                digitsAt = marks[firstMark + 1 + passed / BLOCK];
            }
            digitsAt += digitBytes(in, at + passed, at + places[i]);
            passed = places[i];
            values[i] = value(in, in[at + passed], digitsAt);
        }
        return values;
    }

    private static double value(byte[] in, byte head, int digitsAt) {
        if (head >= 0) {
            return head;
        }
        long stored = (long) LONG.get(in, digitsAt) & (-1L >>> (56 - 8 * (head & 7)));
        int exponent = (head >> 3) & BITS;
        return exponent == BITS
                ? Double.longBitsToDouble(stored)
                : Decimals.toDouble((stored >>> 1) ^ -(stored & 1), exponent);
    }
}
