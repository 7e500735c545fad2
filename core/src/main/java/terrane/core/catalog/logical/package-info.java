/// Keeps, encodes and sends logical tables, of which a catalog may have a million (decision 0070).
@NullMarked
package terrane.core.catalog.logical;

import org.jspecify.annotations.NullMarked;
