/// Partition rules: which region of a table has a row. A checked rule gives every row exactly one
/// region.
@NullMarked
package terrane.core.partition;

import org.jspecify.annotations.NullMarked;
