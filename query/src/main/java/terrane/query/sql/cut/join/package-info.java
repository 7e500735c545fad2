/// Finds the filters that one relation of a join gives the scan of another. The conditions that
/// they come from stay in the statement. Also moves windows below joins.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.cut.join;
