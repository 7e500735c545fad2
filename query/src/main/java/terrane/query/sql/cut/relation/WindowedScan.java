package terrane.query.sql.cut.relation;

import terrane.core.scan.Windows;
import terrane.query.sql.tree.Expr;

import java.util.List;

/// What a scan does before a statement sees its rows, if it has a column for each of some window
/// functions.
///
/// @param windows without filters
/// @param conditions resolved. The scan computes them, and they are no longer in the tree
/// @param base the relation of the scan without all this
/// @param replacesGroups whether some of the functions were aggregates of groups
public record WindowedScan(
        Windows windows, List<Expr> conditions, String base, boolean replacesGroups) {}
