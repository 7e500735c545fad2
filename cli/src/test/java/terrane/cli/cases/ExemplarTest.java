package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import static terrane.cli.cases.RemoteRequests.label;
import static terrane.cli.cases.RemoteRequests.message;
import static terrane.cli.cases.RemoteRequests.outcome;
import static terrane.cli.cases.RemoteRequests.series;
import static terrane.cli.cases.RemoteRequests.write;

import com.google.protobuf.ByteString;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Exemplars, from their senders to `/query_exemplars`.
@ExtendWith(CaseCluster.Shared.class)
class ExemplarTest {
    /// In the year 2100, so that nothing has expired.
    private static final long MILLIS = 4_102_444_800_000L;

    private static final ByteString SAMPLE = message(1, 1.0, 2, MILLIS);

    private static ByteString exemplar(String trace, double value, long afterMillis) {
        return message(1, label("trace_id", trace), 2, value, 3, MILLIS + afterMillis);
    }

    private static String ask(CaseSession session, String path, String form)
            throws IOException, InterruptedException {
        return session.post(
                        "/v1/prometheus/api/v1/" + path,
                        "application/x-www-form-urlencoded",
                        form.getBytes(StandardCharsets.UTF_8))
                .body();
    }

    /// One line for each series, with its labels and those of its exemplars.
    private static List<String> found(CaseSession session, String query, String more)
            throws IOException, InterruptedException {
        var body = ask(session, "query_exemplars", "query=" + CaseSession.encode(query) + more);
        assertThat(body).contains("\"success\"");
        return CaseSession.JSON
                .readTree(body)
                .path("data")
                .valueStream()
                .map(each -> each.path("seriesLabels") + " " + each.findValues("labels"))
                .map(line -> line.replaceAll("\"|__name__\":|trace_id\":", ""))
                .toList();
    }

    /// The labels of the first selection are listed in a statement; those of the second are too
    /// many.
    @Test
    void aRegularExpressionMaySelectThousandsOfSeries(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("exemplar_lists")) {
            var request = ByteString.EMPTY;
            for (int job = 10_000; job < 19_000; job++) {
                request =
                        request.concat(series("m", Integer.toString(job), 3, exemplar("x", 1, 0)));
            }
            assertThat(outcome(write(session, request))).isEqualTo("204: 0 0 9000");
            assertThat(found(session, "m{job=~'1[0-5].*'}", "")).hasSize(6_000);
            assertThat(found(session, "m{job!~'.*0'}", "")).hasSize(8_100);
        }
    }

    @Test
    void queryFindsThoseOfItsSelectorsAndTimesOnce(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("exemplar_query")) {
            var request =
                    series("m", "a", 3, exemplar("late", Double.NaN, 1_250), 3, exemplar("x", 2, 0))
                            .concat(series("m", "it's \"b\"", 2, SAMPLE, 3, exemplar("y", 1, 0)))
                            .concat(
                                    series(
                                            "n",
                                            "a",
                                            3,
                                            exemplar("p", 1, 0),
                                            3,
                                            exemplar("q", 1, 0)));
            assertThat(outcome(write(session, request))).isEqualTo("204: 1 0 5");
            session.execute("ADMIN flush_table('__exemplars')");
            assertThat(outcome(write(session, request))).isEqualTo("204: 1 0 5");

            assertThat(ask(session, "query_exemplars", "query=m%7Bjob%3D%22a%22%7D"))
                    .isEqualTo(
                            """
                            {"status":"success","data":[{"seriesLabels":{"__name__":"m","job":"a"},\
                            "exemplars":[\
                            {"labels":{"trace_id":"x"},"value":"2","timestamp":4102444800},\
                            {"labels":{"trace_id":"late"},"value":"NaN",\
                            "timestamp":4102444801.25}]}]}\
                            """);
            assertThat(found(session, "sum(rate({job=~'a'}[5m])) / m{job='a'}", ""))
                    .hasSize(2)
                    .startsWith("{m,job:a} [{x}, {late}]")
                    .containsAnyOf("{n,job:a} [{p}, {q}]", "{n,job:a} [{q}, {p}]");
            assertThat(found(session, "m{job=`it's \"b\"`}", ""))
                    .singleElement()
                    .asString()
                    .endsWith("[{y}]");
            assertThat(found(session, "m", "&start=4102444801.25&end=4102444801.25"))
                    .containsExactly("{m,job:a} [{late}]");
            assertThat(found(session, "n", "&end=4102444799.999")).isEmpty();
            assertThat(found(session, "other + 1", "")).isEmpty();
            assertThat(found(session, "m{job!~'it.*'}", ""))
                    .containsExactly("{m,job:a} [{x}, {late}]");
            assertThat(found(session, "m{job=~'.+'}", "")).hasSize(2);
            assertThat(found(session, "m{job=~'b.*'}", "")).isEmpty();
            assertThat(ask(session, "query_exemplars", "query=m&start=2&end=1"))
                    .contains("bad_data");
            assertThat(ask(session, "label/__name__/values", "")).contains("[\"m\",\"n\"]");

            session.execute("DROP TABLE n");
            write(session, series("n", "a", 2, SAMPLE));
            assertThat(found(session, "n", "")).isEmpty();
        }
    }

    @Test
    void secondVersionAndOtlpBringThemToo(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("exemplar_senders")) {
            var good = message(1, new byte[] {3, 4}, 2, 1.0, 3, MILLIS);
            var bad = message(1, new byte[] {3, 9}, 2, 1.0, 3, MILLIS);
            var series = message(1, new byte[] {1, 2}, 2, SAMPLE, 4, bad, 4, good);
            var second = message(4, "", 4, "__name__", 4, "m", 4, "trace_id", 4, "t", 5, series);
            assertThat(outcome(RemoteRequests.writeSecond(session, second)))
                    .isEqualTo("204: 1 0 1");
            var otlp =
                    """
                    {"resourceMetrics":[{"scopeMetrics":[{"metrics":[
                     {"name":"c","histogram":{"dataPoints":[{NOW,"count":2,"explicitBounds":[1,2],
                      "bucketCounts":[1,0,1],"exemplars":[{"asDouble":7,"traceId":"0b"},
                       {"asInt":1,"traceId":"0a","spanId":"01"}]}]}},
                     {"name":"e","exponentialHistogram":{"dataPoints":[{NOW,"exemplars":[{NOW,
                      "filteredAttributes":[{"key":"a.b","value":{"intValue":1}}]}]}]}},
                     {"name":"g","gauge":{"dataPoints":[{NOW,
                      "exemplars":[{"traceId":"no"},{"traceId":"0c"}]}]}}]}]}]}
                    """
                            .replace("NOW", "\"timeUnixNano\":\"" + MILLIS + "000000\"");
            var reply =
                    session.post(
                            "/v1/otlp/v1/metrics",
                            "application/json",
                            otlp.getBytes(StandardCharsets.UTF_8));
            assertThat(reply.body()).isEqualToIgnoringWhitespace("{}");
            assertThat(found(session, "{__name__=~'.+'}", ""))
                    .containsExactly(
                            "{c_bucket,le:+Inf} [{0b}]",
                            "{c_bucket,le:1} [{span_id:01,0a}]",
                            "{e} [{a_b:1}]",
                            "{g} [{0c}]",
                            "{m} [{t}]");
        }
    }

    @Test
    void theyExpireAndNeverFailTheSamples(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("exemplar_failures")) {
            var request = series("m", "a", 2, SAMPLE, 3, exemplar("new", 1, 0));
            session.execute("CREATE TABLE __exemplars (ts TIMESTAMP TIME INDEX)");
            assertThat(outcome(write(session, request))).isEqualTo("204: 1 0 0");
            assertThat(found(session, "m", "")).isEmpty();
            session.execute("DROP TABLE __exemplars");

            var old = series("m", "a", 3, exemplar("old", 1, -MILLIS));
            var tooLong = series("m", "a", 3, exemplar("x".repeat(5_000), 1, 0));
            assertThat(outcome(write(session, request.concat(old).concat(tooLong))))
                    .isEqualTo("204: 1 0 2");
            assertThat(found(session, "m", "")).containsExactly("{m,job:a} [{new}]");
            session.execute("ALTER TABLE __exemplars SET ttl = 'instant'");
            assertThat(outcome(write(session, request))).isEqualTo("204: 1 0 0");
        }
    }
}
