package terrane.query.sql.dialect;

import terrane.core.ErrorCode;
import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.SqlPosition;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.value.SqlValue;

import java.util.HashSet;
import java.util.List;

/// Puts values in the places of a statement's parameters: `?`, in their order, or `$1`, `$2`, …
public final class SqlParameters {
    private SqlParameters() {}

    /// Replaces each `?` by `$1`, `$2`, …
    public static String numbered(String sql) {
        var lexer = new Lexer(sql);
        var out = new StringBuilder();
        int copied = 0;
        int marks = 0;
        for (var token = lexer.next(); token.kind() != Kind.END; token = lexer.next()) {
            if (token.isSymbol("?")) {
                out.append(sql, copied, token.begin()).append(" $").append(++marks).append(' ');
                copied = token.end();
            }
        }
        return out.append(sql, copied, sql.length()).toString();
    }

    /// @param values none if the text has no parameters; then it is not even read
    /// @throws terrane.core.TerraneException.Rejected if the text has not as many parameters
    public static String bind(String sql, List<SqlValue> values) {
        if (values.isEmpty()) {
            return sql;
        }
        var lexer = new Lexer(sql);
        var bound = new StringBuilder();
        var used = new HashSet<Integer>();
        int copied = 0;
        int marks = 0;
        boolean isFirst = true;
        for (var token = lexer.next(); token.kind() != Kind.END; token = lexer.next()) {
            if (isFirst && token.is("PREPARE")) {
                skipStatement(lexer); // its parameters get their values from EXECUTE
                continue;
            }
            isFirst = token.isSymbol(";");
            int number = 0;
            int end = token.end();
            if (token.isSymbol("?")) {
                number = ++marks;
            } else if (token.isSymbol("$")) {
                var next = lexer.next();
                number =
                        next.begin() == end && next.text().matches("[0-9]{1,5}")
                                ? Integer.parseInt(next.text())
                                : 0;
                end = next.end();
            } else {
                continue;
            }
            if (number < 1 || number > values.size()) {
                throw SqlPosition.rejected(
                        sql,
                        token.begin(),
                        ErrorCode.INVALID_ARGUMENT,
                        "this parameter has no value; write ? or $1 to $%d: values=%d"
                                .formatted(values.size(), values.size()));
            }
            used.add(number);
            // The blanks keep `-` and a negative number from beginning a comment.
            bound.append(sql, copied, token.begin()).append(' ');
            bound.append(values.get(number - 1).text()).append(' ');
            copied = end;
        }
        if (used.size() < values.size()) {
            throw SqlPosition.rejected(
                    sql,
                    sql.length(),
                    ErrorCode.INVALID_ARGUMENT,
                    "there are more values than parameters in the text: values=%d parameters=%d"
                            .formatted(values.size(), used.size()));
        }
        return bound.append(sql, copied, sql.length()).toString();
    }

    private static void skipStatement(Lexer lexer) {
        var token = lexer.next();
        while (token.kind() != Kind.END && !token.isSymbol(";")) {
            token = lexer.next();
        }
    }
}
