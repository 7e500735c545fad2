package terrane.cli.importing.history;

import picocli.CommandLine.Option;

import terrane.cli.client.ClientSecurity;
import terrane.cli.process.PasswordReader;
import terrane.core.ErrorCode;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.wire.tls.TlsContexts;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/// The options for connecting to a server whose data is imported.
public final class SourceLogin {
    private static final String LOGIN_ADVICE =
            "give --source-user with --source-password-file, or --source-token-file";

    @Option(
            names = "--source-user",
            paramLabel = "NAME",
            description =
                    "log in to the source as this user. The password comes from"
                        + " --source-password-file or $TERRANE_SOURCE_PASSWORD, or is asked for")
    private Optional<String> user = Optional.empty();

    @Option(
            names = "--source-password-file",
            paramLabel = "FILE",
            description = "a file with that password in its first line")
    private Optional<Path> passwordFile = Optional.empty();

    @Option(
            names = "--source-token-file",
            paramLabel = "FILE",
            description = "a file with a bearer token for the source; or $TERRANE_SOURCE_TOKEN")
    private Optional<Path> tokenFile = Optional.empty();

    @Option(
            names = "--source-tls-authority",
            paramLabel = "FILE",
            description = "trust only these certificates of the source, and those they have signed")
    private Optional<Path> authority = Optional.empty();

    public SourceServer.Location locate(String url) {
        var uri = uri(url);
        if (authority.isPresent() && !uri.getScheme().equals("https")) {
            throw usage("--source-tls-authority needs a URL that begins with https://");
        }
        var path = uri.getRawPath().replaceFirst("(/api/v1(/read|/export)?|/query)?/*$", "");
        return new SourceServer.Location(
                uri.getScheme() + "://" + uri.getRawAuthority() + path,
                Objects.requireNonNullElse(uri.getRawQuery(), ""),
                new ClientSecurity(authorization(), authority.map(TlsContexts::ofClient)),
                LOGIN_ADVICE);
    }

    /// Errors do not quote the URL, which may have a password.
    private URI uri(String url) {
        var advice = "the source's URL must look like http://HOST:PORT or https://HOST/PATH";
        try {
            var uri = new URI(url);
            if (!url.matches("https?://.*") || uri.getRawAuthority() == null) {
                throw usage(advice);
            }
            if (uri.getRawAuthority().contains("@") || url.matches(".*[?&]p=.*")) {
                throw usage("others on this machine can read a login in the URL; " + LOGIN_ADVICE);
            }
            if (uri.getPort() > 65_535
                    || !uri.getRawAuthority().matches("(\\[.*]|[^:]+)(:\\d+)?")) {
                throw usage(advice);
            }
            return uri;
        } catch (URISyntaxException e) {
            throw usage(advice);
        }
    }

    private Optional<Secret> authorization() {
        if (user.isPresent() && tokenFile.isPresent()) {
            throw usage("give --source-user or --source-token-file, not both");
        }
        if (user.isEmpty() && passwordFile.isPresent()) {
            throw usage("--source-password-file needs --source-user");
        }
        if (user.isEmpty()) {
            return tokenFile
                    .map(PasswordReader::fromFile)
                    .or(() -> variable("TERRANE_SOURCE_TOKEN"))
                    .map(token -> new Secret("Bearer " + token.value().strip()));
        }
        var password =
                passwordFile
                        .map(PasswordReader::fromFile)
                        .or(() -> variable("TERRANE_SOURCE_PASSWORD"))
                        .orElseGet(() -> PasswordReader.ask("password at the source: "));
        return Optional.of(ClientSecurity.basic(user.get(), password));
    }

    private static Optional<Secret> variable(String name) {
        return Optional.ofNullable(System.getenv(name))
                .filter(text -> !text.isEmpty())
                .map(Secret::new);
    }

    private static TerraneException usage(String text) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "%s", text);
    }
}
