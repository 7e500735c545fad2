/// Parses PromQL and checks its types.
@NullMarked
package terrane.query.promql.parse;

import org.jspecify.annotations.NullMarked;
