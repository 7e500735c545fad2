/// Finds the keys and the time window of a flow's query.
@NullMarked
package terrane.query.sql.flow;

import org.jspecify.annotations.NullMarked;
