package terrane.cli.client;

import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.ContentType;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.io.CloseMode;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;

/// Speaks remote write and Prometheus' HTTP API with any server, on the calling thread alone.
public final class PrometheusClient implements AutoCloseable {
    /// Longer than servers let a query run.
    private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(5);

    private static final ContentType PROTOBUF = ContentType.create("application/x-protobuf");

    private final CloseableHttpClient client = LineProtocolClient.httpClient(REPLY_TIMEOUT);
    private final URI write;
    private final URI api;

    public record Response(int status, String body) {
        public boolean isSuccessful() {
            return status / 100 == 2;
        }
    }

    /// @param api ends with `/api/v1`, perhaps before parameters for all queries
    public PrometheusClient(URI write, URI api) {
        this.write = write;
        this.api = api;
    }

    /// @param packed a request of version 1.0 in its first `length` bytes, packed with Snappy
    /// @throws TerraneException.Unavailable if there is no reply
    public Response write(byte[] packed, int length) {
        var request = new HttpPost(write);
        request.setHeader("X-Prometheus-Remote-Write-Version", "0.1.0");
        request.setEntity(new ByteArrayEntity(packed, 0, length, PROTOBUF, "snappy"));
        return call(request, write);
    }

    /// @param endpoint `query` or `query_range`
    /// @param times their parameters, url-encoded
    /// @throws TerraneException.Unavailable if there is no reply
    public Response query(String endpoint, String query, String times) {
        var common = Objects.requireNonNullElse(api.getRawQuery(), "");
        var url =
                "%s/%s?query=%s&%s"
                        .formatted(
                                api.toString().replaceFirst("/?(\\?.*)?$", ""),
                                endpoint,
                                URLEncoder.encode(query, StandardCharsets.UTF_8),
                                common.isEmpty() ? times : times + "&" + common);
        return call(new HttpGet(url), api);
    }

    private Response call(ClassicHttpRequest request, URI server) {
        try {
            return client.execute(
                    request,
                    response ->
                            new Response(
                                    response.getCode(),
                                    response.getEntity() == null
                                            ? ""
                                            : new String(
                                                    EntityUtils.toByteArray(
                                                            response.getEntity(),
                                                            Integer.MAX_VALUE),
                                                    StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new TerraneException.Unavailable(
                    ErrorCode.UNREACHABLE,
                    "no reply from %s; is the server running?".formatted(server),
                    Duration.ZERO,
                    e);
        }
    }

    @Override
    public void close() {
        client.close(CloseMode.IMMEDIATE);
    }
}
