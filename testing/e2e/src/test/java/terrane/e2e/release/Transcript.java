package terrane.e2e.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.awaitility.core.ConditionTimeoutException;

import terrane.cli.InProcessCli;
import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.UpProcess;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Requests and the replies of a release, as `testing/releases/record.sh` has recorded them.
public final class Transcript {
    private static final ObjectMapper JSON = new ObjectMapper();

    /// For a reply, and for work in the background on a busy machine.
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    /// Requests that releases refused as not supported, and that succeed today.
    private static final Set<String> SUPPORTED_SINCE = Set.of("/query?q=SHOW+DATABASES");

    private final Path file;
    private final List<JsonNode> entries;

    private Transcript(Path file, List<JsonNode> entries) {
        this.file = file;
        this.entries = entries;
    }

    public static Transcript read(Path file) throws IOException {
        var entries = Files.readAllLines(file).stream().map(JSON::readTree).toList();
        assertThat(entries).as("%s", file).isNotEmpty();
        return new Transcript(file, entries);
    }

    /// Sends all requests, and fails with a list of the replies that do not fit the recorded ones.
    public void replay(UpProcess up) throws IOException, InterruptedException {
        var differences = new ArrayList<String>();
        try (var calls = new HttpCalls(TIMEOUT)) {
            var replay = new Replay(up, calls);
            for (int i = 0; i < entries.size(); i++) {
                var entry = entries.get(i);
                var found = replay.play(entry);
                if (!found.isEmpty()) {
                    var request = entry.path("sql").asString(entry.path("path").asString(""));
                    differences.add(
                            "line %d: %s%s%n    %s%n"
                                    .formatted(i + 1, request, entry.path("command"), found));
                }
            }
        }
        assertThat(differences)
                .withFailMessage("%s:%n%s", file, String.join("", differences))
                .isEmpty();
    }

    /// One pass over the entries, with the values that it has kept.
    private static final class Replay {
        private final UpProcess up;
        private final HttpCalls calls;
        private final Map<String, String> kept = new HashMap<>();
        private RecordedReply.Actual last = new RecordedReply.Actual(0, "");

        Replay(UpProcess up, HttpCalls calls) {
            this.up = up;
            this.calls = calls;
            kept.put("data", up.data().toString());
            kept.put("frontend", up.frontend());
            kept.put("metasrv", up.address(3002));
        }

        List<String> play(JsonNode entry) throws IOException, InterruptedException {
            if (entry.has("keep")) {
                var value = last.json().at(entry.path("at").asString());
                kept.put(entry.path("keep").asString(), value.asString(""));
                return value.isValueNode() ? List.of() : List.of("nothing to keep in " + last);
            }
            if (SUPPORTED_SINCE.contains(entry.path("path").asString(""))) {
                return send(entry).status() == 200 ? List.of() : List.of("it fails: " + last);
            }
            var recorded = new RecordedReply(entry);
            if (!entry.has("repeat")) {
                return recorded.differences(send(entry));
            }
            try {
                return await().atMost(TIMEOUT)
                        .pollInSameThread()
                        .pollDelay(Duration.ZERO)
                        .until(() -> recorded.differences(send(entry)), List::isEmpty);
            } catch (ConditionTimeoutException e) {
                return recorded.differences(last);
            }
        }

        private RecordedReply.Actual send(JsonNode entry) throws IOException, InterruptedException {
            if (entry.has("command")) {
                var words = texts(entry.path("command"));
                var environment = pairs(entry.path("environment"), "=");
                var outcome =
                        environment.isEmpty()
                                ? InProcessCli.run(words)
                                : Cli.attempt(words, environment);
                last = new RecordedReply.Actual(outcome.exitCode(), outcome.output());
            } else {
                var response = request(entry, pairs(entry.path("headers"), ": "));
                last = new RecordedReply.Actual(response.status(), response.body());
            }
            return last;
        }

        private HttpCalls.Response request(JsonNode entry, Map<String, String> headers)
                throws IOException, InterruptedException {
            if (entry.has("sql")) {
                return calls.sql(up.frontend(), text(entry.path("sql")), headers);
            }
            if (entry.path("path").asString().equals("/metrics")) {
                return metricsOfRole(entry.path("port").asInt());
            }
            var url = "http://" + up.address(entry.path("port").asInt()) + text(entry.path("path"));
            return calls.send(text(entry.path("method")), url, text(entry.path("body")), headers);
        }

        /// Some metrics are only on the node that leads, which differs from run to run.
        private HttpCalls.Response metricsOfRole(int port)
                throws IOException, InterruptedException {
            var text = new StringBuilder();
            for (int node = 0; node < (port == 4000 ? 1 : 3); node++) {
                var response = calls.get("http://" + up.address(port + 10 * node) + "/metrics");
                if (!response.isSuccess()) {
                    return response;
                }
                text.append(response.body());
            }
            return new HttpCalls.Response(200, text.toString(), "");
        }

        private Map<String, String> pairs(JsonNode list, String separator) {
            var pairs = new HashMap<String, String>();
            for (var each : texts(list)) {
                var parts = each.split(separator, 2);
                pairs.put(parts[0], parts[1]);
            }
            return pairs;
        }

        private List<String> texts(JsonNode list) {
            return list.valueStream().map(this::text).toList();
        }

        private String text(JsonNode node) {
            var text = node.asString("");
            for (var each : kept.entrySet()) {
                text = text.replace("{{" + each.getKey() + "}}", each.getValue());
            }
            return text;
        }
    }
}
