package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.lex.Token.Kind;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/// Writes the windows of a `WINDOW` clause out in the `ORDER BY` behind it, where DuckDB does not
/// know their names.
@NullMarked
final class NamedWindows {
    static final Pattern HINT = Pattern.compile("(?i)\\bwindow\\b");

    private final TokenText sql;

    /// What stands between their brackets, by their names in upper case.
    private final Map<String, String> windows = new HashMap<>();

    private NamedWindows(TokenText sql) {
        this.sql = sql;
    }

    static void rewrite(TokenText sql, int index) {
        if (sql.token(index).is("WINDOW")) {
            var clause = new NamedWindows(sql);
            clause.writeOut(clause.read(index + 1));
        }
    }

    /// @return the token behind the clause
    private int read(int first) {
        int name = first;
        while (isName(name) && sql.token(name + 1).is("AS") && sql.token(name + 2).isSymbol("(")) {
            int last = sql.end(name + 2);
            windows.put(sql.token(name).upper(), definition(name + 2));
            name = sql.token(last + 1).isSymbol(",") ? last + 2 : last + 1;
        }
        return name;
    }

    private boolean isName(int index) {
        return sql.token(index).kind() == Kind.WORD || sql.token(index).kind() == Kind.QUOTED;
    }

    private boolean isKnown(int index) {
        return isName(index) && windows.containsKey(sql.token(index).upper());
    }

    /// A window may begin with the name of another.
    private String definition(int open) {
        int last = sql.end(open) - 1;
        return isKnown(open + 1)
                ? windows.get(sql.token(open + 1).upper()) + " " + sql.text(open + 2, last)
                : sql.text(open + 1, last);
    }

    /// Up to the end of the SELECT, but not in subqueries.
    private void writeOut(int first) {
        int depth = 0;
        boolean isInOrder = false;
        for (int at = first; at < sql.size() && depth >= 0 && !isSetOperator(at); at++) {
            isInOrder |= depth == 0 && sql.token(at).is("ORDER");
            if (beginsSubquery(at)) {
                at = sql.end(at);
                continue;
            }
            depth += sql.nesting(at);
            int name = sql.token(at + 1).isSymbol("(") ? at + 2 : at + 1;
            if (isInOrder && sql.token(at).is("OVER") && isKnown(name)) {
                String window = windows.get(sql.token(name).upper());
                sql.replace(name, name, name == at + 1 ? "(" + window + ")" : window + " ");
            }
        }
    }

    private boolean isSetOperator(int index) {
        var token = sql.token(index);
        return token.is("UNION") || token.is("EXCEPT") || token.is("INTERSECT");
    }

    private boolean beginsSubquery(int index) {
        var next = sql.token(index + 1);
        return sql.token(index).isSymbol("(")
                && (next.is("SELECT") || next.is("WITH") || next.is("FROM"));
    }
}
