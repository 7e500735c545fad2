package terrane.frontend.protocol.influx;

import terrane.core.bytes.Utf8;
import terrane.core.rows.Dictionary;

/// Reads the values of fields into their columns, eight digits at a time. Not thread-safe.
final class ValueReader {
    private static final long[] POWERS = new long[9];

    /// An integer of so many digits divided by a power of ten gives exactly the double that the
    /// text stands for.
    private static final int DECIMAL_DIGITS_MAX = 15;

    static {
        POWERS[0] = 1;
        for (int i = 1; i < POWERS.length; i++) {
            POWERS[i] = POWERS[i - 1] * 10;
        }
    }

    private final NumberParser numbers = new NumberParser();

    /// The position behind the digits that [#digits] has read.
    private int end;

    /// Reads one value into the place behind those that the field keeps.
    ///
    /// @param limit behind the last byte of the request
    /// @return the position behind the value; -1 if it is not such a value, or does not fit into
    ///   the column
    int read(ValueKind kind, FieldValues into, byte[] in, int at, int limit) {
        int row = into.count;
        return switch (kind) {
            case INTEGER -> integer(into, row, in, at);
            case FLOAT -> decimal(into, row, in, at);
            case UNSIGNED -> unsigned(into, row, in, at);
            case BOOLEAN -> truth(into, row, in, at);
            case TEXT -> text(into, row, in, at, limit);
            case TAG -> -1;
        };
    }

    /// Reads up to 16 digits. If there are more, [#end] stands at one.
    private long digits(byte[] in, int from) {
        long first = ByteWords.get(in, from) ^ ByteWords.ZEROS;
        int count = ByteWords.digitCount(first);
        end = from + count;
        if (count == 0) {
            return 0;
        }
        long value = ByteWords.number(first, count);
        if (count < 8) {
            return value;
        }
        long second = ByteWords.get(in, end) ^ ByteWords.ZEROS;
        int more = ByteWords.digitCount(second);
        end += more;
        return more == 0 ? value : value * POWERS[more] + ByteWords.number(second, more);
    }

    private int integer(FieldValues into, int row, byte[] in, int at) {
        boolean isNegative = in[at] == '-';
        int from = isNegative ? at + 1 : at;
        long magnitude = digits(in, from);
        long value = isNegative ? -magnitude : magnitude;
        if (end == from || isDigit(in[end])) {
            end = tokenEnd(in, at) - 1;
            if (!numbers.whole(in, at, end)) {
                return -1;
            }
            value = numbers.value();
        }
        into.values[row] = value;
        return into.isInRange(value) ? end : -1;
    }

    private int unsigned(FieldValues into, int row, byte[] in, int at) {
        end = tokenEnd(in, at) - 1;
        if (!numbers.unsigned(in, at, end)) {
            return -1;
        }
        into.values[row] = numbers.value();
        return into.isInRange(numbers.value()) ? end : -1;
    }

    private int decimal(FieldValues into, int row, byte[] in, int at) {
        boolean isNegative = in[at] == '-';
        int from = isNegative ? at + 1 : at;
        long value = digits(in, from);
        int digitCount = end - from;
        int fraction = 0;
        if (digitCount > 0 && in[end] == '.') {
            int point = end;
            long behind = digits(in, point + 1);
            fraction = end - point - 1;
            digitCount += fraction;
            if (fraction > 0 && digitCount <= DECIMAL_DIGITS_MAX) {
                value = value * power(fraction) + behind;
            }
        }
        byte next = in[end];
        if (digitCount > 0
                && digitCount <= DECIMAL_DIGITS_MAX
                && (next == ',' || next == ' ' || next == '\n')
                && in[end - 1] != '.'
                && (value != 0 || !isNegative)) {
            into.values[row] = isNegative ? -value : value;
            into.exponents[row] = (byte) fraction;
            return end;
        }
        return real(into, row, in, at);
    }

    private static long power(int exponent) {
        return exponent < POWERS.length
                ? POWERS[exponent]
                : POWERS[POWERS.length - 1] * POWERS[exponent - POWERS.length + 1];
    }

    /// A number with an exponent, many digits, or a minus before 0.
    private int real(FieldValues into, int row, byte[] in, int at) {
        end = tokenEnd(in, at);
        double value =
                end > at && (isDigit(in[end - 1]) || in[end - 1] == '.')
                        ? NumberParser.real(in, at, end)
                        : Double.NaN;
        into.values[row] = Double.doubleToRawLongBits(value);
        into.exponents[row] = FieldValues.DOUBLE;
        return Double.isNaN(value) || !into.isInRange(value) ? -1 : end;
    }

    private int truth(FieldValues into, int row, byte[] in, int at) {
        end = tokenEnd(in, at);
        int truth = NumberParser.truth(in, at, end);
        into.values[row] = truth;
        return truth < 0 ? -1 : end;
    }

    /// A string without a backslash; the position is behind its opening quote.
    private static int text(FieldValues into, int row, byte[] in, int at, int limit) {
        int to = textEnd(in, at, limit);
        if (to < 0) {
            return -1;
        }
        int known = into.texts.size();
        int code = into.texts.code(in, at, to - at);
        into.values[row] = code;
        boolean isNew = code == known;
        if (isNew && (!Utf8.wellFormed(in, at, to - at) || Utf8.hasNull(in, at, to - at))) {
            into.texts = new Dictionary(); // or the text would pass the next time
            return -1;
        }
        return to;
    }

    /// The closing quote of a string; -1 if there is none, or a backslash before it.
    private static int textEnd(byte[] in, int at, int limit) {
        int to = at;
        while (to < limit && in[to] != '"' && in[to] != '\\') {
            to++;
        }
        return to < limit && in[to] == '"' ? to : -1;
    }

    /// The end of a value without quotes.
    static int tokenEnd(byte[] in, int at) {
        int to = at;
        while (in[to] != ',' && in[to] != ' ' && (in[to] & 0xFF) >= ' ') {
            to++;
        }
        return to;
    }

    private static boolean isDigit(byte character) {
        return character >= '0' && character <= '9';
    }
}
