/// Calls C's mathematical functions for arrays of doubles, with the results that DuckDB has.
@NullMarked
package terrane.engine.math;

import org.jspecify.annotations.NullMarked;
