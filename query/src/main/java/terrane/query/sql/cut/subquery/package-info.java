/// Rewrites that bring a SELECT nearer to the tables in its subqueries, before it is cut. Each
/// leaves a statement with the same result, whether a cut follows or not.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.cut.subquery;
