package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.core.Quoting;
import terrane.query.sql.lex.Token.Kind;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Rewrites the constants that PostgreSQL's drivers write for values, and that DuckDB misreads:
///
/// | PostgreSQL | here |
/// | --- | --- |
/// | `'{a,"b, c"}'::text[]`, `ANY('{a}')` | `['a', 'b, c']::text[]`, `ANY(['a'])` |
/// | `WHERE x = ANY(ARRAY['a', 'b'])` | `x IN ('a', 'b')`, which narrows the scan |
/// | `'\x0aff'::bytea` | `from_hex('0aff')::bytea` |
/// | `1.23456::numeric` | `1.23456::DECIMAL(38, 5)`, and not three digits behind the point |
@NullMarked
final class PostgresConstants {
    static final Pattern HINT =
            Pattern.compile("(?i)'\\{|'\\\\|\\b(?:any|all|some)\\s*+\\(|::\\s*+numeric");

    private static final Pattern BYTES = Pattern.compile("\\\\x\\p{XDigit}*+");
    private static final Pattern LONG_FRACTION = Pattern.compile("[0-9]*+\\.([0-9]{4,37})");
    private static final Pattern WHOLE = Pattern.compile("-?(?:0|[1-9][0-9]{0,17})");

    private PostgresConstants() {}

    static void rewrite(TokenText sql, int index) {
        var token = sql.token(index);
        if (token.kind() == Kind.STRING && ArrayLiteral.isOne(token.text())) {
            if (sql.castType(index, index).endsWith("[]")) {
                sql.replace(index, index, list(ArrayLiteral.elements(token.text())));
            }
        } else if (token.kind() == Kind.STRING && BYTES.matcher(token.text()).matches()) {
            if (sql.castType(index, index).equals("bytea") && token.text().length() % 2 == 0) {
                sql.replace(index, index, " from_hex('%s')".formatted(token.text().substring(2)));
            }
        } else if (token.is("NUMERIC")) {
            numeric(sql, index);
        } else if (sql.isQuantifier(index)) {
            quantified(sql, index);
        }
    }

    /// As [#rewrite], only for ANY and ALL.
    static void rewriteList(TokenText sql, int index) {
        if (sql.isQuantifier(index)) {
            quantified(sql, index);
        }
    }

    private static String list(List<String> elements) {
        return " [" + String.join(", ", elements) + "]";
    }

    private static void numeric(TokenText sql, int index) {
        boolean isNegative =
                sql.token(index - 2).isSymbol(")")
                        && sql.token(index - 4).isSymbol("-")
                        && sql.token(index - 5).isSymbol("(");
        var number = sql.token(isNegative ? index - 3 : index - 2);
        var fraction = LONG_FRACTION.matcher(number.text());
        if (sql.token(index - 1).isSymbol("::")
                && !sql.token(index + 1).isSymbol("(")
                && number.kind() == Kind.NUMBER
                && fraction.matches()) {
            sql.replace(index, index, "DECIMAL(38, " + fraction.group(1).length() + ")");
        }
    }

    /// @param index of ANY or ALL
    private static void quantified(TokenText sql, int index) {
        int close = sql.end(index + 1);
        var first = sql.token(index + 2);
        boolean isText = first.kind() == Kind.STRING && close == index + 3;
        if (isText && !ArrayLiteral.isOne(first.text())) {
            return;
        }
        var elements = isText ? ArrayLiteral.elements(first.text()) : items(sql, index + 2, close);
        var operator = sql.token(index - 1);
        boolean isAll = sql.token(index).is("ALL");
        boolean isIn =
                isAll ? operator.isSymbol("<>") || operator.isSymbol("!=") : operator.isSymbol("=");
        // Elsewhere the text is the heading of a column.
        boolean isCondition = IntStream.range(0, index).anyMatch(i -> sql.token(i).is("WHERE"));
        if (isIn && isCondition && !elements.isEmpty()) {
            sql.replace(
                    index - 1,
                    close,
                    (isAll ? " NOT IN (" : " IN (") + String.join(", ", elements) + ")");
        } else if (isText) {
            var typed =
                    ArrayLiteral.elements(
                            first.text(),
                            text -> WHOLE.matcher(text).matches() ? text : Quoting.text(text));
            sql.replace(index + 2, index + 2, list(typed));
        }
    }

    /// The text within `[…]` or `ARRAY[…]`, if it has only plain constants; otherwise nothing.
    private static List<String> items(TokenText sql, int first, int close) {
        int open = sql.token(first).is("ARRAY") ? first + 1 : first;
        if (!sql.token(open).isSymbol("[") || sql.end(open) != close - 1 || open + 2 == close) {
            return List.of();
        }
        boolean isPlain =
                IntStream.range(open + 1, close - 1)
                        .mapToObj(sql::token)
                        .allMatch(token ->
                                token.kind() == Kind.STRING
                                        || token.kind() == Kind.NUMBER
                                        || token.isSymbol(",")
                                        || token.isSymbol("-"));
        return isPlain ? List.of(sql.text(open + 1, close - 2)) : List.of();
    }
}
