/// Where every read of a region begins ([RegionRead]), and what a datanode measures and remembers
/// of the reads that it serves.
@NullMarked
package terrane.datanode.read;

import org.jspecify.annotations.NullMarked;
