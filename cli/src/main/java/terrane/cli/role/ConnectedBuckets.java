package terrane.cli.role;

import terrane.core.ErrorCode;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.engine.storage.StorageConfig;
import terrane.engine.storage.StorageConfig.AzureCredential;
import terrane.engine.storage.StorageConfig.Credentials;
import terrane.query.sql.parse.CopyConnection;
import terrane.query.sql.parse.CopyConnection.Option;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds the bucket that a URL and the CONNECTION of COPY name. Only the statement gives
/// credentials, never the settings or the environment of the frontend. No message quotes one.
///
/// @param allowed the only endpoints that a statement may make the frontend connect to
record ConnectedBuckets(List<URI> allowed) {
    /// Of a small request, with its retries.
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);

    private static final String REGION = "[a-z0-9][a-z0-9-]{0,62}";

    private static final Pattern VIRTUAL_HOST =
            Pattern.compile("(.+)\\.s3\\.(" + REGION + ")\\.amazonaws\\.com");

    /// Printable characters without blanks, as a header can carry them.
    private static final String WORD = "[!-~]+";

    /// Sends no request.
    ///
    /// @throws TerraneException.Rejected if an option is wrong, or the endpoint is not allowed
    CopyBucket find(String scheme, String path, CopyConnection connection) {
        int slash = path.indexOf('/', scheme.length());
        var host = slash < 0 ? "" : path.substring(scheme.length(), slash);
        if (!host.matches("[A-Za-z0-9][\\w.-]{0,254}")) {
            throw invalid("write the URL as %sbucket/name".formatted(scheme));
        }
        var url = path.substring(0, slash + 1);
        var config =
                scheme.equals(CopyConnection.S3) ? s3(host, connection) : azblob(host, connection);
        boolean isAnonymous =
                config instanceof StorageConfig.S3 s3
                        && s3.credentials() instanceof Credentials.Anonymous;
        return new CopyBucket(
                config,
                url,
                "",
                isAnonymous
                        ? "COPY does not use the server's credentials, so put ACCESS_KEY_ID and"
                                + " SECRET_ACCESS_KEY into CONNECTION"
                        : "check the URL and CONNECTION");
    }

    private StorageConfig s3(String host, CopyConnection connection) {
        var virtual = Optional.of(VIRTUAL_HOST.matcher(host)).filter(found -> found.matches());
        var region =
                value(connection, Option.REGION, REGION, "a name such as us-west-2")
                        .or(() -> virtual.map(found -> found.group(2)))
                        .or(() -> connection.text(Option.ENDPOINT).map(_ -> "us-east-1"))
                        .orElseThrow(() -> invalid("add CONNECTION (REGION = 'us-west-2', …)"));
        boolean isVirtual =
                value(
                                connection,
                                Option.ENABLE_VIRTUAL_HOST_STYLE,
                                "(?i)true|false",
                                "true or false")
                        .map(Boolean::parseBoolean)
                        .orElse(virtual.isPresent());
        var credentials = credentials(connection);
        return new StorageConfig.S3(
                Optional.of(endpoint(connection, "s3." + region + ".amazonaws.com")),
                region,
                virtual.map(found -> found.group(1)).orElse(host),
                "",
                !isVirtual,
                credentials,
                REQUEST_TIMEOUT);
    }

    private static Credentials credentials(CopyConnection connection) {
        var keyId = value(connection, Option.ACCESS_KEY_ID, WORD, "ASCII without blanks");
        var secret = connection.text(Option.SECRET_ACCESS_KEY);
        var token = value(connection, Option.SESSION_TOKEN, WORD, "ASCII without blanks");
        if (keyId.isEmpty() && secret.isEmpty() && token.isEmpty()) {
            return new Credentials.Anonymous();
        }
        if (keyId.isEmpty() || secret.filter(text -> !text.isBlank()).isEmpty()) {
            throw invalid("CONNECTION needs both ACCESS_KEY_ID and SECRET_ACCESS_KEY");
        }
        return token.isEmpty()
                ? new Credentials.KeyPair(keyId.get(), secret.orElseThrow())
                : new Credentials.Temporary(
                        keyId.get(), new Secret(secret.orElseThrow()), new Secret(token.get()));
    }

    private StorageConfig azblob(String container, CopyConnection connection) {
        var account =
                value(connection, Option.ACCOUNT_NAME, "[a-z0-9]{3,24}", "small letters and digits")
                        .orElseThrow(() -> invalid("add CONNECTION (ACCOUNT_NAME = '…', …)"));
        var key =
                value(
                        connection,
                        Option.ACCOUNT_KEY,
                        "(?=(....)++$)[A-Za-z0-9+/]+={0,2}",
                        "the key alone, in Base64");
        var token =
                value(
                        connection,
                        Option.SAS_TOKEN,
                        "\\??" + AzblobSettings.TOKEN.pattern(),
                        "the part of a SAS URL after the question mark");
        if (key.isPresent() == token.isPresent()) {
            throw invalid("CONNECTION needs exactly one of ACCOUNT_KEY and SAS_TOKEN");
        }
        return new StorageConfig.Azblob(
                endpoint(connection, account + ".blob.core.windows.net"),
                account,
                container,
                "",
                key.isPresent()
                        ? new AzureCredential.AccountKey(key.get())
                        : new AzureCredential.SasToken(
                                token.orElseThrow().replaceFirst("^\\?", "")),
                REQUEST_TIMEOUT);
    }

    /// Returns the URL as the setting has it, so that no difference between parsers matters.
    private URI endpoint(CopyConnection connection, String otherwise) {
        var given =
                value(
                                connection,
                                Option.ENDPOINT,
                                "((?i)https?://)?[\\w.\\[\\]:-]+(/[\\w./-]*)?",
                                "a URL such as https://minio:9000, without a user or a query")
                        .orElse(otherwise);
        var wanted = normal(given.contains("://") ? given : "https://" + given);
        return allowed.stream()
                .filter(url -> normal(url.toString()).equals(wanted))
                .findFirst()
                .orElseThrow(() ->
                        TerraneException.rejected(
                                ErrorCode.UNSUPPORTED,
                                "COPY may not connect to this endpoint; an operator allows it by"
                                        + " adding it to frontend.copy.endpoints: endpoint=%s",
                                wanted));
    }

    private static String normal(String url) {
        return url.toLowerCase(Locale.ROOT)
                .replaceFirst("/+$", "")
                .replaceFirst("^(?:(https://[^/]+):443|(http://[^/]+):80)(?=/|$)", "$1$2");
    }

    private static Optional<String> value(
            CopyConnection connection, Option option, String pattern, String expected) {
        var text = connection.text(option);
        if (text.isPresent() && !text.get().matches(pattern)) {
            throw invalid("%s must be %s".formatted(option, expected));
        }
        return text;
    }

    private static TerraneException invalid(String message) {
        return new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, message, null);
    }
}
