/// DuckDB as frontends and datanodes use it: one database with its sandbox, one session and one
/// mapping of errors, with the same settings and functions on both.
@NullMarked
package terrane.duckdb;

import org.jspecify.annotations.NullMarked;
