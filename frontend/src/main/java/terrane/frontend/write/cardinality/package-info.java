/// Asks the leaders of regions which series of a request the limits of its database let in
/// (decision 0075).
///
/// Invariant: only the reply of a leader refuses a series.
@org.jspecify.annotations.NullMarked
package terrane.frontend.write.cardinality;
