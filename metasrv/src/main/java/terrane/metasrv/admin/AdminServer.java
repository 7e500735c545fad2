package terrane.metasrv.admin;

import io.helidon.common.tls.Tls;
import io.helidon.http.DirectHandler.EventType;
import io.helidon.http.DirectHandler.TransportResponse;
import io.helidon.http.HeaderName;
import io.helidon.http.HeaderNames;
import io.helidon.http.HeaderValues;
import io.helidon.http.ServerResponseHeaders;
import io.helidon.http.Status;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.DirectHandlers;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import org.jspecify.annotations.Nullable;

import terrane.console.AdminRelay;
import terrane.console.ConsoleFiles;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.Readiness;
import terrane.core.TerraneException;
import terrane.core.formation.FolderState;
import terrane.core.http.BrowserRequestCheck;
import terrane.core.http.HttpStart;
import terrane.core.time.Clock;
import terrane.metasrv.live.LiveFeed;
import terrane.metasrv.raft.CatalogStore;
import terrane.wire.tls.NodeTls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

import javax.net.ssl.SSLContext;

/// Serves the admin API over HTTP, on every metasrv.
public final class AdminServer implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(AdminServer.class.getName());
    private static final HeaderName CACHE_CONTROL = HeaderNames.CACHE_CONTROL;

    /// Far more than a form with a few ids needs.
    private static final int FORM_BYTES_MAX = 64 << 10;

    private final BrowserRequestCheck browserCheck;
    private final String id;
    private final Supplier<FolderState> folderState;
    private final AdminLogin login;
    private final LeaderProxy leaderProxy;
    private final FormationClient members;

    /// For requests to other nodes.
    private final Optional<SSLContext> tls;

    private final WebServer server;
    private volatile @Nullable AdminApi api;
    private volatile @Nullable LiveFeed live;
    private volatile Readiness readiness = Readiness.ALWAYS;

    /// Starts the server. Until [#serve] it only tells other metasrvs the state of this one's
    /// folder, which they need before the cluster is formed, and refuses every other request.
    ///
    /// @param bind port 0 for any free port
    /// @param tls for HTTPS, also of the other metasrvs; empty for HTTP
    /// @param login checks who sends a request
    /// @param id of this metasrv
    public AdminServer(
            Address bind,
            Optional<NodeTls> tls,
            BrowserRequestCheck browserCheck,
            AdminLogin login,
            String id,
            Supplier<FolderState> folderState) {
        this.browserCheck = browserCheck;
        this.login = login;
        this.leaderProxy = new LeaderProxy(tls);
        this.members = new FormationClient(tls);
        this.tls = tls.map(NodeTls::client);
        this.id = id;
        this.folderState = folderState;
        var builder =
                WebServer.builder()
                        .host(bind.host())
                        .port(bind.port())
                        .maxPayloadSize(FORM_BYTES_MAX)
                        .shutdownHook(false)
                        .directHandlers(malformedRequestHandlers())
                        .routing(this::routes);
        tls.ifPresent(node -> builder.tls(Tls.builder().sslContext(node.server()).build()));
        server = builder.build().start();
        HttpStart.check(server.isRunning(), bind, "metasrv.members");
    }

    private void routes(HttpRouting.Builder routes) {
        routes.addFilter(this::check);
        ConsoleFiles.addTo(routes);
        routes.get("/admin/live", this::live).any(this::handle);
    }

    /// Writes our error document for requests that Helidon refuses before it calls [#handle].
    private static DirectHandlers malformedRequestHandlers() {
        var handlers = DirectHandlers.builder();
        for (var type : EventType.values()) {
            handlers.addHandler(
                    type,
                    (_, of, status, headers, text) -> malformedRequest(of, status, headers, text));
        }
        return handlers.build();
    }

    private static TransportResponse malformedRequest(
            EventType type, Status status, ServerResponseHeaders headers, @Nullable String text) {
        var code = status.code() < 500 ? ErrorCode.INVALID_ARGUMENT : ErrorCode.INTERNAL;
        var why = text == null || text.isBlank() ? status.reasonPhrase() : text;
        var answer =
                AdminResponse.error(status.code(), code, "the request was not carried out: " + why);
        headers.set(HeaderNames.CONTENT_TYPE, answer.contentType());
        return TransportResponse.builder()
                .status(status)
                .headers(headers)
                .keepAlive(type.keepAlive())
                .entity(answer.body())
                .build();
    }

    /// Has `/ready` depend on this from now on. Before [#serve], its failure says why the metasrv
    /// is still starting.
    public void dependOn(Readiness readiness) {
        this.readiness = readiness;
    }

    /// Answers all requests from now on.
    public void serve(CatalogStore store, MetasrvStatus status, Clock clock) {
        var feed = new LiveFeed(new LiveDocument(store, status, clock), tls, clock);
        live = feed;
        var format = new FormatUpgrade(store, status, members, clock);
        api = new AdminApi(store, login, status, feed, format, () -> readiness.failure());
    }

    /// The real port, if the configured one is 0.
    public int port() {
        return server.port();
    }

    private void check(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        ConsoleFiles.hideBasicLogin(request, response);
        var prologue = request.prologue();
        try {
            browserCheck.check(
                    prologue.method().text(),
                    prologue.query().rawValue(),
                    name -> request.headers().value(HeaderNames.create(name)));
        } catch (TerraneException.Rejected e) {
            send(response, AdminResponse.error(e));
            return;
        }
        chain.proceed();
        if (response.headers().contains(HeaderValues.CONNECTION_CLOSE)) {
            // Helidon sends this header to the client, but would still read the next request.
            throw new CloseConnectionException("the response has Connection: close");
        }
    }

    private void handle(ServerRequest request, ServerResponse response) {
        send(response, answerOrError(request, response));
    }

    /// Sends the state of the cluster and its changes until the viewer or the leadership has gone.
    /// Browsers connect again by themselves.
    private void live(ServerRequest request, ServerResponse response) {
        var api = this.api;
        var feed = live;
        var leader = api == null ? Optional.<Address>empty() : api.leader();
        boolean isForwarded = request.headers().contains(LeaderProxy.HEADER);
        if (api == null || feed == null || leader.isEmpty() || (isForwarded && !api.isLeader())) {
            send(
                    response,
                    AdminResponse.error(
                            503,
                            ErrorCode.NO_METASRV_LEADER,
                            "no metasrv leads at the moment; try again"));
            return;
        }
        try {
            if (api.isLeader()) {
                var viewer = read(request, response);
                var host = request.remotePeer().host();
                api.check(AdminEndpoint.LIVE, viewer, host);
                response.header(CACHE_CONTROL, "no-store")
                        .header(HeaderNames.CONTENT_TYPE, "text/event-stream");
                feed.send(response::outputStream, () -> api.allows(viewer, host));
            } else {
                var forwarded = AdminRelay.RelayedRequest.live(request);
                AdminRelay.relay(forwarded, leader.get(), tls, response, () -> true);
            }
        } catch (TerraneException e) {
            send(response, AdminResponse.error(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CloseConnectionException("this metasrv shuts down", e);
        } catch (IOException | UncheckedIOException e) {
            throw new CloseConnectionException("a viewer or the metasrv leader has gone", e);
        }
    }

    private static void send(ServerResponse response, AdminResponse answer) {
        if (answer.status() == 401) {
            response.header(HeaderNames.WWW_AUTHENTICATE, "Basic realm=\"terrane\"");
        }
        answer.cookie()
                .ifPresent(cookie -> response.header(HeaderNames.SET_COOKIE, cookie.value()));
        response.status(answer.status())
                .header(CACHE_CONTROL, "no-store")
                .header(HeaderNames.CONTENT_TYPE, answer.contentType())
                .send(answer.body().getBytes(StandardCharsets.UTF_8));
    }

    private AdminResponse answerOrError(ServerRequest request, ServerResponse response) {
        try {
            return answer(read(request, response), request.remotePeer().host());
        } catch (TerraneException e) {
            return AdminResponse.error(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return AdminResponse.error(
                    503,
                    ErrorCode.SHUTTING_DOWN,
                    "this metasrv is shutting down; send the request to another one");
        } catch (IOException e) {
            return AdminResponse.error(
                    503,
                    ErrorCode.UNREACHABLE,
                    "the metasrv leader does not reply; try again: " + reason(e));
        } catch (RuntimeException e) {
            LOG.log(Level.ERROR, "admin request failed: path=" + request.path().path(), e);
            return AdminResponse.error(
                    500, ErrorCode.INTERNAL, "internal error; see the log of this metasrv");
        }
    }

    /// The exception of a connection that was closed has no message.
    private static String reason(IOException e) {
        return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
    }

    private AdminResponse answer(AdminRequest request, String host)
            throws InterruptedException, IOException {
        if (request.path().equals(FormationDocument.PATH)) {
            return AdminApi.get(request, FormationDocument.of(id, folderState.get()));
        }
        var api = this.api;
        if (api == null) {
            return AdminResponse.error(
                    503,
                    ErrorCode.NOT_READY,
                    readiness
                            .failure()
                            .map(e -> "this metasrv is still starting: " + e.text())
                            .orElse(
                                    "this metasrv is still starting; its log says what it waits"
                                            + " for"));
        }
        var endpoint = AdminEndpoint.of(request.path());
        if (endpoint.isEmpty()) {
            return AdminApi.unknown(request);
        }
        if (endpoint.get().isForAnyMetasrv() || api.isLeader()) {
            return api.answer(endpoint.get(), request, host);
        }
        var leader = api.leader();
        if (leader.isEmpty() || LeaderProxy.wasForwarded(request)) {
            return api.noLeader();
        }
        return leaderProxy.forward(request, leader.get());
    }

    private static AdminRequest read(ServerRequest request, ServerResponse response) {
        var headers = new LinkedHashMap<String, String>();
        request.headers()
                .forEach(header ->
                        headers.put(header.name().toLowerCase(Locale.ROOT), header.get()));
        var params = new LinkedHashMap<String, String>();
        AdminRequest.parse(request.query().rawValue(), params);
        boolean form =
                headers.getOrDefault("content-type", "")
                        .startsWith("application/x-www-form-urlencoded");
        if (form && request.content().hasEntity()) {
            AdminRequest.parse(body(request, response), params);
        }
        String path = request.path().path();
        return new AdminRequest(
                request.prologue().method().text(), path, target(path, params), params, headers);
    }

    private static String body(ServerRequest request, ServerResponse response) {
        try {
            return request.content().as(String.class);
        } catch (RuntimeException e) {
            // Helidon throws various exceptions here, for example NumberFormatException. What
            // follows
            // on this connection may be a part of the body, not a request.
            response.header(HeaderValues.CONNECTION_CLOSE);
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the body was cut off, is larger than %d bytes, or its chunks are malformed"
                            .formatted(FORM_BYTES_MAX),
                    e);
        }
    }

    private static String target(String path, Map<String, String> params) {
        var target = new StringBuilder(path);
        char separator = '?';
        for (var param : params.entrySet()) {
            target.append(separator).append(encoded(param.getKey()));
            target.append('=').append(encoded(param.getValue()));
            separator = '&';
        }
        return target.toString();
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        var feed = live;
        if (feed != null) {
            feed.close();
        }
        server.stop();
        leaderProxy.close();
        members.close();
    }
}
