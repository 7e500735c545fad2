package terrane.query.file;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import tools.jackson.core.io.NumberInput;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Optional;
import java.util.regex.Pattern;

/// Reads the numbers of a file: plain ones fast, and others by the separators that the user names.
final class NumberText {
    /// Stands for a text that is not a plain integer.
    static final long NO_WHOLE = Long.MIN_VALUE;

    /// Exact as doubles, as are integers of 15 digits; so their quotient is rounded only once.
    private static final double[] POWERS = {
        1e0, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15
    };

    private static final String SPACES = "[ \\u00a0\\u202f\\u2009]";

    private final FileOptions options;
    private final String point;
    private final Optional<Pattern> thousands;
    private final Optional<Pattern> grouped;

    NumberText(FileOptions options) {
        this.options = options;
        this.point = options.text(FileOption.DECIMAL_SEPARATOR).orElse(".");
        this.thousands =
                options.text(FileOption.THOUSANDS_SEPARATOR)
                        .map(mark ->
                                Pattern.compile(mark.equals(" ") ? SPACES : Pattern.quote(mark)));
        this.grouped = thousands.map(mark -> grouping(mark.pattern(), point));
    }

    private static Pattern grouping(String mark, String point) {
        return Pattern.compile(
                "[+-]?[1-9][0-9]{0,2}(?:%s[0-9]{3}){1,20}(?:[%s][0-9]*)?".formatted(mark, point));
    }

    /// The character before the fraction.
    char point() {
        return point.charAt(0);
    }

    /// @return [#NO_WHOLE] unless the text is digits that fit into 63 bits, perhaps with a minus
    static long whole(byte[] text, int from, int to) {
        int first = from < to && text[from] == '-' ? from + 1 : from;
        if (first == to || to - first > 19) {
            return NO_WHOLE;
        }
        long value = 0;
        for (int at = first; at < to; at++) {
            int digit = text[at] - '0';
            if (digit < 0 || digit > 9) {
                return NO_WHOLE;
            }
            value = value * 10 + digit;
        }
        return value < 0 ? NO_WHOLE : first > from ? -value : value;
    }

    /// @return NaN unless the text is digits with at most one point, perhaps with a minus
    static double real(byte[] text, int from, int to, char point) {
        int first = from < to && text[from] == '-' ? from + 1 : from;
        int pointAt = -1;
        long digits = 0;
        for (int at = first; at < to; at++) {
            int digit = text[at] - '0';
            if (digit >= 0 && digit <= 9) {
                digits = digits * 10 + digit;
            } else if (text[at] == point && pointAt < 0) {
                pointAt = at;
            } else {
                return Double.NaN;
            }
        }
        int count = to - first - (pointAt < 0 ? 0 : 1);
        if (count == 0 || count > 30) {
            return Double.NaN;
        }
        if (count >= POWERS.length) {
            var written = new String(text, from, to - from, StandardCharsets.ISO_8859_1);
            return NumberInput.parseDouble(written.replace(point, '.'), true);
        }
        double value = digits / POWERS[pointAt < 0 ? 0 : to - pointAt - 1];
        return first > from ? -value : value;
    }

    /// The text as SQL writes the number, if it is one.
    ///
    /// @throws TerraneException.Rejected for a point in a file with decimal commas
    String plain(String written) {
        var text =
                written.replace('\u2212', '-').replaceFirst("(?i)^(?:[+-](?=nan$)|\\+(?=inf))", "");
        if (grouped.isPresent() && grouped.get().matcher(text).matches()) {
            text = thousands.orElseThrow().matcher(text).replaceAll("");
        }
        if (point.equals(",") && text.contains(".")) {
            throw TerraneException.rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "%s has a point, but %s is a comma%s",
                    TerraneException.quoted(written),
                    options.label(FileOption.DECIMAL_SEPARATOR),
                    advice(written));
        }
        return text.replace(point, ".");
    }

    /// The options by which a text would be a number; empty if there are none.
    String advice(String written) {
        var text = written.replace('\u2212', '-');
        var ways = new ArrayList<String>();
        if (point.equals(".") && text.matches("[+-]?[0-9]*,[0-9]+([eE][+-]?[0-9]+)?")) {
            ways.add(options.example(FileOption.DECIMAL_SEPARATOR, ","));
        }
        for (var mark : new String[] {",", ".", " ", "'"}) {
            var pattern = mark.equals(" ") ? SPACES : Pattern.quote(mark);
            var example = options.example(FileOption.THOUSANDS_SEPARATOR, mark.replace("'", "''"));
            if (!mark.equals(point) && grouping(pattern, point).matcher(text).matches()) {
                ways.add(example);
            } else if (!mark.equals(",")
                    && text.contains(",")
                    && grouping(pattern, ",").matcher(text).matches()) {
                ways.add(example + " with " + options.example(FileOption.DECIMAL_SEPARATOR, ","));
            }
        }
        return ways.isEmpty() ? "" : "; set " + String.join(" or ", ways);
    }
}
