/// The syntax tree of a SELECT, as DuckDB's parser makes it.
@NullMarked
package terrane.query.sql.tree;

import org.jspecify.annotations.NullMarked;
