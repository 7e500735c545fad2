package terrane.cli.importing.run;

import terrane.cli.client.SqlClient;
import terrane.cli.client.SqlResult;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;
import terrane.core.time.Durations;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/// Repeats requests to a frontend while the cluster is busy or away. Every request must be safe to
/// repeat.
final class RetryingFrontend {
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);
    private static final Duration LONGEST_DELAY = Duration.ofSeconds(5);

    private final SqlClient client;
    private final Duration patience;
    private final Consumer<String> notes;
    private final Clock clock;

    private interface Request<T> {
        T send() throws InterruptedException;
    }

    /// @param patience how long one request is repeated
    RetryingFrontend(SqlClient client, Duration patience, Consumer<String> notes, Clock clock) {
        this.client = client;
        this.patience = patience;
        this.notes = notes;
        this.clock = clock;
    }

    SqlClient client() {
        return client;
    }

    Clock clock() {
        return clock;
    }

    /// Names the cluster, whichever of its frontends answers. A wrong address or login fails at
    /// once.
    String cluster() throws InterruptedException {
        try {
            client.query("SELECT 1");
        } catch (TerraneException e) {
            // A frontend that is there, but slow or not ready, is worth waiting for.
            if (e instanceof TerraneException.Rejected || e.code() == ErrorCode.UNREACHABLE) {
                throw e;
            }
        }
        return query("ADMIN cluster_identity()", "public").rows().getFirst().getFirst().asString();
    }

    SqlResult.Rows query(String sql, String database) throws InterruptedException {
        return repeat(() -> client.query(sql, database));
    }

    void execute(String sql, String database) throws InterruptedException {
        repeat(() -> client.run(sql, database));
    }

    SqlClient.HttpReply post(String target, Map<String, String> headers, byte[] body)
            throws InterruptedException {
        return repeat(() -> {
            var reply = client.post(target, headers, body);
            if (reply.status() >= 500 || reply.status() == 429 || reply.status() == 408) {
                throw TerraneException.unavailable(ErrorCode.NOT_READY, "%s", error(reply));
            }
            return reply;
        });
    }

    /// The text of a refusal.
    static String error(SqlClient.HttpReply reply) {
        var plain = "HTTP %d %s".formatted(reply.status(), reply.body().strip());
        try {
            return JsonMapper.shared().readTree(reply.body()).path("error").asString(plain);
        } catch (JacksonException e) {
            return plain;
        }
    }

    private <T> T repeat(Request<T> request) throws InterruptedException {
        long deadline = clock.nanosAfter(patience);
        for (var delay = FIRST_DELAY; ; delay = longer(delay)) {
            try {
                return request.send();
            } catch (TerraneException.Unavailable | TerraneException.Uncertain e) {
                if (clock.passed(deadline)) {
                    throw new TerraneException.Unavailable(
                            e.code(),
                            "gave up after %s (--retry-for): %s"
                                    .formatted(Durations.format(patience), e.text()),
                            LONGEST_DELAY,
                            e);
                }
                if (delay.equals(FIRST_DELAY)) {
                    notes.accept(
                            "trying again for up to %s: %s"
                                    .formatted(Durations.format(patience), e.text()));
                }
                clock.sleep(delay);
            }
        }
    }

    private static Duration longer(Duration delay) {
        var doubled = delay.multipliedBy(2);
        return doubled.compareTo(LONGEST_DELAY) < 0 ? doubled : LONGEST_DELAY;
    }
}
