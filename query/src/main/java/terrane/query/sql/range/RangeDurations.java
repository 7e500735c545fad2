package terrane.query.sql.range;

import org.jspecify.annotations.NullMarked;

import terrane.core.TerraneException;
import terrane.query.sql.tree.SelectNames;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Pattern;

/// Computes the constant durations of RANGE and ALIGN, in nanoseconds.
@NullMarked
final class RangeDurations {
    private static final Pattern PART =
            Pattern.compile("([0-9]{1,30}(?:\\.[0-9]{1,30})?)\\s*([a-zA-Zµ]+)\\s*");
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,30}(?:\\.[0-9]{0,30})?");

    private static final BigDecimal SHORTEST = BigDecimal.valueOf(1_000_000);

    /// About 3,000 years, so that the sum with any time fits 64 bits of microseconds.
    private static final BigDecimal LONGEST = BigDecimal.TEN.pow(20);

    private RangeDurations() {}

    /// The length of a slot, or the step from one to the next.
    ///
    /// @throws TerraneException.Rejected if it is no constant, or too short or long
    static Duration of(JsonNode node) {
        var nanos = nanos(node);
        if (nanos.compareTo(SHORTEST) < 0) {
            throw RangeRewriter.refused(
                    "a duration of RANGE and ALIGN is at least one millisecond");
        }
        if (nanos.compareTo(LONGEST) > 0) {
            throw RangeRewriter.refused("a duration of RANGE and ALIGN is at most 3,000 years");
        }
        return duration(nanos);
    }

    /// Cuts parts of a nanosecond.
    static Duration duration(BigDecimal nanos) {
        var parts = nanos.divideAndRemainder(BigDecimal.TEN.pow(9));
        return Duration.ofSeconds(parts[0].longValue(), parts[1].longValue());
    }

    static BigDecimal nanos(Duration duration) {
        return BigDecimal.valueOf(duration.getSeconds())
                .movePointRight(9)
                .add(BigDecimal.valueOf(duration.getNano()));
    }

    /// @return of any size and sign
    static BigDecimal nanos(JsonNode node) {
        if (SelectNames.isA(node, "CAST") && type(node).equals("INTERVAL")) {
            // Intervals ignore case, so their M is a minute.
            return SqlNodes.text(node.path("child"))
                    .map(text -> nanos(text.toLowerCase(Locale.ROOT)))
                    .orElseGet(() -> nanos(node.path("child")));
        }
        if (SelectNames.isA(node, "CONSTANT")) {
            return nanos(SqlNodes.text(node).orElseThrow(RangeDurations::noDuration));
        }
        var first = argument(node, 0);
        var second = argument(node, 1);
        return switch (SelectNames.function(node) + node.path("arguments").size()) {
            case "+2" -> nanos(first).add(nanos(second));
            case "-2" -> nanos(first).subtract(nanos(second));
            case "-1" -> nanos(first).negate();
            case "*2" ->
                    first.has("literal") && SqlNodes.text(first).isEmpty()
                            ? number(first).multiply(nanos(second))
                            : nanos(first).multiply(number(second));
            case "/2" -> {
                if (number(second).signum() == 0) {
                    throw noDuration();
                }
                yield nanos(first).divide(number(second), MathContext.DECIMAL128);
            }
            case String call when call.matches("to_[a-z]+1") ->
                    number(first).multiply(unit(call.substring(3, call.length() - 1)));
            default -> throw noDuration();
        };
    }

    static JsonNode argument(JsonNode call, int index) {
        return call.path("arguments").path(index).path("expression");
    }

    /// The type of a cast, in upper case.
    static String type(JsonNode cast) {
        return cast.path("type_expr").path("type_name").asString("").toUpperCase(Locale.ROOT);
    }

    private static TerraneException noDuration() {
        return RangeRewriter.refused(
                "RANGE and ALIGN take a duration such as '10s' or INTERVAL '1 day'");
    }

    /// DuckDB reads `INTERVAL 1 hour` as `to_hours(trunc(1))`, with casts between.
    private static BigDecimal number(JsonNode node) {
        if (SelectNames.isA(node, "CAST")) {
            return number(node.path("child"));
        }
        var first = argument(node, 0);
        var second = argument(node, 1);
        return switch (SelectNames.function(node) + node.path("arguments").size()) {
            case "trunc1" -> number(first);
            case "+2" -> number(first).add(number(second));
            case "-2" -> number(first).subtract(number(second));
            case "*2" -> number(first).multiply(number(second));
            default -> {
                String text = node.path("literal").path("text").asString("");
                if (!NUMBER.matcher(text).matches()) {
                    throw noDuration();
                }
                yield new BigDecimal(text);
            }
        };
    }

    /// `1h30m`, `2 hours` or `PT2H`.
    private static BigDecimal nanos(String written) {
        String text = written.strip();
        if (text.startsWith("-")) {
            var part = PART.matcher(text.substring(1)); // a sign belongs to one part only
            if (part.matches()) {
                return nanos(part.group()).negate();
            }
        }
        if (text.regionMatches(true, 0, "P", 0, 1)) {
            try {
                return nanos(Duration.parse(text));
            } catch (DateTimeParseException _) {
                throw noDuration();
            }
        }
        var part = PART.matcher(text);
        var sum = BigDecimal.ZERO;
        int end = 0;
        while (part.find() && part.start() == end) {
            sum = sum.add(new BigDecimal(part.group(1)).multiply(unit(part.group(2))));
            end = part.end();
        }
        if (end == 0 || end < text.length()) {
            throw noDuration();
        }
        return sum;
    }

    private static BigDecimal unit(String name) {
        if (name.equals("M")) {
            throw RangeRewriter.refused(
                    "the unit M may mean months, which have no fixed length; write m for minutes,"
                            + " or a number of days");
        }
        var unit =
                switch (name.toLowerCase(Locale.ROOT).replaceFirst("(?<=..)s$", "")) {
                    case "ns", "nsec", "nanosecond" -> Duration.ofNanos(1);
                    case "us", "µs", "usec", "microsecond" -> Duration.ofNanos(1_000);
                    case "ms", "msec", "millisecond" -> Duration.ofMillis(1);
                    case "s", "sec", "second" -> Duration.ofSeconds(1);
                    case "m", "min", "minute" -> Duration.ofMinutes(1);
                    case "h", "hr", "hour" -> Duration.ofHours(1);
                    case "d", "day" -> Duration.ofDays(1);
                    case "w", "week" -> Duration.ofDays(7);
                    default ->
                            throw RangeRewriter.refused(
                                    "a duration of RANGE and ALIGN is in weeks, days, hours,"
                                            + " minutes or seconds, because months and years have"
                                            + " no fixed length: "
                                            + name);
                };
        return nanos(unit);
    }
}
