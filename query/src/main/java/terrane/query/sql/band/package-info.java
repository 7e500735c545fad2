/// Gives a join whose times lie within a constant distance of each other a bucket of time as a key.
/// The written conditions stay, so a distance may be too large, and never too small.
@NullMarked
package terrane.query.sql.band;

import org.jspecify.annotations.NullMarked;
