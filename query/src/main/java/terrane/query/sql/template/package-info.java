/// Lets statements that differ only in their range of time (decision 0155), or in the values that
/// they choose rows by (decision 0156), share a plan.
///
/// Invariant: a statement has the result of its template with its values for the markers and
/// without the conditions on the time, over tables that have only the rows of that range.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.template;
