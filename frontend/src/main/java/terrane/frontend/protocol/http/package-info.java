/// The HTTP endpoints: SQL, line protocol, health and metrics.
///
/// Invariants: every reply says what was done; the size of a body is limited before it is read and
/// while it is decompressed; a malformed request writes nothing.
@NullMarked
package terrane.frontend.protocol.http;

import org.jspecify.annotations.NullMarked;
