package terrane.query.plan;

import terrane.core.scan.Predicate;
import terrane.core.scan.RowRequest;
import terrane.core.scan.TimeRange;
import terrane.core.table.Table;

import java.util.List;

/// A SELECT of rows of one table as they are. Datanodes answer it without DuckDB.
///
/// @param request its limit includes the rows that are left out
/// @param offset how many of the first rows are left out
public record RowQuery(Table table, RowRequest request, long offset) implements TableQuery {
    @Override
    public TimeRange times() {
        return request.rows().times();
    }

    @Override
    public List<Predicate> predicates() {
        return request.rows().predicates();
    }
}
