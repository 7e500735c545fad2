/// Finds the constants of conditions, and the times at which rows can meet them. A range may be too
/// wide, but never too narrow: the condition is still tested.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.narrow;
