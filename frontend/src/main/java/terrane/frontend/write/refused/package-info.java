/// Keeps the last rows that this frontend has refused, and exchanges them with other frontends.
@NullMarked
package terrane.frontend.write.refused;

import org.jspecify.annotations.NullMarked;
