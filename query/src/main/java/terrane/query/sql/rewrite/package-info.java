/// Changes the tree of a SELECT so that DuckDB computes what the manual says.
@NullMarked
package terrane.query.sql.rewrite;

import org.jspecify.annotations.NullMarked;
