/// Parses Terrane's own statements: DDL, INSERT, ADMIN and SHOW. Passes SELECT on as text, because
/// DuckDB parses it.
///
/// For any text, the parser returns statements or an error with line and column. Its time is
/// proportional to the text, and its recursion is limited. In a parsed statement every table name
/// has its schema, and the constants of partition rules have the type of their column.
@NullMarked
package terrane.query.sql.parse;

import org.jspecify.annotations.NullMarked;
