/// One gRPC server for GreptimeDB's ingesters, and for Arrow Flight: SQL and bulk writes. It keeps
/// nothing between two calls, so each may go to another frontend.
@NullMarked
package terrane.frontend.protocol.grpc;

import org.jspecify.annotations.NullMarked;
