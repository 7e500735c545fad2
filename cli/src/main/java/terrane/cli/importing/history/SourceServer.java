package terrane.cli.importing.history;

import terrane.cli.client.ClientSecurity;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;

import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLHandshakeException;

/// Asks a server whose data is imported. It uses `HttpURLConnection`, whose timeout also ends a
/// reply that stalls halfway, and follows no redirect, so a login goes to the named server only.
public final class SourceServer {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /// Longer than Prometheus' own limit for a query.
    private static final Duration SILENCE_TIMEOUT = Duration.ofMinutes(3);

    /// With doubling delays from half a second, these outlast a restart of a minute.
    private static final int ATTEMPTS_MAX = 8;

    private static final int ERROR_BYTES_MAX = 600;

    /// Servers have no status of their own for a request beyond their limits.
    private static final Pattern LIMIT =
            Pattern.compile("(?is).*(exceed|too many|too large|more than|-search\\.max|TRN-038).*");

    private static final Pattern RATE = Pattern.compile("(?is).*(concurren|rate limit).*");

    /// The server, or this process, cannot take a request of this size.
    public static final class TooLarge extends IOException {
        private static final long serialVersionUID = 1;

        public TooLarge(String message) {
            super(message);
        }
    }

    public interface Request<T> {
        T send() throws IOException, InterruptedException;
    }

    /// @param root the URL before the API's paths
    /// @param parameters for every request, url-encoded; may be empty
    /// @param loginAdvice what to do if the server refuses the login
    public record Location(
            String root, String parameters, ClientSecurity security, String loginAdvice) {}

    public record Reply(String contentType, InputStream body) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            body.close();
        }
    }

    private final Location location;
    private final Clock clock;
    private final Consumer<String> notes;
    private boolean hasAnswered;

    public SourceServer(Location location, Clock clock, Consumer<String> notes) {
        this.location = location;
        this.clock = clock;
        this.notes = notes;
    }

    public String root() {
        return location.root();
    }

    public TerraneException foreign(String target, String why) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "%s does not answer %s: %s; check the kind of source, and give its URL without"
                        + " that path",
                root(),
                target.replaceFirst("\\?.*", ""),
                why);
    }

    /// Repeats a request while the server is busy or away. A server that has never answered gets
    /// one attempt, because its URL is probably wrong.
    public <T> T repeat(Request<T> request) throws TooLarge, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return request.send();
            } catch (TooLarge e) {
                throw e;
            } catch (IOException e) {
                var delay = Duration.ofMillis(250L << attempt);
                var text = "cannot read from %s: %s".formatted(root(), reason(e));
                if (!hasAnswered || attempt == ATTEMPTS_MAX) {
                    throw new TerraneException.Unavailable(
                            ErrorCode.UNREACHABLE, text + "; check that it runs there", delay, e);
                }
                if (attempt == 1) {
                    notes.accept(text + "; trying again");
                }
                clock.sleep(delay);
            }
        }
    }

    private static String reason(IOException e) {
        return e.getMessage() == null ? "its reply is cut short" : e.getMessage();
    }

    /// @param body empty for a GET
    public Reply send(String target, Map<String, String> headers, byte[] body) throws IOException {
        var connection = open(target);
        headers.forEach(connection::setRequestProperty);
        try {
            if (body.length > 0) {
                connection.setDoOutput(true);
                try (var out = connection.getOutputStream()) {
                    out.write(body);
                }
            }
            int status = connection.getResponseCode();
            hasAnswered = true;
            if (status / 100 != 2) {
                throw refusal(target, status, connection);
            }
        } catch (SSLHandshakeException e) {
            if (hasAnswered) {
                throw e;
            }
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s cannot be reached by HTTPS: %s; name the signer of its certificate with"
                            + " --source-tls-authority",
                    root(),
                    reason(e));
        }
        return new Reply(
                String.valueOf(connection.getContentType()),
                unpacked(connection, connection.getInputStream()));
    }

    private HttpURLConnection open(String target) throws IOException {
        var more = location.parameters();
        var url = root() + target + (more.isEmpty() ? "" : target.contains("?") ? "&" : "?") + more;
        var connection = (HttpURLConnection) URI.create(url).toURL().openConnection();
        connection.setInstanceFollowRedirects(false);
        connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
        connection.setReadTimeout((int) SILENCE_TIMEOUT.toMillis());
        connection.setRequestProperty("Accept", "*/*");
        var security = location.security();
        security.authorization()
                .ifPresent(login -> connection.setRequestProperty("Authorization", login.value()));
        if (connection instanceof HttpsURLConnection https) {
            security.tls().ifPresent(tls -> https.setSSLSocketFactory(tls.getSocketFactory()));
        }
        return connection;
    }

    private static InputStream unpacked(HttpURLConnection connection, InputStream body)
            throws IOException {
        return "gzip".equals(connection.getContentEncoding())
                ? new GZIPInputStream(body, 1 << 16)
                : body;
    }

    /// Returns a failure that another request may avoid, and throws any other.
    private IOException refusal(String target, int status, HttpURLConnection connection)
            throws IOException {
        var text = "HTTP %d %s".formatted(status, errorText(connection)).strip();
        if (status == 401 || status == 403) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s refuses the login; %s: %s",
                    root(),
                    location.loginAdvice(),
                    text);
        }
        if (status / 100 == 3) {
            throw foreign(target, "it redirects to " + connection.getHeaderField("Location"));
        }
        boolean isBusy = status == 429 || status == 408 || RATE.matcher(text).matches();
        if (!isBusy && (status == 413 || status == 504 || LIMIT.matcher(text).matches())) {
            return new TooLarge(text);
        }
        if (isBusy || status >= 500) {
            return new IOException(text);
        }
        throw foreign(target, text);
    }

    private static String errorText(HttpURLConnection connection) throws IOException {
        try (var error = connection.getErrorStream()) {
            if (error == null) {
                return "";
            }
            byte[] bytes = unpacked(connection, error).readNBytes(8 << 20);
            // VictoriaMetrics repeats the request first, and gives the reason last.
            int from = Math.max(0, bytes.length - ERROR_BYTES_MAX);
            return new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8)
                    .replaceAll("[\\p{Cntrl}\\s]+", " ");
        }
    }
}
