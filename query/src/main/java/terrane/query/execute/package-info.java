/// Fetches the rows that a planned SELECT needs, and runs it in DuckDB. Its memory, time and result
/// are limited.
@NullMarked
package terrane.query.execute;

import org.jspecify.annotations.NullMarked;
