package terrane.engine.parquet;

import org.jspecify.annotations.Nullable;

import terrane.engine.mask.Masks;

import java.util.Arrays;

/// Which rows of a page have a value, as bitmaps of [terrane.core.rows.ColumnValues] say it, and
/// how Parquet does: by "definition levels" of one bit, as one run or as a bitmap.
final class PageValidity {
    private final long[] words = new long[PageLayout.PAGE_ROWS_MAX / Long.SIZE + 1];
    private int rowCount;
    private int nullCount;

    int rowCount() {
        return rowCount;
    }

    int nullCount() {
        return nullCount;
    }

    void clear() {
        Arrays.fill(words, 0);
        rowCount = 0;
        nullCount = 0;
    }

    /// 1 if the row has a value, else 0.
    static int bit(long[] validity, int row) {
        return (int) (validity[row >>> 6] >>> row) & 1;
    }

    /// @return how many of these rows have no value
    int append(long @Nullable [] validity, int from, int count) {
        int before = nullCount;
        for (int i = 0; i < count; i += Long.SIZE) {
            int length = Math.min(Long.SIZE, count - i);
            long word = -1L >>> -length;
            if (validity != null) {
                word &= wordAt(validity, from + i);
            }
            nullCount += length - Long.bitCount(word);
            int at = rowCount >>> 6;
            words[at] |= word << rowCount;
            if ((rowCount & 63) + length > Long.SIZE) {
                words[at + 1] = word >>> -rowCount;
            }
            rowCount += length;
        }
        return nullCount - before;
    }

    /// The 64 bits from any position on; what lies behind the array is 0.
    private static long wordAt(long[] words, int bit) {
        int at = bit >>> 6;
        long low = words[at] >>> bit;
        boolean more = (bit & 63) != 0 && at + 1 < words.length;
        return more ? low | words[at + 1] << -bit : low;
    }

    /// How many of these rows have a value.
    ///
    /// @param from a multiple of 64
    int presentBetween(int from, int end) {
        if (nullCount == 0) {
            return end - from;
        }
        int present = 0;
        for (int row = from; row < end; row += Long.SIZE) {
            present += Long.bitCount(words[row >>> 6] & -1L >>> -Math.min(Long.SIZE, end - row));
        }
        return present;
    }

    /// Writes the levels of some of the rows.
    ///
    /// @param from a multiple of 64
    void encode(int from, int end, PageBuffer out) {
        int lengthAt = out.size;
        out.i32(0);
        int rows = end - from;
        int present = presentBetween(from, end);
        if (present == 0 || present == rows) {
            RunLengthEncoding.run(present == 0 ? 0 : 1, rows, 1, out);
        } else {
            int bytes = (rows + 7) >>> 3;
            out.varint((long) bytes << 1 | 1);
            out.reserve(bytes + Long.BYTES);
            for (int i = 0; i < bytes; i += Long.BYTES) {
                PageBuffer.putLong(out.bytes, out.size + i, words[(from >>> 6) + (i >>> 3)]);
            }
            out.size += bytes;
        }
        PageBuffer.putInt(out.bytes, lengthAt, out.size - lengthAt - Integer.BYTES);
    }

    /// Reads the levels of a page.
    ///
    /// @param validity where bit `i` says whether row `i` has a value
    /// @return how many of the rows have a value
    static int decode(byte[] bytes, int from, int rows, long[] validity) {
        var in = new ThriftReader(bytes, from);
        Arrays.fill(validity, 0);
        int present = 0;
        for (int row = 0; row < rows; ) {
            long head = in.varint();
            int length = (int) (head >>> 1);
            int at = in.position();
            if (length <= 0 || length > rows || ((head & 1) != 0 && row > 0)) {
                throw new IndexOutOfBoundsException("levels that do not fit");
            }
            if ((head & 1) != 0) {
                for (int i = 0; i < rows; i += Long.SIZE) {
                    long mask = -1L >>> -Math.min(Long.SIZE, rows - i);
                    long word = PageBuffer.getLong(bytes, at + (i >>> 3)) & mask;
                    validity[i >>> 6] = word;
                    present += Long.bitCount(word);
                }
                return present;
            }
            int end = Math.min(rows, row + length);
            if (bytes[at] == 1) {
                Masks.set(validity, row, end);
                present += end - row;
            }
            row = end;
            in.advance(1);
        }
        return present;
    }
}
