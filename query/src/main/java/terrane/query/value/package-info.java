/// Constants, and their conversion to the types of columns.
@NullMarked
package terrane.query.value;

import org.jspecify.annotations.NullMarked;
