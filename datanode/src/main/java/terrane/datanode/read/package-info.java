/// What a datanode measures and remembers of the reads that it serves.
@NullMarked
package terrane.datanode.read;

import org.jspecify.annotations.NullMarked;
