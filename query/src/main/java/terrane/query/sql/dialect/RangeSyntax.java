package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.core.Quoting;
import terrane.query.sql.lex.Token.Kind;
import terrane.query.value.SqlValue;

import java.util.regex.Pattern;

/// Writes the clauses of a RANGE query as a cast, which binds as tightly, and a function:
///
/// ```
/// max(x) RANGE '10s' FILL PREV        max(x)::"__range|PREV|'10s'"
/// ALIGN '5s' TO NOW BY (host) FILL 0  GROUP BY __align('5s', 'NOW', '0', __by(host))
/// ```
@NullMarked
final class RangeSyntax {
    static final Pattern HINT = Pattern.compile("(?i)\\balign\\b");

    private RangeSyntax() {}

    static void rewrite(TokenText sql, int index) {
        var next = sql.token(index + 1);
        if (sql.token(index).is("RANGE") && isRange(sql, index)) {
            range(sql, index);
        } else if (sql.token(index).is("ALIGN")
                && (next.isSymbol("(") || next.kind() == Kind.STRING)) {
            align(sql, index);
        }
    }

    /// Whether it is no frame of a window and no table function.
    private static boolean isRange(TokenText sql, int index) {
        var next = sql.token(index + 1);
        boolean isBehindCall = sql.token(index - 1).isSymbol(")");
        return (next.kind() == Kind.STRING || (isBehindCall && next.isSymbol("(")))
                && !sql.token(sql.end(index + 1) + 1).is("PRECEDING");
    }

    private static void range(TokenText sql, int index) {
        int last = sql.end(index + 1);
        String duration = sql.text(index + 1, last);
        String fill = "";
        if (sql.token(last + 1).is("FILL")) {
            fill = fill(sql, last + 2);
            last = sql.end(last + 2);
        }
        String type = QuerySyntax.RANGE + fill + "|" + duration;
        sql.replace(index, last, "::" + Quoting.name(type));
    }

    /// The value of FILL. A string gets plain quotes, so that its end can be found again.
    private static String fill(TokenText sql, int index) {
        return sql.token(index).kind() == Kind.STRING
                ? new SqlValue.Text(sql.token(index).text()).text()
                : sql.text(index, sql.end(index));
    }

    private static void align(TokenText sql, int index) {
        int last = sql.end(index + 1);
        String duration = sql.text(index + 1, last);
        String origin = "";
        String fill = "";
        String keys = "";
        while (true) {
            int value = last + 2;
            var clause = sql.token(last + 1);
            if (clause.is("TO") && origin.isEmpty()) {
                last = originEnd(sql, value);
                origin = sql.token(value).is("NOW") ? "'NOW'" : sql.text(value, last);
            } else if (clause.is("BY") && keys.isEmpty()) {
                last = sql.end(value);
                keys = ", __by" + sql.text(value, last);
            } else if (clause.is("FILL") && fill.isEmpty()) {
                last = sql.end(value);
                fill = fill(sql, value);
            } else {
                break;
            }
        }
        sql.replace(
                index,
                last,
                "GROUP BY %s(%s, %s, %s%s)"
                        .formatted(
                                QuerySyntax.ALIGN,
                                duration,
                                origin.isEmpty() ? "''" : origin,
                                new SqlValue.Text(fill).text(),
                                keys));
    }

    /// The last token of `now()`, `TIMESTAMP '…'` or another item behind TO.
    private static int originEnd(TokenText sql, int index) {
        var next = sql.token(index + 1);
        boolean goesOn = next.isSymbol("(") || next.kind() == Kind.STRING;
        return sql.end(sql.token(index).kind() == Kind.WORD && goesOn ? index + 1 : index);
    }
}
