package terrane.query.sql.flow;

import terrane.core.table.Table;

import java.time.ZoneId;
import java.util.Set;

/// A column of a flow's query that cuts the time index of its source into windows. The rows of the
/// result with one value depend only on the source's rows that give this value.
///
/// @param expression computes the column from [#TIME]. A later time gives no earlier value, except
///   where the clocks of a zone change
/// @param zones that the expression may use
/// @param partSql the query over the source's rows with times from `$1` to `$2`, both included
public record FlowWindow(Table source, String expression, Set<ZoneId> zones, String partSql) {
    /// What the expression calls the time index.
    public static final String TIME = "__time";
}
