/// Splits SQL into tokens, and names positions in it.
@NullMarked
package terrane.query.sql.lex;

import org.jspecify.annotations.NullMarked;
