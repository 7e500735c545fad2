/// Brings what a SELECT does into the branches of a union, where their scans can compute it.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.cut.union;
