package terrane.engine.parquet;

import java.util.Arrays;

/// Parquet's encoding RLE: small numbers as runs of one number, or packed with a fixed width.
final class RunLengthEncoding {
    /// Four numbers of up to so many bits lie in eight bytes: if they begin in the middle of the
    /// first, their width is odd.
    private static final int FOUR_IN_A_WORD_BITS = 16;

    private RunLengthEncoding() {}

    /// Bits for the numbers below `limit`.
    static int width(int limit) {
        return Math.max(1, Integer.SIZE - Integer.numberOfLeadingZeros(limit - 1));
    }

    static void run(int value, int length, int width, PageBuffer out) {
        out.varint((long) length << 1);
        out.reserve(Integer.BYTES);
        PageBuffer.putInt(out.bytes, out.size, value);
        out.size += bytesFor(width);
    }

    private static int bytesFor(int bits) {
        return (bits + 7) >>> 3;
    }

    static void packed(int[] values, int from, int count, int width, PageBuffer out) {
        int groups = bytesFor(count);
        out.varint((long) groups << 1 | 1);
        out.reserve(groups * width + Long.BYTES);
        byte[] bytes = out.bytes;
        int at = out.size;
        long word = 0;
        int bits = 0;
        for (int i = from; i < from + count; i++) {
            long value = values[i];
            word |= value << bits;
            bits += width;
            if (bits >= Long.SIZE) {
                PageBuffer.putLong(bytes, at, word);
                at += Long.BYTES;
                bits -= Long.SIZE;
                word = value >>> (width - bits);
            }
        }
        PageBuffer.putLong(bytes, at, word);
        out.size += groups * width;
    }

    /// @throws IndexOutOfBoundsException if the bytes hold something else than `count` numbers
    static void decode(byte[] bytes, int from, int width, int[] values, int count) {
        var in = new ThriftReader(bytes, from);
        int done = 0;
        while (done < count) {
            long head = in.varint();
            int length = (int) (head >>> 1);
            int at = in.position();
            if (length <= 0 || length > count) {
                throw new IndexOutOfBoundsException("run that does not fit");
            }
            int end;
            if ((head & 1) == 0) {
                end = Math.min(count, done + length);
                int value = PageBuffer.getInt(bytes, at) & ((1 << width) - 1);
                // The tags of short series have runs of one row.
                if (length == 1) {
                    values[done] = value;
                } else {
                    Arrays.fill(values, done, end, value);
                }
                in.advance(bytesFor(width));
            } else {
                end = Math.min(count, done + length * Byte.SIZE);
                unpack(bytes, at, width, values, done, end);
                in.advance(length * width);
            }
            done = end;
        }
    }

    private static void unpack(byte[] bytes, int at, int width, int[] values, int from, int end) {
        int mask = (1 << width) - 1;
        long bit = (long) at << 3;
        int i = from;
        for (; i < end - 3 && width <= FOUR_IN_A_WORD_BITS; i += 4, bit += 4L * width) {
            long word = PageBuffer.getLong(bytes, (int) (bit >>> 3)) >>> (bit & 7);
            values[i] = (int) word & mask;
            values[i + 1] = (int) (word >>> width) & mask;
            values[i + 2] = (int) (word >>> (2 * width)) & mask;
            values[i + 3] = (int) (word >>> (3 * width)) & mask;
        }
        for (; i < end; i++) {
            values[i] = (int) (PageBuffer.getLong(bytes, (int) (bit >>> 3)) >>> (bit & 7)) & mask;
            bit += width;
        }
    }
}
