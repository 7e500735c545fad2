package terrane.query.plan;

import terrane.core.scan.Predicate;
import terrane.core.scan.TimeRange;
import terrane.core.table.Table;

import java.util.List;

/// A query over one table that datanodes answer without DuckDB, whatever its language.
public sealed interface TableQuery permits AggregateQuery, RowQuery {
    Table table();

    TimeRange times();

    /// The conditions on tags and fields, which also decide which regions are read.
    List<Predicate> predicates();
}
