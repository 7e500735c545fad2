/// Counts the series of metrics and the values of their labels. A region counts its own
/// ([SeriesCounter]), and a frontend adds the regions up ([Cardinality]).
///
/// Invariant: a metric lies in one region, so all counts of one metric are exact.
@org.jspecify.annotations.NullMarked
package terrane.query.promql.cardinality;
