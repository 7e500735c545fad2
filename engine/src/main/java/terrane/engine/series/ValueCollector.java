package terrane.engine.series;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.rows.ColumnValues.Bytes;
import terrane.core.rows.ColumnValues.Doubles;
import terrane.core.rows.ColumnValues.Longs;
import terrane.core.rows.Dictionary;
import terrane.core.table.Column;
import terrane.core.table.ColumnType.Physical;
import terrane.engine.mask.Masks;
import terrane.engine.page.ValuePage;
import terrane.engine.text.FileTexts;

import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/// Collects values of one column from several places.
public final class ValueCollector {
    private static final int ROWS_MIN = 64;
    private static final byte[] NOTHING = new byte[0];

    private static final long LAST_BYTES_MAX = HeapLimit.of(Long.MAX_VALUE, 8);

    private final Column column;
    private final Physical physical;
    private long[] longs = new long[0];
    private double[] doubles = new double[0];
    private byte[][] texts = new byte[0][];

    /// Of a tag of bytes: its distinct values, and for each row the code of one.
    private Dictionary dictionary = new Dictionary();

    private int[] codes = new int[0];
    private final boolean hasCodes;

    /// A bit for each row without a value.
    private long[] nulls = new long[1];

    private int capacity;
    private int count;
    private boolean hasNulls;
    private long textBytes;

    public ValueCollector(Column column) {
        this.column = column;
        this.physical = column.type().physical();
        this.hasCodes = column.semantic() == Column.Semantic.TAG && physical == Physical.BYTES;
    }

    int count() {
        return count;
    }

    /// Of a field. A text counts for each of its rows, as it does when they are sent.
    long textBytes() {
        return textBytes;
    }

    /// For the last rows of all series, which cannot be sent in parts.
    static void checkLastBytes(long bytes) {
        if (bytes > LAST_BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.UNSUPPORTED,
                    "the last rows are too large: limit_bytes=%d",
                    LAST_BYTES_MAX);
        }
    }

    private void reserve(int more) {
        if (count + more > capacity) {
            capacity = Math.max(Math.max(ROWS_MIN, 2 * capacity), count + more);
            switch (physical) {
                case LONG -> longs = Arrays.copyOf(longs, capacity);
                case DOUBLE -> doubles = Arrays.copyOf(doubles, capacity);
                case BYTES -> {
                    texts = hasCodes ? texts : Arrays.copyOf(texts, capacity);
                    codes = hasCodes ? Arrays.copyOf(codes, capacity) : codes;
                }
            }
            nulls = Arrays.copyOf(nulls, (capacity >> 6) + 1);
        }
    }

    /// Adds the values of some rows.
    ///
    /// @param rows places in `values`; the first `rowCount` are in use
    public void add(ColumnValues values, int[] rows, int rowCount) {
        reserve(rowCount);
        switch (values) {
            case Longs from -> {
                long[] source = from.values();
                for (int i = 0; i < rowCount; i++) {
                    longs[count + i] = source[rows[i]];
                }
            }
            case Doubles from -> {
                double[] source = from.values();
                for (int i = 0; i < rowCount; i++) {
                    doubles[count + i] = source[rows[i]];
                }
            }
            case Bytes from -> {
                for (int i = 0; i < rowCount; i++) {
                    put(count + i, text(from, rows[i]));
                }
            }
        }
        if (values.validity().isPresent()) {
            addNulls(values.validity().get(), rows, rowCount);
        }
        count += rowCount;
    }

    private void addNulls(long[] validity, int[] rows, int rowCount) {
        long any = 0;
        for (int i = 0; i < rowCount; i++) {
            long isNull = (~validity[rows[i] >> 6] >>> rows[i]) & 1;
            nulls[(count + i) >> 6] |= isNull << (count + i);
            any |= isNull;
        }
        hasNulls |= any != 0;
    }

    /// The same for a page of numbers, which is not copied first.
    ///
    /// @param page null if all are
    /// @param rows counted from `firstRow`
    public void add(@Nullable ValuePage page, int firstRow, int[] rows, int rowCount) {
        int first = count;
        boolean hadNulls = hasNulls;
        addNulls(rowCount);
        hasNulls = hadNulls || page == null || page.hasNulls();
        for (int i = 0; page != null && i < rowCount; i++) {
            if (page.isNull(firstRow + rows[i])) {
                continue;
            }
            long bits = page.bits(firstRow + rows[i]);
            nulls[(first + i) >> 6] &= ~(1L << (first + i));
            if (physical == Physical.LONG) {
                longs[first + i] = bits;
            } else {
                doubles[first + i] = Double.longBitsToDouble(bits);
            }
        }
    }

    /// The same for a column of texts in a file.
    ///
    /// @param rows counted from `firstRow`
    public void add(FileTexts from, int firstRow, int[] rows, int rowCount) throws IOException {
        reserve(rowCount);
        for (int i = 0; i < rowCount; i++, count++) {
            byte[] text = from.text(firstRow + rows[i]);
            put(count, text == null ? NOTHING : text);
            if (text == null) {
                setNull(count);
            }
        }
    }

    private void put(int row, byte[] text) {
        if (hasCodes) {
            codes[row] = code(text);
        } else {
            texts[row] = text;
            textBytes += text.length;
        }
    }

    private static byte[] text(Bytes values, int row) {
        return values.isNull(row) ? NOTHING : values.dictionary()[values.codes()[row]];
    }

    /// Adds the value of one row.
    void add(ColumnValues values, int row) {
        if (values.isNull(row)) {
            addNulls(1);
        } else {
            repeat(values, row, 1);
        }
    }

    boolean hasTexts() {
        return physical == Physical.BYTES && !hasCodes;
    }

    boolean hasCodes() {
        return hasCodes;
    }

    /// The code of a tag's value, until the next [#clear].
    int code(byte[] text) {
        return dictionary.code(text, 0, text.length);
    }

    /// Adds a value of a tag several times.
    void repeat(int code, int rowCount) {
        reserve(rowCount);
        Arrays.fill(codes, count, count + rowCount, code);
        count += rowCount;
    }

    /// Adds the value of a row several times.
    void repeat(ColumnValues values, int row, int rowCount) {
        reserve(rowCount);
        int end = count + rowCount;
        switch (values) {
            case Longs from -> Arrays.fill(longs, count, end, from.values()[row]);
            case Doubles from -> Arrays.fill(doubles, count, end, from.values()[row]);
            case Bytes from when hasCodes -> {
                byte[] text = text(from, row);
                Arrays.fill(codes, count, end, dictionary.code(text, 0, text.length));
            }
            case Bytes from -> {
                Arrays.fill(texts, count, end, text(from, row));
                textBytes += (long) rowCount * text(from, row).length;
            }
        }
        count = end;
    }

    public void addNulls(int rowCount) {
        reserve(rowCount);
        if (hasCodes) {
            Arrays.fill(codes, count, count + rowCount, dictionary.code(NOTHING, 0, 0));
        } else if (physical == Physical.BYTES) {
            Arrays.fill(texts, count, count + rowCount, NOTHING);
        }
        Masks.set(nulls, count, count + rowCount);
        hasNulls |= rowCount > 0;
        count += rowCount;
    }

    private void setNull(int row) {
        nulls[row >> 6] |= 1L << row;
        hasNulls = true;
    }

    /// What was added, in this order. Shares its arrays, so collect nothing more before it is used.
    public ColumnValues values() {
        Optional<long[]> validity = Optional.empty();
        if (hasNulls) {
            long[] words = new long[(count + 63) >> 6];
            Arrays.setAll(words, i -> ~nulls[i]);
            validity = Optional.of(words);
        }
        return switch (physical) {
            case LONG -> new Longs(column.id(), column.type(), validity, longs);
            case DOUBLE -> new Doubles(column.id(), column.type(), validity, doubles);
            case BYTES -> {
                if (hasCodes) {
                    byte[][] distinct = Arrays.copyOf(dictionary.shared(), dictionary.size());
                    yield new Bytes(column.id(), column.type(), validity, distinct, codes);
                }
                int[] numbers = new int[count];
                Arrays.setAll(numbers, i -> i);
                yield new Bytes(column.id(), column.type(), validity, texts, numbers);
            }
        };
    }

    /// Some of the values in another order.
    ValueCollector ordered(int[] order) {
        var ordered = new ValueCollector(column);
        if (hasCodes) {
            ordered.dictionary = dictionary;
            ordered.reserve(order.length);
            for (int row : order) {
                ordered.codes[ordered.count] = codes[row];
                if ((nulls[row >> 6] & (1L << row)) != 0) {
                    ordered.setNull(ordered.count);
                }
                ordered.count++;
            }
        } else {
            ordered.add(values(), order, order.length);
        }
        return ordered;
    }

    void clear() {
        Arrays.fill(nulls, 0);
        Arrays.fill(texts, 0, Math.min(count, texts.length), NOTHING);
        dictionary = new Dictionary();
        hasNulls = false;
        textBytes = 0;
        count = 0;
    }
}
