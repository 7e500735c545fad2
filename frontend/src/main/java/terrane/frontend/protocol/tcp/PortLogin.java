package terrane.frontend.protocol.tcp;

import terrane.core.TerraneException;
import terrane.core.access.Access;
import terrane.core.access.Authenticator;
import terrane.core.access.Login;
import terrane.frontend.protocol.http.HttpLogin;
import terrane.frontend.session.AuditLog;
import terrane.frontend.session.Session;

import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/// Finds out who a client is, and writes down failed logins.
///
/// @param access as it holds on this port
public record PortLogin(
        Authenticator authenticator,
        HttpLogin.Start start,
        Supplier<Access> access,
        AuditLog audit) {
    /// Asks the client for a proof, in the way of its protocol.
    public interface Check {
        Login run(Access users) throws IOException, InterruptedException;
    }

    /// @param connection as logs show it
    /// @param check is not called while there are no users
    /// @throws TerraneException if the client may not log in
    public Session.Client client(String user, String connection, Check check)
            throws IOException, InterruptedException {
        start.await();
        try {
            var users = access.get();
            var login =
                    users.isOpen()
                            ? new Login(Optional.of(user).filter(name -> !name.isEmpty()), false)
                            : check.run(users);
            return new Session.Client(login, connection, access);
        } catch (TerraneException e) {
            audit.add(Optional.of(user), connection, "LOGIN", Optional.of(e));
            throw e;
        }
    }
}
