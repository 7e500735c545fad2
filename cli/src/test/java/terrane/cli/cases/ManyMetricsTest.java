package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.xerial.snappy.Snappy;

import terrane.cli.client.PrometheusClient;
import terrane.core.bytes.ByteWriter;
import terrane.frontend.protocol.prometheus.RemoteWrite;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;

import tools.jackson.databind.JsonNode;

import java.net.URI;
import java.nio.charset.StandardCharsets;

/// More metrics than fit into one message of the metasrv.
@Isolated
@ExtendWith(CaseCluster.Shared.class)
class ManyMetricsTest {
    /// With their labels they take 6 MiB in a message, and two pages.
    private static final int COUNT = 1_200;

    private static final int LABELS = 20;

    private static final String LONG = "_".repeat(240);

    private static byte[] request(int count, int labelCount) {
        var shared = Labels.EMPTY;
        for (int i = 0; i < labelCount; i++) {
            shared = shared.with("l" + i + LONG, "x");
        }
        var request = new ByteWriter();
        for (int i = 0; i < count; i++) {
            var labels = shared.with(Labels.NAME, "m" + i + LONG);
            var series = new RawSeries(labels, new long[] {1_000}, new double[] {i});
            request.u8(ProtoMessage.sizedTag(1)).bytes(RemoteWrite.encode(series));
        }
        return request.toBytes();
    }

    private static PrometheusClient client(CaseCluster cluster, String database) {
        var url = "http://" + cluster.address() + "/v1/prometheus/%s?db=" + database;
        return new PrometheusClient(
                URI.create(url.formatted("write")), URI.create(url.formatted("api/v1")));
    }

    private static void write(PrometheusClient client, byte[] request) throws Exception {
        byte[] packed = Snappy.compress(request);
        var response = client.write(packed, packed.length);
        for (int i = 0; i < 10 && response.status() == 503; i++) {
            response = client.write(packed, packed.length); // a busy machine needs longer
        }
        assertThat(response).isEqualTo(new PrometheusClient.Response(204, ""));
    }

    private static JsonNode listed(CaseSession session, String path, String form) throws Exception {
        var reply =
                session.post(
                        "/v1/prometheus/api/v1/" + path,
                        "application/x-www-form-urlencoded",
                        form.getBytes(StandardCharsets.UTF_8));
        return CaseSession.JSON.readTree(reply.body()).path("data");
    }

    /// The names of 3,000 of them take two requests to a datanode.
    @Test
    void selectorMayMatchThemAll(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("all_metrics");
                var client = client(cluster, "all_metrics")) {
            write(client, request(3_000, 1));
            String all = "{l0" + LONG + "=\"x\"}";

            assertThat(client.query("query", "sum(" + all + ")", "time=2").body())
                    .contains("\"4498500\"");
            assertThat(client.query("query", "count({__name__=~\"m(1|999).*\"})", "time=2").body())
                    .contains("\"1112\"");
            assertThat(listed(session, "label/l0" + LONG + "/values", "")).hasToString("[\"x\"]");
            assertThat(listed(session, "series", "match[]=" + all).size()).isEqualTo(3_000);
            assertThat(listed(session, "series", "limit=2900&match[]=" + all).size())
                    .isEqualTo(2_900);
        }
    }

    @Test
    void theyAreCreatedReadChangedAndDropped(CaseCluster cluster) throws Exception {
        try (var session = cluster.open("many_metrics");
                var client = client(cluster, "many_metrics")) {
            write(client, request(COUNT, LABELS));
            assertThat(client.query("query", "m1199" + LONG, "time=2").body()).contains("\"1199\"");

            var relations =
                    "SELECT relname FROM pg_class WHERE relname IN ('seven', 'v') AND"
                            + " pg_table_is_visible(oid) ORDER BY 1";
            assertThat(session.run(relations).rows()).isEmpty();
            session.execute("ALTER TABLE m7%s RENAME seven".formatted(LONG));
            session.execute("DROP TABLE m8" + LONG);
            assertThat(session.run(relations).rows()).containsExactly("| seven |");
            session.execute("CREATE VIEW v AS SELECT greptime_value AS x FROM seven");
            assertThat(session.run(relations).rows()).containsExactly("| seven |", "| v |");
            assertThat(session.run("SELECT x::INT FROM v").rows()).containsExactly("| 7 |");
            assertThat(session.run("SHOW TABLES LIKE 'm%'").rows()).hasSize(COUNT - 2);
            var columns =
                    "SELECT count(*) FROM information_schema.columns"
                            + " WHERE table_schema = 'many_metrics' AND table_name LIKE 'm%'";
            assertThat(session.run(columns).rows())
                    .containsExactly("| " + (LABELS + 2) * (COUNT - 2) + " |");
        }
        try (var again = cluster.open("many_metrics")) {
            assertThat(again.run("SHOW TABLES").rows()).isEmpty();
        }
    }
}
