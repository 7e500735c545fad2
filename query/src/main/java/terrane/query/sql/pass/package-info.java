/// Plans groups that do not fit into the memory of DuckDB at once (decision 0133).
@NullMarked
package terrane.query.sql.pass;

import org.jspecify.annotations.NullMarked;
