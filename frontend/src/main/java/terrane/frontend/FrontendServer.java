package terrane.frontend;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import terrane.core.Address;
import terrane.core.FormatLevel;
import terrane.core.Incarnation;
import terrane.core.MemoryLimiter;
import terrane.core.Randomness;
import terrane.core.access.Access;
import terrane.core.access.Authenticator;
import terrane.core.access.Protection;
import terrane.core.memory.ReadGate;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.duckdb.DuckDatabase;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.catalog.DdlClient;
import terrane.frontend.catalog.MetasrvClient;
import terrane.frontend.catalog.PooledRpcClient;
import terrane.frontend.catalog.RpcClient;
import terrane.frontend.job.LeaseScheduler;
import terrane.frontend.job.flow.FlowJobs;
import terrane.frontend.job.flow.FlowManager;
import terrane.frontend.job.flow.FlowRun;
import terrane.frontend.protocol.grpc.GrpcServer;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.protocol.http.FrontendHttp;
import terrane.frontend.protocol.http.HttpLogin;
import terrane.frontend.protocol.http.LineEndpoint;
import terrane.frontend.protocol.http.MetasrvEndpoint;
import terrane.frontend.protocol.http.RequestGate;
import terrane.frontend.protocol.http.SqlEndpoint;
import terrane.frontend.protocol.influx.LineParserPool;
import terrane.frontend.protocol.mysql.MySqlConnection;
import terrane.frontend.protocol.otlp.OtlpWriter;
import terrane.frontend.protocol.postgres.PostgresConnection;
import terrane.frontend.protocol.tcp.ClientPort;
import terrane.frontend.protocol.tcp.ConnectionListener;
import terrane.frontend.protocol.tcp.PortConfig;
import terrane.frontend.protocol.tcp.PortContext;
import terrane.frontend.protocol.tcp.PortLogin;
import terrane.frontend.read.QueryService;
import terrane.frontend.read.QueryWarmUp;
import terrane.frontend.read.follower.FollowerRouter;
import terrane.frontend.read.system.ClusterInformationSchema;
import terrane.frontend.session.AuditLog;
import terrane.frontend.session.ProcessManager;
import terrane.frontend.statement.DeleteExecutor;
import terrane.frontend.statement.InsertExecutor;
import terrane.frontend.statement.StatementDescriber;
import terrane.frontend.statement.StatementExecutor;
import terrane.frontend.write.IdempotencyKeyFactory;
import terrane.frontend.write.Inserter;
import terrane.frontend.write.WriteGapReporter;
import terrane.frontend.write.WriteMeters;
import terrane.frontend.write.WriteService;
import terrane.frontend.write.refused.RefusedRows;
import terrane.frontend.write.refused.RefusedRowsExchange;
import terrane.wire.Transport;
import terrane.wire.rpc.Connections;
import terrane.wire.rpc.RequestHandler;
import terrane.wire.tls.NodeTls;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Creates and connects everything that a frontend needs.
///
/// It accepts connections at once. `/health` reports that it is ready when a metasrv has sent the
/// tables.
public final class FrontendServer implements AutoCloseable {
    /// As `/health`, `/ping` and `cluster_info` show it.
    public static final String VERSION = FormatLevel.PROGRAM_VERSION;

    private static final Logger LOG = System.getLogger(FrontendServer.class.getName());
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration DDL_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

    private final FrontendConfig config;
    private final Clock clock;
    private final Runnable closeConnections;
    private final CatalogCache cache;
    private final WriteGapReporter gaps;
    private final Inserter inserter;
    private final DuckDatabase database;
    private final ProcessManager processes;
    private final AuditLog audit;
    private final Services services;
    private final RequestGate requestGate;
    private final FrontendHttp http;
    private final Map<FrontendConfig.Protocol, ClientPort> listeners =
            new EnumMap<>(FrontendConfig.Protocol.class);
    private final FrontendHeartbeat frontendHeartbeat;
    private final ConnectionWarmer connectionWarmer;
    private final List<Thread> schedulers = new ArrayList<>();

    /// Starts it.
    ///
    /// @param transport the caller closes it, after this server
    public FrontendServer(
            FrontendConfig config, Transport transport, Clock clock, Randomness randomness) {
        this(
                config,
                new Connections(transport, RequestHandler.none(), clock, CONNECT_TIMEOUT),
                clock,
                randomness);
    }

    private FrontendServer(
            FrontendConfig config, Connections connections, Clock clock, Randomness randomness) {
        this(config, new PooledRpcClient(connections), connections::close, clock, randomness);
    }

    /// @param closeConnections closes the connections of `rpcClient`
    FrontendServer(
            FrontendConfig config,
            RpcClient rpcClient,
            Runnable closeConnections,
            Clock clock,
            Randomness randomness) {
        this.config = config;
        this.clock = clock;
        this.closeConnections = closeConnections;
        var self = Incarnation.random(randomness);
        var registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        var metasrv = new MetasrvClient(config.metasrvs(), rpcClient, clock);
        cache = new CatalogCache(metasrv, clock);
        var ddl = new DdlClient(metasrv, cache, clock, randomness, DDL_TIMEOUT);
        var meters = new WriteMeters(registry);
        gaps = new WriteGapReporter(metasrv, meters);
        var budget = requestMemory(config.writes().heldBytesMax(), registry);
        new JvmMemoryMetrics().bindTo(registry);
        inserter = new Inserter(cache, rpcClient, clock, config.writes(), budget, meters, gaps);
        database = DuckDatabase.open(config.database(), clock);
        audit = new AuditLog(clock);
        processes = new ProcessManager(() -> address(), config.slowQuery(), registry, clock);
        var refused = new RefusedRows(registry, clock);
        var shared = new RefusedRowsExchange(refused, metasrv, () -> address(), clock);

        var virtual = new ClusterInformationSchema(cache, metasrv, processes, audit, shared::all);
        var queries = queryService(rpcClient, virtual, metasrv);
        var keys = new IdempotencyKeyFactory(self);
        var writes = new WriteService(cache, ddl, inserter, keys, audit, refused, clock);
        var catalog = new StatementExecutor.Catalog(cache, ddl, metasrv);
        services = services(catalog, queries, writes, randomness);
        requestGate = new RequestGate(clock);
        var monitoring = new MonitoringServices(services, clock);
        var endpoints =
                endpoints(
                        monitoring.endpoints(config.database().folder().resolve("upload")),
                        budget,
                        randomness);
        var authenticator = new Authenticator(clock, randomness);
        var ports = new PortOpener(authenticator, endpoints, registry, monitoring.otlp());
        try {
            http = ports.http(config.bind(), config.protection());
        } catch (RuntimeException e) {
            // For example when the port is in use: stop the threads that were started.
            end();
            throw e;
        }
        config.ports().forEach((protocol, port) -> listen(ports, protocol, port));
        frontendHeartbeat =
                new FrontendHeartbeat(
                        metasrv, clock, self, address(), requestGate::setClusterFailure);
        connectionWarmer = new ConnectionWarmer(metasrv, rpcClient, clock);
        schedulers.add(Threads.virtual("flow-scheduler", services.flows()::run));
        schedulers.add(Threads.virtual("refused-rows", shared::run));
        schedulers.addAll(monitoring.start(config, randomness));
        LOG.log(Level.INFO, () -> "frontend listens: http=" + address());
    }

    private QueryService queryService(
            RpcClient rpcClient, ClusterInformationSchema virtual, MetasrvClient metasrv) {
        return new QueryService(
                database,
                cache,
                rpcClient,
                new FollowerRouter(rpcClient, cache, metasrv, clock),
                virtual,
                metasrv.level(),
                config.hasDirectScan(),
                processes,
                clock);
    }

    /// What protocols and jobs are made of.
    record Services(
            StatementExecutor.Catalog catalog,
            QueryService queries,
            WriteService writes,
            StatementExecutor sql,
            LeaseScheduler flows,
            AuditLog audit) {}

    private Services services(
            StatementExecutor.Catalog catalog,
            QueryService queries,
            WriteService writes,
            Randomness randomness) {
        var ddl = catalog.ddl();
        var ofFlows =
                new FlowRun.Dependencies(
                        cache,
                        ddl,
                        queries,
                        new InsertExecutor(cache, ddl, writes, queries, clock),
                        new DeleteExecutor(ddl, writes, queries),
                        writes,
                        clock);
        var flows = new FlowJobs(ofFlows, randomness);
        var files =
                new StatementExecutor.CopyFiles(
                        config.copyStorage(), config.database().folder().resolve("copy"));
        var sql =
                new StatementExecutor(
                        catalog,
                        queries,
                        writes,
                        new FlowManager(ofFlows, flows),
                        files,
                        processes,
                        audit,
                        randomness,
                        clock);
        return new Services(catalog, queries, writes, sql, new LeaseScheduler(flows, clock), audit);
    }

    private LineParserPool parsers(Randomness randomness) {
        return new LineParserPool(cache, randomness.nextLong(), LineParserPool.PARSERS);
    }

    private FrontendHttp.Endpoints endpoints(
            List<ApiEndpoint> apis, MemoryLimiter budget, Randomness randomness) {
        var metasrv = services.catalog().metasrv();
        return new FrontendHttp.Endpoints(
                new SqlEndpoint(services.sql(), budget, config.queryTimeout(), clock),
                new LineEndpoint(parsers(randomness), services.writes(), budget, clock),
                new MetasrvEndpoint(metasrv, config.tls().map(NodeTls::client), budget, clock),
                apis,
                new ApiCall.Limits(budget, config.queryTimeout(), clock),
                requestGate,
                cache::loaded);
    }

    private static MemoryLimiter requestMemory(long bytesMax, PrometheusMeterRegistry registry) {
        var budget = new MemoryLimiter("requests to this frontend", bytesMax);
        Gauge.builder("terrane_frontend_held_bytes", budget, MemoryLimiter::usedBytes)
                .register(registry);
        Gauge.builder("terrane_frontend_waiting_requests", budget, MemoryLimiter::waitingCount)
                .register(registry);
        return budget;
    }

    /// Opens the ports, each with its own protection.
    private final class PortOpener {
        private final Authenticator authenticator;
        private final FrontendHttp.Endpoints endpoints;
        private final PrometheusMeterRegistry registry;
        private final OtlpWriter otlp;

        PortOpener(
                Authenticator authenticator,
                FrontendHttp.Endpoints endpoints,
                PrometheusMeterRegistry registry,
                OtlpWriter otlp) {
            this.authenticator = authenticator;
            this.endpoints = endpoints;
            this.registry = registry;

            this.otlp = otlp;
        }

        FrontendHttp http(Address bind, Protection protection) {
            var login =
                    new HttpLogin(
                            authenticator,
                            FrontendServer.this::awaitStart,
                            () -> protection.effective(cache.access()),
                            audit);
            return new FrontendHttp(
                    bind, config.tls(), config.browsers(), login, endpoints, registry, VERSION);
        }

        ClientPort open(FrontendConfig.Protocol protocol, PortConfig port) {
            var login =
                    new PortLogin(
                            authenticator,
                            FrontendServer.this::awaitStart,
                            () -> port.protection().effective(cache.access()),
                            audit);
            var context =
                    new PortContext(
                            login,
                            services.sql(),
                            new StatementDescriber(
                                    services.queries(), cache, services.catalog().ddl()),
                            services.queries(),
                            services.writes(),
                            config.tls(),
                            endpoints.limits().budget(),
                            config.queryTimeout(),
                            port.switches(),
                            VERSION,
                            clock);
            return switch (protocol) {
                case GRPC -> new GrpcServer("grpc", port.bind(), context, otlp);
                case OTLP_GRPC -> new GrpcServer("otlp.grpc", port.bind(), context, otlp);
                case OTLP_HTTP -> http(port.bind(), port.protection());
                case MYSQL ->
                        new ConnectionListener("mysql", port.bind(), context, MySqlConnection::new);
                case POSTGRES ->
                        new ConnectionListener(
                                "postgres", port.bind(), context, PostgresConnection::new);
            };
        }
    }

    private void listen(PortOpener ports, FrontendConfig.Protocol protocol, PortConfig port) {
        try {
            listeners.put(protocol, ports.open(protocol, port));
        } catch (RuntimeException e) {
            listeners.values().forEach(ClientPort::close);
            http.close();
            end();
            throw e;
        }
    }

    /// Where clients reach it.
    public Address address() {
        return config.advertised().orElseGet(() -> new Address(config.bind().host(), http.port()));
    }

    /// The real port of HTTP, where 0 was asked for.
    public int port() {
        return http.port();
    }

    /// The real port of a protocol that is in the configuration.
    public int port(FrontendConfig.Protocol protocol) {
        return Objects.requireNonNull(listeners.get(protocol)).port();
    }

    /// Requests that come right after a start wait for the first answer of a metasrv, so that
    /// clients do not notice a restart of the whole cluster.
    private void awaitStart() throws InterruptedException {
        var _ = cache.awaitLoaded(START_TIMEOUT);
    }

    /// Who may do what on this frontend.
    private Access access() {
        return config.protection().effective(cache.access());
    }

    Services services() {
        return services;
    }

    FrontendHttp http() {
        return http;
    }

    /// Waits a while for the first user if this frontend needs one, because the metasrv may be
    /// about to create it.
    ///
    /// @throws terrane.core.TerraneException.Rejected if this frontend must not serve without users
    public void awaitUsers(Duration atMost) throws InterruptedException {
        if (config.protection() != Protection.NETWORK || !cache.awaitUsers(atMost)) {
            var _ = access();
        }
    }

    /// Prepares the JVM for the first queries. Blocks for half a second at most.
    public void warmUp() throws InterruptedException {
        QueryWarmUp.perform(database, clock);
    }

    /// Whether there has been no query, write or request of HTTP since a moment.
    public boolean isQuietSince(long nanos) {
        return requestGate.isQuietSince(nanos)
                && processes.isQuietSince(nanos)
                && inserter.isQuietSince(nanos);
    }

    /// Waits until a metasrv has said which tables there are.
    ///
    /// @return whether that came in time
    public boolean awaitReady(Duration atMost) throws InterruptedException {
        return cache.awaitLoaded(atMost);
    }

    /// Has clients and load balancers go to other frontends, and answers their requests meanwhile.
    /// Call this before [#close], which refuses requests. Blocks for `time`.
    public void sendClientsAway(Duration time) throws InterruptedException {
        requestGate.sendClientsAway(time);
    }

    public ReadGate readGate() {
        return processes.readGate();
    }

    /// Refuses new requests, waits for those that are being answered, and ends.
    @Override
    public void close() {
        schedulers.forEach(Thread::interrupt);
        listeners.values().forEach(ClientPort::stop);
        try {
            boolean isDrained = requestGate.drain(config.drain());
            for (var listener : listeners.values()) {
                isDrained &= listener.awaitEnd(config.drain());
            }
            for (var scheduler : schedulers) {
                isDrained &= scheduler.join(CONNECT_TIMEOUT);
            }
            if (!isDrained) {
                LOG.log(
                        Level.WARNING,
                        "some requests were still running at shutdown: waited=" + config.drain());
            }
        } catch (InterruptedException e) {
            // An interrupted shutdown does not wait any longer.
            Thread.currentThread().interrupt();
        }
        http.close();
        listeners.values().forEach(ClientPort::close);
        frontendHeartbeat.close();
        connectionWarmer.close();
        end();
    }

    private void end() {
        processes.close();
        cache.close();
        gaps.close();
        closeConnections.run();
        database.close();
    }
}
