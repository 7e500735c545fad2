package terrane.cli.client;

import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.Timeout;

import terrane.core.Address;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Writes line protocol to a frontend, and never repeats a request.
///
/// The client works on the calling thread alone. A client with threads of its own takes a tenth of
/// two cores from the cluster that is being measured.
public final class LineProtocolClient implements AutoCloseable {
    /// Longer than a frontend retries a write.
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(45);

    /// Each writer has one connection.
    private static final int CONNECTIONS_MAX = 1_024;

    private final CloseableHttpClient client;
    private final String url;

    public LineProtocolClient(Address frontend) {
        this.url = "http://" + frontend + "/api/v2/write?precision=ms";
        this.client = httpClient(REPLY_TIMEOUT);
    }

    /// A client that does no more than it must.
    static CloseableHttpClient httpClient(Duration replyTimeout) {
        var timeout = Timeout.of(replyTimeout);
        var connections =
                PoolingHttpClientConnectionManagerBuilder.create()
                        .setMaxConnTotal(CONNECTIONS_MAX)
                        .setMaxConnPerRoute(CONNECTIONS_MAX)
                        .setDefaultConnectionConfig(
                                ConnectionConfig.custom().setSocketTimeout(timeout).build())
                        .build();
        return HttpClients.custom()
                .setConnectionManager(connections)
                .setDefaultRequestConfig(RequestConfig.custom().setResponseTimeout(timeout).build())
                .disableAutomaticRetries()
                .disableCookieManagement()
                .disableAuthCaching()
                .disableContentCompression()
                .disableRedirectHandling()
                .build();
    }

    /// The result of one request.
    ///
    /// @param epoch under which the leader acknowledged the rows; 0 if the request failed or wrote
    ///   to several regions
    /// @param leaders `region=epoch` for each region that acknowledged rows
    /// @param error empty if all rows were acknowledged
    /// @param retryDelay given if the frontend cannot take the request now, and wrote nothing
    public record WriteReply(
            long epoch, Set<String> leaders, String error, Optional<Duration> retryDelay) {
        public boolean isAcknowledged() {
            return error.isEmpty();
        }
    }

    /// Blocks until the frontend replies.
    ///
    /// @param lines with times in milliseconds
    public WriteReply write(byte[] lines) {
        return write(lines, lines.length);
    }

    /// Blocks until the frontend replies.
    ///
    /// @param lines of which the first `length` bytes are sent
    public WriteReply write(byte[] lines, int length) {
        var request = new HttpPost(url);
        request.setEntity(new ByteArrayEntity(lines, 0, length, null));
        try {
            return client.execute(request, LineProtocolClient::read);
        } catch (IOException e) {
            return new WriteReply(0, Set.of(), e.toString(), Optional.empty());
        }
    }

    private static WriteReply read(ClassicHttpResponse response) throws HttpException, IOException {
        if (response.getCode() == 204) {
            var header = response.getHeader("Terrane-Epochs");
            var epochs = header == null ? "" : header.getValue();
            return new WriteReply(
                    epoch(epochs),
                    Set.copyOf(List.of(epochs.split(",", -1))),
                    "",
                    Optional.empty());
        }
        var entity = response.getEntity();
        var body = entity == null ? "" : EntityUtils.toString(entity, Integer.MAX_VALUE);
        return new WriteReply(
                0, Set.of(), "HTTP " + response.getCode() + " " + body, retryDelay(response));
    }

    private static Optional<Duration> retryDelay(ClassicHttpResponse response)
            throws HttpException {
        var header = response.getCode() == 503 ? response.getHeader("Retry-After") : null;
        return Optional.ofNullable(header)
                .map(delay -> Duration.ofSeconds(Long.parseLong(delay.getValue())));
    }

    /// Reads `region=epoch`; several regions are separated by commas.
    private static long epoch(String epochs) {
        return epochs.isEmpty() || epochs.contains(",")
                ? 0
                : Long.parseLong(epochs.substring(epochs.indexOf('=') + 1));
    }

    @Override
    public void close() {
        client.close(CloseMode.IMMEDIATE);
    }
}
