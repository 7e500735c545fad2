package terrane.cli.importing.history.metrics;

import terrane.cli.importing.history.SourceServer;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.scan.TimeRange;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/// Asks Prometheus' HTTP API, which VictoriaMetrics and Terrane have too, what a server has.
record MetricLookup(SourceServer server) {
    /// VictoriaMetrics ignores the range of a look-up that is longer than 40 days.
    static final long RANGE_MILLIS_MAX = Duration.ofDays(32).toMillis();

    /// Names all metrics with samples in the range, and maybe more.
    NavigableSet<String> metrics(TimeRange millis) throws InterruptedException {
        return lookUp("/api/v1/label/__name__/values", millis);
    }

    /// Is false only if the range has no samples.
    boolean mayHaveSamples(TimeRange millis) throws InterruptedException {
        return !lookUp("/api/v1/labels", millis).isEmpty();
    }

    private NavigableSet<String> lookUp(String path, TimeRange millis) throws InterruptedException {
        try {
            return server.repeat(() -> texts(path + "?" + covering(millis)));
        } catch (SourceServer.TooLarge e) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "%s does not list its metrics; raise the limit that it names: %s",
                    server.root(),
                    String.valueOf(e.getMessage()));
        }
    }

    /// Parameters for a slightly wider range, because servers round fractions of seconds. It does
    /// not start at 0, which VictoriaMetrics takes for a missing parameter.
    static String covering(TimeRange millis) {
        return "start=%s&end=%s"
                .formatted(seconds(Math.max(1, millis.from() - 2)), seconds(millis.to() + 2));
    }

    private static String seconds(long millis) {
        return BigDecimal.valueOf(millis, 3).toPlainString();
    }

    private NavigableSet<String> texts(String target) throws IOException {
        try (var reply = server.send(target, Map.of(), new byte[0])) {
            var json = JsonMapper.shared().readTree(reply.body().readAllBytes());
            if (!json.path("status").asString("").equals("success")) {
                throw server.foreign(target, "its JSON has no status 'success'");
            }
            if (json.path("isPartial").asBoolean(false) || !json.path("warnings").isEmpty()) {
                throw new IOException("its reply is incomplete: " + json.path("warnings"));
            }
            var texts = new TreeSet<String>();
            json.path("data").forEach(text -> texts.add(text.asString()));
            return texts;
        } catch (JacksonException e) {
            throw server.foreign(target, "its reply is not JSON");
        }
    }
}
