package terrane.query.sql.parse;

import terrane.core.time.IsoTimeParser;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.value.SqlValue;

import java.math.BigInteger;
import java.time.LocalDate;
import java.util.HexFormat;

/// Parses constants.
final class SqlValueParser {
    /// More than the 20 digits of the largest integer, 2^64 - 1, so that a larger number gets an
    /// error about its range. The limit keeps parsing fast.
    private static final int DIGITS_MAX = 40;

    /// So many always fit into a `long`.
    private static final int LONG_DIGITS = 18;

    private SqlValueParser() {}

    /// Whether a constant begins here, which may be a part of a longer expression.
    static boolean isAt(Cursor cursor) {
        var token = cursor.token();
        var following = cursor.following();
        return switch (token.kind()) {
            case STRING, HEX, NUMBER -> true;
            case SYMBOL ->
                    (token.isSymbol("-") || token.isSymbol("+")) && following.kind() == Kind.NUMBER;
            case WORD ->
                    switch (token.upper()) {
                        case "NULL", "TRUE", "FALSE", "CURRENT_TIMESTAMP" -> true;
                        case "NOW" -> following.isSymbol("(");
                        case "TIMESTAMP", "DATE" -> following.kind() == Kind.STRING;
                        default -> false;
                    };
            case QUOTED, END -> false;
        };
    }

    static SqlValue value(Cursor cursor) {
        var token = cursor.token();
        return switch (token.kind()) {
            case STRING -> new SqlValue.Text(cursor.advance().text());
            case HEX -> hex(cursor);
            case NUMBER -> number(cursor, false);
            case SYMBOL -> signed(cursor);
            case WORD -> word(cursor);
            case QUOTED, END -> throw expected(cursor);
        };
    }

    private static SqlValue signed(Cursor cursor) {
        boolean negative = cursor.token().isSymbol("-");
        if (!negative && !cursor.token().isSymbol("+")) {
            throw expected(cursor);
        }
        cursor.advance();
        if (cursor.token().kind() != Kind.NUMBER) {
            throw cursor.expected("a number");
        }
        return number(cursor, negative);
    }

    private static SqlValue number(Cursor cursor, boolean negative) {
        var token = cursor.advance();
        String text = negative ? "-" + token.text() : token.text();
        boolean isWhole = text.indexOf('.') < 0 && text.indexOf('e') < 0 && text.indexOf('E') < 0;
        if (!isWhole) {
            return new SqlValue.Real(text);
        }
        if (text.length() > DIGITS_MAX) {
            throw cursor.rejected(
                    token, "an integer has at most " + DIGITS_MAX + " digits; write 1e50");
        }
        return new SqlValue.Whole(
                text.length() <= LONG_DIGITS
                        ? BigInteger.valueOf(Long.parseLong(text))
                        : new BigInteger(text));
    }

    private static SqlValue hex(Cursor cursor) {
        var token = cursor.advance();
        try {
            return new SqlValue.Bytes(HexFormat.of().parseHex(token.text()));
        } catch (IllegalArgumentException e) {
            throw cursor.rejected(token, "X'…' must contain pairs of hexadecimal digits");
        }
    }

    private static SqlValue word(Cursor cursor) {
        var token = cursor.token();
        return switch (token.upper()) {
            case "NULL" -> {
                cursor.advance();
                yield new SqlValue.Null();
            }
            case "TRUE", "FALSE" -> new SqlValue.Bool(cursor.advance().is("TRUE"));
            case "CURRENT_TIMESTAMP", "NOW" -> now(cursor);
            case "TIMESTAMP", "DATE" -> {
                if (cursor.following().kind() != Kind.STRING) {
                    throw expected(cursor);
                }
                boolean isDate = cursor.advance().is("DATE");
                String text = cursor.advance().text();
                yield new SqlValue.Text(
                        IsoTimeParser.parseDay(text, cursor.zone())
                                .filter(_ -> isDate)
                                .map(LocalDate::toString)
                                .orElse(text));
            }
            default -> throw expected(cursor);
        };
    }

    private static SqlValue now(Cursor cursor) {
        boolean isFunction = cursor.advance().is("NOW");
        if (cursor.acceptSymbol("(")) {
            cursor.expectSymbol(")");
        } else if (isFunction) {
            throw cursor.expected("'(': now() is a function");
        }
        return new SqlValue.Now();
    }

    private static RuntimeException expected(Cursor cursor) {
        return cursor.expected(
                "a constant: a number, a string in '…', X'…', TRUE, FALSE, NULL or now()");
    }
}
