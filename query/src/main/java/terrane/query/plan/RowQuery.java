package terrane.query.plan;

import terrane.core.scan.RowRequest;
import terrane.core.table.Table;

/// A SELECT of rows of one table as they are. Datanodes answer it without DuckDB.
///
/// @param request its limit includes the rows that are left out
/// @param offset how many of the first rows are left out
public record RowQuery(Table table, RowRequest request, long offset) {}
