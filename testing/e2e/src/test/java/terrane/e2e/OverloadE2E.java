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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Clients send more, and ask for more, than a heap can hold. No process ends, no row is lost, and
/// queries work again once these clients have left.
class OverloadE2E {
    private static final int HEAP_MEGABYTES = 230;
    private static final int READERS = 60;
    private static final int WRITTEN_ROWS = 30_000;
    private static final int ROWS = 6_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern SHED = Pattern.compile("(?m)^terrane_\\w+_shed_\\w+ (\\S+)");

    private final List<Socket> clients = new ArrayList<>();

    @Test
    @Tag("soak")
    void aSmallDatanodeSurvives() throws Exception {
        try (var cluster = start("datanode")) {
            writeSparseRows(cluster);
            readSparseRows(cluster);
            stallReaders(cluster);
            checkProcesses(cluster);
        }
    }

    /// Unpacked, the labels would take a third of the heap.
    @Test
    @Tag("soak")
    void aSmallDatanodeFlushesMergesAndCountsLongLabels() throws Exception {
        try (var cluster = start("datanode")) {
            var url = "http://" + cluster.frontendHttp() + "/v1/prometheus/";
            cluster.sql(
                    "CREATE TABLE phy (ts TIMESTAMP(3) TIME INDEX, v DOUBLE) ENGINE = metric WITH"
                            + " ('physical_metric_table' = '')");
            cluster.sql(
                    "CREATE TABLE m (ts TIMESTAMP(3) TIME INDEX, v DOUBLE, image STRING, le STRING,"
                            + " pod STRING, PRIMARY KEY (image, le, pod)) ENGINE = metric WITH"
                            + " ('on_physical_table' = 'phy')");
            for (int time = 1; time <= 4; time++) {
                cluster.sql(
                        """
                        INSERT INTO m (ts, v, image, le, pod)
                        SELECT %d, 1, repeat('x', 400), 'b' || i %% 500, 'p' || i // 500
                        FROM range(180000) r(i)
                        """
                                .formatted(time));
                cluster.sql("ADMIN flush_table('phy')");
            }

            cluster.sql("ALTER TABLE phy SET retention = '{le=\"b7\"} for 1d'");
            cluster.sql("ADMIN compact_table('phy')");

            assertThat(cluster.sql("SELECT count(*) FROM m")).contains("[[718560]]");
            assertThat(cluster.calls().get(url + "api/v1/status/tsdb?start=0&end=1").body())
                    .contains("\"numSeries\":179640");
            checkProcesses(cluster);
        }
    }

    @Test
    void aSmallFrontendSurvives() throws Exception {
        try (var cluster = start("frontend")) {
            writeAtOnce(cluster);
            writeSparseRows(cluster);
            askForTooMuch(cluster);
            abandonQuery(cluster);
            stallReaders(cluster);
            checkProcesses(cluster);
        }
    }

    /// Each burst is a race between the readers and the guard of the heap.
    @Test
    @Tag("soak")
    void aSmallFrontendSurvivesManyBursts() throws Exception {
        try (var cluster = start("frontend")) {
            writeSparseRows(cluster);
            fill(cluster);
            for (int burst = 0; burst < 20; burst++) {
                askUntilShed(cluster);
                leave(cluster);
            }
            checkProcesses(cluster);
        }
    }

    private static TestCluster start(String smallRole) throws IOException, InterruptedException {
        return TestCluster.start(
                ClusterPlan.usual("overload-" + smallRole, new StorageChoice.LocalFolder())
                        .with("datanode", "datanode.memtable.size=20%")
                        .with("frontend", "frontend.query.timeout=10m")
                        .withHeap("datanode", smallRole.equals("datanode") ? HEAP_MEGABYTES : 2_048)
                        .withHeap(
                                "frontend", smallRole.equals("frontend") ? HEAP_MEGABYTES : 2_048));
    }

    private static void checkProcesses(TestCluster cluster) throws IOException {
        assertThat(cluster.children()).allMatch(Child::isRunning);
        for (var child : cluster.children()) {
            assertThat(child.output()).doesNotContain("OutOfMemoryError");
        }
    }

    /// Short values take the most memory for their text.
    private static void writeAtOnce(TestCluster cluster) throws Exception {
        cluster.sql(
                "CREATE TABLE w (ts TIMESTAMP TIME INDEX, a INT, b INT, c INT) WITH (append_mode ="
                        + " 'true')");
        var insert =
                "INSERT INTO w VALUES "
                        + String.join(",", Collections.nCopies(WRITTEN_ROWS, "(20,21,22,23)"));
        var writes = new ArrayList<Callable<HttpCalls.Response>>();
        for (int i = 0; i < 15; i++) {
            writes.add(() -> cluster.calls().sql(cluster.frontendHttp(), insert, Map.of()));
            writes.add(() -> ingest(cluster, WRITTEN_ROWS));
        }
        long written = 0;
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var reply : threads.invokeAll(writes)) {
                assertThat(reply.get().status()).as(reply.get().body()).isIn(200, 503);
                written += reply.get().isSuccess() ? WRITTEN_ROWS : 0;
            }
        }
        assertThat(ingest(cluster, 800_000).body()).contains("TRN-005", "send several");
        assertThat(written).isPositive();
        assertThat(cluster.sql("SELECT count(*) FROM w")).contains("[[" + written + "]]");
    }

    /// Each request has 60 KB and four million cells. A key takes it to the parser that has a place
    /// for each.
    private static void writeSparseRows(TestCluster cluster) throws Exception {
        var url = "http://" + cluster.frontendHttp() + "/v1/influxdb/write";
        var writes = new ArrayList<Callable<HttpCalls.Response>>();
        for (int first = 0; first < 24_000; first += 4_000) {
            var lines = sparseLines(first, first + 4_000);
            var key = Map.of("Idempotency-Key", "sparse-" + first);
            writes.add(() -> cluster.calls().post(url, lines, key));
        }
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (var reply : threads.invokeAll(writes)) {
                assertThat(reply.get().status()).as(reply.get().body()).isEqualTo(204);
            }
        }
        assertThat(cluster.calls().post(url, sparseLines(24_000, 90_000), Map.of()).status())
                .isEqualTo(204);
        assertThat(cluster.sql("SELECT count(*), count(f7) FROM s")).contains("[[90000,90]]");
    }

    private static String sparseLines(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i -> "s f%d=1 %d\n".formatted(i % 1_000, i))
                .collect(Collectors.joining());
    }

    private static void readSparseRows(TestCluster cluster)
            throws IOException, InterruptedException {
        for (var step : List.of("SELECT 1", "ADMIN flush_table('s')")) {
            cluster.sql(step);
            for (var rest :
                    List.of(
                            "LIMIT 90",
                            "WHERE f7 = 1",
                            "ORDER BY f7 LIMIT 90",
                            "ORDER BY greptime_timestamp DESC LIMIT 90")) {
                assertThat(cluster.sql("SELECT * FROM s " + rest)).contains("\"total_rows\":90");
            }
        }
    }

    private static HttpCalls.Response ingest(TestCluster cluster, int logs)
            throws IOException, InterruptedException {
        return cluster.calls()
                .post(
                        "http://" + cluster.frontendHttp() + "/v1/ingest?table=w",
                        "{\"a\":1}\n".repeat(logs),
                        Map.of("Content-Type", "application/json"));
    }

    private static void askForTooMuch(TestCluster cluster)
            throws IOException, InterruptedException {
        for (var value : List.of("repeat('x', 40000000)", "repeat(chr(1), 15000000)")) {
            assertThat(
                            cluster.calls()
                                    .sql(cluster.frontendHttp(), "SELECT " + value, Map.of())
                                    .body())
                    .contains("TRN-005", "more heap");
        }
    }

    /// The query sends nothing, so no failed write can end it.
    private void abandonQuery(TestCluster cluster) throws IOException {
        ask(cluster, "SELECT max(md5(i::STRING)) FROM range(100000000000) r(i)");
        await().atMost(TIMEOUT).until(() -> list(cluster, "elapsed_time > 3000").contains("[[1]]"));
        leave(cluster);
    }

    private void stallReaders(TestCluster cluster) throws IOException, InterruptedException {
        fill(cluster);
        askUntilShed(cluster);
        cluster.sql("INSERT INTO t VALUES (-1, 'during')");
        leave(cluster);

        assertThat(cluster.sql("SELECT * FROM t ORDER BY ts").length()).isGreaterThan(ROWS * 9_600);
        assertThat(cluster.sql("SELECT count(*) FROM t")).contains("[[" + (ROWS + 1) + "]]");
    }

    private void askUntilShed(TestCluster cluster) throws IOException, InterruptedException {
        double before = countShed(cluster);
        for (int i = 0; i < READERS; i++) {
            ask(
                    cluster,
                    "SELECT * FROM t " + List.of("", "ORDER BY ts DESC", "LIMIT 5900").get(i % 3));
        }
        await().atMost(TIMEOUT).until(() -> countShed(cluster) > before);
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

    private static double countShed(TestCluster cluster) throws IOException, InterruptedException {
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
        return SHED.matcher(metrics)
                .results()
                .mapToDouble(count -> Double.parseDouble(count.group(1)))
                .sum();
    }
}
