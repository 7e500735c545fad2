/// The wire protocol of PostgreSQL, so that its clients can use Terrane.
///
/// Each connection has a virtual thread that reads and writes its socket. Each statement runs on
/// another one, so that it can be interrupted without closing the connection. Only prepared inserts
/// run on the connection's thread: a client cannot cancel them.
///
/// Invariants: a wrong statement never ends a connection; the columns of a prepared statement keep
/// the types that a client was told.
@NullMarked
package terrane.frontend.protocol.postgres;

import org.jspecify.annotations.NullMarked;
