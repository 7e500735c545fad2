package terrane.frontend.protocol.tcp;

import terrane.core.MemoryLimiter;
import terrane.core.time.Clock;
import terrane.frontend.read.QueryService;
import terrane.frontend.statement.StatementDescriber;
import terrane.frontend.statement.StatementExecutor;
import terrane.frontend.write.WriteService;
import terrane.wire.tls.NodeTls;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// What the connections of one port need.
///
/// @param tls for encrypted connections, and then for no others
/// @param budget for large messages
/// @param timeout of a query, if the client names none
/// @param switches as in [PortConfig]
/// @param version of Terrane
public record PortContext(
        PortLogin login,
        StatementExecutor executor,
        StatementDescriber describer,
        QueryService queries,
        WriteService writes,
        Optional<NodeTls> tls,
        MemoryLimiter budget,
        Duration timeout,
        Set<String> switches,
        String version,
        Clock clock) {}
