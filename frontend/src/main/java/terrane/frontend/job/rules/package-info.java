/// Evaluates Prometheus' recording and alerting rules. An evaluation depends only on its time, the
/// samples and the stored state of its group, so any frontend can continue or repeat it.
@NullMarked
package terrane.frontend.job.rules;

import org.jspecify.annotations.NullMarked;
