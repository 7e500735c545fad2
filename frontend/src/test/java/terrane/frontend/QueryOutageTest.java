package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xerial.snappy.Snappy;

import terrane.core.PeerId;
import terrane.core.WalOffset;
import terrane.core.WalPartition;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.MetricTables;
import terrane.frontend.protocol.prometheus.RemoteWrite;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.query.promql.Labels;
import terrane.query.promql.RawSeries;
import terrane.wire.message.UnreadableRecordReport;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// A query that cannot reach a node says so, and is not taken for a slow one.
class QueryOutageTest {
    @TempDir Path folder;

    @Test
    void queriesNameTheRegionThatHasNoLeader() throws Exception {
        var cluster = new FakeCluster();
        cluster.createPhysical();
        var region = cluster.table(MetricTables.DEFAULT_NAME).orElseThrow().regions().getFirst();
        try (var frontend = new FakeFrontend(cluster, folder)) {
            var labels = Labels.of(Map.of(Labels.NAME, "up"));
            var series =
                    RemoteWrite.encode(new RawSeries(labels, new long[] {1}, new double[] {1}));
            var request = new ByteWriter().u8(ProtoMessage.sizedTag(1)).bytes(series).toBytes();
            assertThat(frontend.post("/v1/prometheus/write", Snappy.compress(request)).statusCode())
                    .isEqualTo(204);
            cluster.quarantine(
                    new UnreadableRecordReport(
                            region,
                            new WalPartition("wal", 0),
                            new WalOffset(7),
                            true,
                            new PeerId(1),
                            true,
                            "too new"));
            // Waits for the catalog that has the quarantine, and loads DuckDB.
            frontend.sql("CREATE DATABASE later; SELECT count(*) FROM range(2)");

            for (var query :
                    List.of("SELECT * FROM up a JOIN up b ON true", "TQL EVAL (0, 1, '1s') up")) {
                var reply = frontend.form("/v1/sql", "sql", "SET query_timeout = 3000; " + query);
                assertThat(reply.statusCode()).as(reply.body()).isEqualTo(503);
                assertThat(reply.body()).contains(region.toString()).doesNotContain("shorter time");
            }
        }
    }
}
