/// Where new regions go, as pure functions of the catalog. No Raft entry depends on them, so a
/// release may change them.
@NullMarked
package terrane.core.catalog.placement;

import org.jspecify.annotations.NullMarked;
