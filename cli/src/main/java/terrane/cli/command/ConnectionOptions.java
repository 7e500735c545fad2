package terrane.cli.command;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

import terrane.cli.client.ClientSecurity;
import terrane.cli.process.PasswordReader;
import terrane.core.Secret;
import terrane.wire.tls.TlsContexts;

import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;

import javax.net.ssl.SSLContext;

/// Options of commands that connect to a cluster. A password or a token is never an option, because
/// everybody on the machine could read it.
public final class ConnectionOptions {
    private static final String USER_VARIABLE = "TERRANE_USER";
    private static final String PASSWORD_VARIABLE = "TERRANE_PASSWORD";
    private static final String TOKEN_VARIABLE = "TERRANE_TOKEN";
    private static final String AUTHORITY_VARIABLE = "TERRANE_TLS_AUTHORITY";

    @ArgGroup(
            exclusive = false,
            validate = false,
            heading = "%nFor a cluster with users, or with HTTPS:%n")
    private Login login = new Login();

    private static final class Login {
        @Option(
                names = "--user",
                paramLabel = "NAME",
                description =
                        "log in as this user, or as $TERRANE_USER. The password comes from"
                                + " --password-file or $TERRANE_PASSWORD, or is asked for. With"
                                + " $TERRANE_TOKEN no user is needed")
        private Optional<String> user = Optional.empty();

        @Option(
                names = "--password-file",
                paramLabel = "FILE",
                description = "a file with the password in its first line")
        private Optional<Path> passwordFile = Optional.empty();

        @Option(names = "--tls", description = "connect by HTTPS")
        private boolean hasTls;

        @Option(
                names = "--tls-authority",
                paramLabel = "FILE",
                description =
                        "connect by HTTPS, and trust only these certificates and those that they"
                                + " have signed; or $TERRANE_TLS_AUTHORITY")
        private Optional<Path> authority = Optional.empty();
    }

    public ClientSecurity security() {
        return new ClientSecurity(authorization(), tls());
    }

    private Optional<SSLContext> tls() {
        var file = login.authority.or(() -> variable(AUTHORITY_VARIABLE).map(Path::of));
        if (file.isPresent()) {
            return file.map(TlsContexts::ofClient);
        }
        try {
            return login.hasTls ? Optional.of(SSLContext.getDefault()) : Optional.empty();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has TLS", e);
        }
    }

    /// The value of the header `Authorization`; empty for a cluster without users.
    private Optional<Secret> authorization() {
        var name = login.user.or(() -> variable(USER_VARIABLE));
        if (name.isEmpty()) {
            return variable(TOKEN_VARIABLE).map(token -> new Secret("Bearer " + token));
        }
        var password =
                login.passwordFile
                        .map(PasswordReader::fromFile)
                        .or(() -> variable(PASSWORD_VARIABLE).map(Secret::new))
                        .orElseGet(() -> PasswordReader.ask("password of " + name.get() + ": "));
        return Optional.of(ClientSecurity.basic(name.get(), password));
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(text -> !text.isEmpty());
    }
}
