package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import java.util.Set;
import java.util.regex.Pattern;

/// Rewrites `IGNORE NULLS` and `RESPECT NULLS`, which DuckDB has only within the brackets of a
/// window function:
///
/// | GreptimeDB | here |
/// | --- | --- |
/// | `lag(x) IGNORE NULLS OVER w` | `lag(x IGNORE NULLS) OVER w` |
/// | `last_value(x) IGNORE NULLS` | `last_value(x) FILTER (WHERE (x) IS NOT NULL)` |
/// | `last_value(x) RESPECT NULLS` | `last_value(x)` |
@NullMarked
final class NullTreatment {
    static final Pattern HINT = Pattern.compile("(?i)\\b(?:ignore|respect)\\b");

    /// The functions that see nulls; all other aggregates ignore them anyway.
    private static final Set<String> FUNCTIONS =
            Set.of(
                    "FIRST_VALUE",
                    "LAST_VALUE",
                    "NTH_VALUE",
                    "LAG",
                    "LEAD",
                    "FIRST",
                    "LAST",
                    "ARRAY_AGG",
                    "LIST");

    private NullTreatment() {}

    static void rewrite(TokenText sql, int open) {
        var name = sql.token(open - 1);
        if (!sql.token(open).isSymbol("(") || !FUNCTIONS.contains(name.upper())) {
            return;
        }
        int close = sql.end(open);
        int behind = isAt(sql, close + 1) ? close + 3 : close + 1;
        int filter = sql.token(behind).is("FILTER") ? behind : -1;
        behind = filter < 0 ? behind : sql.end(filter + 1) + 1;
        int outer = isAt(sql, close + 1) ? close + 1 : isAt(sql, behind) ? behind : -1;
        if (sql.token(outer == behind ? behind + 2 : behind).is("OVER")) {
            if (outer >= 0) {
                sql.replace(close, close, " " + sql.text(outer, outer + 1) + ")");
                sql.replace(outer, outer + 1, "");
            }
            return;
        }
        int words = sql.within(open).stream().filter(i -> isAt(sql, i)).findFirst().orElse(outer);
        if (words >= 0) {
            sql.replace(words, words + 1, "");
        }
        if (sql.token(words).is("IGNORE")) {
            addFilter(sql, open, filter);
        }
    }

    private static boolean isAt(TokenText sql, int index) {
        return (sql.token(index).is("IGNORE") || sql.token(index).is("RESPECT"))
                && sql.token(index + 1).is("NULLS");
    }

    /// @param filter where the call's own FILTER stands; -1 if it has none
    private static void addFilter(TokenText sql, int open, int filter) {
        int close = sql.end(open);
        int first = sql.token(open + 1).is("DISTINCT") ? open + 2 : open + 1;
        int end =
                sql.within(open).stream()
                        .filter(i ->
                                sql.token(i).isSymbol(",")
                                        || sql.token(i).is("ORDER")
                                        || isAt(sql, i))
                        .findFirst()
                        .orElse(close);
        String condition = "(%s) IS NOT NULL".formatted(sql.text(first, end - 1));
        if (filter < 0) {
            sql.replace(close, close, ") FILTER (WHERE %s)".formatted(condition));
        } else {
            int where = sql.token(filter + 2).is("WHERE") ? filter + 2 : filter + 1;
            sql.replace(filter + 1, where, "(WHERE %s AND (".formatted(condition));
            sql.replace(sql.end(filter + 1), sql.end(filter + 1), "))");
        }
    }
}
