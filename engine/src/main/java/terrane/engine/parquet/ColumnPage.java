package terrane.engine.parquet;

import org.jspecify.annotations.Nullable;

import terrane.core.rows.ColumnValues;
import terrane.core.rows.Validity;
import terrane.core.table.ColumnType;
import terrane.engine.mask.Masks;
import terrane.engine.mask.RankedBits;
import terrane.engine.mask.SparseColumn;
import terrane.engine.page.Distances;
import terrane.engine.page.ValuePage;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/// Decoded rows of one column, as [terrane.core.rows.ColumnValues] has them: by the column's type
/// [#longs], [#doubles], or [#dictionary] with [#codes]. What stands at a null row is undefined,
/// except that its code is 0.
///
/// The arrays may be longer than the page. They are overwritten when the same reader reads another
/// page of the same column; dictionaries are not.
public final class ColumnPage {
    private static final long[] ZEROS = new long[PageLayout.PAGE_ROWS_MAX];
    private static final double[] REAL_ZEROS = new double[PageLayout.PAGE_ROWS_MAX];
    private static final int[] ZERO_CODES = new int[PageLayout.PAGE_ROWS_MAX];
    private static final byte[][] EMPTY_TEXT = {{}};

    int firstRow;
    int endRow;
    boolean hasNulls;
    long[] validity = new long[0];
    long[] longs = new long[0];
    double[] doubles = new double[0];
    byte[][] dictionary = new byte[0][];
    int[] codes = new int[0];

    ColumnPage() {}

    /// As many nulls as a page can have. All columns share the arrays.
    public static ColumnValues nulls(int id, ColumnType type) {
        var validity = Optional.of(ZEROS);
        return switch (type.physical()) {
            case LONG -> new ColumnValues.Longs(id, type, validity, ZEROS);
            case DOUBLE -> new ColumnValues.Doubles(id, type, validity, REAL_ZEROS);
            case BYTES -> new ColumnValues.Bytes(id, type, validity, EMPTY_TEXT, ZERO_CODES);
        };
    }

    /// The page's first row in the file. It stands at index 0 of the arrays.
    public int firstRow() {
        return firstRow;
    }

    /// The row behind the page.
    public int endRow() {
        return endRow;
    }

    /// Null if no row is null.
    public long @Nullable [] validity() {
        return hasNulls ? validity : null;
    }

    /// @param row in the file
    public boolean isNull(int row) {
        return hasNulls && PageValidity.bit(validity, row - firstRow) == 0;
    }

    /// Integers, booleans, dates or timestamps.
    public long[] longs() {
        return longs;
    }

    public double[] doubles() {
        return doubles;
    }

    /// Strings or binary values. The pages of a row group mostly share one.
    public byte[][] dictionary() {
        return dictionary;
    }

    public int[] codes() {
        return codes;
    }

    /// Copies a page that is not [#spread].
    ValuePage toNumbers(FileColumn column, int present, Distances room) {
        if (Validity.isSparse(present, (long) endRow - firstRow)) {
            return ValuePage.of(firstRow, withoutNulls(column));
        }
        spread(column.type().physical(), present);
        long[] bits = hasNulls ? validity.clone() : null;
        return column.type().physical() == ColumnType.Physical.DOUBLE
                ? ValuePage.of(firstRow, endRow, bits, doubles, room)
                : ValuePage.of(firstRow, endRow, bits, longs, room);
    }

    /// Shares the values of a page that is not [#spread], of a nullable column.
    SparseColumn withoutNulls(FileColumn column) {
        int rows = endRow - firstRow;
        int id = column.fieldId();
        var type = column.type();
        return new SparseColumn(
                new RankedBits(Arrays.copyOf(validity, Masks.words(rows)), rows),
                switch (type.physical()) {
                    case LONG -> new ColumnValues.Longs(id, type, Optional.empty(), longs);
                    case DOUBLE -> new ColumnValues.Doubles(id, type, Optional.empty(), doubles);
                    case BYTES ->
                            new ColumnValues.Bytes(id, type, Optional.empty(), dictionary, codes);
                });
    }

    /// Moves the values that are not null, which stand at the begin, to their rows.
    void spread(ColumnType.Physical physical, int present) {
        int rows = endRow - firstRow;
        if (Validity.isSparse(present, rows)) {
            spreadFew(physical, Validity.rows(validity, rows));
        } else if (hasNulls) {
            switch (physical) {
                case LONG -> spreadNumbers(longs, present, this::spreadLongs);
                case DOUBLE -> spreadNumbers(doubles, present, this::spreadDoubles);
                case BYTES -> spreadCodes(rows, present);
            }
        }
    }

    private void spreadFew(ColumnType.Physical physical, int[] rows) {
        if (physical == ColumnType.Physical.BYTES) {
            Arrays.fill(codes, rows.length, endRow - firstRow, 0);
        }
        for (int i = rows.length - 1; i >= 0 && i < rows[i]; i--) {
            switch (physical) {
                case LONG -> longs[rows[i]] = longs[i];
                case DOUBLE -> doubles[rows[i]] = doubles[i];
                case BYTES -> {
                    codes[rows[i]] = codes[i];
                    codes[i] = 0;
                }
            }
        }
    }

    /// Spreads the rows of one word of the validity.
    private interface WordSpreader {
        /// @param last the place of the last value that is not behind these rows, or -1
        void spread(long word, int first, int end, int last);
    }

    /// A null gets the value of a neighbour.
    private void spreadNumbers(Object numbers, int present, WordSpreader spreader) {
        int left = present;
        for (int end = endRow - firstRow; left < end; ) {
            int first = (end - 1) & -Long.SIZE;
            long word = validity[first >> 6];
            int count = Long.bitCount(word);
            if (count == end - first) {
                System.arraycopy(numbers, left - count, numbers, first, count);
            } else {
                spreader.spread(word, first, end, left - 1);
            }
            left -= count;
            end = first;
        }
    }

    private void spreadLongs(long word, int first, int end, int last) {
        int from = last;
        for (int row = end - 1; row >= first; row--) {
            longs[row] = longs[Math.max(0, from)];
            from -= (int) (word >>> row) & 1;
        }
    }

    private void spreadDoubles(long word, int first, int end, int last) {
        int from = last;
        for (int row = end - 1; row >= first; row--) {
            doubles[row] = doubles[Math.max(0, from)];
            from -= (int) (word >>> row) & 1;
        }
    }

    private void spreadCodes(int rows, int present) {
        int from = present;
        for (int row = rows - 1; row >= 0 && from <= row; row--) {
            int bit = PageValidity.bit(validity, row);
            from -= bit;
            codes[row] = bit == 0 ? 0 : codes[from];
        }
    }

    /// A page of times or doubles that is decompressed, but not decoded. It takes about a quarter
    /// of the memory, and any *stretch* of 128 rows is decoded in a fraction of a microsecond.
    /// Immutable.
    public static final class Unpacked {
        public static final int STRETCH_ROWS = DeltaBinaryPacked.BLOCK;

        private static final int STRETCH_WORDS = STRETCH_ROWS / Long.SIZE;

        private final FileColumn column;
        private final ColumnChunk.Encoding encoding;
        private final byte[] bytes;
        private final int firstRow;
        private final int endRow;

        /// Null if no row is null.
        private final long @Nullable [] validity;

        /// For each word of the validity, how many rows before it have a value.
        private final int[] valuesBeforeWord;

        /// Where the values or their codes begin, and the bits of each.
        private final int valuesAt;

        private final int width;

        /// Of differences: for each stretch its first number, and where the next ones stand.
        private final long[] firsts;

        private final int[] positions;

        /// Some rows of the page.
        ///
        /// @param validity null if no row of the page is null
        /// @param values integers, or the bits of doubles; may be longer than needed
        public record Stretch(
                int firstRow, int endRow, long @Nullable [] validity, long[] values) {}

        /// @throws IndexOutOfBoundsException if the bytes are no such page
        Unpacked(
                FileColumn column,
                ColumnChunk.Encoding encoding,
                byte[] bytes,
                int first,
                int end) {
            this.column = column;
            this.encoding = encoding;
            this.bytes = bytes;
            this.firstRow = first;
            this.endRow = end;
            int rows = end - first;
            int at = 0;
            int present = rows;
            long[] bits = null;
            if (column.nullable()) {
                at = Integer.BYTES + PageBuffer.getInt(bytes, 0);
                bits = new long[(rows >>> 6) + STRETCH_WORDS];
                present = PageValidity.decode(bytes, Integer.BYTES, rows, bits);
            }
            this.validity = present < rows ? bits : null;
            this.valuesBeforeWord = validity == null ? new int[0] : countValues(validity);
            this.width = hasDictionary() ? bytes[at] : Long.SIZE;
            this.valuesAt = hasDictionary() ? behindHead(at + 1, present) : at;
            boolean hasDeltas = encoding == ColumnChunk.Encoding.DELTA_BINARY_PACKED;
            this.firsts = new long[hasDeltas ? Math.ceilDiv(rows, STRETCH_ROWS) : 0];
            this.positions = new int[firsts.length];
            if (hasDeltas) {
                findStretches(rows);
            }
        }

        private static int[] countValues(long[] validity) {
            int[] before = new int[validity.length];
            for (int word = 1; word < before.length; word++) {
                before[word] = before[word - 1] + Long.bitCount(validity[word - 1]);
            }
            return before;
        }

        /// The writer packs all codes of a page in one run.
        private int behindHead(int at, int count) {
            var in = new ThriftReader(bytes, at);
            if (in.varint() != ((long) Math.ceilDiv(count, Byte.SIZE) << 1 | 1)) {
                throw new IndexOutOfBoundsException("codes that are not packed");
            }
            return in.position();
        }

        private void findStretches(int rows) {
            long[] values = new long[STRETCH_ROWS + 1];
            int at = DeltaBinaryPacked.decodeFirst(bytes, valuesAt, values, rows);
            for (int stretch = 0; stretch < firsts.length; stretch++) {
                firsts[stretch] = values[0];
                positions[stretch] = at;
                if (stretch + 1 < firsts.length) {
                    at = DeltaBinaryPacked.decodeBlock(bytes, at, values, 1, values.length);
                    values[0] = values[STRETCH_ROWS];
                }
            }
        }

        public boolean has(int row) {
            return row >= firstRow && row < endRow;
        }

        public boolean hasDictionary() {
            return encoding == ColumnChunk.Encoding.RLE_DICTIONARY;
        }

        /// Decodes the stretch that has a row.
        ///
        /// @param dictionary of the row group, if the page [#hasDictionary]
        public Stretch stretch(int row, long[] dictionary) {
            int stretch = (row - firstRow) / STRETCH_ROWS;
            int first = firstRow + stretch * STRETCH_ROWS;
            int rows = Math.min(STRETCH_ROWS, endRow - first);
            long[] values = new long[STRETCH_ROWS + 1];
            if (firsts.length > 0) {
                values[0] = firsts[stretch];
                if (rows > 1) {
                    DeltaBinaryPacked.decodeBlock(bytes, positions[stretch], values, 1, rows);
                }
                for (int i = 0; column.isConverted() && i < rows; i++) {
                    values[i] = column.fromFile(values[i]);
                }
                return new Stretch(first, first + rows, null, values);
            }
            int word = stretch * STRETCH_WORDS;
            long[] bits =
                    validity == null
                            ? null
                            : Arrays.copyOfRange(validity, word, word + STRETCH_WORDS);
            long bit = (long) Byte.SIZE * valuesAt + (long) width * valuesBefore(first - firstRow);
            long mask = -1L >>> -width;
            for (int i = 0; i < rows; i++) {
                if (bits == null || (bits[i >> 6] & (1L << i)) != 0) {
                    long stored =
                            (PageBuffer.getLong(bytes, (int) (bit >>> 3)) >>> (bit & 7)) & mask;
                    values[i] = hasDictionary() ? dictionary[(int) stored] : stored;
                    bit += width;
                }
            }
            return new Stretch(first, first + rows, bits, values);
        }

        /// Puts the doubles of some rows at the start of an array.
        ///
        /// @param dictionary as for [#stretch]
        /// @param absent stands for null
        public void read(int from, int to, long[] dictionary, double absent, double[] into) {
            int first = from - firstRow;
            int number = valuesBefore(first);
            if (valuesBefore(to - firstRow) - number == to - from) {
                readPresent(number, to - from, dictionary, into);
                return;
            }
            for (int i = 0; i < to - from; i++) {
                into[i] = isNull(first + i) ? absent : number(number++, dictionary);
            }
        }

        private void readPresent(int number, int count, long[] dictionary, double[] into) {
            if (!hasDictionary()) {
                ByteBuffer.wrap(bytes, valuesAt + Long.BYTES * number, Long.BYTES * count)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .asDoubleBuffer()
                        .get(into, 0, count);
                return;
            }
            int mask = (1 << width) - 1;
            int bit = Byte.SIZE * valuesAt + width * number;
            for (int i = 0; i < count; i++, bit += width) {
                int code = (int) (PageBuffer.getLong(bytes, bit >>> 3) >>> (bit & 7)) & mask;
                into[i] = Double.longBitsToDouble(dictionary[code]);
            }
        }

        /// As [#read], for one row.
        public double value(int row, long[] dictionary, double absent) {
            int place = row - firstRow;
            return isNull(place) ? absent : number(valuesBefore(place), dictionary);
        }

        /// @param number counts only the rows that have a value
        private double number(int number, long[] dictionary) {
            int bit = Byte.SIZE * valuesAt + width * number;
            long stored = (PageBuffer.getLong(bytes, bit >>> 3) >>> (bit & 7)) & (-1L >>> -width);
            return Double.longBitsToDouble(hasDictionary() ? dictionary[(int) stored] : stored);
        }

        private boolean isNull(int place) {
            return validity != null && PageValidity.bit(validity, place) == 0;
        }

        /// How many rows before a place in the page have a value.
        private int valuesBefore(int place) {
            return validity == null
                    ? place
                    : valuesBeforeWord[place >> 6]
                            + Long.bitCount(validity[place >> 6] & ((1L << place) - 1));
        }

        public long sizeBytes() {
            return 100
                    + bytes.length
                    + 12L * firsts.length
                    + (validity == null ? 0 : 12L * validity.length);
        }
    }
}
