/// Turns the bytes that users send or save into text. No byte is replaced or dropped without an
/// error, except a byte order mark.
@NullMarked
package terrane.query.text;

import org.jspecify.annotations.NullMarked;
