package terrane.e2e.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;

/// Sends plain HTTP requests, without retries.
public final class HttpCalls implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final HttpClient client =
            HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(CONNECT_TIMEOUT)
                    .build();
    private final Duration answerMax;

    /// @param answerMax timeout; longer than the server's own
    public HttpCalls(Duration answerMax) {
        this.answerMax = answerMax;
    }

    /// A response.
    ///
    /// @param epochs the `Terrane-Epochs` header: epochs of the regions that a write went to
    public record Response(int status, String body, String epochs) {
        public boolean isSuccess() {
            return status / 100 == 2;
        }
    }

    public Response get(String url) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(url)).GET());
    }

    /// @param headers names and values
    public Response post(String url, String body, Map<String, String> headers)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(url)).POST(BodyPublishers.ofString(body));
        headers.forEach(request::header);
        return send(request);
    }

    /// Sends a request with any method.
    public Response send(String method, String url, String body, Map<String, String> headers)
            throws IOException, InterruptedException {
        var content = body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body);
        var request = HttpRequest.newBuilder(URI.create(url)).method(method, content);
        headers.forEach(request::header);
        return send(request);
    }

    /// Sends one or more statements to `/v1/sql`, as a form.
    ///
    /// @param headers more headers
    public Response sql(String frontend, String sql, Map<String, String> headers)
            throws IOException, InterruptedException {
        var request =
                HttpRequest.newBuilder(URI.create("http://" + frontend + "/v1/sql"))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString("sql=" + encoded(sql)));
        headers.forEach(request::header);
        return send(request);
    }

    public static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private Response send(HttpRequest.Builder request) throws IOException, InterruptedException {
        var response = client.send(request.timeout(answerMax).build(), BodyHandlers.ofString());
        var epochs = response.headers().firstValue("Terrane-Epochs").orElse("");
        return new Response(response.statusCode(), response.body(), epochs);
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
