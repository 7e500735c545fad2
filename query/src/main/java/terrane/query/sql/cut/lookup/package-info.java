/// Brings the values of a small relation into the scan of a table that is joined with it. The join
/// stays in the statement, and decides which rows there are.
@NullMarked
package terrane.query.sql.cut.lookup;

import org.jspecify.annotations.NullMarked;
