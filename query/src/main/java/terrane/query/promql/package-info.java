/// PromQL: its parser and evaluator. [terrane.query.promql.Evaluator] runs on a frontend, and has
/// each region compute a [terrane.query.promql.Fragment]. Times are milliseconds since 1970.
@NullMarked
package terrane.query.promql;

import org.jspecify.annotations.NullMarked;
