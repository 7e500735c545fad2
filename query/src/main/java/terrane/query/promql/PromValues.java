package terrane.query.promql;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.IsoTimeParser;
import terrane.query.result.JsonBuffer;

import java.util.Locale;
import java.util.OptionalDouble;
import java.util.regex.Pattern;

/// Reads and writes numbers, times and durations as Prometheus does.
public final class PromValues {
    /// Times and durations beyond this are cut, so that their sums do not overflow.
    public static final long MILLIS_MAX = 1L << 53;

    private static final Pattern DURATION =
            Pattern.compile(
                    "(?:(\\d+)y)?(?:(\\d+)w)?(?:(\\d+)d)?(?:(\\d+)h)?"
                            + "(?:(\\d+)m)?(?:(\\d+)s)?(?:(\\d+)ms)?");
    private static final long[] UNITS = {
        31_536_000_000L, 604_800_000, 86_400_000, 3_600_000, 60_000, 1_000, 1
    };
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?");

    private PromValues() {}

    public static OptionalDouble number(String text) {
        if (isWhole(text)) {
            return OptionalDouble.of((double) Long.parseLong(text));
        }
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "inf", "+inf", "infinity", "+infinity" ->
                    OptionalDouble.of(Double.POSITIVE_INFINITY);
            case "-inf", "-infinity" -> OptionalDouble.of(Double.NEGATIVE_INFINITY);
            case "nan" -> OptionalDouble.of(Double.NaN);
            default ->
                    DECIMAL.matcher(text).matches()
                            ? OptionalDouble.of(Double.parseDouble(text))
                            : OptionalDouble.empty();
        };
    }

    /// Whether a text has only digits, and fits into a `long`.
    private static boolean isWhole(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < '0' || text.charAt(i) > '9') {
                return false;
            }
        }
        return !text.isEmpty() && text.length() <= 18;
    }

    /// @param text a number, or a duration such as `1h30m`
    public static OptionalDouble seconds(String text) {
        if (isWhole(text)) {
            return number(text);
        }
        var parts = DURATION.matcher(text);
        if (text.isEmpty() || !parts.matches()) {
            return number(text);
        }
        double millis = 0;
        for (int i = 0; i < UNITS.length; i++) {
            millis +=
                    parts.group(i + 1) == null
                            ? 0
                            : Double.parseDouble(parts.group(i + 1)) * UNITS[i];
        }
        return OptionalDouble.of(millis / 1_000);
    }

    public static long millis(double seconds) {
        return Math.clamp(Math.round(seconds * 1_000), -MILLIS_MAX, MILLIS_MAX);
    }

    /// @return milliseconds
    public static long duration(String text) {
        double seconds = seconds(text).orElse(Double.NaN);
        if (!Double.isFinite(seconds) || seconds < 0) {
            throw invalid(
                    "cannot parse %s to a valid duration, such as 15 or 1m30s"
                            .formatted(TerraneException.quoted(text)));
        }
        return millis(seconds);
    }

    /// @param text seconds since 1970, or as in RFC 3339
    public static long time(String text) {
        double seconds = number(text).orElse(Double.NaN);
        if (Double.isFinite(seconds)) {
            return millis(seconds);
        }
        if (text.matches("-?292\\d{6}-.*")) { // what Go's clients send for "no limit"
            return text.startsWith("-") ? -MILLIS_MAX : MILLIS_MAX;
        }
        var time =
                IsoTimeParser.parseInstant(text)
                        .orElseThrow(() ->
                                invalid(
                                        ("cannot parse %s to a valid timestamp, such as 1700000000"
                                                        + " or 2023-11-14T22:13:20Z")
                                                .formatted(TerraneException.quoted(text))));
        return millis((double) time.getEpochSecond()) + time.getNano() / 1_000_000;
    }

    /// The shortest text of a value; with an exponent only if it is very small or large.
    public static String format(double value) {
        double size = Math.abs(value);
        if (!Double.isFinite(value) || value == 0 || (size >= 1e-6 && size < 1e21)) {
            return plain(value);
        }
        var parts = Double.toString(value).replace(".0E", "E").split("E", -1);
        return String.format(Locale.ROOT, "%se%+03d", parts[0], Integer.parseInt(parts[1]));
    }

    /// Writes what [#format] returns.
    public static void write(double value, JsonBuffer out) {
        long whole = (long) value;
        double size = Math.abs(value);
        if (whole == value && size < 0x1p53 && (whole != 0 || 1 / value > 0)) {
            out.number(whole);
        } else if (!out.fraction(value)) {
            out.raw(format(value));
        }
    }

    /// Without an exponent.
    public static String plain(double value) {
        if (!Double.isFinite(value)) {
            return Double.isNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
        }
        var text = Double.toString(value);
        int mark = text.indexOf('E');
        if (mark > 0) {
            return withoutExponent(text, mark);
        }
        return text.endsWith(".0") ? text.substring(0, text.length() - 2) : text;
    }

    /// @param text such as `-1.25E-7`, whose exponent is not 0
    private static String withoutExponent(String text, int mark) {
        int point = text.indexOf('.');
        int exponent = Integer.parseInt(text, mark + 1, text.length(), 10);
        int end = text.charAt(mark - 1) == '0' ? mark - 1 : mark;
        var plain = new StringBuilder(32).append(text, 0, point - 1);
        if (exponent < 0) {
            plain.append("0.").repeat('0', -exponent - 1).append(text.charAt(point - 1));
            return plain.append(text, point + 1, end).toString();
        }
        int newPoint = point + 1 + exponent;
        plain.append(text.charAt(point - 1)).append(text, point + 1, Math.min(end, newPoint));
        return newPoint < end
                ? plain.append('.').append(text, newPoint, end).toString()
                : plain.repeat('0', newPoint - end).toString();
    }

    /// A mistake in what the client has sent.
    public static TerraneException invalid(String text) {
        return new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, text, null);
    }

    /// A query that cannot be evaluated over these series.
    static TerraneException failed(String text) {
        return new TerraneException.Rejected(ErrorCode.QUERY_FAILED, text, null);
    }
}
