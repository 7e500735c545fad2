/// Runs flows: keeps a sink table equal to the result of a query. Any frontend can continue or
/// repeat a run.
@NullMarked
package terrane.frontend.job.flow;

import org.jspecify.annotations.NullMarked;
