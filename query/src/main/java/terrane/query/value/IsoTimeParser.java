package terrane.query.value;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses a date, or a date and a time with a space or a `T` between them. A second may have nine
/// decimal places.
public final class IsoTimeParser {
    private static final Pattern FORM =
            Pattern.compile(
                    "(\\d{4}|[+-]\\d{4,9})-(\\d{2})-(\\d{2})"
                            + "(?:[ T](\\d{2}):(\\d{2})(?::(\\d{2})(?:\\.(\\d{1,9}))?)?)?"
                            + " ?(Z|z|UTC|[+-]\\d{2}(?::?\\d{2})?)?");

    private IsoTimeParser() {}

    /// As [#parseInstant(String, ZoneId)] in UTC.
    public static Optional<Instant> parseInstant(String text) {
        return parseInstant(text, ZoneOffset.UTC);
    }

    /// @param zone of a text without an offset
    /// @return empty if the text has another form or the time does not exist
    public static Optional<Instant> parseInstant(String text, ZoneId zone) {
        var match = FORM.matcher(text.strip());
        if (!match.matches()) {
            return Optional.empty();
        }
        try {
            var fraction = Optional.ofNullable(match.group(7)).orElse("");
            var offset = Optional.ofNullable(match.group(8));
            var local =
                    LocalDateTime.of(
                            number(match, 1),
                            number(match, 2),
                            number(match, 3),
                            number(match, 4),
                            number(match, 5),
                            number(match, 6),
                            number(match, 7) * Math.powExact(10, 9 - fraction.length()));
            return Optional.of(
                    local.atZone(offset.map(IsoTimeParser::offset).orElse(zone)).toInstant());
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /// @return 0 if the text does not have that group
    private static int number(Matcher match, int group) {
        var digits = match.group(group);
        return digits == null ? 0 : Integer.parseInt(digits);
    }

    private static ZoneId offset(String text) {
        boolean isUtc = text.equalsIgnoreCase("Z") || text.equals("UTC");
        return isUtc ? ZoneOffset.UTC : ZoneOffset.of(text);
    }

    /// @return empty if the text is not like `2026-11-22` or the day does not exist
    public static Optional<LocalDate> parseDate(String text) {
        try {
            return Optional.of(LocalDate.parse(text.strip()));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
