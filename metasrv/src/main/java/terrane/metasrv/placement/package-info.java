/// Decides where regions and followers go: for one migration, for balance, and for drains. Regions
/// move by ordinary migrations.
@NullMarked
package terrane.metasrv.placement;

import org.jspecify.annotations.NullMarked;
