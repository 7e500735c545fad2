/// What the cut knows of the relations of a SELECT: their columns, their places in its joins, and
/// the stored tables behind them. What is not certain counts as unknown.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.cut.relation;
