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

import java.net.URI;

/// More metrics than fit into one message of the metasrv.
@Isolated
@ExtendWith(CaseCluster.Shared.class)
class ManyMetricsTest {
    /// With their labels they take 6 MiB in a message, and two pages.
    private static final int COUNT = 1_200;

    private static final int LABELS = 20;

    private static final String LONG = "_".repeat(240);

    private static byte[] request() {
        var shared = Labels.EMPTY;
        for (int i = 0; i < LABELS; i++) {
            shared = shared.with("l" + i + LONG, "x");
        }
        var request = new ByteWriter();
        for (int i = 0; i < COUNT; i++) {
            var labels = shared.with(Labels.NAME, "m" + i + LONG);
            var series = new RawSeries(labels, new long[] {1_000}, new double[] {i});
            request.u8(ProtoMessage.sizedTag(1)).bytes(RemoteWrite.encode(series));
        }
        return request.toBytes();
    }

    @Test
    void theyAreCreatedReadChangedAndDropped(CaseCluster cluster) throws Exception {
        var url = "http://" + cluster.address() + "/v1/prometheus/%s?db=many_metrics";
        try (var session = cluster.open("many_metrics");
                var client =
                        new PrometheusClient(
                                URI.create(url.formatted("write")),
                                URI.create(url.formatted("api/v1")))) {
            byte[] packed = Snappy.compress(request());
            var response = client.write(packed, packed.length);
            for (int i = 0; i < 10 && response.status() == 503; i++) {
                response = client.write(packed, packed.length); // a busy machine needs longer
            }
            assertThat(response).isEqualTo(new PrometheusClient.Response(204, ""));
            assertThat(client.query("query", "m1199" + LONG, "time=2").body()).contains("\"1199\"");

            session.execute("ALTER TABLE m7%s RENAME seven".formatted(LONG));
            session.execute("DROP TABLE m8" + LONG);
            session.execute("CREATE VIEW v AS SELECT greptime_value AS x FROM seven");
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
