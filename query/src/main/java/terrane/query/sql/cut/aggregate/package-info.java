/// Gives the aggregates of one SELECT several mentions of its table, so that the needs of one do
/// not burden the others. Each branch has the same groups.
@NullMarked
package terrane.query.sql.cut.aggregate;

import org.jspecify.annotations.NullMarked;
