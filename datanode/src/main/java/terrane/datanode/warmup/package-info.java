/// Prepares code, files and caches before the first query needs them. No result depends on it.
@NullMarked
package terrane.datanode.warmup;

import org.jspecify.annotations.NullMarked;
