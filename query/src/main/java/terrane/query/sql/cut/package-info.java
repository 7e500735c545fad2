/// Cuts a planned SELECT at each mention of a table: into pieces that the scans of regions compute,
/// and the rest for DuckDB (`docs/protocols/pushdown.md`). `SelectCutter` begins. What cannot be
/// cut ends in an `OtherQueryException`, before the tree is changed.
@org.jspecify.annotations.NullMarked
package terrane.query.sql.cut;
