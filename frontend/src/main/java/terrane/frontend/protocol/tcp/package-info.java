/// What the ports besides that of HTTP share: a listener with one virtual thread for each
/// connection, and the way to find out who a client is.
@NullMarked
package terrane.frontend.protocol.tcp;

import org.jspecify.annotations.NullMarked;
