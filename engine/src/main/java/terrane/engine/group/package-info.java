/// Tables that number the groups of a piece, and loops that add up their values.
///
/// Invariant: nothing here knows rows or schemas.
@org.jspecify.annotations.NullMarked
package terrane.engine.group;
