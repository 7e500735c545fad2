/// Finds the joins by keys and a time in the statement of a frontend's DuckDB, and puts one
/// relation in the place of each. A name that is missed then fails to bind, so the caller has
/// DuckDB describe the changed statement before it uses it.
@NullMarked
package terrane.query.sql.merge;

import org.jspecify.annotations.NullMarked;
