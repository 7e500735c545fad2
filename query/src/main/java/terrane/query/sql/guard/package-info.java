/// Writes expressions that DuckDB's optimizer would get wrong in another way. Values and types stay
/// the same.
@NullMarked
package terrane.query.sql.guard;

import org.jspecify.annotations.NullMarked;
