package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Locale;
import java.util.regex.Pattern;

/// Reads intervals without months, for the queries that run without DuckDB.
final class IntervalParser {
    private static final Pattern FORM = Pattern.compile("([1-9]\\d{0,5}) ?([a-z]+)");

    private static final String OTHER =
            "it has an interval other than some seconds, minutes, hours, days or weeks";

    /// Days go by the calendar of a zone when they are added, and so are kept apart.
    record Interval(long days, long seconds) {
        /// The length in UTC.
        long totalSeconds() {
            return days * 86_400 + seconds;
        }

        /// @param sign 1 to add, -1 to subtract
        Instant addTo(Instant time, int sign, ZoneId zone) {
            return time.atZone(zone).plusDays(sign * days).plusSeconds(sign * seconds).toInstant();
        }
    }

    private IntervalParser() {}

    /// Reads `INTERVAL '5 minutes'`, `INTERVAL 5 MINUTE` or `'5m'::INTERVAL`.
    ///
    /// @param mayBeText whether `'5m'` alone is an interval here
    static Interval parse(Cursor cursor, boolean mayBeText) {
        boolean hasKeyword = cursor.accept("INTERVAL");
        var token = cursor.advance();
        if (hasKeyword && token.kind() != Kind.QUOTED && token.text().matches("\\d+")) {
            var unit = cursor.advance();
            unless(unit.kind() == Kind.WORD, OTHER);
            unless(unit.upper().matches("(SECOND|MINUTE|HOUR|DAY|WEEK)S?"), OTHER);
            return parse(token.text() + unit.text());
        }
        boolean isCast = cursor.acceptSymbol("::");
        unless(!isCast || cursor.accept("INTERVAL"), OTHER);
        unless(token.kind() == Kind.STRING && (hasKeyword || isCast || mayBeText), OTHER);
        return parse(token.text());
    }

    /// @param text such as `5 minutes` or `5m`
    static Interval parse(String text) {
        var match = FORM.matcher(text.toLowerCase(Locale.ROOT));
        unless(match.matches(), OTHER);
        long count = Long.parseLong(match.group(1));
        return switch (match.group(2)) {
            case "s", "sec", "second", "seconds" -> new Interval(0, count);
            case "m", "min", "minute", "minutes" -> new Interval(0, 60 * count);
            case "h", "hour", "hours" -> new Interval(0, 3_600 * count);
            case "d", "day", "days" -> new Interval(count, 0);
            case "w", "week", "weeks" -> new Interval(7 * count, 0);
            default -> throw new OtherQueryException(OTHER);
        };
    }
}
