package terrane.core.time;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Parses a date, or a date and a time with a space or a `T` between them. Besides ISO 8601 it
/// reads what DuckDB reads: `2025/3/10 0:00`, `24:00:00`, and the name of a zone behind the time.
/// It cuts a second after nine decimal places.
public final class IsoTimeParser {
    private static final Pattern FORM =
            Pattern.compile(
                    "(?<year>[+-]?\\d{1,9})(?<mark>[-/\\\\ ])(?<month>\\d{1,2})\\k<mark>"
                            + "(?<day>\\d{1,2})(?<bc> \\((?i:BC)\\))?"
                            + "(?:[ T]\\s*+(?<hour>\\d{1,9}):(?:(?<minute>\\d{1,2})"
                            + "(?::(?:(?<second>\\d{1,2})(?:\\.(?<fraction>\\d{0,9})\\d*+)?)?)?)?)?"
                            + "(?: ?(?<offset>[Zz]|UTC|[+-]\\d{2}(?::?\\d{2}(?::\\d{2})?)?)"
                            + "| (?<name>[A-Za-z][\\w/+:-]{1,40}))?");

    /// `10/03/25` means another day in each country.
    private static final Pattern SHORT_YEAR = Pattern.compile("\\s*[+-]?\\d{1,3}\\D");

    private static final String USUAL = "0000-00-00T00:00:00";
    private static final Pattern USUAL_OFFSET = Pattern.compile("[+-]\\d\\d(?::\\d\\d)?");

    private IsoTimeParser() {}

    /// As [#parseInstant(String, ZoneId)] in UTC.
    public static Optional<Instant> parseInstant(String text) {
        return parseInstant(text, ZoneOffset.UTC);
    }

    /// @param zone of a text without an offset
    /// @return empty if the text has another form, its year has fewer than four digits, or the time
    ///   does not exist
    public static Optional<Instant> parseInstant(String text, ZoneId zone) {
        var usual = parseUsual(text, zone);
        return usual.isPresent() || hasShortYear(text) ? usual : parseInstantOfAnyYear(text, zone);
    }

    /// Reads `2025-03-10 10:00:00.5+01`, as drivers write times, in a tenth of the time of [#FORM].
    ///
    /// @return empty if [#FORM] must decide
    private static Optional<Instant> parseUsual(String text, ZoneId zone) {
        if (!beginsAsUsual(text)) {
            return Optional.empty();
        }
        int at = USUAL.length();
        int nanos = 0;
        if (text.startsWith(".", at)) {
            at++;
            for (int unit = 100_000_000;
                    at < text.length() && isDigit(text.charAt(at));
                    unit /= 10) {
                nanos += unit * (text.charAt(at++) - '0');
            }
        }
        var rest = text.substring(at);
        if (!rest.isEmpty() && !rest.equals("Z") && !USUAL_OFFSET.matcher(rest).matches()) {
            return Optional.empty();
        }
        try {
            var local =
                    LocalDateTime.of(
                            Integer.parseInt(text, 0, 4, 10),
                            twoDigits(text, 5),
                            twoDigits(text, 8),
                            twoDigits(text, 11),
                            twoDigits(text, 14),
                            twoDigits(text, 17),
                            nanos);
            return Optional.of(
                    local.atZone(rest.isEmpty() ? zone : ZoneOffset.of(rest)).toInstant());
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static boolean beginsAsUsual(String text) {
        boolean fits = text.length() >= USUAL.length();
        for (int i = 0; fits && i < USUAL.length(); i++) {
            char wanted = USUAL.charAt(i);
            char found = text.charAt(i);
            fits =
                    wanted == '0'
                            ? isDigit(found)
                            : found == wanted || (wanted == 'T' && found == ' ');
        }
        return fits;
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static int twoDigits(String text, int at) {
        return 10 * (text.charAt(at) - '0') + text.charAt(at + 1) - '0';
    }

    /// As [#parseInstant(String, ZoneId)], but `25-3-10` is in the year 25, as for DuckDB.
    public static Optional<Instant> parseInstantOfAnyYear(String text, ZoneId zone) {
        return parse(text, zone).map(ZonedDateTime::toInstant);
    }

    /// @return empty if the text is not a date without a time, or the day does not exist
    public static Optional<LocalDate> parseDate(String text) {
        var match = FORM.matcher(text.strip());
        if (hasShortYear(text)
                || !match.matches()
                || Stream.of("hour", "offset", "name").anyMatch(part -> match.start(part) >= 0)) {
            return Optional.empty();
        }
        try {
            return Optional.of(date(match));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /// The day that a text names, or that its time has in a zone. A date without a time is that day
    /// even with an offset, which PostgreSQL's drivers add.
    ///
    /// @return empty as for [#parseInstant(String, ZoneId)]
    public static Optional<LocalDate> parseDay(String text, ZoneId zone) {
        var match = FORM.matcher(text.strip());
        if (hasShortYear(text) || !match.matches()) {
            return Optional.empty();
        }
        try {
            var time = local(match).atZone(zone(match, zone));
            return Optional.of(
                    match.group("hour") == null
                            ? date(match)
                            : time.withZoneSameInstant(zone).toLocalDate());
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static boolean hasShortYear(String text) {
        return SHORT_YEAR.matcher(text).lookingAt();
    }

    private static Optional<ZonedDateTime> parse(String text, ZoneId zone) {
        var match = FORM.matcher(text.strip());
        if (!match.matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(local(match).atZone(zone(match, zone)));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static LocalDate date(Matcher match) {
        int year = number(match, "year");
        return LocalDate.of(
                match.group("bc") == null ? year : 1 - year,
                number(match, "month"),
                number(match, "day"));
    }

    private static LocalDateTime local(Matcher match) {
        int hour = number(match, "hour");
        int minute = number(match, "minute");
        int second = number(match, "second");
        int places = match.end("fraction") - match.start("fraction");
        int nanos = number(match, "fraction") * Math.powExact(10, 9 - places);
        boolean isEndOfDay = hour == 24 && minute == 0 && second == 0 && nanos == 0;
        return isEndOfDay
                ? date(match).plusDays(1).atStartOfDay()
                : date(match).atTime(hour, minute, second, nanos);
    }

    /// @return 0 if the text does not have that group
    private static int number(Matcher match, String group) {
        var digits = match.group(group);
        return digits == null || digits.isEmpty() ? 0 : Integer.parseInt(digits);
    }

    private static ZoneId zone(Matcher match, ZoneId otherwise) {
        var offset = match.group("offset");
        if (offset != null) {
            boolean isUtc = offset.equalsIgnoreCase("Z") || offset.equals("UTC");
            return isUtc ? ZoneOffset.UTC : ZoneOffset.of(offset);
        }
        var name = match.group("name");
        return name == null ? otherwise : named(name);
    }

    /// Ignores case, as DuckDB does.
    private static ZoneId named(String name) {
        try {
            return ZoneId.of(name, ZoneId.SHORT_IDS);
        } catch (DateTimeException e) {
            String known =
                    ZoneId.getAvailableZoneIds().stream()
                            .filter(name::equalsIgnoreCase)
                            .findFirst()
                            .orElse(name.toUpperCase(Locale.ROOT));
            return ZoneId.of(known, ZoneId.SHORT_IDS);
        }
    }
}
