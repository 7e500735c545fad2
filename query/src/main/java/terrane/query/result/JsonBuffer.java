package terrane.query.result;

import terrane.core.ErrorCode;
import terrane.core.HeapLimit;
import terrane.core.TerraneException;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;

/// Bytes of a result that grow: JSON, CSV or any other. Numbers and text are written without any
/// object. Not thread-safe.
public final class JsonBuffer {
    private static final int GROUP = 1_000;
    private static final int GROUPS = 1_000_000_000;

    private static final VarHandle FOUR_BYTES =
            MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    /// The texts of the numbers from 0 to 999: three bytes, the first one lowest, and how many of
    /// them count.
    private static final int[] SHORT = texts("");

    /// The same with leading zeros.
    private static final int[] WHOLE = texts("000");

    /// The longest `long` with its sign, and a byte that [#digits] may write behind it.
    private static final int LONG_BYTES_MAX = 21;

    /// Up to this length it is faster to make room for an escape of each byte than to count them.
    private static final int SHORT_TEXT_BYTES = 1 << 18;

    private static final long GROWTH_BYTES_MAX = 32 << 20;
    private static final long BYTES_MAX = HeapLimit.of(Integer.MAX_VALUE - 2 * GROWTH_BYTES_MAX, 4);

    private byte[] bytes = new byte[1 << 12];
    private int size;

    private static int[] texts(String zeros) {
        int[] texts = new int[GROUP];
        for (int number = 0; number < GROUP; number++) {
            var digits = Integer.toString(number);
            var text = zeros.substring(Math.min(digits.length(), zeros.length())) + digits;
            texts[number] = text.length() << 24;
            for (int i = 0; i < text.length(); i++) {
                texts[number] |= text.charAt(i) << (8 * i);
            }
        }
        return texts;
    }

    public int size() {
        return size;
    }

    /// The text: the first [#size] bytes.
    public byte[] bytes() {
        return bytes;
    }

    /// Forgets everything behind a position.
    public void cut(int position) {
        size = position;
    }

    /// Writes text as it is.
    public JsonBuffer raw(String ascii) {
        int length = ascii.length();
        ensure(length);
        byte[] to = bytes;
        int at = size;
        for (int i = 0; i < length; i++) {
            to[at + i] = (byte) ascii.charAt(i);
        }
        size = at + length;
        return this;
    }

    /// Writes finished text.
    public JsonBuffer raw(byte[] text) {
        ensure(text.length);
        System.arraycopy(text, 0, bytes, size, text.length);
        size += text.length;
        return this;
    }

    /// Writes again what stands between two positions.
    void repeat(int from, int to) {
        ensure(to - from);
        System.arraycopy(bytes, from, bytes, size, to - from);
        size += to - from;
    }

    public JsonBuffer raw(char ascii) {
        ensure(1);
        bytes[size++] = (byte) ascii;
        return this;
    }

    /// Writes bytes as they are.
    public JsonBuffer raw(byte[] source, int from, int length) {
        ensure(length);
        System.arraycopy(source, from, bytes, size, length);
        size += length;
        return this;
    }

    public JsonBuffer number(long value) {
        ensure(LONG_BYTES_MAX);
        size = digits(bytes, size, value);
        return this;
    }

    /// Writes a number, three digits at a time.
    ///
    /// @return the place behind it
    private static int digits(byte[] to, int at, long value) {
        if (value >= 0 && value < GROUP) {
            return put(to, at, SHORT[(int) value]);
        }
        if (value < 0) {
            to[at] = '-';
            // The smallest number has no counterpart, so its last digits are written apart.
            return value > -GROUPS
                    ? digits(to, at + 1, -value)
                    : groups(to, digits(to, at + 1, -(value / GROUPS)), (int) -(value % GROUPS));
        }
        if (value >= GROUPS) {
            long before = value / GROUPS;
            return groups(to, digits(to, at, before), (int) (value - before * GROUPS));
        }
        int rest = (int) value;
        int thousands = rest / GROUP;
        if (thousands < GROUP) {
            return put(to, put(to, at, SHORT[thousands]), WHOLE[rest - thousands * GROUP]);
        }
        int millions = thousands / GROUP;
        int behind = put(to, at, SHORT[millions]);
        behind = put(to, behind, WHOLE[thousands - millions * GROUP]);
        return put(to, behind, WHOLE[rest - thousands * GROUP]);
    }

    /// Writes nine digits.
    private static int groups(byte[] to, int at, int value) {
        int thousands = value / GROUP;
        int millions = thousands / GROUP;
        FOUR_BYTES.set(to, at, WHOLE[millions]);
        FOUR_BYTES.set(to, at + 3, WHOLE[thousands - millions * GROUP]);
        return put(to, at + 6, WHOLE[value - thousands * GROUP]);
    }

    private static int put(byte[] to, int at, int text) {
        FOUR_BYTES.set(to, at, text);
        return at + (text >>> 24);
    }

    /// Writes rows of integers.
    ///
    /// @param between what stands before each of the numbers, and behind the last one
    /// @param numbers by column
    /// @param rows the places of the rows; the first `rowCount` are in use
    void rows(byte[][] between, long[][] numbers, int[] rows, int rowCount) {
        int rowBytesMax = numbers.length * LONG_BYTES_MAX;
        for (byte[] text : between) {
            rowBytesMax += text.length;
        }
        ensure(Math.multiplyExact(rowCount, rowBytesMax));
        byte[] to = bytes;
        int at = size;
        byte[] end = between[numbers.length];
        for (int i = 0; i < rowCount; i++) {
            int row = rows[i];
            for (int column = 0; column < numbers.length; column++) {
                at = copy(between[column], to, at);
                long value = numbers[column][row];
                // Most numbers are small, and need no call of the recursive `digits`.
                at =
                        value >= 0 && value < GROUP
                                ? put(to, at, SHORT[(int) value])
                                : digits(to, at, value);
            }
            at = copy(end, to, at);
        }
        size = at;
    }

    private static int copy(byte[] text, byte[] to, int at) {
        if (text.length == 1) { // mostly a comma
            to[at] = text[0];
        } else {
            System.arraycopy(text, 0, to, at, text.length);
        }
        return at + text.length;
    }

    /// JSON has neither NaN nor infinity, so these become null.
    public JsonBuffer number(double value) {
        long whole = (long) value;
        if (whole == value && Math.abs(whole) < 1_000_000 && (whole != 0 || 1 / value > 0)) {
            return number(whole).raw(".0");
        }
        if (!ShortestDecimal.covers(value)) {
            return raw(Double.isFinite(value) ? Double.toString(value) : "null");
        }
        ensure(2 * LONG_BYTES_MAX);
        if (value < 0) {
            bytes[size++] = '-';
        }
        int point = digits(bytes, size, Math.abs(whole));
        // The 1 before the fraction keeps its leading zeros, and the point takes its place.
        int end = digits(bytes, point, ShortestDecimal.fractionBehindOne(Math.abs(value)));
        bytes[point] = '.';
        while (bytes[end - 1] == '0' && end > point + 2) {
            end--;
        }
        size = end;
        return this;
    }

    /// Writes the shortest digits of a number that is not whole, without an exponent.
    ///
    /// @return false if it has written nothing: for a power of two, and outside of about 1e-6 to
    ///   1e14
    public boolean fraction(double value) {
        if (!ShortestDecimal.hasDigits(value)) {
            return false;
        }
        ensure(2 * LONG_BYTES_MAX);
        if (value < 0) {
            bytes[size++] = '-';
        }
        int places = ShortestDecimal.places(Math.abs(value));
        int count = digits(bytes, size, ShortestDecimal.digits(Math.abs(value))) - size;
        int kept = Math.max(0, count - places);
        int point = size + Math.max(1, kept);
        int end = point + 1 + places;
        int moved = count - kept;
        System.arraycopy(bytes, size + kept, bytes, end - moved, moved);
        Arrays.fill(bytes, size + kept, end - moved, (byte) '0');
        bytes[point] = '.';
        while (bytes[end - 1] == '0') {
            end--;
        }
        size = end;
        return true;
    }

    public JsonBuffer text(String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        return text(utf8, 0, utf8.length);
    }

    /// Writes UTF-8 as a string with its quotes.
    public JsonBuffer text(byte[] utf8, int from, int length) {
        ensure(2 + (length <= SHORT_TEXT_BYTES ? 6L * length : escapedBytes(utf8, from, length)));
        bytes[size++] = '"';
        int plain = copyPlain(utf8, from, length, bytes, size);
        size += plain;
        for (int i = from + plain; i < from + length; i++) {
            byte character = utf8[i];
            if (character < ' ' && character >= 0) {
                control(character);
            } else {
                if (character == '"' || character == '\\') {
                    bytes[size++] = '\\';
                }
                bytes[size++] = character;
            }
        }
        bytes[size++] = '"';
        return this;
    }

    /// At most.
    private static long escapedBytes(byte[] utf8, int from, int length) {
        long bytes = length;
        for (int i = from; i < from + length; i++) {
            int character = utf8[i] & 0xFF;
            bytes += character < ' ' ? 5 : character == '"' || character == '\\' ? 1 : 0;
        }
        return bytes;
    }

    /// Copies bytes up to the first that needs an escape.
    ///
    /// @return how many these are
    private static int copyPlain(byte[] utf8, int from, int length, byte[] to, int at) {
        for (int i = 0; i < length; i++) {
            byte character = utf8[from + i];
            if ((character & 0xFF) < ' ' || character == '"' || character == '\\') {
                return i;
            }
            to[at + i] = character;
        }
        return length;
    }

    private void control(byte character) {
        switch (character) {
            case '\n' -> raw("\\n");
            case '\t' -> raw("\\t");
            case '\r' -> raw("\\r");
            default -> raw("\\u00").raw(HexFormat.of().withUpperCase().toHexDigits(character));
        }
    }

    /// Frees the room behind the text.
    public void trim() {
        bytes = Arrays.copyOf(bytes, size);
    }

    private void ensure(long more) {
        if (bytes.length - size < more) {
            grow(size + more);
        }
    }

    private void grow(long needed) {
        if (needed > BYTES_MAX) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "too much text for one part of a result; select shorter values, or give the"
                            + " process more heap: bytes=%d bytes_max=%d",
                    needed,
                    BYTES_MAX);
        }
        bytes = Arrays.copyOf(bytes, (int) (needed + Math.min(bytes.length, GROWTH_BYTES_MAX)));
    }
}
