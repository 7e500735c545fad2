/// Recognizes the queries that datanodes answer without DuckDB. These parsers have no errors of
/// their own: DuckDB runs every query that they do not know.
@NullMarked
package terrane.query.sql.simple;

import org.jspecify.annotations.NullMarked;
