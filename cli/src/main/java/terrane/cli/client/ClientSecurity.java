package terrane.cli.client;

import terrane.core.Secret;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/// How a command connects to the cluster.
///
/// @param authorization the value of the header `Authorization`; empty for no login
/// @param tls empty for plain HTTP
public record ClientSecurity(Optional<Secret> authorization, Optional<SSLContext> tls) {
    public static final ClientSecurity PLAIN =
            new ClientSecurity(Optional.empty(), Optional.empty());

    /// Returns the value of the header `Authorization` for a user and a password.
    public static Secret basic(String user, Secret password) {
        var pair = (user + ":" + password.value()).getBytes(StandardCharsets.UTF_8);
        return new Secret("Basic " + Base64.getEncoder().encodeToString(pair));
    }
}
