package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.query.plan.OtherQueryException;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;

import java.util.Locale;
import java.util.regex.Pattern;

/// Reads the intervals that always have the same length, for the queries that run without DuckDB.
final class IntervalParser {
    private static final Pattern FORM = Pattern.compile("([1-9]\\d{0,5}) ?([a-z]+)");

    private static final String OTHER =
            "it has an interval other than some seconds, minutes, hours, days or weeks";

    private IntervalParser() {}

    /// Reads `INTERVAL '5 minutes'`, `INTERVAL 5 MINUTE` or `'5m'::INTERVAL`.
    ///
    /// @param mayBeText whether `'5m'` alone is an interval here
    static long seconds(Cursor cursor, boolean mayBeText) {
        boolean hasKeyword = cursor.accept("INTERVAL");
        var token = cursor.advance();
        if (hasKeyword && token.kind() != Kind.QUOTED && token.text().matches("\\d+")) {
            var unit = cursor.advance();
            unless(unit.kind() == Kind.WORD, OTHER);
            unless(unit.upper().matches("(SECOND|MINUTE|HOUR|DAY|WEEK)S?"), OTHER);
            return seconds(token.text() + unit.text());
        }
        boolean isCast = cursor.acceptSymbol("::");
        unless(!isCast || cursor.accept("INTERVAL"), OTHER);
        unless(token.kind() == Kind.STRING && (hasKeyword || isCast || mayBeText), OTHER);
        return seconds(token.text());
    }

    /// @param text such as `5 minutes` or `5m`
    static long seconds(String text) {
        var match = FORM.matcher(text.toLowerCase(Locale.ROOT));
        unless(match.matches(), OTHER);
        long unit =
                switch (match.group(2)) {
                    case "s", "sec", "second", "seconds" -> 1;
                    case "m", "min", "minute", "minutes" -> 60;
                    case "h", "hour", "hours" -> 3_600;
                    case "d", "day", "days" -> 86_400;
                    case "w", "week", "weeks" -> 7 * 86_400;
                    default -> throw new OtherQueryException(OTHER);
                };
        return Long.parseLong(match.group(1)) * unit;
    }
}
