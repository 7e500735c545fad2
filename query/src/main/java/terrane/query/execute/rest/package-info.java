/// Computes the rest of a statement over the few rows of one piece, without DuckDB (decision 0145).
/// It knows only ordinary values: an overflow, a division by zero or a result that is not finite
/// throws an [ArithmeticException], and DuckDB then decides what the statement gives.
@NullMarked
package terrane.query.execute.rest;

import org.jspecify.annotations.NullMarked;
