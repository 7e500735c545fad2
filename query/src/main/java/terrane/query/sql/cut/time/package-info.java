/// Finds the spans of time within which an expression of the time index has one value.
@NullMarked
package terrane.query.sql.cut.time;

import org.jspecify.annotations.NullMarked;
