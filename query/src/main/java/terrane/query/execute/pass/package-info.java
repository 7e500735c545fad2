/// Computes groups whose values do not fit into the memory of DuckDB at once (decision 0133).
@NullMarked
package terrane.query.execute.pass;

import org.jspecify.annotations.NullMarked;
