/// Tables that number the groups of a piece, loops that add up their values, and the tables of
/// lookups.
///
/// Invariant: nothing here knows rows or schemas.
@org.jspecify.annotations.NullMarked
package terrane.engine.group;
