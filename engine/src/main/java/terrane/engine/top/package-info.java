/// Reads the first rows of a piece, once their keys have chosen them.
@NullMarked
package terrane.engine.top;

import org.jspecify.annotations.NullMarked;
