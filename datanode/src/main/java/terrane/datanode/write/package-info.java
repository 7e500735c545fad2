/// The write path of a region's leader, and the limit on unflushed rows. Begin with
/// [ReplicaWriter].
@NullMarked
package terrane.datanode.write;

import org.jspecify.annotations.NullMarked;
