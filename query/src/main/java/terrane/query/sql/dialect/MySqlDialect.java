package terrane.query.sql.dialect;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.SqlPosition;
import terrane.query.sql.lex.Token;
import terrane.query.sql.parse.CreateTablePrinter;
import terrane.query.value.SqlValue;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Writes the SQL of MySQL's clients as Terrane's:
///
/// | MySQL | here |
/// | --- | --- |
/// | `'it\'s'`; `"it's"` in a query | `'it''s'` |
/// | `_binary'…'`, `0x0aff` | `X'0aff'` |
/// | `?` | `$1`, `$2`, … |
/// | `a DIV b`, `LIMIT 20, 10`, `FROM DUAL` | `a // b`, `OFFSET 20 LIMIT 10`, nothing |
/// | `AS SIGNED`, `AS UNSIGNED` | `AS BIGINT`, `AS UBIGINT` |
/// | `version()`, `connection_id()` | their values |
public final class MySqlDialect {
    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?<comment>(?:#|--(?=\\s|$))[^\\n]*+|/\\*(?s:.*?)(?:\\*/|\\z))"
                            + "|LIMIT\\s++(?<offset>\\d++|\\?)\\s*+,"
                            + "|(?<dual>FROM\\s++DUAL\\b)"
                            + "|AS\\s++(?<cast>(?:UN)?SIGNED)(?:\\s++INT(?:EGER)?)?(?=\\s*+\\))"
                            + "|(?<call>VERSION|CONNECTION_ID)\\s*+\\(\\s*+\\)"
                            + "|0x(?<hex>\\p{XDigit}++)"
                            + "|(?<charset>_BINARY|_UTF8MB4|_UTF8)\\s*+(?=')"
                            + "|`[^`]*+`|[\\w$\\x80-\\xff]++|\\s++|(?s:.)",
                    Pattern.CASE_INSENSITIVE);

    /// Behind these, text in double quotes is a name also in a query.
    private static final Set<String> BEFORE_NAMES = Set.of("AS", "FROM", "JOIN", "BY", ".");

    /// One character for each byte, because strings may have any bytes.
    private final String sql;

    private final boolean hasAnsiQuotes;
    private final int connection;
    private final StringBuilder out = new StringBuilder();
    private String previous = "";
    private boolean isInQuery;
    private int parameters;

    private MySqlDialect(byte[] sql, SessionVariables variables, int connection) {
        this.sql = new String(sql, StandardCharsets.ISO_8859_1);
        this.hasAnsiQuotes = hasAnsiQuotes(variables);
        this.connection = connection;
    }

    private static boolean hasAnsiQuotes(SessionVariables variables) {
        return variables.mySql("sql_mode").orElse("").toUpperCase(Locale.ROOT).contains("ANSI");
    }

    /// The other way: writes the names and strings of Terrane's SQL as this session quotes them.
    public static String quote(String sql, SessionVariables variables) {
        var text = new TokenText(sql);
        for (int i = 0; i < text.size(); i++) {
            var token = text.token(i);
            if (token.kind() == Token.Kind.STRING) {
                String escaped =
                        token.text()
                                .replace("\\", "\\\\")
                                .replace("\n", "\\n")
                                .replace("\r", "\\r");
                text.replace(i, i, Quoting.text(escaped));
            } else if (token.kind() == Token.Kind.QUOTED && !hasAnsiQuotes(variables)) {
                text.replace(i, i, '`' + token.text().replace("`", "``") + '`');
            }
        }
        return text.edited();
    }

    /// @param connection its id
    /// @throws TerraneException.Rejected if a string does not end
    public static String translate(byte[] sql, SessionVariables variables, int connection) {
        return new MySqlDialect(sql, variables, connection).translate();
    }

    private String translate() {
        var token = TOKEN.matcher(sql);
        int at = 0;
        Token promql = null;
        while (at < sql.length()) {
            char first = sql.charAt(at);
            if (promql != null && at >= promql.begin()) { // it has its own quotes and escapes
                out.append(sql, at, Math.max(at, promql.end()));
                at = Math.max(at, promql.end());
                promql = null;
            } else if (first == '\'' || first == '"') {
                at = quoted(at);
            } else if (token.find(at)) {
                if (promql == null && token.group().equalsIgnoreCase("TQL")) {
                    promql = new Lexer(sql, at).findPromql().orElse(null);
                }
                out.append(rewrite(token));
                at = token.end();
            }
        }
        return new String(
                out.toString().getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private String rewrite(Matcher token) {
        String text = token.group();
        if (text.isBlank()) {
            return text;
        }
        if (token.group("comment") != null || token.group("dual") != null) {
            return " ";
        }
        String before = previous;
        previous = text.strip().toUpperCase(Locale.ROOT);
        isInQuery =
                switch (previous) {
                    case "SELECT", "VALUES", "WHERE", "LIKE", "TQL", "EXECUTE" -> true;
                    case ";" -> false;
                    default -> isInQuery;
                };
        if (token.group("offset") != null) {
            return "OFFSET " + parameter(token.group("offset")) + " LIMIT ";
        }
        if (token.group("cast") != null) {
            return previous.contains("UNSIGNED") ? "AS UBIGINT" : "AS BIGINT";
        }
        if (token.group("call") != null) {
            return previous.startsWith("VERSION") ? "(@@version)" : "(" + connection + ")";
        }
        if (token.group("hex") != null) {
            return "X'" + token.group("hex") + "'";
        }
        if (token.group("charset") != null) {
            return "";
        }
        return switch (previous) {
            case "DIV" -> isInQuery && !BEFORE_NAMES.contains(before) ? " // " : text;
            case "COLLATION" -> isInQuery ? CreateTablePrinter.quoted(text) : text;
            case "-" -> before.equals("-") ? " -" : text; // 1--1 begins no comment
            default -> parameter(text);
        };
    }

    private String parameter(String text) {
        return text.equals("?") ? " $" + ++parameters + " " : text;
    }

    /// @return the position behind the closing quote
    private int quoted(int begin) {
        char quote = sql.charAt(begin);
        var text = new StringBuilder();
        for (int at = begin + 1; at < sql.length(); at++) {
            char c = sql.charAt(at);
            char next = at + 1 < sql.length() ? sql.charAt(at + 1) : ' ';
            if (c == quote && next != quote) {
                boolean isName =
                        quote == '"'
                                && (hasAnsiQuotes
                                        || !isInQuery
                                        || next == '.'
                                        || BEFORE_NAMES.contains(previous));
                // The blank keeps the word E from making the string one with escapes.
                out.append(previous.equals("E") ? " " : "")
                        .append(
                                isName
                                        ? CreateTablePrinter.quoted(text.toString())
                                        : constant(text.toString()));
                previous = "";
                return at + 1;
            }
            if (c == '\\' || c == quote) {
                text.append(unescaped(next));
                at++;
            } else {
                text.append(c);
            }
        }
        throw SqlPosition.rejected(
                sql, begin, ErrorCode.INVALID_SQL, "a string begins here and does not end");
    }

    private String constant(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        return previous.equals("_BINARY") || !isText(bytes)
                ? new SqlValue.Bytes(bytes).text()
                : new SqlValue.Text(text).text();
    }

    /// Clients send texts and binary values in the same way.
    public static boolean isText(byte[] bytes) {
        var text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf('\0') < 0
                && Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes);
    }

    private static String unescaped(char c) {
        return switch (c) {
            case '0' -> "\0";
            case 'b' -> "\b";
            case 'n' -> "\n";
            case 'r' -> "\r";
            case 't' -> "\t";
            case 'Z' -> "\032";
            case '%', '_' -> "\\" + c;
            default -> String.valueOf(c);
        };
    }
}
