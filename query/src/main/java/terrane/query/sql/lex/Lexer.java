package terrane.query.sql.lex;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.sql.lex.Token.Kind;

import java.util.Optional;
import java.util.regex.Pattern;

/// Splits a text into tokens, one at a time. It treats quotes and comments as DuckDB does, so that
/// the parser finds the end of a SELECT without parsing it. The PromQL of a `TQL` statement has
/// other rules, and is one string.
public final class Lexer {
    private static final Pattern TQL_VERB =
            Pattern.compile("(?i)\\s++(EVAL|EVALUATE|EXPLAIN|ANALYZE)\\b(\\s++VERBOSE\\b)?");
    private static final Pattern TQL_ALIAS = Pattern.compile("(?i)\\sAS\\s");

    private final String sql;
    private int at;

    /// Where the keywords of a `TQL` statement end; -1 if no PromQL is to come.
    private int tqlKeywordsEnd = -1;

    /// Open brackets of that statement's bounds.
    private int tqlDepth;

    public Lexer(String sql) {
        this(sql, 0);
    }

    public Lexer(String sql, int from) {
        this.sql = sql;
        this.at = from;
    }

    public Token next() {
        boolean isBehindKeywords = at == tqlKeywordsEnd;
        boolean isInTql = tqlKeywordsEnd >= 0 && at >= tqlKeywordsEnd;
        skipBlanks();
        if (isInTql && tqlDepth == 0 && !(isBehindKeywords && charAt(at) == '(')) {
            return promql();
        }
        var token = nextOfSql();
        if (isInTql) {
            tqlDepth += token.isSymbol("(") ? 1 : token.isSymbol(")") ? -1 : 0;
        } else if (token.is("TQL")) {
            var verb = TQL_VERB.matcher(sql).region(at, sql.length());
            tqlKeywordsEnd = verb.lookingAt() ? verb.end() : -1;
        }
        return token;
    }

    /// Finds the PromQL of a `TQL` statement that begins here, or the end if its bounds have none.
    public Optional<Token> findPromql() {
        var token = next();
        boolean isTql = tqlKeywordsEnd >= 0;
        while (tqlKeywordsEnd >= 0 && token.kind() != Kind.END) {
            token = next();
        }
        return isTql ? Optional.of(token) : Optional.empty();
    }

    /// Reads up to a semicolon, `AS`, or a bracket that was opened before.
    private Token promql() {
        tqlKeywordsEnd = -1;
        int begin = at;
        var alias = TQL_ALIAS.matcher(sql);
        for (int depth = 0; at < sql.length() && charAt(at) != ';'; at++) {
            char c = charAt(at);
            if (depth == 0 && (c == ')' || alias.region(at, sql.length()).lookingAt())) {
                break;
            }
            switch (c) {
                case '(', '{' -> depth++;
                case ')', '}' -> depth--;
                case '"', '\'', '`' -> skipTo(c, c != '`');
                case '#' -> skipTo('\n', false);
                default -> {}
            }
        }
        at = Math.min(at, sql.length());
        return new Token(Kind.STRING, sql.substring(begin, at).strip(), begin, at);
    }

    /// PromQL's parser complains if the character does not come.
    private void skipTo(char last, boolean hasEscapes) {
        at++;
        while (at < sql.length() && charAt(at) != last) {
            at += hasEscapes && charAt(at) == '\\' ? 2 : 1;
        }
    }

    private Token nextOfSql() {
        int begin = at;
        if (begin >= sql.length()) {
            return new Token(Kind.END, "", begin, begin);
        }
        char c = sql.charAt(begin);
        if (c == '\'') {
            return string(begin, begin, false);
        }
        if (c == '"' || c == '`') {
            return new Token(Kind.QUOTED, quoted(c, begin, "name"), begin, at);
        }
        if (isDigit(c) || (c == '.' && isDigit(charAt(begin + 1)))) {
            return number(begin);
        }
        if (Character.isLetter(c) || c == '_' || Character.isSurrogate(c)) {
            return word(begin);
        }
        if (c == '$') {
            return dollar(begin);
        }
        return symbol(begin);
    }

    private Token word(int begin) {
        char c = sql.charAt(begin);
        if (charAt(begin + 1) == '\'') {
            if (c == 'x' || c == 'X') {
                at = begin + 1;
                return new Token(Kind.HEX, quoted('\'', begin + 1, "constant"), begin, at);
            }
            if (c == 'e' || c == 'E') {
                return string(begin, begin + 1, true);
            }
        }
        at = begin + 1;
        while (isWordPart(charAt(at))) {
            at++;
        }
        return new Token(Kind.WORD, sql.substring(begin, at), begin, at);
    }

    private Token string(int begin, int quote, boolean escapes) {
        if (!escapes) {
            return new Token(Kind.STRING, quoted('\'', quote, "string"), begin, at);
        }
        var text = new StringBuilder();
        at = quote + 1;
        while (true) {
            char c = charAt(at);
            if (at >= sql.length()) {
                throw unterminated("string", begin);
            }
            if (c == '\'' && charAt(at + 1) != '\'') {
                at++;
                return new Token(Kind.STRING, text.toString(), begin, at);
            }
            boolean isEscape = c == '\\' && at + 1 < sql.length();
            text.append(isEscape ? unescaped(sql.charAt(at + 1)) : c);
            at += isEscape || c == '\'' ? 2 : 1;
        }
    }

    private static char unescaped(char c) {
        return switch (c) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            default -> c;
        };
    }

    /// Reads the text between two quotes. Within it, two quotes stand for one.
    private String quoted(char quote, int open, String what) {
        var text = new StringBuilder();
        int from = open + 1;
        while (true) {
            int close = sql.indexOf(quote, from);
            if (close < 0) {
                throw unterminated(what, open);
            }
            text.append(sql, from, close);
            if (charAt(close + 1) != quote) {
                at = close + 1;
                return text.toString();
            }
            text.append(quote);
            from = close + 2;
        }
    }

    /// Reads `$$text$$` or `$tag$text$tag$`, or a single dollar sign.
    private Token dollar(int begin) {
        int end = begin + 1;
        while (isWordPart(charAt(end)) && charAt(end) != '$') {
            end++;
        }
        if (charAt(end) != '$' || isDigit(charAt(begin + 1))) {
            at = begin + 1;
            return new Token(Kind.SYMBOL, "$", begin, at);
        }
        String tag = sql.substring(begin, end + 1);
        int close = sql.indexOf(tag, end + 1);
        if (close < 0) {
            throw unterminated("string", begin);
        }
        at = close + tag.length();
        return new Token(Kind.STRING, sql.substring(end + 1, close), begin, at);
    }

    private Token number(int begin) {
        at = begin;
        digits();
        if (charAt(at) == '.') {
            at++;
            digits();
        }
        char sign = charAt(at + 1);
        boolean hasExponent =
                isDigit(sign) || ((sign == '-' || sign == '+') && isDigit(charAt(at + 2)));
        if ((charAt(at) == 'e' || charAt(at) == 'E') && hasExponent) {
            at += 2;
            digits();
        }
        if (isWordPart(charAt(at))) {
            throw SqlPosition.rejected(
                    sql,
                    begin,
                    ErrorCode.INVALID_SQL,
                    "a letter or '_' follows a number; put a space between them");
        }
        return new Token(Kind.NUMBER, sql.substring(begin, at), begin, at);
    }

    private void digits() {
        while (isDigit(charAt(at))) {
            at++;
        }
    }

    private Token symbol(int begin) {
        String two = sql.substring(begin, Math.min(sql.length(), begin + 2));
        boolean isPair =
                switch (two) {
                    case "<=", ">=", "<>", "!=", "==", "::" -> true;
                    default -> false;
                };
        at = begin + (isPair ? 2 : 1);
        return new Token(Kind.SYMBOL, sql.substring(begin, at), begin, at);
    }

    private void skipBlanks() {
        while (at < sql.length()) {
            if (Character.isWhitespace(sql.charAt(at))) {
                at++;
            } else if (sql.startsWith("--", at)) {
                int line = sql.indexOf('\n', at);
                at = line < 0 ? sql.length() : line + 1;
            } else if (sql.startsWith("/*", at)) {
                int close = sql.indexOf("*/", at + 2);
                if (close < 0) {
                    throw unterminated("comment", at);
                }
                at = close + 2;
            } else {
                return;
            }
        }
    }

    private char charAt(int index) {
        return index < sql.length() ? sql.charAt(index) : '\0';
    }

    private static boolean isDigit(char c) {
        return c >= '0' && c <= '9';
    }

    private static boolean isWordPart(char c) {
        return Character.isLetterOrDigit(c) || c == '_' || c == '$' || Character.isSurrogate(c);
    }

    private TerraneException.Rejected unterminated(String what, int begin) {
        return SqlPosition.rejected(
                sql, begin, ErrorCode.INVALID_SQL, "a " + what + " begins here and does not end");
    }
}
