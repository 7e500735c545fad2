/// Writes rows whose columns differ from one to the next, as those of logs and spans do: finds the
/// tables and columns that they need, and converts their values to the columns' types.
@NullMarked
package terrane.frontend.write.log;

import org.jspecify.annotations.NullMarked;
