/// Divides a SELECT over one table between its datanodes and the frontend.
@NullMarked
package terrane.query.sql.distribute;

import org.jspecify.annotations.NullMarked;
