/// Writes the result of a query to a local file, for COPY TO. `terrane.query.file` reads each such
/// file back equal if it gets the same options. An option that cannot be honored is refused.
@NullMarked
package terrane.query.export;

import org.jspecify.annotations.NullMarked;
