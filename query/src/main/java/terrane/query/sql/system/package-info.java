/// `information_schema` and `pg_catalog`.
@NullMarked
package terrane.query.sql.system;

import org.jspecify.annotations.NullMarked;
