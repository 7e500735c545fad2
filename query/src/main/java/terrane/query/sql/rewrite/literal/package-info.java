/// Rules for the ways in which clients write numbers and intervals.
@NullMarked
package terrane.query.sql.rewrite.literal;

import org.jspecify.annotations.NullMarked;
