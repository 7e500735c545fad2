package terrane.cli.role;

import terrane.cli.config.ProcessMemory;
import terrane.cli.config.SettingKey;
import terrane.cli.config.Settings;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.duckdb.DuckDatabase;
import terrane.frontend.FrontendConfig;
import terrane.frontend.FrontendServer;
import terrane.frontend.protocol.tcp.PortConfig;
import terrane.frontend.write.WriteLimits;
import terrane.metasrv.raft.CatalogStore.Member;
import terrane.query.sql.dialect.SessionVariables;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// A frontend.
///
/// @param drain how long it still answers after it has been told to end
public record FrontendRole(FrontendServer server, Duration drain) implements ServerRole {
    private static final System.Logger LOG = System.getLogger(FrontendRole.class.getName());

    /// How long to wait for the first list of tables from the metasrv.
    private static final Duration READY_TIMEOUT = Duration.ofMinutes(1);

    /// How long to wait for the metasrv to create the first user.
    private static final Duration USERS_TIMEOUT = Duration.ofSeconds(10);

    /// @throws TerraneException.Unavailable if no metasrv leader is found in time
    /// @throws TerraneException.Rejected if it listens on the network and there are no users
    public static FrontendRole start(SharedResources shared) throws InterruptedException {
        var server =
                new FrontendServer(
                        config(shared.settings(), shared.clock()),
                        shared.transport(),
                        shared.clock(),
                        shared.randomness());
        shared.heapGuard().add(server.readGate());
        boolean ready = false;
        try {
            server.warmUp();
            boolean isLoaded = server.awaitReady(READY_TIMEOUT);
            if (isLoaded) {
                server.awaitUsers(USERS_TIMEOUT);
            }
            ready = isLoaded;
        } finally {
            if (!ready) {
                server.close();
            }
        }
        if (!ready) {
            throw TerraneException.unavailable(
                    ErrorCode.NO_METASRV_LEADER,
                    "no metasrv replied within %d s; check that they run and that metasrv.members"
                            + " names them",
                    READY_TIMEOUT.toSeconds());
        }
        return new FrontendRole(server, shared.settings().duration(SettingKey.FRONTEND_DRAIN));
    }

    private static FrontendConfig config(Settings settings, Clock clock) {
        var bind = settings.address(SettingKey.FRONTEND_HTTP_BIND);
        var advertised =
                settings.text(SettingKey.FRONTEND_HTTP_ADVERTISED).isEmpty()
                        ? Optional.<Address>empty()
                        : Optional.of(settings.address(SettingKey.FRONTEND_HTTP_ADVERTISED));
        var deadline = settings.duration(SettingKey.FRONTEND_WRITE_TIMEOUT);
        var writes =
                new WriteLimits(
                        deadline,
                        WriteLimits.DEFAULT.heldBytesMax(),
                        WriteLimits.DEFAULT.regionHeldBytesMax());
        return new FrontendConfig(
                bind,
                ports(settings),
                advertised,
                settings.tls(clock),
                settings.protection(bind),
                settings.browsers(bind, advertised.stream().toList()),
                settings.members().stream().map(Member::rpc).toList(),
                duckLimits(settings),
                Optional.of(new ConfiguredCopyStorage(settings)),
                writes,
                settings.duration(SettingKey.FRONTEND_QUERY_TIMEOUT),
                settings.duration(SettingKey.FRONTEND_SLOW_QUERY),
                settings.flag(SettingKey.FRONTEND_DIRECT_SCAN),
                monitoring(settings),
                // Longer than a write can take.
                deadline.plusSeconds(1));
    }

    private static DuckDatabase.Limits duckLimits(Settings settings) {
        var memory = ProcessMemory.ofThisProcess();
        long bytes = settings.size(SettingKey.FRONTEND_DUCKDB, memory.totalBytes());
        int processors = Runtime.getRuntime().availableProcessors();
        return new DuckDatabase.Limits(
                settings.folder(SettingKey.FRONTEND_FOLDER),
                bytes,
                settings.threads(SettingKey.FRONTEND_THREADS, bytes, processors));
    }

    private static FrontendConfig.Monitoring monitoring(Settings settings) {
        return new FrontendConfig.Monitoring(
                Optional.of(SettingKey.FRONTEND_METRICS_INTERVAL)
                        .filter(key -> !settings.text(key).equals("none"))
                        .map(settings::duration),
                settings.urls(SettingKey.FRONTEND_ALERTMANAGERS));
    }

    private static Map<FrontendConfig.Protocol, PortConfig> ports(Settings settings) {
        var ports = new EnumMap<FrontendConfig.Protocol, PortConfig>(FrontendConfig.Protocol.class);
        for (var protocol : FrontendConfig.Protocol.values()) {
            var key =
                    switch (protocol) {
                        case GRPC -> SettingKey.FRONTEND_GRPC_BIND;
                        case MYSQL -> SettingKey.FRONTEND_MYSQL_BIND;
                        case POSTGRES -> SettingKey.FRONTEND_POSTGRES_BIND;
                        case OTLP_GRPC -> SettingKey.FRONTEND_OTLP_GRPC_BIND;
                        case OTLP_HTTP -> SettingKey.FRONTEND_OTLP_HTTP_BIND;
                    };
            if (!settings.text(key).equals("none")
                    && !isLeftToCollector(protocol, settings.address(key))) {
                var bind = settings.address(key);
                ports.put(
                        protocol,
                        new PortConfig(bind, settings.protection(bind), switches(settings)));
            }
        }
        return ports;
    }

    private static Set<String> switches(Settings settings) {
        var names = new TreeSet<String>();
        for (var name : settings.text(SettingKey.FRONTEND_SESSION_SWITCHES).split(",", -1)) {
            if (SessionVariables.SWITCHES.contains(name.strip())) {
                names.add(name.strip());
            } else if (!name.isBlank()) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "frontend.session.switches cannot have %s; there are: %s",
                        TerraneException.quoted(name.strip()),
                        String.join(", ", SessionVariables.SWITCHES));
            }
        }
        return names;
    }

    /// A developer's machine often has a collector of OpenTelemetry at these ports already. That
    /// must not keep Terrane from starting, because its other ports take OTLP too.
    private static boolean isLeftToCollector(FrontendConfig.Protocol protocol, Address bind) {
        if (!protocol.name().startsWith("OTLP") || !bind.isLoopback()) {
            return false;
        }
        try (var _ = new ServerSocket(bind.port(), 1, InetAddress.getByName(bind.host()))) {
            return false;
        } catch (IOException e) {
            LOG.log(
                    Level.WARNING,
                    "a port of OTLP is in use; send to the port of HTTP or gRPC: address={0}",
                    bind);
            return true;
        }
    }

    @Override
    public String describe() {
        return "frontend: http=" + server.address();
    }

    @Override
    public void close() {
        try {
            server.sendClientsAway(drain);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        server.close();
    }
}
