package terrane.query.sql.cut.relation;

import terrane.core.scan.Windows;
import terrane.query.sql.tree.Expr;
import terrane.query.sql.tree.QueryNode;

import java.util.List;
import java.util.stream.Stream;

/// What a scan does before a statement sees its rows, if it has a column for each of some window
/// functions.
///
/// @param windows without filters
/// @param conditions resolved. The scan computes them, and they are no longer in the tree
/// @param base the relation of the scan without all this
/// @param replacesGroups whether some of the functions were aggregates of groups
/// @param repeatedKeys queries that have no row, unless a join would have repeated rows before the
///   windows. They are not cut yet
public record WindowedScan(
        Windows windows,
        List<Expr> conditions,
        String base,
        boolean replacesGroups,
        List<QueryNode> repeatedKeys) {
    public WindowedScan with(List<QueryNode> moreRepeatedKeys) {
        var all = Stream.concat(repeatedKeys.stream(), moreRepeatedKeys.stream()).toList();
        return new WindowedScan(windows, conditions, base, replacesGroups, all);
    }
}
