/// Lets statements that differ only in their range of time share a plan (decision 0155).
///
/// Invariant: a statement has the result of its template without the conditions on the time, over
/// tables that have only the rows of that range.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.template;
