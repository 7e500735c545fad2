package terrane.query.sql.simple;

import terrane.core.table.Table;
import terrane.query.plan.ScanConditions;

import java.util.List;
import java.util.OptionalLong;

/// The clauses of a SELECT over one table, as they are written.
///
/// @param distinct the columns of DISTINCT ON
/// @param items empty for `*`
/// @param groups empty without GROUP BY
record SimpleSelect(
        List<SimpleExpression> distinct,
        List<Item> items,
        Table table,
        ScanConditions conditions,
        List<SimpleExpression> groups,
        List<SortKey> orders,
        OptionalLong limit,
        OptionalLong offset) {
    /// @param alias empty if it has none
    record Item(SimpleExpression expression, String alias) {}

    record SortKey(SimpleExpression expression, boolean isDescending) {}

    boolean hasAggregates() {
        return items.stream().anyMatch(item -> item.expression() instanceof SimpleExpression.Call);
    }
}
