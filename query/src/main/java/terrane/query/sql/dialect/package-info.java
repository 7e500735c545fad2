/// The passes from text to text that come before DuckDB's parser, and the rules that a session or a
/// cluster can choose.
@NullMarked
package terrane.query.sql.dialect;

import org.jspecify.annotations.NullMarked;
