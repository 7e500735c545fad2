package terrane.cli.client;

import org.apache.hc.client5.http.classic.methods.HttpGet;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.io.CloseMode;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/// Asks queries and only counts the bytes of the replies, for benchmarks. Works on the calling
/// thread alone, as [LineProtocolClient] does.
public final class QueryClient implements AutoCloseable {
    /// Longer than the frontend's own limit, whose message says more.
    private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(5);

    private final CloseableHttpClient client = LineProtocolClient.httpClient(REPLY_TIMEOUT);
    private final String url;

    public QueryClient(Address frontend) {
        this.url = "http://" + frontend;
    }

    /// Runs a query in the database `public`. Blocks until the whole reply is there.
    ///
    /// @return its size
    /// @throws TerraneException.Unavailable if the query failed
    public long run(String sql) {
        return get("/v1/sql?sql=" + URLEncoder.encode(sql, StandardCharsets.UTF_8));
    }

    /// Asks whether the frontend is ready. So the first query need not load the client's classes.
    ///
    /// @throws TerraneException.Unavailable if it is not
    public void checkHealth() {
        var _ = get("/health");
    }

    private long get(String path) {
        try {
            return client.execute(new HttpGet(url + path), QueryClient::read);
        } catch (IOException e) {
            throw new TerraneException.Unavailable(
                    ErrorCode.UNREACHABLE,
                    "no reply from %s: %s".formatted(url, e),
                    Duration.ofSeconds(1),
                    e);
        }
    }

    private static long read(ClassicHttpResponse response) throws HttpException, IOException {
        if (response.getCode() != 200) {
            throw TerraneException.unavailable(
                    ErrorCode.NOT_READY,
                    "HTTP %d %s",
                    response.getCode(),
                    EntityUtils.toString(response.getEntity(), Integer.MAX_VALUE));
        }
        try (var body = response.getEntity().getContent()) {
            return body.transferTo(OutputStream.nullOutputStream());
        }
    }

    @Override
    public void close() {
        client.close(CloseMode.IMMEDIATE);
    }
}
