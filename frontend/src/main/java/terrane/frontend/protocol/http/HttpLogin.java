package terrane.frontend.protocol.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;

import terrane.core.TerraneException;
import terrane.core.access.Access;
import terrane.core.access.AccessScope;
import terrane.core.access.Audience;
import terrane.core.access.Authenticator;
import terrane.core.access.Login;
import terrane.core.http.HttpCredentials;
import terrane.frontend.session.AuditLog;
import terrane.frontend.session.Session;

import java.util.Optional;
import java.util.function.Supplier;

/// Finds out who sends an HTTP request, and whether that client may use the endpoint.
public final class HttpLogin {
    private final Authenticator authenticator;
    private final Start start;
    private final Supplier<Access> access;
    private final AuditLog audit;

    /// A frontend that has just started gets the users from a metasrv.
    public interface Start {
        /// Returns when the frontend knows the users, or after a while.
        void await() throws InterruptedException;
    }

    /// @param access as it holds on this frontend
    public HttpLogin(
            Authenticator authenticator, Start start, Supplier<Access> access, AuditLog audit) {
        this.authenticator = authenticator;
        this.start = start;
        this.access = access;
        this.audit = audit;
    }

    /// @throws terrane.core.TerraneException if the client may not use the endpoint
    Session.Client client(Audience audience, ServerRequest request) throws InterruptedException {
        var peer = request.remotePeer();
        var connection = "http[" + peer.host() + ":" + peer.port() + "]";
        if (audience == Audience.EVERYBODY) {
            return new Session.Client(new Login(Optional.empty(), false), connection, access);
        }
        var credentials =
                HttpCredentials.of(
                        name -> request.headers().value(HeaderNames.create(name)),
                        name -> Parameters.query(request, name));
        start.await();
        Login login;
        try {
            login = authenticator.login(access.get(), credentials, peer.host());
        } catch (TerraneException e) {
            audit.add(credentials.claimedUser(), connection, "LOGIN", Optional.of(e));
            throw e;
        }
        var client =
                new Session.Client(
                        login,
                        connection,
                        access,
                        () -> peer instanceof ClientReads.Peer own && own.reads().hasLeft());
        audience.privilege()
                .ifPresent(privilege -> client.check(privilege, new AccessScope.Everything()));
        return client;
    }
}
