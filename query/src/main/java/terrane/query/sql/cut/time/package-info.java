/// Finds the spans of time within which an expression of the time index has one value, and those in
/// which a condition on it may hold.
@NullMarked
package terrane.query.sql.cut.time;

import org.jspecify.annotations.NullMarked;
