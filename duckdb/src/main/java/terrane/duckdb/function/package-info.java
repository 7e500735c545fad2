/// Functions of SQL that are written in Java. DuckDB calls them on its own threads, for a vector of
/// rows at a time. Each computes its value from its arguments alone.
@NullMarked
package terrane.duckdb.function;

import org.jspecify.annotations.NullMarked;
