/// Rewrites joins by inequalities of times, for which DuckDB would pair each row of a series with
/// each other one. A rewrite is used only if DuckDB gives the changed statement the same columns.
@NullMarked
package terrane.query.sql.band;

import org.jspecify.annotations.NullMarked;
