package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.lex.Token.Kind;

import java.util.ArrayList;
import java.util.Locale;
import java.util.regex.Pattern;

/// Rewrites calls that DuckDB cannot read:
///
/// | GreptimeDB | here |
/// | --- | --- |
/// | `isnull(x)`, `insert(…)` | `"isnull"(x)`, because both are keywords |
/// | `approx_percentile_cont(0.9) WITHIN GROUP (…)` | `percentile_cont(0.9) WITHIN GROUP (…)` |
/// | `count(DISTINCT *)`, `count(DISTINCT a, b)` | the count of a row of these values |
@NullMarked
final class CallSyntax {
    static final Pattern HINT =
            Pattern.compile("(?i)\\b(?:isnull|insert|approx_percentile_cont|count)");

    private CallSyntax() {}

    static void rewrite(TokenText sql, int index) {
        if (sql.token(index).kind() != Kind.WORD || !sql.token(index + 1).isSymbol("(")) {
            return;
        }
        String name = sql.token(index).text().toLowerCase(Locale.ROOT);
        switch (name) {
            case "isnull", "insert" -> sql.replace(index, index, '"' + name + '"');
            case "approx_percentile_cont" -> {
                if (sql.token(sql.end(index + 1) + 1).is("WITHIN")) {
                    sql.replace(index, index, "percentile_cont");
                }
            }
            case "approx_percentile_cont_with_weight" -> weighted(sql, index + 1);
            case "count" -> count(sql, index + 1);
            default -> {}
        }
    }

    /// Writes `f(weight, 0.9) WITHIN GROUP (ORDER BY x)` as `f(x, weight, 0.9)`.
    private static void weighted(TokenText sql, int open) {
        int close = sql.end(open);
        if (!sql.token(close + 1).is("WITHIN") || !sql.token(close + 5).is("BY")) {
            return;
        }
        int last = sql.end(close + 3);
        int valueEnd = sql.token(last - 1).is("ASC") ? last - 2 : last - 1;
        if (valueEnd >= close + 6 && close >= open + 2) {
            sql.replace(open, open, "(" + sql.text(close + 6, valueEnd) + ", ");
            sql.replace(close + 1, last, "");
        }
    }

    /// Several arguments count where none of them is null.
    private static void count(TokenText sql, int open) {
        int close = sql.end(open);
        boolean isDistinct = sql.token(open + 1).is("DISTINCT");
        int first = isDistinct ? open + 2 : open + 1;
        if (isDistinct && sql.token(first).isSymbol("*") && close == first + 1) {
            sql.replace(first, first, "row(*COLUMNS(*))");
            return;
        }
        var ends = new ArrayList<Integer>();
        for (int i : sql.within(open)) {
            if (sql.token(i).is("ORDER") || sql.token(i).is("SELECT")) {
                return;
            }
            if (sql.token(i).isSymbol(",") && i + 1 < close) {
                ends.add(i);
            }
        }
        if (ends.isEmpty()) {
            return;
        }
        ends.add(close);
        var conditions = new ArrayList<String>();
        int begin = first;
        for (int end : ends) {
            conditions.add("(%s) IS NOT NULL".formatted(sql.text(begin, end - 1)));
            begin = end + 1;
        }
        String row = sql.text(first, close - 1);
        sql.replace(
                first,
                close - 1,
                " CASE WHEN %s THEN row(%s) END".formatted(String.join(" AND ", conditions), row));
    }
}
