package terrane.query.sql.dialect;

import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Writes what GreptimeDB adds to the syntax of SELECT so that DuckDB's parser accepts it. What it
/// means is decided later, in the tree:
///
/// | GreptimeDB | here |
/// | --- | --- |
/// | `max(x) RANGE '10s' FILL PREV` | `max(x)::"__range\|PREV\|'10s'"`: a cast binds as tightly |
/// | `ALIGN '5s' TO NOW BY (host) FILL 0` | `GROUP BY __align('5s', 'NOW', '0', __by(host))` |
/// | `isnull(x)`, `insert(…)` | `"isnull"(x)`, because both are keywords |
/// | `approx_percentile_cont(0.9) WITHIN GROUP (…)` | `percentile_cont(0.9) WITHIN GROUP (…)` |
public final class QuerySyntax {
    /// Begins the name of a type that stands for RANGE; the value of FILL and the duration follow.
    public static final String RANGE = "__range|";

    /// The function that stands for ALIGN.
    public static final String ALIGN = "__align";

    private static final Pattern EXTENSION =
            Pattern.compile("\\b(?i:align|isnull|insert|approx_percentile_cont(_with_weight)?)\\b");

    private final String sql;
    private final List<Token> tokens = new ArrayList<>();
    private final StringBuilder out = new StringBuilder();
    private int copiedUntil;

    private QuerySyntax(String sql) {
        this.sql = sql;
        var lexer = new Lexer(sql);
        Token token;
        do {
            token = lexer.next();
            tokens.add(token);
        } while (token.kind() != Kind.END);
    }

    /// @param sql one SELECT
    /// @return the same text if it has no such syntax
    public static String toDuck(String sql) {
        return EXTENSION.matcher(sql).find() ? new QuerySyntax(sql).rewrite() : sql;
    }

    private String rewrite() {
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).kind() == Kind.WORD) {
                i = word(i);
            }
        }
        return out.append(sql, copiedUntil, sql.length()).toString();
    }

    /// @return the index of the last token that was read
    private int word(int index) {
        boolean isCall = token(index + 1).isSymbol("(");
        String word = tokens.get(index).upper();
        return switch (word) {
            case "ISNULL", "INSERT" ->
                    isCall
                            ? replace(index, index, '"' + word.toLowerCase(Locale.ROOT) + '"')
                            : index;
            case "APPROX_PERCENTILE_CONT" ->
                    isCall && token(end(index + 1) + 1).is("WITHIN")
                            ? replace(index, index, "percentile_cont")
                            : index;
            case "APPROX_PERCENTILE_CONT_WITH_WEIGHT" -> isCall ? weighted(index) : index;
            case "RANGE" -> isRange(index) ? range(index) : index;
            case "ALIGN" -> isCall || token(index + 1).kind() == Kind.STRING ? align(index) : index;
            default -> index;
        };
    }

    /// Writes `f(weight, 0.9) WITHIN GROUP (ORDER BY x)` as `f(x, weight, 0.9)`.
    private int weighted(int index) {
        int close = end(index + 1);
        if (!token(close + 1).is("WITHIN") || !token(close + 5).is("BY")) {
            return index;
        }
        int last = end(close + 3);
        int valueEnd = token(last - 1).is("ASC") ? last - 2 : last - 1;
        if (valueEnd < close + 6 || close < index + 3) {
            return index;
        }
        var arguments = text(close + 6, valueEnd) + ", " + text(index + 2, close - 1);
        return replace(index + 1, last, "(" + arguments + ")");
    }

    private Token token(int index) {
        return tokens.get(Math.min(index, tokens.size() - 1));
    }

    /// The index of the last token of an item that begins here: a bracket with what it encloses, a
    /// number with its sign, or one token.
    private int end(int index) {
        if (token(index).isSymbol("-")) {
            return index + 1;
        }
        int depth = 0;
        for (int i = index; i < tokens.size(); i++) {
            if (token(i).isSymbol("(")) {
                depth++;
            } else if (token(i).isSymbol(")")) {
                depth--;
            }
            if (depth == 0) {
                return i;
            }
        }
        return tokens.size() - 1;
    }

    private String text(int first, int last) {
        return sql.substring(token(first).begin(), token(last).end());
    }

    private int replace(int first, int last, String text) {
        out.append(sql, copiedUntil, token(first).begin()).append(text);
        copiedUntil = token(last).end();
        return last;
    }

    /// Whether it is no frame of a window and no table function.
    private boolean isRange(int index) {
        boolean isBehindCall = index > 0 && tokens.get(index - 1).isSymbol(")");
        return token(index + 1).kind() == Kind.STRING
                || (isBehindCall && token(index + 1).isSymbol("("));
    }

    private int range(int index) {
        int last = end(index + 1);
        String duration = text(index + 1, last);
        String fill = "";
        if (token(last + 1).is("FILL")) {
            int value = last + 2;
            last = end(value);
            fill = text(value, last);
        }
        String type = RANGE + fill + "|" + duration;
        return replace(index, last, "::\"" + type.replace("\"", "\"\"") + '"');
    }

    private int align(int index) {
        int last = end(index + 1);
        String duration = text(index + 1, last);
        String origin = "''";
        String fill = "";
        String keys = "";
        while (true) {
            int value = last + 2;
            var clause = token(last + 1);
            if (clause.is("TO")) {
                last = end(value);
                origin = token(value).is("NOW") ? "'NOW'" : text(value, last);
            } else if (clause.is("BY")) {
                last = end(value);
                keys = ", __by" + text(value, last);
            } else if (clause.is("FILL")) {
                last = end(value);
                fill = text(value, last);
            } else {
                break;
            }
        }
        return replace(
                index,
                last,
                "GROUP BY %s(%s, %s, '%s'%s)"
                        .formatted(ALIGN, duration, origin, fill.replace("'", "''"), keys));
    }
}
