/// The column type JSON2, and paths such as `attrs.http.status` into columns of JSON.
@NullMarked
package terrane.query.sql.json;

import org.jspecify.annotations.NullMarked;
