/// MySQL's protocol, as an adapter on the session and the streamed results that all protocols use.
/// A wrong statement or command gets an error, and its connection stays.
@NullMarked
package terrane.frontend.protocol.mysql;

import org.jspecify.annotations.NullMarked;
