package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.IntegerParser;
import terrane.core.table.ColumnType;
import terrane.core.time.IsoTimeParser;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;

import java.math.BigDecimal;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Pattern;

/// An absolute time that a time index is compared with, in the forms that dashboards and drivers
/// write.
public sealed interface TimeLiteral {
    /// Less than ten billion.
    Pattern SECONDS = Pattern.compile("\\d{1,10}(\\.0)?|\\d\\.\\d{1,9}E\\d");

    record Exact(Instant time) implements TimeLiteral {}

    /// A time in the unit of the column.
    record Count(long value) implements TimeLiteral {}

    /// Reads an integer, a text that may be cast to a timestamp, or `from_unixtime(…)` and
    /// `to_timestamp(…)` of seconds. An interval may be added to a timestamp, or subtracted.
    ///
    /// @param zone of texts without an offset
    /// @throws OtherQueryException if something else stands there, of which it may have read a part
    static TimeLiteral parse(Cursor cursor, ZoneId zone) {
        if (cursor.accept("FROM_UNIXTIME") || cursor.accept("TO_TIMESTAMP")) {
            unless(cursor.acceptSymbol("("), ConditionParser.OTHER);
            long seconds = seconds(cursor);
            unless(cursor.acceptSymbol(")"), ConditionParser.OTHER);
            return shifted(Instant.ofEpochSecond(seconds), cursor, zone);
        }
        if (cursor.token().isSymbol("-") || cursor.token().kind() == Kind.NUMBER) {
            return new Count((cursor.acceptSymbol("-") ? -1 : 1) * digits(cursor));
        }
        boolean isCast = cursor.accept("CAST");
        boolean hasBracket = cursor.acceptSymbol("(");
        boolean hasPrefix = acceptType(cursor);
        unless(cursor.token().kind() == Kind.STRING, ConditionParser.OTHER);
        String text = cursor.advance().text();
        boolean hasType = isCast ? hasBracket && cursor.accept("AS") : cursor.acceptSymbol("::");
        unless(hasType ? acceptType(cursor) : !isCast, ConditionParser.OTHER);
        unless(!hasBracket || cursor.acceptSymbol(")"), ConditionParser.OTHER);
        var time =
                IsoTimeParser.parseInstant(text, zone)
                        .orElseThrow(() -> new OtherQueryException(ConditionParser.OTHER));
        // Arithmetic counts in microseconds.
        return (hasPrefix || hasType) && time.truncatedTo(ChronoUnit.MICROS).equals(time)
                ? shifted(time, cursor, zone)
                : new Exact(time);
    }

    /// Reads `- INTERVAL '1 hour'`, if it stands there.
    static Exact shifted(Instant time, Cursor cursor, ZoneId zone) {
        int sign = cursor.acceptSymbol("-") ? -1 : cursor.acceptSymbol("+") ? 1 : 0;
        return new Exact(
                sign == 0 ? time : IntervalParser.parse(cursor, false).addTo(time, sign, zone));
    }

    private static boolean acceptType(Cursor cursor) {
        return cursor.accept("TIMESTAMP") || cursor.accept("TIMESTAMPTZ");
    }

    /// Drivers send them as doubles too, such as `1.7E9`.
    private static long seconds(Cursor cursor) {
        var token = cursor.advance();
        unless(
                token.kind() == Kind.NUMBER && SECONDS.matcher(token.text()).matches(),
                ConditionParser.OTHER);
        var value = new BigDecimal(token.text());
        unless(value.stripTrailingZeros().scale() <= 0, ConditionParser.OTHER);
        return value.longValue();
    }

    private static long digits(Cursor cursor) {
        var token = cursor.token();
        unless(token.kind() == Kind.NUMBER && token.text().length() <= 19, ConditionParser.OTHER);
        long value = IntegerParser.find(cursor.advance().text(), Long.MAX_VALUE).orElse(-1);
        unless(value >= 0, ConditionParser.OTHER);
        return value;
    }

    /// @param type of the column
    /// @return empty unless its nanoseconds fit into a `long`, with a margin
    default Optional<Instant> instant(ColumnType type) {
        long secondsMax = 9_000_000_000L;
        long units = type.unitsPerSecond();
        return switch (this) {
            case Exact(var time) ->
                    Optional.of(time).filter(_ -> Math.abs(time.getEpochSecond()) < secondsMax);
            case Count(long value) when Math.abs(value) / units < secondsMax ->
                    Optional.of(
                            Instant.ofEpochSecond(
                                    value / units, value % units * (1_000_000_000 / units)));
            case Count _ -> Optional.empty();
        };
    }
}
