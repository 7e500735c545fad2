package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.Child;
import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Clients ask for more than the heaps can hold, and read nothing. No process ends, writes go on,
/// and queries work again once these clients have left.
class OverloadE2E {
    private static final int HEAP_MEGABYTES = 230;
    private static final int READERS = 60;
    private static final int ROWS = 6_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern SHED = Pattern.compile("(?m)^terrane_\\w+_shed_\\w+ [1-9]");

    private final List<Socket> clients = new ArrayList<>();

    @Test
    void stalledReadersEndNoDatanode() throws Exception {
        overload("datanode");
    }

    @Test
    @Tag("soak")
    void stalledReadersEndNoFrontend() throws Exception {
        overload("frontend");
    }

    private void overload(String smallRole) throws Exception {
        var plan =
                ClusterPlan.usual("overload-" + smallRole, new StorageChoice.LocalFolder())
                        .with("datanode", "datanode.memtable.size=20%")
                        .with("frontend", "frontend.query.timeout=10m")
                        .withHeap("datanode", smallRole.equals("datanode") ? HEAP_MEGABYTES : 2_048)
                        .withHeap(
                                "frontend", smallRole.equals("frontend") ? HEAP_MEGABYTES : 2_048);
        try (var cluster = TestCluster.start(plan)) {
            fill(cluster);
            for (int i = 0; i < READERS; i++) {
                ask(
                        cluster,
                        "SELECT * FROM t "
                                + List.of("", "ORDER BY ts DESC", "LIMIT 5900").get(i % 3));
            }
            await().atMost(TIMEOUT).until(() -> hasShed(cluster));
            cluster.sql("INSERT INTO t VALUES (-1, 'during')");
            leave(cluster);

            assertThat(cluster.sql("SELECT * FROM t ORDER BY ts").length())
                    .isGreaterThan(ROWS * 9_600);
            assertThat(cluster.sql("SELECT count(*) FROM t")).contains("[[" + (ROWS + 1) + "]]");

            // This one sends nothing, so no failed write can end it.
            ask(cluster, "SELECT max(md5(i::STRING)) FROM range(100000000000) r(i)");
            await().atMost(TIMEOUT)
                    .until(() -> list(cluster, "elapsed_time > 2000").contains("[[1]]"));
            leave(cluster);
            assertThat(cluster.children()).allMatch(Child::isRunning);
            for (var child : cluster.children()) {
                assertThat(child.output()).doesNotContain("OutOfMemoryError");
            }
        }
    }

    /// Long texts of one series, in files that overlap.
    private static void fill(TestCluster cluster) throws IOException, InterruptedException {
        cluster.sql("CREATE TABLE t (ts TIMESTAMP TIME INDEX, line STRING)");
        for (int first = 0; first < 12; first++) {
            cluster.sql(
                    """
                    INSERT INTO t SELECT make_timestamp(i * 1000), repeat(md5(i::STRING), 300)
                    FROM range(%d, %d, 12) r(i)
                    """
                            .formatted(first, ROWS));
        }
        cluster.sql("ADMIN flush_table('t')");
    }

    private void ask(TestCluster cluster, String sql) throws IOException {
        var client =
                new Socket(
                        InetAddress.getLoopbackAddress(),
                        URI.create("http://" + cluster.frontendHttp()).getPort());
        clients.add(client);
        client.getOutputStream()
                .write(
                        "GET /v1/sql?sql=%s HTTP/1.1\r\nHost: localhost\r\n\r\n"
                                .formatted(HttpCalls.encoded(sql))
                                .getBytes(StandardCharsets.UTF_8));
    }

    private void leave(TestCluster cluster) throws IOException {
        for (var client : clients) {
            client.close();
        }
        await().atMost(TIMEOUT).until(() -> list(cluster, "true").contains("[[0]]"));
    }

    /// Counts the other queries. This one may be refused too.
    private static String list(TestCluster cluster, String condition)
            throws IOException, InterruptedException {
        var sql =
                "SELECT count(*) FROM information_schema.process_list WHERE query NOT LIKE"
                        + " '%process_list%' AND "
                        + condition;
        return cluster.calls().sql(cluster.frontendHttp(), sql, Map.of()).body();
    }

    private static boolean hasShed(TestCluster cluster) throws IOException, InterruptedException {
        var metrics =
                new StringBuilder(
                        cluster.calls()
                                .get("http://" + cluster.frontendHttp() + "/metrics")
                                .body());
        for (int peer = 0; peer < TestCluster.DATANODES; peer++) {
            metrics.append(
                    cluster.calls()
                            .get("http://" + cluster.datanodeHttp(peer) + "/metrics")
                            .body());
        }
        return SHED.matcher(metrics).find();
    }
}
