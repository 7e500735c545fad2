/// What a leader does in the background: flushes, compactions, holds for snapshots, idle ranges,
/// and the deletion of what no manifest version needs.
@NullMarked
package terrane.datanode.maintenance;

import org.jspecify.annotations.NullMarked;
