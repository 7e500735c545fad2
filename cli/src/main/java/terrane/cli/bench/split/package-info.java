/// `terrane bench split` and `partitions`: what it costs to split a table, and to have it in many
/// regions.
@NullMarked
package terrane.cli.bench.split;

import org.jspecify.annotations.NullMarked;
