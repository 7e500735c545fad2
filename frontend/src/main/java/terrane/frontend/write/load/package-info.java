/// Writes the rows that a client streams on its connection.
@NullMarked
package terrane.frontend.write.load;

import org.jspecify.annotations.NullMarked;
