package terrane.query.file;

import org.jspecify.annotations.Nullable;

import terrane.query.value.SqlValue;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;

/// The cells of one row of a file. A reader fills the same object again for each row, so that
/// common values need no object.
public final class FileRecord {
    public enum Kind {
        /// An object of JSON does not have the key.
        ABSENT,
        NULL,
        /// Text without quotes.
        BARE,
        /// Text in quotes, or of a format that has a type for text.
        TEXT,
        /// A number of JSON, as it is written.
        NUMBER,
        /// An object or an array of JSON, as text.
        DOCUMENT,
        WHOLE,
        REAL,
        /// An instant.
        TIME,
        /// A time that names no zone, held as if it were in UTC.
        LOCAL_TIME,
        /// Any other value of Parquet.
        VALUE,
        /// An object of JSON has the key more than once.
        REPEATED
    }

    /// Four times what a table takes as one row.
    static final int BYTES_MAX = 16 << 20;

    /// Far more than a table can have columns.
    static final int CELLS_MAX = 100_000;

    private byte[] bytes = new byte[256];
    private int sizeBytes;
    private int size;
    private Kind[] kinds = {};
    private int[] starts = {};
    private int[] ends = {};
    private long[] numbers = {};
    private @Nullable SqlValue[] values = {};

    public int size() {
        return size;
    }

    public Kind kind(int cell) {
        return cell < size ? kinds[cell] : Kind.ABSENT;
    }

    /// @return null for NULL; times in ISO's form
    public @Nullable String text(int cell) {
        return switch (kind(cell)) {
            case ABSENT, NULL, REPEATED -> null;
            case BARE, TEXT, NUMBER, DOCUMENT -> string(cell);
            case WHOLE -> Long.toString(whole(cell));
            case REAL -> Double.toString(real(cell));
            case TIME, LOCAL_TIME -> time(cell).toString();
            case VALUE ->
                    value(cell) instanceof SqlValue.Text(String text) ? text : value(cell).text();
        };
    }

    String string(int cell) {
        return new String(bytes, starts[cell], ends[cell] - starts[cell], StandardCharsets.UTF_8);
    }

    /// Has the UTF-8 of the cells that are text, each from [#start] to [#end].
    public byte[] bytes() {
        return bytes;
    }

    public int sizeBytes() {
        return sizeBytes;
    }

    public int start(int cell) {
        return starts[cell];
    }

    public int end(int cell) {
        return ends[cell];
    }

    long whole(int cell) {
        return numbers[cell];
    }

    double real(int cell) {
        return Double.longBitsToDouble(numbers[cell]);
    }

    Instant time(int cell) {
        return Instant.ofEpochSecond(numbers[cell], starts[cell]);
    }

    SqlValue value(int cell) {
        return Objects.requireNonNull(values[cell]);
    }

    boolean is(int cell, byte[] text) {
        return ends[cell] - starts[cell] == text.length
                && Arrays.equals(bytes, starts[cell], ends[cell], text, 0, text.length);
    }

    /// Whether a cell of text has nothing but blanks.
    boolean isBlank(int cell) {
        for (int at = starts[cell]; at < ends[cell]; at++) {
            if (!isBlank(bytes[at])) {
                return false;
            }
        }
        return true;
    }

    static boolean isBlank(byte character) {
        return character == ' ' || character == '\t';
    }

    /// Takes the blanks from both ends of a cell of text.
    void trim(int cell) {
        while (starts[cell] < ends[cell] && isBlank(bytes[starts[cell]])) {
            starts[cell]++;
        }
        while (starts[cell] < ends[cell] && isBlank(bytes[ends[cell] - 1])) {
            ends[cell]--;
        }
    }

    /// Takes bytes from the beginning of a cell of text.
    void skip(int cell, int count) {
        starts[cell] += count;
    }

    /// Begins a row whose cells are all absent.
    void clear(int cells) {
        sizeBytes = 0;
        size = cells;
        reserve(cells);
        Arrays.fill(kinds, 0, cells, Kind.ABSENT);
    }

    private void reserve(int cells) {
        if (cells > kinds.length) {
            int capacity = 2 * cells;
            kinds = Arrays.copyOf(kinds, capacity);
            starts = Arrays.copyOf(starts, capacity);
            ends = Arrays.copyOf(ends, capacity);
            numbers = Arrays.copyOf(numbers, capacity);
            values = Arrays.copyOf(values, capacity);
        }
    }

    /// Makes room for more text, which the caller writes into [#bytes].
    ///
    /// @return where it begins
    int extend(int length) {
        if (sizeBytes + length > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, sizeBytes + length));
        }
        sizeBytes += length;
        return sizeBytes - length;
    }

    void append(byte[] text, int from, int length) {
        int at = extend(length);
        System.arraycopy(text, from, bytes, at, length);
    }

    void append(int oneByte) {
        int at = extend(1);
        bytes[at] = (byte) oneByte;
    }

    /// Adds a cell with the text that was appended since `start`.
    void add(Kind kind, int start) {
        reserve(size + 1);
        setText(size++, kind, start);
    }

    void setText(int cell, Kind kind, int start) {
        kinds[cell] = kind;
        starts[cell] = start;
        ends[cell] = sizeBytes;
    }

    void setText(int cell, Kind kind, String text) {
        int start = sizeBytes;
        byte[] encoded = text.getBytes(StandardCharsets.UTF_8);
        append(encoded, 0, encoded.length);
        setText(cell, kind, start);
    }

    void setKind(int cell, Kind kind) {
        kinds[cell] = kind;
    }

    void setWhole(int cell, long value) {
        kinds[cell] = Kind.WHOLE;
        numbers[cell] = value;
    }

    void setReal(int cell, double value) {
        kinds[cell] = Kind.REAL;
        numbers[cell] = Double.doubleToRawLongBits(value);
    }

    void setTime(int cell, Kind kind, Instant time) {
        kinds[cell] = kind;
        numbers[cell] = time.getEpochSecond();
        starts[cell] = time.getNano();
    }

    void setValue(int cell, SqlValue value) {
        kinds[cell] = Kind.VALUE;
        values[cell] = value;
    }
}
