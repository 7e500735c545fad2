package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.lex.Lexer;
import terrane.query.sql.lex.Token;
import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.List;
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

    private int nesting(int index) {
        if (token(index).kind() != Kind.SYMBOL) {
            return 0;
        }
        return switch (token(index).text()) {
            case "(", "[", "{" -> 1;
            case ")", "]", "}" -> -1;
            default -> 0;
        };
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
