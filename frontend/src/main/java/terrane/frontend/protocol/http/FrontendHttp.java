package terrane.frontend.protocol.http;

import io.helidon.common.tls.Tls;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.Method;
import io.helidon.http.encoding.ContentEncodingContext;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;

import terrane.console.ConsoleFiles;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.Audience;
import terrane.core.http.BrowserRequestCheck;
import terrane.core.http.HttpStart;
import terrane.core.time.MetricsThread;
import terrane.frontend.protocol.tcp.ClientPort;
import terrane.frontend.session.Session;
import terrane.wire.tls.NodeTls;

import tools.jackson.databind.ObjectMapper;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// The HTTP server of a frontend.
public final class FrontendHttp implements ClientPort {
    private static final Logger LOG = System.getLogger(FrontendHttp.class.getName());
    private static final String JSON = "application/json; charset=utf-8";
    private static final String PATHS =
            "GET or POST /v1/sql; POST /v1/influxdb/write, /v1/influxdb/api/v2/write, /write,"
                + " /api/v2/write, /api/v3/write_lp; GET /ping, /health, /ready, /metrics; the"
                + " console at /; the metasrv's admin API at /admin/; Prometheus' APIs under"
                + " /v1/prometheus/; POST /v1/otlp/v1/metrics, logs and traces; /v1/jaeger/api/;"
                + " POST /v1/ingest, /v1/pipelines/NAME, /v1/loki/api/v1/push,"
                + " /v1/elasticsearch/_bulk";

    /// Further requests wait in the network. Each request has a body of up to 64 MiB, which the
    /// memory limit covers, and a few tens of KiB of buffers, 100 MiB in all.
    private static final int REQUESTS_MAX = 2_048;

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);

    private final BrowserRequestCheck browsers;
    private final Endpoints endpoints;
    private final HttpLogin login;
    private final List<EndpointInfo> registered = new ArrayList<>();
    private final String version;
    private final PrometheusMeterRegistry metrics;
    private final MetricsThread metricsThread = new MetricsThread();
    private final WebServer server;
    private final ObjectMapper json = new ObjectMapper();

    /// The endpoints of the server.
    ///
    /// @param ready whether the frontend has loaded the tables
    public record Endpoints(
            SqlEndpoint sql,
            LineEndpoint lines,
            MetasrvEndpoint admin,
            List<ApiEndpoint> apis,
            ApiCall.Limits limits,
            RequestGate gate,
            BooleanSupplier ready) {}

    /// Starts to listen at once.
    public FrontendHttp(
            Address bind,
            Optional<NodeTls> tls,
            BrowserRequestCheck browsers,
            HttpLogin login,
            Endpoints endpoints,
            PrometheusMeterRegistry metrics,
            String version) {
        this.browsers = browsers;
        this.login = login;
        this.endpoints = endpoints;
        this.version = version;
        this.metrics = metrics;
        var builder =
                WebServer.builder()
                        .host(bind.host())
                        .port(bind.port())
                        .shutdownHook(false)
                        .useNio(false)
                        .protocolsDiscoverServices(false)
                        .addConnectionSelector(new LargeReadSelector(endpoints.limits().clock()))
                        // Otherwise a response of some packets waits 40 ms for the client's
                        // acknowledgement of the first ones.
                        .connectionOptions(options -> options.tcpNoDelay(true))
                        .shutdownGracePeriod(SHUTDOWN_TIMEOUT)
                        .maxConcurrentRequests(REQUESTS_MAX)
                        .directHandlers(MalformedRequestHandler.handlers())
                        // Bodies are unpacked by us, within bounds.
                        .contentEncoding(
                                ContentEncodingContext.builder()
                                        .contentEncodingsDiscoverServices(false)
                                        .addContentEncoding(new RawContentEncoding())
                                        .build())
                        .routing(this::register);
        tls.ifPresent(node -> builder.tls(Tls.builder().sslContext(node.server()).build()));
        this.server = builder.build().start();
        HttpStart.check(server.isRunning(), bind, "frontend.http.bind");
    }

    private void register(HttpRouting.Builder builder) {
        builder.addFilter(this::check);
        var routes = new ProtectedRoutes(builder, login, registered::add);
        var sql =
                gated((client, request, response) ->
                        endpoints.sql().run(client, request, response));
        routes.add(Audience.USERS, "/v1/sql", sql, Method.POST, Method.GET);
        addWrite(routes, "/write", LineReply.Api.INFLUXDB_1);
        addWrite(routes, "/api/v2/write", LineReply.Api.INFLUXDB_2);
        addWrite(routes, "/api/v3/write_lp", LineReply.Api.INFLUXDB_3);
        addWrite(routes, "/v1/influxdb/write", LineReply.Api.GREPTIMEDB);
        addWrite(routes, "/v1/influxdb/api/v2/write", LineReply.Api.GREPTIMEDB);
        for (var prefix : new String[] {"", "/v1/influxdb"}) {
            routes.add(Audience.EVERYBODY, prefix + "/ping", this::ping, Method.GET, Method.HEAD)
                    .add(
                            Audience.EVERYBODY,
                            prefix + "/health",
                            this::health,
                            Method.GET,
                            Method.HEAD);
        }
        for (var api : endpoints.apis()) {
            routes.add(
                    Audience.USERS,
                    api.path(),
                    gated((client, request, response) ->
                            new ApiCall(client, request, response, endpoints.limits()).answer(api)),
                    Arrays.stream(api.methods().split(" "))
                            .map(Method::create)
                            .toArray(Method[]::new));
        }
        routes.add(Audience.EVERYBODY, "/ready", this::ready, Method.GET, Method.HEAD);
        // Not gated: a viewer of the live stream would keep the frontend from shutting down. The
        // metasrv leader checks the user's privileges. It may listen on loopback only and trust
        // every client while there are no users, so strangers must not reach it from here.
        routes.add(
                Audience.USERS,
                "/admin/*",
                (_, request, response) ->
                        endpoints.admin().relay(request, response, endpoints.gate()::open),
                Method.GET,
                Method.POST);
        ConsoleFiles.addTo(builder);
        routes.add(Audience.EVERYBODY, "/metrics", this::metrics, Method.GET);
        builder.any(this::nothing);
    }

    private void addWrite(ProtectedRoutes routes, String path, LineReply.Api api) {
        var write =
                gated((client, request, response) ->
                        endpoints.lines().write(api, client, request, response));
        routes.add(Audience.USERS, path, write, Method.POST);
    }

    /// All endpoints.
    public List<EndpointInfo> routes() {
        return List.copyOf(registered);
    }

    /// Unlike Helidon's check, this lets brackets and quotes pass: Prometheus' clients write
    /// `match[]=up{job="a"}`.
    private static void checkQuery(String query) {
        for (int i = 0; i < query.length(); i++) {
            char c = query.charAt(i);
            boolean isEscape =
                    c == '%'
                            && i + 2 < query.length()
                            && HexFormat.isHexDigit(query.charAt(i + 1))
                            && HexFormat.isHexDigit(query.charAt(i + 2));
            if (c <= ' ' || c > '~' || (c == '%' && !isEscape)) {
                throw TerraneException.rejected(
                        ErrorCode.INVALID_ARGUMENT,
                        "the query of the URL is not url-encoded; with curl use --data-urlencode:"
                                + " position=%d",
                        i);
            }
        }
    }

    private void check(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        if (!endpoints.gate().isReady()) {
            // The client opens its next connection to a frontend that does not shut down.
            response.header(HeaderValues.CONNECTION_CLOSE);
        }
        ConsoleFiles.hideBasicLogin(request, response);
        var prologue = request.prologue();
        try {
            checkQuery(prologue.query().rawValue());
            browsers.check(
                    prologue.method().text(),
                    prologue.query().rawValue(),
                    name -> request.headers().value(HeaderNames.create(name)));
        } catch (TerraneException.Rejected e) {
            refuse(response, e);
            return;
        }
        chain.proceed();
        if (response.headers().contains(HeaderValues.CONNECTION_CLOSE)) {
            // The server says so to the client, but goes on to read requests.
            throw new CloseConnectionException("answered with Connection: close");
        }
    }

    private void nothing(ServerRequest request, ServerResponse response) {
        var text =
                "unknown endpoint %s %s; available: %s (%s)"
                        .formatted(
                                request.prologue().method().text(),
                                request.path().path(),
                                PATHS,
                                ErrorCode.UNSUPPORTED.text());
        refuse(response, new HttpError(404, 1001, "not found", text, Optional.empty()));
    }

    /// For requests that may have to wait, and that a drain waits for.
    private ProtectedRoutes.Endpoint gated(ProtectedRoutes.Endpoint inner) {
        return (client, request, response) -> {
            try {
                endpoints.gate().enter();
            } catch (TerraneException e) {
                refuse(response, e);
                return;
            }
            try {
                inner.answer(client, request, response);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                refuse(response, shuttingDown());
            } catch (CloseConnectionException e) {
                LOG.log(Level.INFO, "response ends early: path=" + request.path().path(), e);
                throw e;
            } catch (RuntimeException e) {
                LOG.log(Level.ERROR, "request failed: path=" + request.path().path(), e);
                if (!response.isSent()) {
                    refuse(response, internal(e));
                }
            } finally {
                endpoints.gate().leave();
            }
        };
    }

    private static TerraneException shuttingDown() {
        return TerraneException.uncertain(
                ErrorCode.SHUTTING_DOWN, "this frontend shut down before the request was done");
    }

    private static TerraneException internal(RuntimeException e) {
        return new TerraneException.Uncertain(
                ErrorCode.INTERNAL, "internal error: " + e.getClass().getSimpleName(), e);
    }

    static void refuse(ServerResponse response, TerraneException e) {
        refuse(response, HttpError.of(e));
    }

    private static void refuse(ServerResponse response, HttpError failure) {
        failure.retryAfterSeconds()
                .ifPresent(seconds -> response.header(HeaderNames.RETRY_AFTER, seconds));
        if (failure.status() == 401) {
            response.header(HeaderNames.WWW_AUTHENTICATE, "Basic realm=\"terrane\"");
        }
        response.status(failure.status())
                .header(HeaderNames.CONTENT_TYPE, JSON)
                .send(SqlResponse.error(failure, 0));
    }

    private void ping(Session.Client client, ServerRequest request, ServerResponse response) {
        response.status(204).header("X-Influxdb-Version", version).send();
    }

    /// As InfluxDB's clients expect it; 503 where requests would fail.
    private void health(Session.Client client, ServerRequest request, ServerResponse response) {
        boolean open = endpoints.gate().open();
        boolean pass = open && endpoints.ready().getAsBoolean();
        var body = new LinkedHashMap<String, Object>();
        body.put("name", "terrane");
        body.put(
                "message",
                pass
                        ? "ready for queries and writes"
                        : open ? "no metasrv has answered yet" : "shutting down");
        body.put("status", pass ? "pass" : "fail");
        body.put("version", version);
        response.status(pass ? 200 : 503)
                .header(HeaderNames.CONTENT_TYPE, JSON)
                .send(json.writeValueAsBytes(body));
    }

    /// For load balancers: whether to send clients here.
    private void ready(Session.Client client, ServerRequest request, ServerResponse response) {
        boolean isLoaded = endpoints.ready().getAsBoolean();
        boolean isReady = isLoaded && endpoints.gate().isReady();
        boolean isLocal = request.query().first("local").orElse("").equals("true");
        var failure = endpoints.gate().clusterFailure();
        if (isReady && !isLocal && failure.isPresent()) {
            response.status(503)
                    .send("%s (%s)".formatted(failure.get().text(), failure.get().code().text()));
            return;
        }
        response.status(isReady ? 200 : 503)
                .send(isReady ? "OK" : isLoaded ? "shutting down" : "no metasrv has answered yet");
    }

    private void metrics(Session.Client client, ServerRequest request, ServerResponse response)
            throws InterruptedException {
        response.header(HeaderNames.CONTENT_TYPE, "text/plain; version=0.0.4; charset=utf-8")
                .send(metricsThread.write(metrics::scrape));
    }

    @Override
    public int port() {
        return server.port();
    }

    /// The [RequestGate] refuses the requests of all HTTP ports, and waits for them.
    @Override
    public void stop() {}

    @Override
    public boolean awaitEnd(Duration atMost) {
        return true;
    }

    @Override
    public void close() {
        server.stop();
    }
}
