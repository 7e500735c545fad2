/// Puts queries in the places of relations that have no regions of their own: views, logical tables
/// and `numbers`.
@NullMarked
package terrane.query.sql.expand;

import org.jspecify.annotations.NullMarked;
