/// Loki's push API.
@NullMarked
package terrane.frontend.protocol.loki;

import org.jspecify.annotations.NullMarked;
