package terrane.engine.parquet;

import java.util.Arrays;

/// Parquet's encoding DELTA_BINARY_PACKED: the first number, then blocks of 128 differences between
/// neighbours. A block has its smallest difference and what the others exceed it by, in four parts
/// of 32 with a width each.
final class DeltaBinaryPacked {
    static final int BLOCK = 128;
    private static final int PARTS = 4;
    private static final int PART = BLOCK / PARTS;

    /// From any bit of a byte on, eight bytes hold a whole number of at most so many bits.
    private static final int NARROW_BITS_MAX = 56;

    /// In each byte of a word: the lowest bit, and all bits but the highest.
    private static final long ONES = 0x0101_0101_0101_0101L;

    private static final long LOW_BITS = Byte.MAX_VALUE * ONES;

    /// The differences of a page. Whole arrays at a time, because only long loops are vectorized.
    private final long[] deltas = new long[PageLayout.PAGE_ROWS_MAX + BLOCK];

    /// The largest difference of each part of a block.
    private final long[] largest = new long[PARTS];

    /// @param narrow for columns of 32 bits, whose differences wrap around at that width
    void encode(long[] values, int count, boolean narrow, PageBuffer out) {
        int shift = narrow ? Integer.SIZE : 0;
        out.varint(BLOCK);
        out.varint(PARTS);
        out.varint(count);
        out.zigzag(count == 0 ? 0 : values[0] << shift >> shift);
        int deltaCount = Math.max(0, count - 1);
        for (int i = 0; i < deltaCount; i++) {
            deltas[i] = (values[i + 1] - values[i]) << shift >> shift;
        }
        int blocksEnd = (deltaCount + BLOCK - 1) / BLOCK * BLOCK;
        if (deltaCount > 0) {
            Arrays.fill(deltas, deltaCount, blocksEnd, deltas[deltaCount - 1]);
        }
        out.reserve(blocksEnd / BLOCK * (10 + PARTS) + blocksEnd * Long.BYTES);
        for (int from = 0; from < blocksEnd; from += BLOCK) {
            long least = least(from);
            out.zigzag(least);
            int widths = out.size;
            out.size += PARTS;
            PageBuffer.putInt(out.bytes, widths, 0);
            // Parts without a value have the width 0 and no bytes.
            for (int part = 0; part < PARTS && from + part * PART < deltaCount; part++) {
                int width = Long.SIZE - Long.numberOfLeadingZeros(largest[part] - least);
                width = width > NARROW_BITS_MAX ? Long.SIZE : width;
                out.bytes[widths + part] = (byte) width;
                pack(from + part * PART, least, width, out);
            }
        }
    }

    /// @return the smallest difference of a block
    private long least(int from) {
        long least = Long.MAX_VALUE;
        for (int part = 0; part < PARTS; part++) {
            long min = Long.MAX_VALUE;
            long max = Long.MIN_VALUE;
            int first = from + part * PART;
            for (int i = first; i < first + PART; i++) {
                min = Math.min(min, deltas[i]);
                max = Math.max(max, deltas[i]);
            }
            largest[part] = max;
            least = Math.min(least, min);
        }
        return least;
    }

    private void pack(int from, long least, int width, PageBuffer out) {
        byte[] bytes = out.bytes;
        int at = out.size;
        long word = 0;
        if (width <= 2) {
            for (int i = 0; i < PART; i++) {
                word |= (deltas[from + i] - least) << (i * width);
            }
            PageBuffer.putLong(bytes, at, word);
            out.size += PART / Byte.SIZE * width;
            return;
        }
        int bits = 0;
        for (int i = from; i < from + PART; i++) {
            long rest = deltas[i] - least;
            word |= rest << bits;
            bits += width;
            if (bits >= Long.SIZE) {
                PageBuffer.putLong(bytes, at, word);
                at += Long.BYTES;
                bits -= Long.SIZE;
                word = bits == 0 ? 0 : rest >>> (width - bits);
            }
        }
        PageBuffer.putLong(bytes, at, word); // half a word if the width is odd
        out.size += PART / Byte.SIZE * width;
    }

    /// @param values with room for a block more than `count`; what it holds there is undefined
    /// @param count as the page says
    /// @throws IndexOutOfBoundsException if the bytes hold something else
    static void decode(byte[] bytes, int from, long[] values, int count) {
        int at = decodeFirst(bytes, from, values, count);
        for (int i = 1; i < count; i += BLOCK) {
            at = decodeBlock(bytes, at, values, i, count);
        }
    }

    /// Puts the first number into `values[0]`.
    ///
    /// @return where the first block begins
    static int decodeFirst(byte[] bytes, int from, long[] values, int count) {
        var head = new ThriftReader(bytes, from);
        if (head.varint() != BLOCK || head.varint() != PARTS || head.varint() != count) {
            throw new IndexOutOfBoundsException("other blocks or another count");
        }
        values[0] = head.i64();
        return head.position();
    }

    /// @param first the place of the block's first number; the number before stands before it
    /// @param end the place behind the last number of the page
    /// @return where the next block begins
    static int decodeBlock(byte[] bytes, int from, long[] values, int first, int end) {
        int at = from;
        long least = 0;
        byte next;
        int shift = 0;
        do {
            next = bytes[at++];
            least |= (long) (next & 0x7F) << shift;
            shift += 7;
        } while (next < 0);
        least = (least >>> 1) ^ -(least & 1);
        int widths = at;
        at += PARTS;
        for (int part = 0; part < PARTS && first + part * PART < end; part++) {
            int width = bytes[widths + part];
            unpack(bytes, at, width, least, values, first + part * PART);
            at += PART / Byte.SIZE * width;
        }
        return at;
    }

    /// Decodes a part, whose loops are of a fixed length and have no branches.
    private static void unpack(
            byte[] bytes, int at, int width, long least, long[] values, int from) {
        long value = values[from - 1];
        if (width == 0) {
            for (int i = 0; i < PART; i++) {
                values[from + i] = value + (i + 1) * least;
            }
        } else if (width <= Byte.SIZE) {
            long mask = -1L >>> -width;
            for (int i = 0; i < PART; i += Byte.SIZE) {
                long word = PageBuffer.getLong(bytes, at + i / Byte.SIZE * width);
                for (int k = 0; k < Byte.SIZE; k++) {
                    value += least + (word & mask);
                    values[from + i + k] = value;
                    word >>>= width;
                }
            }
        } else if (width <= NARROW_BITS_MAX) {
            long mask = -1L >>> -width;
            for (int i = 0; i < PART; i++) {
                int bit = i * width;
                long word = PageBuffer.getLong(bytes, at + (bit >>> 3)) >>> (bit & 7);
                value += least + (word & mask);
                values[from + i] = value;
            }
        } else {
            for (int i = 0; i < PART; i++) {
                value += least + PageBuffer.getLong(bytes, at + i * Long.BYTES);
                values[from + i] = value;
            }
        }
    }

    /// As [#decode], for [terrane.engine.page.SmallIntegers]. Their distances from the base are
    /// computed modulo 128, eight at a time.
    ///
    /// @return false if the differences are too wide for such integers
    static boolean decodeSmall(byte[] bytes, int from, long base, byte[] distances, int count) {
        long[] first = new long[1];
        var in = new ThriftReader(bytes, decodeFirst(bytes, from, first, count));
        distances[0] = (byte) ((first[0] - base) & Byte.MAX_VALUE);
        for (int block = 1; block < count; block += BLOCK) {
            long leasts = (in.i64() & Byte.MAX_VALUE) * ONES;
            int widths = in.position();
            int at = widths + PARTS;
            for (int part = 0; part < PARTS && block + part * PART < count; part++) {
                int width = bytes[widths + part];
                if (width < 0 || width > Byte.SIZE) {
                    return false;
                }
                unpackSmall(bytes, at, width, leasts, distances, block + part * PART);
                at += PART / Byte.SIZE * width;
            }
            in.advance(at - widths);
        }
        return true;
    }

    /// Moves eight differences into a byte each by halving them three times, and adds them up in
    /// three more steps. [Long#expand] would do the first, but is slow on many processors.
    private static void unpackSmall(
            byte[] bytes, int at, int width, long leasts, byte[] distances, int from) {
        long four = (1L << (4 * width)) - 1;
        long two = ((1L << (2 * width)) - 1) * 0x0000_0001_0000_0001L;
        long one = (((1L << width) - 1) & Byte.MAX_VALUE) * 0x0001_0001_0001_0001L;
        long before = distances[from - 1];
        for (int i = 0; i < PART / Byte.SIZE; i++) {
            long word = PageBuffer.getLong(bytes, at + i * width);
            word = (word & four) | (((word >>> (4 * width)) & four) << 32);
            word = (word & two) | (((word >>> (2 * width)) & two) << 16);
            word = (word & one) | (((word >>> width) & one) << 8);
            word = (word + leasts) & LOW_BITS;
            word = (word + (word << 8)) & LOW_BITS;
            word = (word + (word << 16)) & LOW_BITS;
            word = (word + (word << 32)) & LOW_BITS;
            word = (word + before * ONES) & LOW_BITS;
            before = word >>> 56;
            PageBuffer.putLong(distances, from + i * Byte.SIZE, word);
        }
    }
}
