/// DuckDB as frontends and datanodes use it, with the same settings and functions on both.
@NullMarked
package terrane.duckdb;

import org.jspecify.annotations.NullMarked;
