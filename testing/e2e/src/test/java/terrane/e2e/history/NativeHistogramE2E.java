package terrane.e2e.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import static terrane.e2e.cluster.HttpCalls.encoded;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.cli.InProcessCli;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/// A real Prometheus scrapes native histograms and exemplars, and sends them. Terrane then answers
/// as it does, and so it does after an import of the same samples.
@ExtendWith(SharedCluster.class)
class NativeHistogramE2E {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final String SENT = "histograms_sent";
    private static final String IMPORTED = "histograms_imported";

    /// Prometheus 2 interpolates within a bucket in another way, so no query here does that.
    /// Version 2.42 confuses integer and float histograms of one selector, so none has both.
    private static final List<String> QUERIES =
            List.of(
                    "took_seconds[1h]",
                    "other_seconds[1h]",
                    "weight[1h]",
                    "{__name__=~'took.*|other.*|calls.*'}",
                    "sum(took_seconds)",
                    "rate(took_seconds[1h])",
                    "histogram_count(sum by (job) (increase(took_seconds[1h])))",
                    "histogram_sum(weight)",
                    "histogram_fraction(0, 1, took_seconds)",
                    "count_over_time(other_seconds[1h])");

    private static String settings(HistogramTarget target, TestCluster cluster) {
        return """
        global: {scrape_interval: 250ms, scrape_timeout: 250ms}
        scrape_configs:
          - job_name: target
            static_configs: [{targets: ['%s']}]
        remote_write:
          - url: http://%s/v1/prometheus/write?db=%s
            send_native_histograms: true
            send_exemplars: true
            queue_config: {batch_send_deadline: 100ms, max_backoff: 500ms}
        """
                .formatted(target.address(), cluster.frontendHttp(), SENT);
    }

    @Test
    void sentAndImportedHistogramsAnswerAsPrometheusDoes(TestCluster cluster) throws Exception {
        var folder = TestCluster.emptyFolder("native-histograms").toAbsolutePath();
        try (var target = new HistogramTarget();
                var source = OtherDatabase.scrapingPrometheus(folder, settings(target, cluster))) {
            var theirs = new Api(source.url(), SENT);
            var sent = new Api("http://" + cluster.frontendHttp() + "/v1/prometheus", SENT);
            int before = theirs.awaitScrapes(5).size();
            target.turn();
            var scrapes = theirs.awaitScrapes(before + 8);
            // Not the last scrape, whose samples Prometheus may still be adding.
            double seconds = scrapes.get(scrapes.size() - 2).get(0).asDouble();
            var end = Instant.ofEpochMilli(Math.round(seconds * 1_000));
            var exemplars =
                    "query_exemplars?end=%s&query=%s"
                            .formatted(end, encoded("rate(calls_total[1m]) + took_seconds"));
            assertThat(theirs.get(exemplars).findValues("trace_id")).hasSizeGreaterThan(10);
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> {
                        assertClose(exemplars, sent.get(exemplars), theirs.get(exemplars));
                        compare(sent, theirs, end, QUERIES);
                        compare(sent, theirs, end, List.of("queue_size[1h]"));
                    });

            var outcome =
                    InProcessCli.run(
                            List.of(
                                    "import",
                                    "prometheus",
                                    source.url(),
                                    "--db=" + IMPORTED,
                                    // Version 2.42 fails to read a part of a chunk of gauges.
                                    "--match={job='target', kind!='gauge'}",
                                    "--from=now-1h",
                                    "--to=" + end.plusMillis(1),
                                    "--frontend=" + cluster.frontendHttp(),
                                    "--state=" + folder.resolve("state")));
            assertThat(outcome.output()).contains("took_seconds: 2 series", "The counts agree");
            compare(new Api(sent.root(), IMPORTED), theirs, end, QUERIES);
        }
    }

    private record Api(String root, String database) {
        JsonNode get(String path) throws IOException, InterruptedException {
            return OtherDatabase.get("%s/api/v1/%s&db=%s".formatted(root, path, database))
                    .path("data");
        }

        /// Returns a time and a value for each scrape that has succeeded.
        JsonNode awaitScrapes(int count) {
            return await().atMost(TIMEOUT)
                    .until(
                            () -> get("query?query=calls_total%5B1h%5D").at("/result/0/values"),
                            values -> values.size() >= count);
        }
    }

    private static void compare(Api ours, Api theirs, Instant time, List<String> queries)
            throws Exception {
        for (var query : queries) {
            var path = "query?time=%s&query=%s".formatted(time, encoded(query));
            var expected = sorted(theirs.get(path).path("result"));
            var actual = sorted(ours.get(path).path("result"));
            assertThat(actual).as(query).isNotEmpty().hasSameSizeAs(expected);
            for (int i = 0; i < expected.size(); i++) {
                assertClose(query, actual.get(i), expected.get(i));
            }
        }
    }

    private static List<JsonNode> sorted(JsonNode series) {
        return series.valueStream()
                .sorted(Comparator.comparing(each -> each.path("metric").toString()))
                .toList();
    }

    /// The same tree, in which numbers may differ in their last digits.
    private static void assertClose(String where, JsonNode actual, JsonNode expected) {
        assertThat(actual.size())
                .as("%s: %s for %s", where, actual, expected)
                .isEqualTo(expected.size());
        if (expected.isObject()) {
            expected.forEachEntry(
                    (name, value) -> assertClose(where + "/" + name, actual.path(name), value));
        } else if (expected.isArray()) {
            for (int i = 0; i < expected.size(); i++) {
                assertClose(where + "/" + i, actual.path(i), expected.path(i));
            }
        } else if (expected.isNumber()) {
            assertThat(actual.asDouble()).as(where).isEqualTo(expected.asDouble());
        } else if (expected.asString().matches("-?[0-9.]+(e[-+][0-9]+)?")) {
            assertThat(Double.parseDouble(actual.asString()))
                    .as(where)
                    .isCloseTo(Double.parseDouble(expected.asString()), withinPercentage(1e-9));
        } else {
            assertThat(actual).as(where).isEqualTo(expected);
        }
    }
}
