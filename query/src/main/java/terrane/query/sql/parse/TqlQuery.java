package terrane.query.sql.parse;

import terrane.core.table.TableName;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;

import java.util.function.Function;
import java.util.regex.Pattern;

/// `TQL EVAL (start, end, step[, lookback]) promql [AS name]`, as a statement or in brackets within
/// a query.
///
/// @param bounds the text between the brackets: expressions of SQL
/// @param alias of the column with the values; may be empty
public record TqlQuery(String bounds, String promql, String alias) {
    private static final Pattern MENTION = Pattern.compile("(?i)\\btql\\s");

    /// Whether the cursor is at `TQL EVAL`.
    public static boolean isAt(Cursor cursor) {
        return cursor.at("TQL", "EVAL") || cursor.at("TQL", "EVALUATE");
    }

    /// Parses from `TQL` to a semicolon, or to a bracket that was opened before.
    public static TqlQuery parse(Cursor cursor) {
        cursor.advance();
        cursor.advance();
        cursor.accept("VERBOSE");
        var bounds = cursor.token().isSymbol("(") ? bounds(cursor) : "0, 0, '5m'";
        if (cursor.token().kind() != Token.Kind.STRING) {
            throw cursor.expected("PromQL, as in TQL EVAL (0, 60, '15s') up");
        }
        return new TqlQuery(
                bounds,
                cursor.advance().text(),
                cursor.accept("AS") ? cursor.name("a name for the values") : "");
    }

    private static String bounds(Cursor cursor) {
        var token = cursor.advance();
        int begin = token.end();
        for (int depth = 1; depth > 0; ) {
            if (cursor.token().kind() == Token.Kind.END || cursor.token().isSymbol(";")) {
                throw cursor.expected("')'");
            }
            token = cursor.advance();
            depth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
        }
        return cursor.sql().substring(begin, token.begin());
    }

    /// Replaces each `TQL EVAL` in a query by other text.
    public static String replaceAll(String sql, Function<TqlQuery, String> replacement) {
        if (!MENTION.matcher(sql).find()) {
            return sql;
        }
        var cursor = new Cursor(sql, TableName.SCHEMA);
        var out = new StringBuilder();
        int copied = 0;
        while (cursor.token().kind() != Token.Kind.END) {
            if (isAt(cursor)) {
                out.append(sql, copied, cursor.token().begin())
                        .append(replacement.apply(parse(cursor)))
                        .append(' ');
                copied = cursor.token().begin();
            } else {
                cursor.advance();
            }
        }
        return out.append(sql, copied, sql.length()).toString();
    }
}
