/// Finds the columns of a query and the types of its parameters, before these have values.
///
/// Invariant: no row of a table is read.
@org.jspecify.annotations.NullMarked
package terrane.frontend.read.describe;
