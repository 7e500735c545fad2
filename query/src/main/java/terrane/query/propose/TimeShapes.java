package terrane.query.propose;

import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.query.file.CellConverter;
import terrane.query.file.FileOption;
import terrane.query.file.FileOptions;

import java.time.Instant;
import java.util.regex.Pattern;

/// Recognizes days and times by the converter that will read them, and finds their precision.
final class TimeShapes {
    private static final Pattern ISO_DAY = Pattern.compile("\\d{4}[-/]\\d{1,2}[-/]\\d{1,2}");

    private static final Pattern LOCAL =
            Pattern.compile(
                    "(\\d{1,4}[./-]\\d{1,2}[./-]\\d{2,4}|\\d{1,2}[ ./-]+\\p{L}{3,9}[ .,/-]+\\d{2,4}"
                            + "|(\\p{L}{3,9},? )?\\p{L}{3,9}\\.? +\\d{1,2},? \\d{4})([ ,T:].*)?");

    private static final int CHARS_MIN = 6;
    private static final int CHARS_MAX = 64;

    private final CellConverter times;
    private final CellConverter days;
    private final boolean hasFormat;
    private final boolean hasDayFormat;

    /// The last text that was converted. One that differs only in its digits is taken for the same
    /// kind, which saves most conversions.
    private String known = "";

    private CellKind knownKind = CellKind.TEXT;

    /// The most digits behind the seconds that a text of that shape can have.
    private int knownDigits;

    private int fractionDigits;

    TimeShapes(FileOptions options) {
        this.times = converter(ColumnType.TIMESTAMP_NANOSECOND, options);
        this.days = converter(ColumnType.DATE, options);
        this.hasDayFormat = options.has(FileOption.DATE_FORMAT);
        this.hasFormat = hasDayFormat || options.has(FileOption.TIMESTAMP_FORMAT);
    }

    private static CellConverter converter(ColumnType type, FileOptions options) {
        var column = new Column(1, "time", type, Column.Semantic.FIELD, true);
        return new CellConverter(column, options, Instant.EPOCH);
    }

    /// @param text no number, and without blanks around it
    /// @return DATE, TIMESTAMP, LOCAL_TIME or TEXT
    CellKind add(String text) {
        if (text.length() < CHARS_MIN || text.length() > CHARS_MAX) {
            return CellKind.TEXT;
        }
        if (!hasKnownShape(text)) {
            knownKind = convert(text);
            known = text;
            knownDigits = fractionDigits(text.replace('0', '1'));
        }
        if (knownKind == CellKind.TIMESTAMP) {
            fractionDigits = Math.max(fractionDigits, fractionDigits(text));
        }
        return knownKind;
    }

    /// Whether the text is one more time like the last one, and needs no finer type.
    boolean isKnownTime(byte[] text, int from, int to) {
        if (knownKind != CellKind.TIMESTAMP || to - from != known.length()) {
            return false;
        }
        for (int i = 0; i < known.length(); i++) {
            char c = known.charAt(i);
            char found = (char) text[from + i];
            if (found != c && !(isDigit(c) && isDigit(found))) {
                return false;
            }
        }
        return knownDigits <= 3
                || timestamp(knownDigits).unitsPerSecond() <= type().unitsPerSecond();
    }

    private boolean hasKnownShape(String text) {
        if (text.length() != known.length()) {
            return false;
        }
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c != known.charAt(i) && !(isDigit(c) && isDigit(known.charAt(i)))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private CellKind convert(String text) {
        boolean isDay = ISO_DAY.matcher(text).matches() || (hasDayFormat && text.indexOf(':') < 0);
        if (isDay && accepts(days, text)) {
            return CellKind.DATE;
        }
        if ((hasFormat || isDigit(text.charAt(0))) && accepts(times, text)) {
            return CellKind.TIMESTAMP;
        }
        return LOCAL.matcher(text).matches() ? CellKind.LOCAL_TIME : CellKind.TEXT;
    }

    private static boolean accepts(CellConverter converter, String text) {
        try {
            var _ = converter.convert(text);
            return true;
        } catch (TerraneException.Rejected e) {
            return false;
        }
    }

    /// The digits behind the seconds, without zeros at their end.
    private static int fractionDigits(String text) {
        int point = Math.max(text.lastIndexOf('.'), text.lastIndexOf(','));
        if (point < 0 || text.lastIndexOf(':', point) < 0) {
            return 0;
        }
        int digits = 0;
        for (int at = point + 1; at < text.length() && isDigit(text.charAt(at)); at++) {
            digits = text.charAt(at) == '0' ? digits : at - point;
        }
        return digits;
    }

    ColumnType type() {
        return timestamp(fractionDigits);
    }

    /// The type with so many digits behind the seconds, and at least with milliseconds.
    static ColumnType timestamp(int digits) {
        if (digits <= 3) {
            return ColumnType.TIMESTAMP_MILLISECOND;
        }
        return digits <= 6 ? ColumnType.TIMESTAMP_MICROSECOND : ColumnType.TIMESTAMP_NANOSECOND;
    }
}
