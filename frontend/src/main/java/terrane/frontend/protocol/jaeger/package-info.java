/// The HTTP API of Jaeger's query service, over the table of spans.
@NullMarked
package terrane.frontend.protocol.jaeger;

import org.jspecify.annotations.NullMarked;
