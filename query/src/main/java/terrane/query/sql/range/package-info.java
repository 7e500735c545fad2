/// Writes queries with RANGE and ALIGN as ordinary SQL.
@NullMarked
package terrane.query.sql.range;

import org.jspecify.annotations.NullMarked;
