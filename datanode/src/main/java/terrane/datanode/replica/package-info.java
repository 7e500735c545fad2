/// One replica of one region: how it opens, applies the WAL, and becomes leader or stops. Begin
/// with [RegionStateMachine]. A replica that has stopped never serves again; a new one is opened
/// from manifest and WAL.
@NullMarked
package terrane.datanode.replica;

import org.jspecify.annotations.NullMarked;
