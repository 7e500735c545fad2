package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.IntegerParser;
import terrane.core.table.ColumnType;
import terrane.core.time.IsoTimeParser;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;

import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;

/// An absolute time that a time index is compared with, in the forms that dashboards and drivers
/// write.
public sealed interface TimeLiteral {
    record Exact(Instant time) implements TimeLiteral {}

    /// A time in the unit of the column.
    record Count(long value) implements TimeLiteral {}

    /// Reads an integer, a text that may be cast to a timestamp, or `from_unixtime(…)` as Grafana
    /// writes it for MySQL.
    ///
    /// @param zone of texts without an offset
    /// @throws OtherQueryException if something else stands there, of which it may have read a part
    static TimeLiteral parse(Cursor cursor, ZoneId zone) {
        if (cursor.accept("FROM_UNIXTIME")) {
            unless(cursor.acceptSymbol("("), ConditionParser.OTHER);
            long seconds = digits(cursor, 10);
            unless(cursor.acceptSymbol(")"), ConditionParser.OTHER);
            return new Exact(Instant.ofEpochSecond(seconds));
        }
        if (cursor.token().isSymbol("-") || cursor.token().kind() == Kind.NUMBER) {
            return new Count((cursor.acceptSymbol("-") ? -1 : 1) * digits(cursor, 19));
        }
        boolean isCast = cursor.accept("CAST");
        boolean hasBracket = cursor.acceptSymbol("(");
        var _ = acceptType(cursor);
        unless(cursor.token().kind() == Kind.STRING, ConditionParser.OTHER);
        String text = cursor.advance().text();
        boolean hasType = isCast ? hasBracket && cursor.accept("AS") : cursor.acceptSymbol("::");
        unless(hasType ? acceptType(cursor) : !isCast, ConditionParser.OTHER);
        unless(!hasBracket || cursor.acceptSymbol(")"), ConditionParser.OTHER);
        return new Exact(
                IsoTimeParser.parseInstant(text, zone)
                        .orElseThrow(() -> new OtherQueryException(ConditionParser.OTHER)));
    }

    private static boolean acceptType(Cursor cursor) {
        return cursor.accept("TIMESTAMP") || cursor.accept("TIMESTAMPTZ");
    }

    private static long digits(Cursor cursor, int lengthMax) {
        var token = cursor.token();
        unless(
                token.kind() == Kind.NUMBER && token.text().length() <= lengthMax,
                ConditionParser.OTHER);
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
