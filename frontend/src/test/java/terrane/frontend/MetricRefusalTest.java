package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;
import org.xerial.snappy.Snappy;

import terrane.core.FormatLevel;
import terrane.core.bytes.ByteWriter;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.CatalogObjectCodec;
import terrane.core.table.MetricTables;
import terrane.core.table.TableName;
import terrane.frontend.protocol.prometheus.RemoteWrite;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;
import terrane.wire.message.FrontendRequest;

import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;

/// A metric that cannot be written does not keep the others of its request from being written.
class MetricRefusalTest {
    private static final String OLD_LEVEL = "old-level";

    @TempDir Path folder;

    private final FakeCluster cluster = new FakeCluster();
    private FakeFrontend frontend;

    @BeforeEach
    void start(TestInfo test) throws Exception {
        // Before the frontend starts: it may ask at any time, and a level never falls.
        if (test.getTags().contains(OLD_LEVEL)) {
            cluster.level = new FormatLevel(3);
        }
        cluster.createPhysical();
        frontend = new FakeFrontend(cluster, folder);
        assertThat(write(List.of(series("known", "job"))).statusCode()).isEqualTo(204);
    }

    @AfterEach
    void stop() {
        frontend.close();
    }

    private static byte[] series(String metric, String label) {
        var labels = Labels.of(Map.of(Labels.NAME, metric, label, "x"));
        return RemoteWrite.encode(new RawSeries(labels, new long[] {1}, new double[] {1}));
    }

    /// @param field of `TimeSeries`: 3 is an exemplar, 4 a native histogram
    private static byte[] withEmptyField(int field) {
        byte[] series = series("known", "job");
        var out = new ByteWriter().raw(series, 0, series.length);
        return out.u8(ProtoMessage.sizedTag(field)).u8(0).toBytes();
    }

    private HttpResponse<String> write(List<byte[]> all) throws Exception {
        var request = new ByteWriter();
        all.forEach(series -> request.u8(ProtoMessage.sizedTag(1)).bytes(series));
        return frontend.post("/v1/prometheus/write", Snappy.compress(request.toBytes()));
    }

    private long sampleCount() {
        return frontend.rowCount(MetricTables.DEFAULT_NAME);
    }

    @Test
    void fullCatalogCostsOnlyNewMetricsAndLabels() throws Exception {
        var name = "m".repeat(240);
        var many = IntStream.range(0, 8_000).mapToObj(i -> series(name + i, name)).toList();
        assertThat(write(many).body()).contains("refused", "too much room");
        long before = sampleCount();
        assertThat(before).isBetween(4_000L, 8_000L);
        for (var request : cluster.asked()) {
            if (request instanceof FrontendRequest.ReplaceObjects(var replacements)) {
                var out = new ByteWriter().list(replacements, CatalogObjectCodec::replacement);
                assertThat(out.size()).isLessThan(512 << 10);
            }
        }

        var reply =
                write(
                        List.of(
                                series(name, name),
                                series("known", "job"),
                                series(name + "z", name)));
        assertThat(reply.statusCode()).isEqualTo(400);
        assertThat(reply.body()).contains("1 samples were written and 2 refused");
        assertThat(sampleCount()).isEqualTo(before + 1);

        var otlp =
                """
                {"resourceMetrics":[{"scopeMetrics":[{"metrics":[
                 {"name":"known","gauge":{"dataPoints":[{"timeUnixNano":"2000000","asInt":"1"}]}},
                 {"name":"%s","gauge":{"dataPoints":[{"timeUnixNano":"2000000","asInt":"1",
                  "attributes":[{"key":"%1$s","value":{"stringValue":"x"}}]}]}}]}]}]}
                """
                        .formatted(name + "otlp");
        var partial =
                frontend.post("/v1/otlp/v1/metrics", otlp, "Content-Type", "application/json");
        assertThat(partial.statusCode()).as(partial.body()).isEqualTo(200);
        assertThat(FakeFrontend.json(partial).at("/partialSuccess/rejectedDataPoints").asInt())
                .isEqualTo(1);
        assertThat(sampleCount()).isGreaterThanOrEqualTo(before + 2); // and their metadata

        frontend.sql("CREATE DATABASE still");
        var leases =
                IntStream.range(0, 500)
                        .mapToObj(i ->
                                CatalogObject.Replacement.create(
                                        new CatalogObject.GroupLease(
                                                TableName.of("group" + i), new UUID(1, 2), 0)))
                        .toList();
        var change = new FrontendRequest.ReplaceObjects(leases);
        assertThat(cluster.call(FakeCluster.METASRV, change, Duration.ZERO).isDone()).isTrue();
    }

    @Test
    void metricWithoutPrivilegeCostsOnlyItself() throws Exception {
        frontend.sql("CREATE USER admin PASSWORD 'admin'");
        frontend.logIn("admin");
        frontend.sql("CREATE USER ann PASSWORD 'ann'; GRANT WRITE ON TABLE known TO ann");
        frontend.logIn("ann");
        assertThat(write(List.of(series("other", "job"))).statusCode()).isEqualTo(403);
        assertThat(write(List.of(series("other", "job"), series("known", "more"))).body())
                .contains("1 samples were written and 1 refused");
        assertThat(sampleCount()).isEqualTo(2);
    }

    @Test
    @Tag(OLD_LEVEL)
    void everyFrontendShowsDroppedExemplarsAndHistogramsBelowTheirLevel() throws Exception {
        frontend.sql("CREATE TABLE __exemplars (ts TIMESTAMP TIME INDEX)");
        assertThat(write(List.of(withEmptyField(3))).statusCode()).isEqualTo(204);
        var reply = write(List.of(withEmptyField(4)));
        assertThat(reply.statusCode()).isEqualTo(400);
        assertThat(reply.body())
                .contains("1 samples were written and 1 refused", "terrane upgrade");
        assertThat(frontend.columns(MetricTables.DEFAULT_NAME)).hasSize(4);
        assertThat(sampleCount()).isEqualTo(3);
        var query =
                "SELECT protocol, table_name, left(reason, 9), row_count"
                        + " FROM information_schema.refused_rows ORDER BY 3";
        var expected =
                "[[\"prometheus\",\"known\",\"an exempl\",1],[\"prometheus\",\"known\",\"native"
                        + " hi\",1]]";
        try (var other = new FakeFrontend(cluster, folder.resolve("other"))) {
            await().atMost(Duration.ofMinutes(1))
                    .untilAsserted(() -> assertThat(other.sql(query)).isEqualTo(expected));
        }
        assertThat(frontend.sql(query)).isEqualTo(expected);
    }
}
