/// What PromQL has to do with removing samples: the selectors that name them, and windows over
/// times that downsampling has thinned.
@org.jspecify.annotations.NullMarked
package terrane.query.promql.thinning;
