package terrane.frontend.protocol.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.CloseConnectionException;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import terrane.console.AdminRelay;
import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.frontend.catalog.MetasrvClient;
import terrane.wire.message.FrontendRequest.ListNodes;
import terrane.wire.message.NodeReport;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

import javax.net.ssl.SSLContext;

/// The admin API of the metasrv leader, for the console and for everyone who reaches a frontend
/// only. SQL on a frontend can do the same and more.
public final class MetasrvEndpoint {
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(5);

    private final MetasrvClient metasrv;
    private final Optional<SSLContext> tls;
    private final MemoryLimiter budget;
    private final Clock clock;
    private final JsonMapper json = new JsonMapper();

    /// @param tls with which metasrvs speak HTTPS; empty for HTTP
    public MetasrvEndpoint(
            MetasrvClient metasrv, Optional<SSLContext> tls, MemoryLimiter budget, Clock clock) {
        this.metasrv = metasrv;
        this.tls = tls;
        this.budget = budget;
        this.clock = clock;
    }

    void relay(ServerRequest request, ServerResponse response, BooleanSupplier isOpen)
            throws InterruptedException {
        try {
            AdminRelay.relay(read(request, response), leader(), tls, response, isOpen);
        } catch (TerraneException e) {
            refuse(response, e);
        } catch (IllegalArgumentException e) {
            refuse(
                    response,
                    TerraneException.rejected(
                            ErrorCode.INVALID_ARGUMENT, "a parameter is not url-encoded: %s", e));
        } catch (ConnectException e) {
            refuse(
                    response,
                    TerraneException.unavailable(
                            ErrorCode.UNREACHABLE, "the metasrv leader cannot be reached: %s", e));
        } catch (IOException | UncheckedIOException e) {
            if (response.isSent()) {
                throw new CloseConnectionException("a client or the metasrv leader has gone", e);
            }
            refuse(
                    response,
                    TerraneException.uncertain(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "the metasrv leader did not reply; look whether the request was carried"
                                    + " out before you send it again: %s",
                            e));
        }
    }

    private AdminRelay.RelayedRequest read(ServerRequest request, ServerResponse response)
            throws InterruptedException {
        String query = request.query().rawValue();
        String path = request.path().rawPath();
        if (path.equals("/admin/live")) {
            return AdminRelay.RelayedRequest.live(request);
        }
        try (var body = Body.read(request, response, budget, clock)) {
            return new AdminRelay.RelayedRequest(
                    request.prologue().method().text(),
                    query.isEmpty() ? path : path + "?" + query,
                    AdminRelay.RelayedRequest.headers(request),
                    Arrays.copyOf(body.bytes(), body.length()),
                    AdminRelay.REPLY_TIMEOUT);
        }
    }

    /// Asks each time: the leader changes, and one question to it costs less than a millisecond.
    private Address leader() throws InterruptedException {
        return metasrv.call(new ListNodes(), LEADER_TIMEOUT).nodes().stream()
                .filter(NodeReport::leader)
                .map(NodeReport::http)
                .findFirst()
                .orElseThrow(() ->
                        TerraneException.unavailable(
                                ErrorCode.NO_METASRV_LEADER, "no metasrv leads at the moment"));
    }

    /// As the metasrv itself tells errors.
    private void refuse(ServerResponse response, TerraneException e) {
        var error = Map.of("code", e.code().text(), "message", e.text());
        response.status(HttpError.of(e).status())
                .header(HeaderNames.CONTENT_TYPE, "application/json")
                .send(json.writeValueAsBytes(Map.of("error", error)));
    }
}
