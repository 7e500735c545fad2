package terrane.query.sql.flow;

import terrane.core.table.Column;
import terrane.core.table.Table;

import java.util.List;
import java.util.Optional;

/// What the query of a flow returns, and how a part of it can be computed.
///
/// @param columns those that tell rows apart are tags; one may be a time index
/// @param window empty if only the whole query can be computed
public record FlowQuery(List<Column> columns, List<Table> sources, Optional<Window> window) {
    /// A column whose rows depend on the source's rows of one span of time only.
    ///
    /// @param column its position, from 0
    /// @param boundsSql returns begin and end of the window of the time `$1`, all in microseconds
    /// @param partSql the query over the source's rows from `$1` to before `$2`
    public record Window(int column, String boundsSql, String partSql) {}
}
