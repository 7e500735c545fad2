package terrane.query.sql.narrow;

import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.Expr.Kind;
import terrane.query.sql.tree.SqlNodes;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// Writes a comparison of several columns with constants, such as `(host, ts) > ('a',
/// '2026-01-01')`, as conditions on each column, which narrow a scan. As in DuckDB, the result is
/// never null: a null within a row is greater than every value.
public final class RowComparisons {
    /// Each makes the expression deeper.
    private static final int COLUMNS_MAX = 8;

    private static final String EQUAL = "COMPARE_EQUAL";
    private static final String LESS = "COMPARE_LESSTHAN";
    private static final String GREATER = "COMPARE_GREATERTHAN";
    private static final String OR_EQUAL = "OREQUALTO";

    private RowComparisons() {}

    /// @return empty for any other expression
    public static Optional<Expr> expanded(Expr condition) {
        String form = condition.node().path("type").asString("");
        var operands = condition.isComparison() ? condition.operands() : List.<Expr>of();
        if (operands.size() < 2 || !comparesColumns(operands)) {
            return Optional.empty();
        }
        var columns = operands.getFirst().arguments();
        var values = operands.getLast().arguments();
        return Optional.ofNullable(
                        switch (form) {
                            case EQUAL -> equal(columns, values);
                            case "COMPARE_IN" -> in(condition, columns, operands);
                            case LESS, GREATER, LESS + OR_EQUAL, GREATER + OR_EQUAL ->
                                    ordered(form, columns, values);
                            default -> null;
                        })
                .map(Expr::of);
    }

    /// Whether the first operand is a row of columns, and the others are rows of constants.
    private static boolean comparesColumns(List<Expr> operands) {
        int count = operands.getFirst().arguments().size();
        return count > 0
                && count <= COLUMNS_MAX
                && operands.stream()
                        .allMatch(row ->
                                row.function().equals("row") && row.arguments().size() == count)
                && operands.getFirst().arguments().stream()
                        .allMatch(each -> each.is(Kind.COLUMN_REF))
                && operands.stream()
                        .skip(1)
                        .flatMap(row -> row.arguments().stream())
                        .allMatch(RowComparisons::isValue);
    }

    private static boolean isValue(Expr constant) {
        if (constant.is(Kind.CAST)) {
            return !constant.isTryCast() && isValue(constant.child());
        }
        return constant.text().or(constant::digits).or(constant::decimal).isPresent();
    }

    private static JsonNode equal(List<Expr> columns, List<Expr> values) {
        return SqlNodes.and(
                IntStream.range(0, columns.size())
                        .mapToObj(i -> compare(EQUAL, columns.get(i), values.get(i)))
                        .toList());
    }

    /// The condition itself stays, because DuckDB looks a long list up faster than its
    /// alternatives.
    private static JsonNode in(Expr condition, List<Expr> columns, List<Expr> operands) {
        var all = new ArrayList<JsonNode>();
        for (int i = 0; i < columns.size(); i++) {
            int place = i;
            var own = operands.stream().map(row -> row.argument(place)).toList();
            all.add(operator("COMPARE_IN", own));
            all.add(operator("OPERATOR_IS_NOT_NULL", List.of(columns.get(i))));
        }
        all.add(condition.unnamed());
        return SqlNodes.and(all);
    }

    /// `a >= x AND (a > x OR …)`, whose first part is a bound.
    private static JsonNode ordered(String form, List<Expr> columns, List<Expr> values) {
        var column = columns.getFirst();
        var value = values.getFirst();
        if (columns.size() == 1) {
            return compare(form, column, value);
        }
        String strict = form.replace(OR_EQUAL, "");
        var rest =
                ordered(form, columns.subList(1, columns.size()), values.subList(1, values.size()));
        return SqlNodes.and(
                List.of(
                        compare(strict + OR_EQUAL, column, value),
                        SqlNodes.or(List.of(compare(strict, column, value), rest))));
    }

    private static JsonNode compare(String form, Expr column, Expr value) {
        var plain = SqlNodes.expression("COMPARISON", form);
        plain.set("left", column.unnamed().deepCopy());
        plain.set("right", value.unnamed().deepCopy());
        return form.startsWith(GREATER)
                ? SqlNodes.or(List.of(plain, operator("OPERATOR_IS_NULL", List.of(column))))
                : SqlNodes.and(List.of(plain, operator("OPERATOR_IS_NOT_NULL", List.of(column))));
    }

    private static JsonNode operator(String form, List<Expr> operands) {
        var node = SqlNodes.expression("OPERATOR", form);
        var children = node.putArray("children");
        operands.forEach(each -> children.add(each.unnamed().deepCopy()));
        return node;
    }
}
