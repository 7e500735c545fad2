package terrane.cli.client;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

import javax.net.ssl.SSLException;

/// Sends HTTP requests to one address.
final class Http implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private final Address address;
    private final String advice;
    private final ClientSecurity security;
    private final HttpClient client;

    /// @param advice what to do if the connection fails
    Http(Address address, String advice) {
        this(address, advice, ClientSecurity.PLAIN);
    }

    Http(Address address, String advice, ClientSecurity security) {
        this.address = address;
        this.security = security;
        this.advice = advice;
        var builder =
                HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .connectTimeout(CONNECT_TIMEOUT);
        security.tls().ifPresent(builder::sslContext);
        this.client = builder.build();
    }

    record Response(int status, String body) {
        boolean isSuccessful() {
            return status / 100 == 2;
        }
    }

    Response get(String path, Map<String, String> query, Duration timeout)
            throws InterruptedException {
        return send(HttpRequest.newBuilder(uri(path, query)).GET(), timeout);
    }

    /// @param form the parameters in the body
    Response post(
            String path, Map<String, String> query, Map<String, String> form, Duration timeout)
            throws InterruptedException {
        return send(
                HttpRequest.newBuilder(uri(path, query))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString(encode(form))),
                timeout);
    }

    /// @param target a path with its query, url-encoded
    Response post(String target, Map<String, String> headers, byte[] body, Duration timeout)
            throws InterruptedException {
        var request = HttpRequest.newBuilder(uri(target, Map.of()));
        headers.forEach(request::header);
        return send(request.POST(BodyPublishers.ofByteArray(body)), timeout);
    }

    private URI uri(String path, Map<String, String> query) {
        var suffix = query.isEmpty() ? "" : "?" + encode(query);
        var scheme = security.tls().isPresent() ? "https://" : "http://";
        return URI.create(scheme + address + path + suffix);
    }

    private static String encode(Map<String, String> pairs) {
        return pairs.entrySet().stream()
                .map(pair -> encode(pair.getKey()) + "=" + encode(pair.getValue()))
                .collect(Collectors.joining("&"));
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private Response send(HttpRequest.Builder request, Duration timeout)
            throws InterruptedException {
        security.authorization()
                .ifPresent(secret -> request.header("Authorization", secret.value()));
        try {
            HttpResponse<String> response =
                    client.send(request.timeout(timeout).build(), BodyHandlers.ofString());
            return new Response(response.statusCode(), response.body());
        } catch (HttpTimeoutException e) {
            if (e instanceof java.net.http.HttpConnectTimeoutException) {
                throw unreachable(e);
            }
            throw new TerraneException.Uncertain(
                    ErrorCode.TIMED_OUT,
                    "no reply from %s within %d s; it may have carried out the request"
                            .formatted(address, timeout.toSeconds()),
                    e);
        } catch (ConnectException e) {
            throw unreachable(e);
        } catch (SSLException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "%s cannot be reached by HTTPS: %s; check --tls and --tls-authority"
                            .formatted(address, e.getMessage()),
                    e);
        } catch (IOException e) {
            throw new TerraneException.Uncertain(
                    ErrorCode.UNREACHABLE,
                    "the connection to %s broke: %s; it may have carried out the request"
                            .formatted(address, e.getMessage()),
                    e);
        }
    }

    private TerraneException.Unavailable unreachable(IOException e) {
        return new TerraneException.Unavailable(
                ErrorCode.UNREACHABLE,
                "cannot connect to %s: %s".formatted(address, advice),
                Duration.ofSeconds(1),
                e);
    }

    Address address() {
        return address;
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
