package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;

import terrane.query.sql.lex.Token.Kind;

import java.util.Map;
import java.util.regex.Pattern;

/// Rewrites clauses, types and constants that DuckDB cannot read, or misreads:
///
/// | GreptimeDB | here |
/// | --- | --- |
/// | `LEFT SEMI JOIN`, `LEFT ANTI JOIN` | `SEMI JOIN`, `ANTI JOIN` |
/// | `LIMIT 20, 10` | `OFFSET 20 LIMIT 10` |
/// | `x::INT UNSIGNED`, `CAST(x AS UNSIGNED)` | `x::UINTEGER`, `CAST(x AS UBIGINT)` |
/// | `INTERVAL -1 DAY` | `INTERVAL (-1) DAY` |
/// | `INTERVAL '2' NANOSECOND` | `INTERVAL '2 nanoseconds'`, and not two seconds with an alias |
/// | `'5 minutes' PRECEDING` | `INTERVAL '5 minutes' PRECEDING` |
@NullMarked
final class ClauseSyntax {
    static final Pattern HINT =
            Pattern.compile(
                    "(?i)\\b(?:semi|anti|unsigned|nanosecond|preceding|following|interval\\s*+-"
                            + "|limit\\s++\\d++\\s*+,)");

    private static final Map<String, String> UNSIGNED =
            Map.of(
                    "TINYINT", "UTINYINT",
                    "SMALLINT", "USMALLINT",
                    "INT", "UINTEGER",
                    "INTEGER", "UINTEGER",
                    "BIGINT", "UBIGINT");

    private static final Pattern UNIT =
            Pattern.compile("(?:YEAR|MONTH|WEEK|DAY|HOUR|MINUTE|(?:MILLI|MICRO)?SECOND)S?");

    private ClauseSyntax() {}

    static void rewrite(TokenText sql, int index) {
        if (sql.token(index).kind() != Kind.WORD) {
            return;
        }
        var before = sql.token(index - 1);
        var next = sql.token(index + 1);
        switch (sql.token(index).upper()) {
            case "SEMI", "ANTI" -> {
                if (before.is("LEFT") && next.is("JOIN")) {
                    sql.replace(index - 1, index - 1, "");
                }
            }
            case "LIMIT" -> {
                if (next.kind() == Kind.NUMBER && sql.token(index + 2).isSymbol(",")) {
                    sql.replace(index, index + 2, "OFFSET " + next.text() + " LIMIT ");
                }
            }
            case "UNSIGNED" -> unsigned(sql, index);
            case "INTERVAL" -> interval(sql, index);
            case "PRECEDING", "FOLLOWING" -> {
                var clause = sql.token(index - 2);
                if (before.kind() == Kind.STRING
                        && before.text().chars().anyMatch(Character::isLetter)
                        && (clause.is("RANGE") || clause.is("BETWEEN") || clause.is("AND"))) {
                    sql.replace(
                            index - 1, index - 1, " INTERVAL " + sql.text(index - 1, index - 1));
                }
            }
            default -> {}
        }
    }

    /// The word may also be an alias.
    private static void unsigned(TokenText sql, int index) {
        var before = sql.token(index - 1);
        var cast = sql.token(index - 2);
        String type = UNSIGNED.get(before.upper());
        if (type != null && before.kind() == Kind.WORD && (cast.is("AS") || cast.isSymbol("::"))) {
            sql.replace(index - 1, index, type);
        } else if (before.is("AS")) {
            var call = sql.token(sql.opening(index) - 1);
            var next = sql.token(index + 1);
            if (call.is("CAST") || call.is("TRY_CAST")) {
                sql.replace(
                        index, next.is("INT") || next.is("INTEGER") ? index + 1 : index, "UBIGINT");
            }
        }
    }

    private static void interval(TokenText sql, int index) {
        int last = sql.end(index + 1);
        var count = sql.token(last);
        String unit = sql.token(last + 1).kind() == Kind.WORD ? sql.token(last + 1).upper() : "";
        String sign = sql.token(index + 1).isSymbol("-") ? "-" : "";
        if (unit.matches("NANOSECONDS?") && count.text().matches("-?[0-9]+")) {
            sql.replace(index + 1, last + 1, " '%s%s nanoseconds'".formatted(sign, count.text()));
        } else if (!sign.isEmpty() && count.kind() == Kind.NUMBER && UNIT.matcher(unit).matches()) {
            sql.replace(index + 1, last, "(-%s)".formatted(count.text()));
        }
    }
}
