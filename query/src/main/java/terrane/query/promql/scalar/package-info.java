/// Operators between series and scalars, as regions apply them. They give what the frontend's own
/// evaluation gives, and know only floats.
@NullMarked
package terrane.query.promql.scalar;

import org.jspecify.annotations.NullMarked;
