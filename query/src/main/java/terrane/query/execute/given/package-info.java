/// Computes what a piece needs of the clock and of other relations.
@NullMarked
package terrane.query.execute.given;

import org.jspecify.annotations.NullMarked;
