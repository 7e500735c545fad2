package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// The tokens of a query, and the changes that one pass makes to its text. Comments, blanks and all
/// other tokens stay as they are. Tokens are named by their indexes.
@NullMarked
final class TokenText {
    private record Edit(int last, String text) {}

    private final String sql;
    private final List<Token> tokens = new ArrayList<>();
    private final Map<Integer, Edit> edits = new TreeMap<>();

    TokenText(String sql) {
        this.sql = sql;
        var lexer = new Lexer(sql);
        Token token;
        do {
            token = lexer.next();
            tokens.add(token);
        } while (token.kind() != Kind.END);
    }

    int size() {
        return tokens.size();
    }

    /// @return the end of the text for an index outside of it
    Token token(int index) {
        return index >= 0 && index < tokens.size() ? tokens.get(index) : tokens.getLast();
    }

    /// The last token of an item that begins here: a bracket with what it encloses, a number with
    /// its sign, or one token.
    int end(int index) {
        if (token(index).isSymbol("-") || token(index).isSymbol("+")) {
            return index + 1;
        }
        int depth = 0;
        for (int i = index; i < tokens.size(); i++) {
            depth += nesting(i);
            if (depth <= 0) {
                return i;
            }
        }
        return tokens.size() - 1;
    }

    /// The bracket that is open before a token; -1 if there is none.
    int opening(int index) {
        int depth = 0;
        for (int i = index - 1; i >= 0; i--) {
            depth += nesting(i);
            if (depth > 0) {
                return i;
            }
        }
        return -1;
    }

    /// The tokens within a bracket that stand in no further one.
    List<Integer> within(int open) {
        var found = new ArrayList<Integer>();
        int close = end(open);
        for (int i = open + 1; i < close; i = nesting(i) > 0 ? end(i) + 1 : i + 1) {
            found.add(i);
        }
        return found;
    }

    /// 1 for a bracket that opens, -1 for one that closes, otherwise 0.
    int nesting(int index) {
        if (token(index).kind() != Kind.SYMBOL) {
            return 0;
        }
        return switch (token(index).text()) {
            case "(", "[", "{" -> 1;
            case ")", "]", "}" -> -1;
            default -> 0;
        };
    }

    /// Whether this is the ANY, SOME or ALL in `x = ANY(…)`.
    boolean isQuantifier(int index) {
        var token = token(index);
        var operator = token(index - 1);
        return (token.is("ANY") || token.is("SOME") || token.is("ALL"))
                && token(index + 1).isSymbol("(")
                && operator.kind() == Kind.SYMBOL
                && operator.text().matches("[=<>!]+");
    }

    /// The [#typeName] to which these tokens are cast, by `::` or CAST; empty if they are not.
    String castType(int first, int last) {
        boolean isCall =
                token(first - 2).is("CAST")
                        && token(first - 1).isSymbol("(")
                        && token(last + 1).is("AS");
        return isCall || token(last + 1).isSymbol("::") ? typeName(last + 2) : "";
    }

    /// The last token of a type that begins here.
    int typeEnd(int index) {
        int last = token(index + 1).isSymbol(".") ? index + 2 : index;
        last += token(last + 1).is("PRECISION") || token(last + 1).is("VARYING") ? 1 : 0;
        last = token(last + 1).isSymbol("(") ? end(last + 1) : last;
        last +=
                token(last + 2).is("TIME")
                                && token(last + 3).is("ZONE")
                                && !token(last + 1).is("AT")
                        ? 3
                        : 0;
        while (token(last + 1).isSymbol("[") && token(last + 2).isSymbol("]")) {
            last += 2;
        }
        return last;
    }

    /// A type that begins here, in lower case and without schema and length.
    String typeName(int index) {
        return text(token(index + 1).isSymbol(".") ? index + 2 : index, typeEnd(index))
                .toLowerCase(Locale.ROOT)
                .replaceAll("\\([^)]*\\)|\"", " ")
                .replaceAll("\\s+", " ")
                .replaceAll(" ?\\[ ?\\]", "[]")
                .strip();
    }

    /// As it was written; empty if `last` lies before `first`.
    String text(int first, int last) {
        int begin = token(first).begin();
        return sql.substring(begin, Math.max(begin, token(last).end()));
    }

    /// An edit that begins within another one has no effect.
    void replace(int first, int last, String text) {
        edits.put(first, new Edit(last, text));
    }

    String edited() {
        var out = new StringBuilder();
        int copied = 0;
        for (var edit : edits.entrySet()) {
            int begin = token(edit.getKey()).begin();
            if (begin >= copied) {
                out.append(sql, copied, begin).append(edit.getValue().text());
                copied = token(edit.getValue().last()).end();
            }
        }
        return out.append(sql, copied, sql.length()).toString();
    }
}
