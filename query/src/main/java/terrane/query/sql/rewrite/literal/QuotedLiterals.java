package terrane.query.sql.rewrite.literal;

import terrane.query.sql.analyze.Site;
import terrane.query.sql.analyze.SqlType;
import terrane.query.sql.tree.Expr;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Gives a number or a truth value in quotes the type of what it meets, so that indexes and scans
/// can use it. Grafana quotes the values of its variables, and many drivers send each parameter as
/// text.
public final class QuotedLiterals {
    private static final Pattern WHOLE = Pattern.compile("-?\\d{1,18}");
    private static final Pattern REAL = Pattern.compile("-?\\d{1,30}(\\.\\d{1,30})?");
    private static final Pattern TRUTH = Pattern.compile("(?i)t|f|true|false");

    private QuotedLiterals() {}

    /// The number that a text of digits would be without its quotes.
    public static Optional<Expr> number(Expr value) {
        return value.withoutCastToText()
                .text()
                .filter(REAL.asMatchPredicate())
                .map(text ->
                        WHOLE.matcher(text).matches()
                                ? Expr.ofInteger(Long.parseLong(text))
                                : Expr.ofNumber(text));
    }

    /// Unquotes an operand of `+` or `*` if DuckDB cannot decide between a number and an interval
    /// or a date. Beside a number it is a number, as in PostgreSQL.
    public static void inArithmetic(Expr call, Site site) {
        var operands = call.arguments();
        boolean isProduct = call.function().equals("*");
        if (operands.size() != 2 || !(isProduct || call.function().equals("+"))) {
            return;
        }
        for (int i = 0; i < 2; i++) {
            var operand = operands.get(i);
            var other = operands.get(1 - i);
            number(operand)
                    .filter(_ -> operand.text().isPresent())
                    .filter(_ -> takesNumber(site.type(other), isProduct) && !binds(call, site))
                    .ifPresent(number -> site.replace(operand, number));
        }
    }

    /// It asks about another node, because the call would keep its lack of a type.
    private static boolean binds(Expr call, Site site) {
        return site.binds(Expr.operator(call.argument(0), call.function(), call.argument(1)));
    }

    private static boolean takesNumber(SqlType type, boolean isProduct) {
        return type.isInteger()
                || type.isFractional()
                || (isProduct && type.equals(SqlType.INTERVAL));
    }

    /// For an operand of a comparison.
    ///
    /// @param types of all values that are compared
    /// @return empty if it stays as it is
    public static Optional<Expr> typed(Expr value, List<SqlType> types) {
        var others = types.stream().filter(type -> !type.equals(SqlType.TEXT)).toList();
        if (!others.isEmpty()
                && others.stream().allMatch(type -> type.isInteger() || type.isDecimal())) {
            return value.withoutCastToText()
                    .text()
                    .filter(WHOLE.asMatchPredicate())
                    .map(digits -> Expr.ofInteger(Long.parseLong(digits)));
        }
        if (others.size() != 1) {
            return Optional.empty();
        }
        var type = others.getFirst();
        return value.text()
                .filter(text ->
                        type.equals(SqlType.BOOLEAN)
                                ? TRUTH.matcher(text).matches()
                                : type.name().matches("DOUBLE|FLOAT")
                                        && REAL.matcher(text).matches())
                .map(text -> Expr.ofText(text).cast(type.name()));
    }
}
