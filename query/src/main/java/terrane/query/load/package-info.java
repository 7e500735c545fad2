/// Rows that a client sends or takes on its own connection: PostgreSQL's `COPY` with `STDIN` and
/// `STDOUT`, and MySQL's `LOAD DATA LOCAL`. The statement says how the text is laid out, so nothing
/// is detected here. Readers hold one record at a time.
@NullMarked
package terrane.query.load;

import org.jspecify.annotations.NullMarked;
