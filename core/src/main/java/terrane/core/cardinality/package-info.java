/// Decides which series the limits of a database let in (decision 0075).
///
/// Invariant: a series that [ActiveSeries] knows is never refused.
@org.jspecify.annotations.NullMarked
package terrane.core.cardinality;
