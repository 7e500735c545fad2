/// What PostgreSQL's and MySQL's INSERT say about rows whose key exists. Terrane takes such a
/// clause only where it means what the table does anyway.
@NullMarked
package terrane.query.sql.conflict;

import org.jspecify.annotations.NullMarked;
