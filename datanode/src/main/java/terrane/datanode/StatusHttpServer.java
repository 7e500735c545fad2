package terrane.datanode;

import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.Filter;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import terrane.core.Address;
import terrane.core.TerraneException;
import terrane.core.http.BrowserRequestCheck;
import terrane.core.http.HttpStart;
import terrane.core.time.MetricsThread;

import java.util.Optional;

/// `/health`, `/ready` and `/metrics` of a node that speaks no HTTP otherwise.
final class StatusHttpServer implements HostPlatform.StatusPort {
    private final WebServer server;

    private StatusHttpServer(WebServer server) {
        this.server = server;
    }

    static StatusHttpServer start(
            Address bind, BrowserRequestCheck browsers, HostPlatform.NodeStatus status) {
        var metrics = new MetricsThread();
        var server =
                WebServer.builder()
                        .host(bind.host())
                        .port(bind.port())
                        .shutdownHook(false)
                        .routing(routing ->
                                routing.addFilter(filter(browsers))
                                        .get("/health", (_, answer) -> health(answer, status))
                                        .get(
                                                "/ready",
                                                (request, answer) -> ready(request, answer, status))
                                        .get(
                                                "/metrics",
                                                (_, answer) ->
                                                        answer.send(
                                                                metrics.write(status::metrics))))
                        .build()
                        .start();
        HttpStart.check(server.isRunning(), bind, "datanode.http.bind");
        return new StatusHttpServer(server);
    }

    private static Filter filter(BrowserRequestCheck browsers) {
        return (chain, request, response) -> {
            var prologue = request.prologue();
            try {
                browsers.check(
                        prologue.method().text(),
                        prologue.query().rawValue(),
                        name -> request.headers().value(HeaderNames.create(name)));
            } catch (TerraneException.Rejected e) {
                response.status(Status.FORBIDDEN_403)
                        .send("%s (%s)".formatted(e.text(), e.code().text()));
                return;
            }
            chain.proceed();
        };
    }

    private static void health(ServerResponse answer, HostPlatform.NodeStatus status) {
        boolean up = status.isServing();
        answer.status(up ? Status.OK_200 : Status.SERVICE_UNAVAILABLE_503);
        answer.send(up ? "OK" : "starting or shutting down");
    }

    private static void ready(
            ServerRequest request, ServerResponse answer, HostPlatform.NodeStatus status)
            throws InterruptedException {
        boolean isLocal = request.query().first("local").orElse("").equals("true");
        var failure = isLocal ? Optional.<TerraneException>empty() : status.dependencyFailure();
        var reason =
                failure.isPresent()
                        ? failure.map(e -> "%s (%s)".formatted(e.text(), e.code().text()))
                        : status.notReadyReason();
        answer.status(reason.isEmpty() ? Status.OK_200 : Status.SERVICE_UNAVAILABLE_503);
        answer.send(reason.orElse("OK"));
    }

    @Override
    public int port() {
        return server.port();
    }

    @Override
    public void close() {
        server.stop();
    }
}
