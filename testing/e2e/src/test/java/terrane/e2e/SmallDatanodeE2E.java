package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.time.SystemClock;
import terrane.e2e.cluster.Child;
import terrane.e2e.cluster.Cli;
import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/// Datanodes with 512 MB for everything survive at once: clients that write as fast as the machine
/// takes it, the rows of a month in no order, and queries that read whole tables. No row is lost.
///
/// It takes ten minutes.
@Tag("soak")
class SmallDatanodeE2E {
    private static final String DURATION = "10m";
    private static final int MEGABYTES_MAX = 512;

    /// What `bin/terrane` and the defaults make of 512 MB: 45 % and 20 %.
    private static final int HEAP_MEGABYTES = 230;

    private static final String[] SETTINGS = {
        "datanode.duckdb.memory=102MiB", "datanode.memtable.size=20%"
    };

    private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

    @TempDir Path folder;

    @Test
    void datanodesStayWithinTheirMemory() throws Exception {
        var plan =
                ClusterPlan.usual("small-datanode", new StorageChoice.LocalFolder())
                        .with("datanode", SETTINGS)
                        .withHeap("datanode", HEAP_MEGABYTES);
        try (var cluster = TestCluster.start(plan);
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var datanodes =
                    IntStream.range(0, TestCluster.DATANODES).mapToObj(cluster::datanode).toList();
            var pids = datanodes.stream().map(Child::pid).toList();
            var loads = new ArrayList<Future<String>>();
            loads.add(threads.submit(() -> write(cluster, "steady")));
            loads.add(threads.submit(() -> write(cluster, "backfill")));

            long most = 0;
            var reads =
                    threads.submit(() -> {
                        while (!loads.stream().allMatch(Future::isDone)) {
                            readAll(cluster);
                        }
                        return null;
                    });
            while (!reads.isDone()) {
                for (var datanode : datanodes) {
                    most = Math.max(most, megabytes(datanode));
                }
                new SystemClock().sleep(CHECK_INTERVAL);
            }

            reads.get();
            for (var load : loads) {
                System.out.println(load.get()); // throws if a write failed or a row was lost
            }
            assertThat(datanodes).allMatch(Child::isRunning).extracting(Child::pid).isEqualTo(pids);
            assertThat(most).as("megabytes of a datanode").isLessThan(MEGABYTES_MAX);
        }
    }

    /// One series has more text than the heap, in files that overlap.
    @Test
    void longTextsEndNoDatanode() throws Exception {
        var plan =
                ClusterPlan.usual("long-texts", new StorageChoice.LocalFolder())
                        .with("datanode", SETTINGS)
                        .withHeap("datanode", HEAP_MEGABYTES);
        try (var cluster = TestCluster.start(plan)) {
            cluster.sql("CREATE TABLE t (ts TIMESTAMP TIME INDEX, n INT, line STRING)");
            for (int first = 0; first < 40; first++) {
                cluster.sql(
                        """
                        INSERT INTO t SELECT make_timestamp(i * 1000), i,
                        repeat(md5(i::STRING), 300) FROM range(%d, 30000, 40) r(i)
                        """
                                .formatted(first));
            }
            cluster.sql("ADMIN flush_table('t')");
            var body = folder.resolve("reply");
            for (var rest : List.of("", "ORDER BY ts DESC", "LIMIT 29000")) {
                assertThat(download(cluster, "SELECT * FROM t " + rest, body))
                        .as(rest)
                        .isEqualTo(200);
                assertThat(Files.size(body)).as(rest).isGreaterThan(29_000L * 9_600);
            }
            // DuckDB takes these over, and may refuse them for its memory.
            for (var rest : List.of("WHERE line LIKE '%a%'", "ORDER BY n LIMIT 29000")) {
                assertThat(download(cluster, "SELECT md5(line) FROM t " + rest, body))
                        .as(rest)
                        .isIn(200, 400, 413, 503);
            }
            assertThat(IntStream.range(0, TestCluster.DATANODES).mapToObj(cluster::datanode))
                    .allMatch(Child::isRunning);
        }
    }

    private static int download(TestCluster cluster, String sql, Path body)
            throws IOException, InterruptedException {
        var url = "http://" + cluster.frontendHttp() + "/v1/sql";
        return Curl.request(
                        url, "-m", "120", "-o", body.toString(), "--data-urlencode", "sql=" + sql)
                .status();
    }

    private static String write(TestCluster cluster, String order)
            throws IOException, InterruptedException {
        return Cli.run(
                List.of(
                        "bench",
                        "ingest",
                        "--frontend=" + cluster.frontendHttp(),
                        "--table=bench_" + order,
                        "--order=" + order,
                        "--connections=4",
                        "--warm-up=1s",
                        "--duration=" + DURATION));
    }

    /// Has datanodes send all rows of each table, and has DuckDB read them. The tables do not exist
    /// at first.
    private void readAll(TestCluster cluster) throws IOException, InterruptedException {
        var url = "http://" + cluster.frontendHttp() + "/v1/sql";
        for (var table : List.of("bench_steady", "bench_backfill")) {
            for (var columns : List.of("*", "max(usage_user + usage_idle), max(rack || os)")) {
                var sql = "sql=SELECT " + columns + " FROM " + table;
                var body = folder.resolve("reply").toString();
                // The faster the writes are, the longer it takes to read all their rows.
                var time = "x-greptime-timeout: 30m";
                var reply =
                        Curl.request(
                                url, "-m", "1810", "-H", time, "-o", body, "--data-urlencode", sql);
                assertThat(reply.status())
                        .as(() -> sql + ": " + beginning(Path.of(body)))
                        .isIn(200, 404);
            }
        }
    }

    private static String beginning(Path file) {
        try (var in = Files.newInputStream(file)) {
            return new String(in.readNBytes(1_000), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns what cannot be given back: the heap and native memory, without files that are
    /// mapped.
    private static long megabytes(Child datanode) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + datanode.pid() + "/status")).stream()
                .filter(line -> line.startsWith("RssAnon:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024)
                .findFirst()
                .orElseThrow();
    }
}
