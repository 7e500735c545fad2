/// Finds what a statement asks of tags alone, so that DuckDB can compute it once for each value.
@NullMarked
package terrane.query.sql.cut.tag;

import org.jspecify.annotations.NullMarked;
