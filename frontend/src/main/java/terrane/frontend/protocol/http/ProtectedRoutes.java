package terrane.frontend.protocol.http;

import io.helidon.http.Method;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.access.Audience;
import terrane.frontend.session.Session;

import java.util.function.Consumer;

/// Registers endpoints. Each one names who may use it, and sees only requests of such clients.
final class ProtectedRoutes {
    /// Answers a request of a client that may use the endpoint.
    @FunctionalInterface
    interface Endpoint {
        void answer(Session.Client client, ServerRequest request, ServerResponse response)
                throws InterruptedException;
    }

    private final HttpRouting.Builder routes;
    private final HttpLogin login;
    private final Consumer<EndpointInfo> added;

    /// @param added is told of each endpoint
    ProtectedRoutes(HttpRouting.Builder routes, HttpLogin login, Consumer<EndpointInfo> added) {
        this.routes = routes;
        this.login = login;
        this.added = added;
    }

    ProtectedRoutes add(Audience audience, String path, Endpoint endpoint, Method... methods) {
        for (var method : methods) {
            added.accept(new EndpointInfo(method.text(), path, audience));
            routes.route(
                    method,
                    path,
                    (request, response) -> answer(audience, endpoint, request, response));
        }
        return this;
    }

    private void answer(
            Audience audience, Endpoint endpoint, ServerRequest request, ServerResponse response) {
        try {
            Session.Client client;
            try {
                client = login.client(audience, request);
            } catch (TerraneException e) {
                FrontendHttp.refuse(response, e);
                return;
            }
            endpoint.answer(client, request, response);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            FrontendHttp.refuse(
                    response,
                    TerraneException.unavailable(
                            ErrorCode.SHUTTING_DOWN, "this frontend is shutting down"));
        }
    }
}
