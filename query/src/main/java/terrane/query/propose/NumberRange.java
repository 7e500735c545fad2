package terrane.query.propose;

import terrane.core.table.ColumnType;

import java.math.BigInteger;
import java.util.Optional;

/// Recognizes numbers, and finds the type that holds all of them as they are written.
final class NumberRange {
    /// Programs print a DOUBLE with up to 17 digits; a number with more was never one.
    private static final int DOUBLE_DIGITS_MAX = 17;

    /// A DOUBLE holds every integer of so many digits.
    private static final int EXACT_DIGITS_MAX = 15;

    private static final int LONG_DIGITS_MAX = 18;
    private static final BigInteger EXACT_MAX = BigInteger.ONE.shiftLeft(53);

    /// A telephone number with its country has at least so many digits behind its `+`.
    private static final int PHONE_DIGITS_MIN = 7;

    private final char point;
    private int wholeDigits;
    private int fractionDigits;
    private int bits;
    private boolean hasNegative;
    private boolean hasFraction;
    private boolean needsFloat;
    private boolean needsDecimal;

    NumberRange(char point) {
        this.point = point;
    }

    /// @param text without blanks around it or separators of thousands
    /// @return INTEGER or REAL if it is a number, which then counts; otherwise CODE or TEXT
    CellKind add(String text) {
        char sign = text.charAt(0);
        int first = sign == '-' || sign == '+' ? 1 : 0;
        int wholeEnd = skipDigits(text, first);
        boolean hasPoint = wholeEnd < text.length() && text.charAt(wholeEnd) == point;
        int end = hasPoint ? skipDigits(text, wholeEnd + 1) : wholeEnd;
        int whole = wholeEnd - first;
        int fraction = hasPoint ? end - wholeEnd - 1 : 0;
        if (whole + fraction == 0) {
            return addNamed(text.substring(first));
        }
        if (end < text.length() && !isExponent(text, end)) {
            return CellKind.TEXT;
        }
        boolean isInteger = wholeEnd == text.length();
        if ((whole > 1 && text.charAt(first) == '0')
                || (sign == '+' && isInteger && whole >= PHONE_DIGITS_MIN)) {
            return CellKind.CODE;
        }
        hasNegative |= sign == '-';
        wholeDigits = Math.max(wholeDigits, whole);
        fractionDigits = Math.max(fractionDigits, fraction);
        if (isInteger) {
            addInteger(text, whole);
            return CellKind.INTEGER;
        }
        hasFraction = true;
        needsFloat |= end < text.length();
        needsDecimal |=
                whole + fraction > DOUBLE_DIGITS_MAX
                        && significantDigits(text.substring(first, end)) > DOUBLE_DIGITS_MAX;
        return CellKind.REAL;
    }

    /// As [#add], for a number of a few digits with perhaps a minus and a fraction.
    ///
    /// @return TEXT for anything else, which then does not count
    CellKind addShort(byte[] text, int from, int to) {
        int first = from < to && text[from] == '-' ? from + 1 : from;
        int pointAt = to;
        for (int at = first; at < to; at++) {
            if (text[at] == point && pointAt == to) {
                pointAt = at;
            } else if (text[at] < '0' || text[at] > '9') {
                return CellKind.TEXT;
            }
        }
        int whole = pointAt - first;
        if (whole == 0 || to - first > EXACT_DIGITS_MAX || (whole > 1 && text[first] == '0')) {
            return CellKind.TEXT;
        }
        hasNegative |= first > from;
        hasFraction |= pointAt < to;
        wholeDigits = Math.max(wholeDigits, whole);
        fractionDigits = Math.max(fractionDigits, to - pointAt - 1);
        return pointAt < to ? CellKind.REAL : CellKind.INTEGER;
    }

    private void addInteger(String text, int digits) {
        if (digits > LONG_DIGITS_MAX && digits <= ColumnType.PRECISION_MAX) {
            bits = Math.max(bits, new BigInteger(text).bitLength());
        }
        if (!needsDecimal && digits > EXACT_DIGITS_MAX) {
            needsDecimal =
                    digits > LONG_DIGITS_MAX || new BigInteger(text).abs().compareTo(EXACT_MAX) > 0;
        }
    }

    private CellKind addNamed(String word) {
        if (word.equalsIgnoreCase("nan")
                || word.equalsIgnoreCase("inf")
                || word.equalsIgnoreCase("infinity")) {
            hasFraction = true;
            needsFloat = true;
            return CellKind.REAL;
        }
        return CellKind.TEXT;
    }

    private static int skipDigits(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
            at++;
        }
        return at;
    }

    /// Only one that a DOUBLE can have, so that an id such as `12e4567` is no number.
    private static boolean isExponent(String text, int at) {
        char letter = text.charAt(at);
        if ((letter != 'e' && letter != 'E') || at + 1 == text.length()) {
            return false;
        }
        boolean hasSign = text.charAt(at + 1) == '-' || text.charAt(at + 1) == '+';
        int first = at + (hasSign ? 2 : 1);
        int digits = text.length() - first;
        return skipDigits(text, first) == text.length()
                && digits >= 1
                && digits <= 3
                && Integer.parseInt(text, first, text.length(), 10) <= 324;
    }

    private int significantDigits(String number) {
        return number.replace(String.valueOf(point), "").replaceAll("^0+|0+$", "").length();
    }

    int wholeDigits() {
        return wholeDigits;
    }

    int fractionDigits() {
        return fractionDigits;
    }

    /// Empty if no type has enough digits.
    Optional<ColumnType> type() {
        if (needsFloat || (hasFraction && !needsDecimal)) {
            return Optional.of(ColumnType.FLOAT64);
        }
        if (wholeDigits + fractionDigits > ColumnType.PRECISION_MAX) {
            return Optional.empty();
        }
        if (hasFraction || bits > Long.SIZE || (bits == Long.SIZE && hasNegative)) {
            return Optional.of(ColumnType.decimal(ColumnType.PRECISION_MAX, fractionDigits));
        }
        return Optional.of(bits == Long.SIZE ? ColumnType.UINT64 : ColumnType.INT64);
    }
}
