/// Divides the series of a scan into many shares. A share costs what its own series do.
@NullMarked
package terrane.engine.share;

import org.jspecify.annotations.NullMarked;
