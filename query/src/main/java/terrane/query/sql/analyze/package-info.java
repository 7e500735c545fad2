/// Finds what a SELECT means: its tables, names, types and times, and the conditions that regions
/// can apply.
@NullMarked
package terrane.query.sql.analyze;

import org.jspecify.annotations.NullMarked;
