package terrane.query.sql.simple;

import static terrane.query.plan.OtherQueryException.unless;

import terrane.core.scan.AggregateRequest.Function;
import terrane.query.plan.AggregateQuery.BucketForm;
import terrane.query.plan.OtherQueryException;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;

import java.util.Locale;
import java.util.Set;

/// Reads a [SimpleExpression].
final class SimpleExpressionParser {
    /// `time_bucket` counts from 2000-01-03, datanodes from 1970.
    private static final long BUCKET_ORIGIN_SECONDS = 946_857_600;

    /// Its nanoseconds fit into a `long` many times.
    private static final long BUCKET_SECONDS_MAX = 100_000_000;

    /// Names that mean a function where they are not quoted.
    private static final Set<String> FUNCTIONS =
            Set.of(
                    "current_catalog",
                    "current_date",
                    "current_role",
                    "current_schema",
                    "current_time",
                    "current_timestamp",
                    "current_user",
                    "localtime",
                    "localtimestamp",
                    "session_user",
                    "user");

    private static final String INTERVAL =
            "it divides time into other spans than seconds, minutes, hours or days from 1970 on";

    private final Cursor cursor;

    SimpleExpressionParser(Cursor cursor) {
        this.cursor = cursor;
    }

    SimpleExpression expression() {
        if (cursor.token().kind() == Kind.NUMBER && cursor.token().text().matches("\\d{1,4}")) {
            return new SimpleExpression.Position(Integer.parseInt(cursor.advance().text()));
        }
        var first = cursor.token();
        var function = name().toLowerCase(Locale.ROOT);
        if (!cursor.acceptSymbol("(")) {
            boolean mayBeFunction = first.kind() == Kind.WORD && FUNCTIONS.contains(function);
            return new SimpleExpression.Name(
                    first.text(), cursor.identifierOf(first), mayBeFunction);
        }
        return switch (function) {
            case "date_trunc", "date_bin", "time_bucket" -> timestampBucket(function);
            case "floor" -> {
                unless(cursor.accept("EXTRACT") && cursor.acceptSymbol("("), INTERVAL);
                unless(cursor.accept("EPOCH", "FROM"), INTERVAL);
                yield secondsBucket(BucketForm.REAL_SECONDS);
            }
            case "unix_timestamp" -> secondsBucket(BucketForm.WHOLE_SECONDS);
            default -> aggregate(function);
        };
    }

    String name() {
        unless(
                cursor.token().kind() == Kind.WORD || cursor.token().kind() == Kind.QUOTED,
                "it has an expression where only a column can be");
        return cursor.advance().text();
    }

    private SimpleExpression timestampBucket(String function) {
        long seconds;
        if (function.equals("date_trunc")) {
            var unit = cursor.advance();
            unless(unit.kind() == Kind.STRING, INTERVAL);
            unless(unit.upper().matches("(SECOND|MINUTE|HOUR|DAY)S?"), INTERVAL);
            seconds = IntervalParser.parse("1 " + unit.text()).totalSeconds();
        } else {
            seconds = IntervalParser.parse(cursor, function.equals("date_bin")).totalSeconds();
        }
        unless(function.equals("date_bin") || BUCKET_ORIGIN_SECONDS % seconds == 0, INTERVAL);
        unless(seconds <= BUCKET_SECONDS_MAX && cursor.acceptSymbol(","), INTERVAL);
        var column = name();
        unless(cursor.acceptSymbol(")"), INTERVAL);
        return new SimpleExpression.Bucket(BucketForm.TIMESTAMP, seconds, column);
    }

    /// Reads from the column on what Grafana makes of `$__timeGroup`: for PostgreSQL
    /// `floor(extract(epoch FROM ts) / 60) * 60`, for MySQL `unix_timestamp(ts) // 60 * 60`.
    private SimpleExpression secondsBucket(BucketForm form) {
        boolean isWhole = form == BucketForm.WHOLE_SECONDS;
        var column = name();
        unless(cursor.acceptSymbol(")") && cursor.token().isSymbol("/"), INTERVAL);
        int end = cursor.advance().end();
        unless(!isWhole || (cursor.token().begin() == end && cursor.acceptSymbol("/")), INTERVAL);
        var seconds = cursor.advance();
        unless(seconds.kind() == Kind.NUMBER && seconds.text().matches("[1-9]\\d{0,7}"), INTERVAL);
        unless((isWhole || cursor.acceptSymbol(")")) && cursor.acceptSymbol("*"), INTERVAL);
        var factor = cursor.advance();
        unless(factor.kind() == Kind.NUMBER && factor.text().equals(seconds.text()), INTERVAL);
        return new SimpleExpression.Bucket(form, Long.parseLong(seconds.text()), column);
    }

    private SimpleExpression aggregate(String name) {
        var function =
                switch (name) {
                    case "count" -> Function.COUNT;
                    case "sum", "avg" -> Function.SUM;
                    case "min" -> Function.MIN;
                    case "max" -> Function.MAX;
                    case "arg_min", "argmin", "min_by" -> Function.FIRST;
                    case "arg_max", "argmax", "max_by" -> Function.LAST;
                    default ->
                            throw new OtherQueryException(
                                    "it calls a function other than count, sum, avg, min, max,"
                                            + " arg_min, arg_max, date_bin, date_trunc and"
                                            + " time_bucket");
                };
        var column = function == Function.COUNT && cursor.acceptSymbol("*") ? "" : name();
        var by = cursor.acceptSymbol(",") ? name() : "";
        unless(cursor.acceptSymbol(")"), "a function has an expression as its argument");
        unless(function.isPoint() != by.isEmpty(), "a function has an unusual number of arguments");
        return new SimpleExpression.Call(name, function, column, by);
    }
}
