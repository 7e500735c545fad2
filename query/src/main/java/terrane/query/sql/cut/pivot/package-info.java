/// Writes PIVOT as groups and UNPIVOT as a union, which can be cut. A rewrite is used only if
/// DuckDB gives it the same columns.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.cut.pivot;
