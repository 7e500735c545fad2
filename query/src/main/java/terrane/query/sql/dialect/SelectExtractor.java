package terrane.query.sql.dialect;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.query.sql.lex.Cursor;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.sql.parse.TqlQuery;

import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;

/// Finds the end of a SELECT without parsing it, and rejects a query that would make DuckDB recurse
/// too deeply. DuckDB limits the depth of expressions, but not the number of joins: 100,000 joins
/// crashed the process.
public final class SelectExtractor {
    /// Enough for 20,000 constants in an IN list.
    public static final int CHARS_MAX = 256 << 10;

    static final int DEPTH_MAX = 128;

    /// DuckDB recurses once for each join, and does not check its timeout while it orders them:
    /// that took 0.1 s for 64 joins and 48 s for 256.
    static final int JOINS_MAX = 64;

    /// Words in a FROM clause that stay as they are written, for whoever reads the query.
    private static final Set<String> JOIN_WORDS =
            Set.of(
                    "FROM", "JOIN", "ON", "USING", "AS", "AND", "OR", "LEFT", "RIGHT", "FULL",
                    "INNER", "OUTER", "CROSS", "NATURAL", "SEMI", "ANTI", "ASOF", "LATERAL");

    private final Cursor cursor;
    private final boolean[] inFrom = new boolean[DEPTH_MAX + 1];
    private int depth;
    private int joins;
    private boolean isBracketed;

    /// Whether the text will stand in brackets, so that it must not close more than it opens.
    private boolean isCondition;

    /// Says whether the query ends at a token outside of brackets.
    private Predicate<Cursor> isAtEnd = _ -> false;

    private SelectExtractor(Cursor cursor) {
        this.cursor = cursor;
    }

    /// Returns the text up to the semicolon. Replaces backticks by double quotes, because DuckDB
    /// does not support backticks, and makes names of tables without quotes lower case, because
    /// DuckDB does not say which names had quotes.
    public static String parse(Cursor cursor) {
        return new SelectExtractor(cursor).parse();
    }

    /// As [#parse], up to a clause of the statement that the query is in.
    public static String until(Cursor cursor, Predicate<Cursor> isAtClause) {
        var extractor = new SelectExtractor(cursor);
        extractor.isAtEnd = isAtClause;
        return extractor.parse();
    }

    /// Returns a query that stands in brackets, without them.
    public static String bracketed(Cursor cursor) {
        cursor.expectSymbol("(");
        var extractor = new SelectExtractor(cursor);
        extractor.isBracketed = true;
        var query = extractor.parse();
        cursor.expectSymbol(")");
        return query;
    }

    /// Returns the condition behind WHERE, up to the semicolon.
    public static String condition(Cursor cursor) {
        var first = cursor.token();
        var extractor = new SelectExtractor(cursor);
        extractor.isCondition = true;
        var condition = extractor.parse();
        if (condition.isEmpty()) {
            throw cursor.rejected(first, "a condition is missing behind WHERE");
        }
        return condition;
    }

    private String parse() {
        var first = cursor.token();
        var sql = new StringBuilder();
        int copiedUntil = first.begin();
        while (cursor.token().kind() != Kind.END
                && !cursor.token().isSymbol(";")
                && !(depth == 0 && isAtEnd.test(cursor))
                && !(isBracketed && depth == 0 && cursor.token().isSymbol(")"))) {
            if (TqlQuery.isAt(cursor)) {
                var _ = TqlQuery.parse(cursor); // its text stays as it is
                continue;
            }
            var token = cursor.advance();
            if (token.is("OPERATOR") && cursor.following().is("pg_catalog")) {
                sql.append(cursor.sql(), copiedUntil, token.begin());
                copiedUntil = operator(sql);
                continue;
            }
            checkLimits(token);
            String written = rewritten(token);
            if (!written.isEmpty()) {
                sql.append(cursor.sql(), copiedUntil, token.begin()).append(written);
                copiedUntil = token.end();
            }
        }
        sql.append(cursor.sql(), copiedUntil, cursor.token().begin());
        if (sql.length() > CHARS_MAX) {
            throw cursor.rejected(
                    first,
                    ErrorCode.TOO_LARGE,
                    "the query is too long: chars=%d max=%d".formatted(sql.length(), CHARS_MAX));
        }
        return sql.toString().strip();
    }

    /// Skips what stands around the operator in PostgreSQL's `OPERATOR(pg_catalog.=)`.
    ///
    /// @return where the text goes on
    private int operator(StringBuilder sql) {
        cursor.advance();
        cursor.advance();
        cursor.expectSymbol(".");
        int begin = cursor.token().begin();
        while (cursor.token().kind() == Kind.SYMBOL && !cursor.token().isSymbol(")")) {
            cursor.advance();
        }
        sql.append(' ').append(cursor.sql(), begin, cursor.token().begin()).append(' ');
        int end = cursor.token().end();
        cursor.expectSymbol(")");
        return end;
    }

    /// The token as DuckDB must see it; empty if it stays as it is.
    private String rewritten(Token token) {
        if (token.kind() == Kind.QUOTED && cursor.sql().charAt(token.begin()) == '`') {
            return Quoting.name(token.text());
        }
        boolean isName =
                inFrom[depth] && token.kind() == Kind.WORD && !JOIN_WORDS.contains(token.upper());
        if (!isName || cursor.keepsCase()) {
            return "";
        }
        String lower = token.text().toLowerCase(Locale.ROOT);
        return lower.equals(token.text()) ? "" : lower;
    }

    private void checkLimits(Token token) {
        switch (token.kind()) {
            case SYMBOL -> symbol(token);
            case WORD -> word(token);
            case QUOTED, STRING, HEX, NUMBER, END -> {}
        }
    }

    private void symbol(Token token) {
        switch (token.text()) {
            case "(", "[", "{" -> {
                if (++depth > DEPTH_MAX) {
                    throw cursor.rejected(
                            token, "brackets are nested too deeply: the limit is " + DEPTH_MAX);
                }
                inFrom[depth] = false;
            }
            case ")", "]", "}" -> {
                if (isCondition && depth == 0) {
                    throw cursor.rejected(token, "this bracket closes none");
                }
                depth = Math.max(0, depth - 1);
            }
            case "," -> countJoin(token, inFrom[depth]);
            default -> {}
        }
    }

    private void word(Token token) {
        switch (token.upper()) {
            case "FROM" -> inFrom[depth] = true;
            case "JOIN" -> countJoin(token, true);
            case "UNION", "INTERSECT", "EXCEPT" -> {
                inFrom[depth] = false;
                countJoin(token, true);
            }
            case "SELECT", "WHERE", "GROUP", "HAVING", "WINDOW", "QUALIFY", "ORDER", "LIMIT" ->
                    inFrom[depth] = false;
            default -> {}
        }
    }

    private void countJoin(Token token, boolean isJoin) {
        if (isJoin && ++joins > JOINS_MAX) {
            throw cursor.rejected(
                    token, "the query joins or unites too many relations: max=" + JOINS_MAX);
        }
    }
}
