package terrane.frontend;

import terrane.core.Address;
import terrane.core.access.Protection;
import terrane.core.http.BrowserRequestCheck;
import terrane.duckdb.DuckDatabase;
import terrane.frontend.protocol.tcp.PortConfig;
import terrane.frontend.statement.CopyStorage;
import terrane.frontend.write.WriteLimits;
import terrane.wire.tls.NodeTls;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The settings of a frontend.
///
/// @param bind where HTTP listens; port 0 for any
/// @param ports those that are open besides HTTP's
/// @param advertised where clients reach it, if that is not where it binds
/// @param tls for HTTPS; empty for HTTP
/// @param protection how clients are treated while there are no users
/// @param browsers refuses HTTP requests of foreign web pages
/// @param metasrvs the RPC addresses of all metasrvs
/// @param database for queries: folder, memory, how many at once
/// @param queryTimeout of a query whose client names none
/// @param slowQuery a query that takes as long is remembered in `greptime_private.slow_queries`
/// @param hasDirectScan whether datanodes may answer queries without DuckDB
/// @param drain how long [FrontendServer#close] waits for requests that are being answered
public record FrontendConfig(
        Address bind,
        Map<Protocol, PortConfig> ports,
        Optional<Address> advertised,
        Optional<NodeTls> tls,
        Protection protection,
        BrowserRequestCheck browsers,
        List<Address> metasrvs,
        DuckDatabase.Limits database,
        Optional<CopyStorage> copyStorage,
        WriteLimits writes,
        Duration queryTimeout,
        Duration slowQuery,
        boolean hasDirectScan,
        Monitoring monitoring,
        Duration drain) {
    /// @param metricsInterval how often the frontend stores the metrics of all nodes in the
    ///   cluster; empty for never
    public record Monitoring(Optional<Duration> metricsInterval, List<URI> alertmanagers) {
        public static final Monitoring NONE = new Monitoring(Optional.empty(), List.of());
    }

    /// What a frontend speaks besides HTTP.
    public enum Protocol {
        GRPC,
        MYSQL,
        POSTGRES,
        /// The same as GRPC, where the exporters of OpenTelemetry look for it.
        OTLP_GRPC,
        OTLP_HTTP
    }

    public FrontendConfig {
        metasrvs = List.copyOf(metasrvs);
    }

    /// With the default limits.
    public static FrontendConfig of(
            Address bind, List<Address> metasrvs, DuckDatabase.Limits database) {
        return new FrontendConfig(
                bind,
                Map.of(),
                Optional.empty(),
                Optional.empty(),
                Protection.of(bind),
                new BrowserRequestCheck(bind, List.of(), List.of()),
                metasrvs,
                database,
                Optional.empty(),
                WriteLimits.DEFAULT,
                Duration.ofSeconds(60),
                Duration.ofSeconds(30),
                true,
                Monitoring.NONE,
                // A waiting write ends by its own deadline.
                WriteLimits.DEFAULT.deadline().plusSeconds(1));
    }
}
