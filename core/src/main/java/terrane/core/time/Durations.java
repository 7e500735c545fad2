package terrane.core.time;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.math.BigInteger;
import java.time.Duration;
import java.util.function.IntPredicate;

/// Parses and formats durations in the notation of the `humantime` crate, which GreptimeDB uses
/// too: `5m`, `1h30m10s`, `300s`, `1500ms`, `1day 2h`.
public final class Durations {
    private static final BigInteger NANOS_MAX = BigInteger.valueOf(Long.MAX_VALUE);
    private static final long SECOND = 1_000_000_000L;

    private Durations() {}

    /// Parses a duration that is longer than zero and at most 292 years.
    ///
    /// @param parameter name of the parameter, for the error message
    /// @throws TerraneException.Rejected if the text is not such a duration
    public static Duration parse(String parameter, String text) {
        var duration = parseOrZero(parameter, text);
        if (duration.isZero()) {
            throw malformed(parameter, text, "it must be longer than zero");
        }
        return duration;
    }

    /// As [#parse], for a time that may be zero.
    public static Duration parseOrZero(String parameter, String text) {
        if (text.isBlank()) {
            throw malformed(parameter, text, "it is empty");
        }
        if (!text.strip().equals(text)) {
            throw malformed(parameter, text, "it begins or ends with a blank");
        }
        var total = BigInteger.ZERO;
        int at = 0;
        while (at < text.length()) {
            int numberEnd = skip(text, at, c -> c >= '0' && c <= '9');
            if (numberEnd == at) {
                throw malformed(parameter, text, "a number in the digits 0 to 9 is missing");
            }
            String number = text.substring(at, numberEnd);
            int unitAt = skip(text, numberEnd, c -> c == ' ');
            int end = skip(text, unitAt, Character::isLetter);
            String unit = text.substring(unitAt, end);
            total = total.add(nanos(parameter, text, unit).multiply(new BigInteger(number)));
            at = skip(text, end, c -> c == ' ');
        }
        if (total.compareTo(NANOS_MAX) > 0) {
            throw malformed(parameter, text, "it is longer than 292 years");
        }
        return Duration.ofNanos(total.longValueExact());
    }

    private static int skip(String text, int from, IntPredicate belongs) {
        int at = from;
        while (at < text.length() && belongs.test(text.charAt(at))) {
            at++;
        }
        return at;
    }

    private static BigInteger nanos(String parameter, String text, String unit) {
        long nanos =
                switch (unit) {
                    case "nanos", "nsec", "ns" -> 1L;
                    case "usec", "us", "µs" -> 1_000L;
                    case "millis", "msec", "ms" -> 1_000_000L;
                    case "seconds", "second", "secs", "sec", "s" -> SECOND;
                    case "minutes", "minute", "mins", "min", "m" -> 60 * SECOND;
                    case "hours", "hour", "hrs", "hr", "h" -> 3_600 * SECOND;
                    case "days", "day", "d" -> 86_400 * SECOND;
                    case "weeks", "week", "wks", "wk", "w" -> 7 * 86_400 * SECOND;
                    // 30.44 and 365.25 days, as humantime has them.
                    case "months", "month", "M" -> 2_630_016 * SECOND;
                    case "years", "year", "yrs", "yr", "y" -> 31_557_600 * SECOND;
                    case "" -> throw malformed(parameter, text, "a number has no unit");
                    default ->
                            throw malformed(
                                    parameter,
                                    text,
                                    "unknown unit " + TerraneException.quoted(unit));
                };
        return BigInteger.valueOf(nanos);
    }

    private static TerraneException.Rejected malformed(
            String parameter, String text, String reason) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s is not a duration: %s, %s (example: %s=5m, or 1h30m10s, 300s, 1500ms)",
                parameter,
                TerraneException.quoted(text),
                reason,
                parameter);
    }

    /// Formats a duration exactly, so that [#parse] can read it: `1h30m10s`, `1500us`. Zero is
    /// `0s`.
    public static String format(Duration duration) {
        if (duration.isZero()) {
            return "0s";
        }
        var text = new StringBuilder(duration.isNegative() ? "-" : "");
        var left = duration.abs();
        append(text, left.toDays(), "d");
        append(text, left.toHoursPart(), "h");
        append(text, left.toMinutesPart(), "m");
        append(text, left.toSecondsPart(), "s");
        int nanos = left.toNanosPart();
        if (nanos % 1_000_000 == 0) {
            append(text, nanos / 1_000_000, "ms");
        } else if (nanos % 1_000 == 0) {
            append(text, nanos / 1_000, "us");
        } else {
            append(text, nanos, "ns");
        }
        return text.toString();
    }

    private static void append(StringBuilder text, long count, String unit) {
        if (count != 0) {
            text.append(count).append(unit);
        }
    }
}
