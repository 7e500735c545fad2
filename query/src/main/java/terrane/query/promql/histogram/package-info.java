/// What PromQL does with native histograms, and the warnings about samples that it cannot use.
///
/// Invariant: where a series has a histogram, its array of floats has an absent value. So code that
/// knows only floats ignores histograms, as most functions of PromQL do.
@NullMarked
package terrane.query.promql.histogram;

import org.jspecify.annotations.NullMarked;
