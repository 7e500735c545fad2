/// The bytes of `COPY … FROM STDIN`: its messages as one stream, and the rows of its binary format.
@NullMarked
package terrane.frontend.protocol.postgres.copy;

import org.jspecify.annotations.NullMarked;
