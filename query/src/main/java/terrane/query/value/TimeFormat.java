package terrane.query.value;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.format.SignStyle;
import java.time.format.TextStyle;
import java.time.temporal.ChronoField;
import java.time.temporal.TemporalQueries;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// Reads times by a format of `strftime`, as Rust's library chrono writes them.
public final class TimeFormat {
    private static final Pattern PART =
            Pattern.compile("(?s)%[-_0]?(\\.?[369]?f|[:#]?z|.)|[^%]+|%");

    private static final Map<String, String> SHORT_FORMS =
            Map.of(
                    "F", "%Y-%m-%d",
                    "T", "%H:%M:%S",
                    "R", "%H:%M",
                    "D", "%m/%d/%y",
                    "+", "%Y-%m-%dT%H:%M:%S%.f%#z");

    private final DateTimeFormatter formatter;

    /// @throws TerraneException.Rejected if the format has an unknown part
    public TimeFormat(String format) {
        this(format, ResolverStyle.SMART);
    }

    /// A format that refuses the 31st of February, and a time of day that it cannot complete.
    public static TimeFormat strict(String format) {
        return new TimeFormat(format, ResolverStyle.STRICT);
    }

    private TimeFormat(String format, ResolverStyle style) {
        var builder = new DateTimeFormatterBuilder().parseCaseInsensitive();
        append(builder, format);
        formatter = builder.toFormatter(Locale.ENGLISH).withResolverStyle(style);
    }

    private static void append(DateTimeFormatterBuilder builder, String format) {
        for (var parts = PART.matcher(format); parts.find(); ) {
            var code = parts.group(1);
            if (code == null) {
                builder.appendLiteral(parts.group());
            } else if (SHORT_FORMS.containsKey(code)) {
                append(builder, SHORT_FORMS.get(code));
            } else {
                appendField(builder, code);
            }
        }
    }

    private static void appendField(DateTimeFormatterBuilder builder, String code) {
        switch (code) {
            case "Y" -> builder.appendValue(ChronoField.YEAR, 4);
            case "y" -> builder.appendValueReduced(ChronoField.YEAR, 2, 2, 1970);
            case "m" -> number(builder, ChronoField.MONTH_OF_YEAR);
            case "b", "h" -> builder.appendText(ChronoField.MONTH_OF_YEAR, TextStyle.SHORT);
            case "B" -> builder.appendText(ChronoField.MONTH_OF_YEAR, TextStyle.FULL);
            case "d", "e" -> number(builder, ChronoField.DAY_OF_MONTH);
            case "j" -> builder.appendValue(ChronoField.DAY_OF_YEAR, 3);
            case "a" -> builder.appendText(ChronoField.DAY_OF_WEEK, TextStyle.SHORT);
            case "A" -> builder.appendText(ChronoField.DAY_OF_WEEK, TextStyle.FULL);
            case "H", "k" -> number(builder, ChronoField.HOUR_OF_DAY);
            case "I", "l" -> number(builder, ChronoField.CLOCK_HOUR_OF_AMPM);
            case "p", "P" -> builder.appendText(ChronoField.AMPM_OF_DAY);
            case "M" -> number(builder, ChronoField.MINUTE_OF_HOUR);
            case "S" -> number(builder, ChronoField.SECOND_OF_MINUTE);
            case "s" -> builder.appendValue(ChronoField.INSTANT_SECONDS);
            case ".f", ".3f", ".6f", ".9f" ->
                    builder.appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true);
            case "f", "3f", "6f", "9f" ->
                    builder.appendFraction(ChronoField.NANO_OF_SECOND, 1, 9, false);
            case "z", ":z", "#z" -> builder.appendPattern("[XXX][XX][X]");
            case "Z" -> builder.appendZoneText(TextStyle.SHORT);
            case "%" -> builder.appendLiteral('%');
            default ->
                    throw TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT,
                            "a format of times has the unknown part %%%s",
                            code);
        }
    }

    /// One or two digits, perhaps behind a blank.
    private static void number(DateTimeFormatterBuilder builder, ChronoField field) {
        builder.optionalStart().appendLiteral(' ').optionalEnd();
        builder.appendValue(field, 1, 2, SignStyle.NOT_NEGATIVE);
    }

    /// @param zone of a time without an offset
    /// @return empty if the text has another form
    public Optional<Instant> parse(String text, ZoneId zone) {
        try {
            var parsed = formatter.parse(text);
            if (parsed.isSupported(ChronoField.INSTANT_SECONDS)) {
                return Optional.of(Instant.from(parsed));
            }
            var time = Optional.ofNullable(parsed.query(TemporalQueries.localTime()));
            if (time.isEmpty() && formatter.getResolverStyle() == ResolverStyle.STRICT) {
                if (parsed.isSupported(ChronoField.HOUR_OF_AMPM)) {
                    return Optional.empty();
                }
                if (parsed.isSupported(ChronoField.HOUR_OF_DAY)) {
                    time = Optional.of(LocalTime.of(parsed.get(ChronoField.HOUR_OF_DAY), 0));
                }
            }
            return Optional.of(
                    LocalDate.from(parsed)
                            .atTime(time.orElse(LocalTime.MIDNIGHT))
                            .atZone(zone)
                            .toInstant());
        } catch (DateTimeException | ArithmeticException e) {
            return Optional.empty();
        }
    }
}
