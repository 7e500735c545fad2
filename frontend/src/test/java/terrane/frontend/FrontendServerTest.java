package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.ipc.ArrowFileReader;
import org.apache.arrow.vector.util.ByteArrayReadableSeekableByteChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import terrane.core.Address;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.MergeMode;
import terrane.core.time.SystemClock;
import terrane.core.time.Threads;
import terrane.duckdb.DuckDatabase;
import terrane.query.result.ArrowCompression;
import terrane.wire.message.FrontendRequest;
import terrane.wire.message.FrontendRequest.FlushTable;
import terrane.wire.message.FrontendRequest.MigrateRegion;
import terrane.wire.message.RegionRequest;
import terrane.wire.rpc.ReplyStream;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// Speaks HTTP to a whole frontend, behind which a fake metasrv and fake datanodes stand.
class FrontendServerTest {
    @TempDir Path folder;

    private final FakeCluster cluster = new FakeCluster();
    private final HttpClient client = HttpClient.newHttpClient();
    private FrontendServer server;

    @BeforeEach
    void start() throws InterruptedException {
        var defaults =
                FrontendConfig.of(
                        new Address("127.0.0.1", 0),
                        List.of(FakeCluster.METASRV),
                        new DuckDatabase.Limits(folder.resolve("spill"), 64 << 20, 2));
        var config =
                new FrontendConfig(
                        defaults.bind(),
                        defaults.ports(),
                        defaults.advertised(),
                        defaults.tls(),
                        defaults.protection(),
                        defaults.browsers(),
                        defaults.metasrvs(),
                        defaults.database(),
                        Optional.empty(),
                        defaults.writes(),
                        defaults.queryTimeout(),
                        Duration.ofMillis(200),
                        defaults.hasDirectScan(),
                        FrontendConfig.Monitoring.NONE,
                        defaults.drain());
        server =
                new FrontendServer(
                        config, cluster, () -> {}, new SystemClock(), Randomness.system());
        assertThat(server.awaitReady(Duration.ofSeconds(10))).isTrue();
    }

    @AfterEach
    void stop() {
        server.close();
        client.close();
    }

    private HttpRequest.Builder to(String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:%d%s".formatted(server.port(), path)));
    }

    private HttpResponse<String> send(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(to(path).GET());
    }

    private HttpResponse<String> write(String lines) throws IOException, InterruptedException {
        return send(to("/v1/influxdb/write?db=public").POST(BodyPublishers.ofString(lines)));
    }

    private HttpResponse<String> sql(String sql) throws IOException, InterruptedException {
        return sql(sql, "greptimedb_v1");
    }

    private HttpResponse<String> sql(String sql, String format)
            throws IOException, InterruptedException {
        var form = "sql=" + URLEncoder.encode(sql, StandardCharsets.UTF_8);
        return send(
                to("/v1/sql?db=public&format=" + format)
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString(form)));
    }

    /// The body without the time that it took.
    private static String output(HttpResponse<String> response) {
        return response.body()
                .replaceAll("\"execution_time_ms\":[0-9]+", "\"execution_time_ms\":0");
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        var out = new ByteArrayOutputStream();
        try (var zip = new GZIPOutputStream(out)) {
            zip.write(bytes);
        }
        return out.toByteArray();
    }

    private int landed(String table) {
        return cluster.table(table).orElseThrow().regions().stream()
                .flatMap(region -> cluster.log(region).stream())
                .mapToInt(entry -> entry.rows().rowCount())
                .sum();
    }

    @Test
    void clientsAreSentAwayBeforeRequestsAreRefused() throws Exception {
        var close = Optional.of("close");
        assertThat(get("/ready").statusCode()).isEqualTo(200);
        assertThat(get("/ping").headers().firstValue("Connection")).isNotEqualTo(close);
        server.sendClientsAway(Duration.ZERO);
        assertThat(get("/ready").statusCode()).isEqualTo(503);
        assertThat(get("/health").statusCode()).isEqualTo(200);
        var answer = write("late f=1 1");
        assertThat(answer.statusCode()).isEqualTo(204);
        assertThat(answer.headers().firstValue("Connection")).isEqualTo(close);
    }

    @Test
    void healthPingAndMetricsAnswerAsClientsExpect() throws Exception {
        assertThat(get("/health").body()).contains("\"status\":\"pass\"");
        assertThat(get("/v1/influxdb/health").statusCode()).isEqualTo(200);
        assertThat(get("/ping").statusCode()).isEqualTo(204);
        assertThat(get("/v1/influxdb/ping").headers().firstValue("X-Influxdb-Version")).isPresent();
        assertThat(get("/metrics").body()).contains("terrane_frontend_rows_written_total");
    }

    @Test
    void queryThatDoesNotFitIntoTheCacheOfADatanodeIsScanned() throws Exception {
        assertThat(write("cpu,host=a usage=1 7").statusCode()).isEqualTo(204);
        var parts = new ArrayDeque<>(List.of(new RegionRequest.ScanChunk(3, new byte[0])));
        cluster.nextScan(_ ->
                new ReplyStream<>() {
                    @Override
                    public Optional<RegionRequest.ScanChunk> next() {
                        return Optional.ofNullable(parts.poll());
                    }

                    @Override
                    public void close() {}
                });
        assertThat(output(sql("SELECT count(*) FROM cpu"))).contains("[[3]]");
        assertThat(cluster.scans()).hasSize(1);
    }

    /// Each part but the first is larger than what a frontend holds back.
    @Test
    void textOfDatanodesIsPassedOn() throws Exception {
        assertThat(write("cpu,host=a usage=1 7").statusCode()).isEqualTo(204);
        var rows = ",[\"a\",1.0,7]".repeat(400_000);
        int middle = 17;
        for (var format : List.of("greptimedb_v1", "influxdb_v1")) {
            cluster.nextText(texts(rows.substring(0, middle), rows.substring(middle), rows));
            var response = sql("SELECT * FROM cpu", format);
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.body())
                    .contains("[" + rows.substring(1) + rows + "]")
                    .doesNotContain("[,");
        }
        cluster.nextText(texts());
        assertThat(sql("SELECT * FROM cpu").body())
                .contains("{\"name\":\"host\",\"data_type\":\"String\"}")
                .contains("\"rows\":[],\"total_rows\":0");
        cluster.nextText(texts("a,1.0,7\r\n"));
        assertThat(sql("SELECT * FROM cpu", "csv").body()).isEqualTo("a,1.0,7\r\n");
    }

    private static ReplyStream<RegionRequest.TextChunk> texts(String... parts) {
        var left = new ArrayDeque<>(List.of(parts));
        return new ReplyStream<>() {
            @Override
            public Optional<RegionRequest.TextChunk> next() {
                return Optional.ofNullable(left.poll())
                        .map(text -> text.getBytes(StandardCharsets.UTF_8))
                        .map(text -> new RegionRequest.TextChunk(1, ByteBuffer.wrap(text)));
            }

            @Override
            public void close() {}
        };
    }

    @Test
    void clientsOfInfluxDb1WriteWithoutAPrefixAndLearnThatInfluxQlIsNotSpoken() throws Exception {
        var points = BodyPublishers.ofString("cpu,host=a usage=1 7");
        assertThat(send(to("/write?db=public").POST(points)).statusCode()).isEqualTo(204);
        assertThat(landed("cpu")).isEqualTo(1);
        var query = send(to("/query?q=SHOW%20MEASUREMENTS").POST(BodyPublishers.noBody()));
        assertThat(query.statusCode()).isEqualTo(400);
        assertThat(query.body()).contains("/v1/sql").contains("TRN-006");
    }

    @Test
    void whatIsNotThereIsAnsweredWithWhatIs() throws Exception {
        assertThat(get("/nowhere").statusCode()).isEqualTo(404);
        assertThat(get("/nowhere").body()).contains("GET /nowhere").contains("POST /v1/sql");
        assertThat(get("/v1/influxdb/write").body()).contains("POST /v1/influxdb/write");
    }

    @Test
    void whatTheServerItselfRefusesIsSaidInWordsToo() throws Exception {
        assertThat(
                        raw(
                                "GET /v1/prometheus/api/v1/series?match[]=up{a=\"[%5D\"}"
                                        + " HTTP/1.1\r\n"
                                        + "Host: localhost\r\n"
                                        + "Connection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 200");
        var malformed = raw("GET /v1/sql?sql=%zz HTTP/1.1\r\nHost: localhost\r\n\r\n");
        assertThat(malformed).startsWith("HTTP/1.1 400").contains("is not url-encoded");
        var large =
                raw(
                        "GET /health HTTP/1.1\r\nHost: localhost\r\nX: "
                                + "a".repeat(50_000)
                                + "\r\n\r\n");
        assertThat(large).contains("was not carried out").contains("TRN-001");
        var checked = raw("HEAD /health HTTP/1.1\r\nHost: localhost\r\n\r\n");
        assertThat(checked).as("load balancers ask so").startsWith("HTTP/1.1 200");
    }

    @Test
    void aUrlMayHaveALongQuery() throws Exception {
        String request =
                "GET /v1/sql?sql=SELECT+length('%s')+n HTTP/1.1\r\nHost: localhost\r\n\r\n";

        assertThat(untilClosed(request.formatted("a".repeat(100_000)))).contains("[[100000]]");
        assertThat(raw(request.formatted("a".repeat(128 << 10))))
                .startsWith("HTTP/1.1 414")
                .contains("longer than 128 KiB; POST");
    }

    @Test
    void foreignWebPagesChangeNothing() throws Exception {
        write("cpu,host=a usage=1 7");
        var headers =
                List.of(
                        "Host: 127.0.0.1\r\nOrigin: http://evil.example",
                        "Host: 127.0.0.1\r\nOrigin: null",
                        "Host: 127.0.0.1\r\nSec-Fetch-Site: cross-site",
                        "Host: evil.example:4000\r\nOrigin: http://evil.example:4000");
        for (var header : headers) {
            var drop = "sql=DROP+TABLE+cpu";
            for (var request :
                    List.of(
                            post("/v1/sql", header, drop),
                            "GET /v1/sql?%s HTTP/1.1\r\n%s\r\n\r\n".formatted(drop, header),
                            post("/write", header, "cpu,host=a usage=2 8"),
                            post("/v1/influxdb/api/v2/write", header, "cpu,host=a usage=2 8"),
                            post("/admin/region-migration", header, ""),
                            "GET /admin/live HTTP/1.1\r\n%s\r\n\r\n".formatted(header),
                            post("/nowhere", header, ""))) {
                assertThat(raw(request)).startsWith("HTTP/1.1 403").contains("TRN-026");
            }
        }
        assertThat(landed("cpu")).isEqualTo(1);
    }

    @Test
    void consoleIsServedWithAStrictPolicyAndSentAgainOnlyWhenItHasChanged() throws Exception {
        var page = get("/");
        assertThat(page.body()).startsWith("<!doctype html>").doesNotContain("<style", "style=");
        assertThat(page.headers().firstValue("Content-Security-Policy").orElseThrow())
                .contains("default-src 'none'", "script-src 'self'", "frame-ancestors 'none'")
                .doesNotContain("unsafe");
        var digest = page.headers().firstValue("ETag").orElseThrow();
        assertThat(send(to("/").header("If-None-Match", digest)).statusCode()).isEqualTo(304);
        var packed =
                client.send(
                        to("/console/app.js").header("Accept-Encoding", "gzip").build(),
                        BodyHandlers.ofByteArray());
        try (var script = new GZIPInputStream(new ByteArrayInputStream(packed.body()))) {
            assertThat(new String(script.readAllBytes(), StandardCharsets.UTF_8))
                    .contains("import");
        }
        for (var path : List.of("/console/none.js", "/console/ConsoleFiles.class", "/console/")) {
            assertThat(get(path).statusCode()).as(path).isEqualTo(404);
        }
        assertThat(get("/dashboard/").headers().firstValue("Location")).contains("/");
    }

    @Test
    void adminApiIsThatOfTheMetasrvLeader() throws Exception {
        var leaderless = get("/admin/procedures");
        assertThat(leaderless.statusCode()).isEqualTo(503);
        assertThat(leaderless.body()).contains("no metasrv leads");
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            cluster.leadMetasrvAt(new Address("127.0.0.1", listener.getLocalPort()));
            assertThat(raw("GET /admin/route?table=a|b HTTP/1.1\r\nHost: localhost\r\n\r\n"))
                    .startsWith("HTTP/1.1 400");
            var answer =
                    client.sendAsync(
                            to("/admin/procedure/cancel?procedure_id=7")
                                    .header("Content-Type", "application/x-www-form-urlencoded")
                                    .POST(BodyPublishers.ofString("a=b"))
                                    .build(),
                            BodyHandlers.ofString());
            try (var connection = listener.accept()) {
                var request = new StringBuilder();
                while (!request.toString().endsWith("a=b")) {
                    request.append((char) connection.getInputStream().read());
                }
                assertThat(request.toString())
                        .startsWith("POST /admin/procedure/cancel?procedure_id=7 HTTP/1.1\r\n");
                var reply = "HTTP/1.1 409 X\r\nContent-Length: 2\r\n\r\n{}";
                connection.getOutputStream().write(reply.getBytes(StandardCharsets.UTF_8));
                assertThat(answer.get().statusCode()).isEqualTo(409);
                assertThat(answer.get().body()).isEqualTo("{}");
            }
        }
    }

    private static String post(String path, String headers, String body) {
        return "POST %s HTTP/1.1\r\n%s\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(path, headers, body.length(), body);
    }

    @Test
    void bodyThatIsMalformedOrCutOffIsRefusedInWords() throws Exception {
        var chunked = "Transfer-Encoding: chunked\r\n\r\n";
        var next = post("/write", "Host: localhost", "cpu,host=a usage=1 7");
        for (var path : List.of("/v1/sql", "/v1/influxdb/write", "/write", "/api/v2/write")) {
            for (var body :
                    List.of(
                            chunked + "zz\r\n0\r\n\r\n" + next,
                            chunked + "-5\r\n0\r\n\r\n" + next,
                            chunked + "fffffffff\r\n0\r\n\r\n" + next,
                            chunked + "5\r\ncpu",
                            chunked + "3\r\ncpu\r\n",
                            "Content-Length: 50\r\n\r\ncpu,host=a usage=1 7")) {
                var answer =
                        untilClosed(
                                "POST %s HTTP/1.1\r\nHost: localhost\r\n%s".formatted(path, body));
                assertThat(answer)
                        .as(path + " " + body)
                        .startsWith("HTTP/1.1 400")
                        .contains("cut off", "malformed", "TRN-001")
                        .containsOnlyOnce("HTTP/1.1");
            }
        }
        assertThat(cluster.table("cpu")).isEmpty();
    }

    /// All answers to a client that sends no more.
    private String untilClosed(String requests) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(requests.getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /// For requests that no client sends; the answer up to where its headers or its JSON ends.
    private String raw(String request) throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            var end = request.startsWith("HEAD") ? "\r\n\r\n" : "}";
            var answer = new StringBuilder();
            int next = socket.getInputStream().read();
            while (next >= 0 && answer.indexOf(end) < 0) {
                answer.append((char) next);
                next = answer.indexOf(end) < 0 ? socket.getInputStream().read() : -1;
            }
            return answer.toString();
        }
    }

    @Test
    void pointsMakeTheirTable() throws Exception {
        assertThat(write("cpu,host=a usage=1.5,n=2i 7\ncpu,host=b usage=2").statusCode())
                .isEqualTo(204);
        var table = cluster.table("cpu").orElseThrow();
        assertThat(table.schema().columns())
                .extracting(Column::name)
                .containsExactly("host", "greptime_timestamp", "usage", "n");
        assertThat(table.schema().mergeMode()).isEqualTo(MergeMode.LAST_NON_NULL);
        assertThat(landed("cpu")).isEqualTo(2);
    }

    @Test
    void writerLearnsUnderWhichEpochItWasAcknowledged() throws Exception {
        var epochs = write("cpu,host=a usage=1 7").headers().firstValue("Terrane-Epochs");
        assertThat(epochs).hasValueSatisfying(text -> assertThat(text).matches("\\d+=1"));
    }

    @Test
    void newFieldsBecomeColumns() throws Exception {
        write("cpu,host=a usage=1 7");
        assertThat(write("cpu,host=a,dc=x idle=3u 8").statusCode()).isEqualTo(204);
        var schema = cluster.table("cpu").orElseThrow().schema();
        assertThat(schema.column("idle").orElseThrow().type()).isEqualTo(ColumnType.UINT64);
        assertThat(schema.tags()).extracting(Column::name).containsExactly("host", "dc");
        assertThat(landed("cpu")).isEqualTo(2);
    }

    @Test
    void everyWritePathTakesGzip() throws Exception {
        var body = gzip("m f=1 1".getBytes(StandardCharsets.UTF_8));
        for (var path :
                List.of(
                        "/v1/influxdb/write",
                        "/v1/influxdb/api/v2/write?org=o&bucket=public&precision=ns",
                        "/api/v2/write?org=o&bucket=greptime-public")) {
            var request = to(path).header("Content-Encoding", "gzip");
            request.header("Authorization", "Token ignored");
            assertThat(send(request.POST(BodyPublishers.ofByteArray(body))).statusCode())
                    .as(path)
                    .isEqualTo(204);
        }
        assertThat(landed("m")).isEqualTo(3);
    }

    @Test
    void malformedLineWritesNothingAndSaysWhere() throws Exception {
        var response = write("good f=1 1\nbad f=x 1");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("line 2, column 7: 'x' is not a value");
        assertThat(cluster.table("good")).isEmpty();
    }

    @Test
    void conflictOfTypesWritesNothingAndNamesBoth() throws Exception {
        write("cpu f=1 1");
        var response = write("new f=1 1\ncpu f=1i 2");
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body())
                .contains("line 2: column 'f' of table 'cpu'", "Float64", "Int64", "TRN-004");
        assertThat(cluster.table("new")).isEmpty();
        assertThat(landed("cpu")).isEqualTo(1);
    }

    @Test
    void bombIsRefusedWithoutBeingUnpacked() throws Exception {
        var bomb = gzip(new byte[80 << 20]);
        var request = to("/v1/influxdb/write").header("Content-Encoding", "gzip");
        var response = send(request.POST(BodyPublishers.ofByteArray(bomb)));
        assertThat(response.statusCode()).isEqualTo(413);
        assertThat(response.body()).contains("larger than 67108864 bytes");
        assertThat(get("/health").statusCode()).isEqualTo(200);
    }

    @Test
    void unknownDatabasePrecisionAndEncodingAreRefused() throws Exception {
        var line = BodyPublishers.ofString("m f=1");
        assertThat(send(to("/v1/influxdb/write?db=other").POST(line)).body())
                .contains("database 'other' does not exist");
        assertThat(send(to("/v1/influxdb/write?precision=y").POST(line)).body())
                .contains("unknown precision 'y'");
        var packed = to("/v1/influxdb/write").header("Content-Encoding", "br").POST(line);
        assertThat(send(packed).statusCode()).isEqualTo(400);
        var broken = to("/v1/influxdb/write").header("Content-Encoding", "gzip").POST(line);
        assertThat(send(broken).body()).contains("body is not gzip");
    }

    @Test
    void repeatedKeyWritesOnce() throws Exception {
        for (int i = 0; i < 3; i++) {
            var request = to("/v1/influxdb/write").header("Idempotency-Key", "batch 1");
            var response = send(request.POST(BodyPublishers.ofString("m f=1 1")));
            assertThat(response.statusCode()).isEqualTo(204);
        }
        assertThat(landed("m")).isEqualTo(1);
    }

    @Test
    void statementsAreAnsweredInOrder() throws Exception {
        var response =
                sql(
                        "CREATE TABLE t (host STRING, ts TIMESTAMP(3) TIME INDEX, v DOUBLE,"
                                + " PRIMARY KEY (host)); INSERT INTO t VALUES ('a', 1, 0.5), ('b',"
                                + " 2, NULL); SHOW TABLES; DESCRIBE t");
        assertThat(output(response))
                .isEqualTo(
                        """
                        {"output":[{"affectedrows":0},{"affectedrows":2},\
                        {"records":{"schema":{"column_schemas":[\
                        {"name":"Tables","data_type":"String"}]},\
                        "rows":[["t"]],"total_rows":1}},\
                        {"records":{"schema":{"column_schemas":[\
                        {"name":"Column","data_type":"String"},\
                        {"name":"Type","data_type":"String"},\
                        {"name":"Key","data_type":"String"},\
                        {"name":"Null","data_type":"String"},\
                        {"name":"Default","data_type":"String"},\
                        {"name":"Semantic Type","data_type":"String"}]},"rows":[\
                        ["host","String","PRI","YES","","TAG"],\
                        ["ts","TimestampMillisecond","PRI","NO","","TIMESTAMP"],\
                        ["v","Float64","","YES","","FIELD"]],"total_rows":3}}],\
                        "execution_time_ms":0}\
                        """);
        assertThat(landed("t")).isEqualTo(2);
    }

    @Test
    void insertTakesExpressionsAndQueries() throws Exception {
        var response =
                sql(
                        "CREATE TABLE t (ts TIMESTAMP TIME INDEX, v DOUBLE, s STRING); INSERT INTO"
                                + " t VALUES (1, 1, \"a\"), (now() + INTERVAL '1h', 3 / 2,"
                                + " upper('b'))");
        assertThat(output(response)).contains("[{\"affectedrows\":0},{\"affectedrows\":2}]");
        assertThat(output(sql("INSERT INTO t (ts, v) SELECT i, i FROM range(40000) r(i)")))
                .contains("[{\"affectedrows\":40000}]");
        assertThat(landed("t")).isEqualTo(40_002);
        assertThat(sql("INSERT INTO t (ts, v) SELECT 1, 'x'").statusCode()).isEqualTo(400);
        assertThat(sql("INSERT INTO t VALUES (1, nothing(), '')").statusCode()).isEqualTo(400);
    }

    @Test
    void severalTablesAreDroppedOrNone() throws Exception {
        sql("CREATE TABLE a (ts TIMESTAMP TIME INDEX); CREATE TABLE b LIKE a");
        assertThat(sql("DROP TABLE a, c").statusCode()).isEqualTo(404);
        assertThat(cluster.table("a")).isPresent();
        assertThat(sql("DROP TABLE a, b").statusCode()).isEqualTo(200);
        assertThat(cluster.table("b")).isEmpty();
    }

    @Test
    void selectAnswersRows() throws Exception {
        assertThat(output(sql("SELECT 1 AS one, 'x' AS s, NULL AS n")))
                .contains("\"rows\":[[1,\"x\",null]],\"total_rows\":1");
        assertThat(output(get("/v1/sql?sql=SELECT%202%20AS%20two"))).contains("[[2]]");
        assertThat(output(sql("SHOW DATABASES"))).contains("[\"public\"]");
        write("cpu f=1 1");
        assertThat(output(sql("SELECT table_name FROM information_schema.tables")))
                .contains("[\"cpu\"]");
    }

    @Test
    void explainShowsWhichPartOfAQueryRunsWhere() throws Exception {
        sql(
                """
                CREATE TABLE cpu (host STRING, ts TIMESTAMP(3) TIME INDEX, usage DOUBLE,
                  PRIMARY KEY (host))
                PARTITION ON COLUMNS (host) (host < 'm', host >= 'm')
                """);
        var regions = cluster.table("cpu").orElseThrow().regions();
        assertThat(output(sql("EXPLAIN SELECT count(*) FROM cpu WHERE host = 'a'")))
                .contains("\"plan_type\"", "[\"method\",\"AGGREGATES: ")
                .contains("\"region\",\"%s of cpu: datanode 1 at".formatted(regions.get(0)))
                .contains("\"pruned region\",\"%s of cpu\"".formatted(regions.get(1)))
                .doesNotContain("faster method");
        assertThat(output(sql("EXPLAIN SELECT * FROM cpu WHERE usage > 90")))
                .contains("[\"method\",\"ROWS: ", "AGGREGATES is not possible: it ");
        assertThat(output(sql("EXPLAIN SELECT stddev(usage) FROM cpu")))
                .contains("[\"method\",\"PUSHDOWN: ", "groups with spread(usage) of cpu");
        assertThat(output(sql("EXPLAIN SELECT mad(usage::FLOAT) FROM cpu")))
                .contains("[\"method\",\"DATANODE: ", "ROWS is not possible: it ")
                .contains("PUSHDOWN is not possible: mad needs all rows")
                .contains("\"duckdb plan\",", "mad");
        cluster.lead(FakeCluster.hint(regions.get(1), 2, 2), true);
        await().untilAsserted(() ->
                assertThat(output(sql("EXPLAIN SELECT mad(usage::FLOAT) FROM cpu")))
                        .contains("[\"method\",\"FRONTEND: ")
                        .contains("DATANODE is not possible: several datanodes")
                        .contains("DISTRIBUTED is not possible: mad needs the rows"));
        assertThat(output(sql("EXPLAIN SELECT host, mad(usage::FLOAT) FROM cpu GROUP BY host")))
                .contains("[\"method\",\"DISTRIBUTED: ")
                .contains("[\"on each datanode\",\"SELECT host, ")
                .doesNotContain("on the frontend\"");
        var deviation = "EXPLAIN SELECT stddev(gamma(usage)) FROM cpu";
        assertThat(output(sql(deviation)))
                .contains("EXPORT_STATE", "[\"on the frontend\",\"SELECT finalize(combine_aggr(");
        assertThat(output(sql("SET datanode_query = FALSE; " + deviation)))
                .contains("DISTRIBUTED is not possible: datanode_query is off", "FRONTEND: ");
        assertThat(cluster.scans()).isEmpty();
    }

    @Test
    void explainWorksWithQueriesOnly() throws Exception {
        assertThat(sql("EXPLAIN DROP TABLE cpu").body())
                .contains("EXPLAIN shows how a SELECT runs");
        assertThat(sql("EXPLAIN SELECT * FROM nowhere").body()).contains("nowhere");
        assertThat(output(sql("EXPLAIN ANALYZE SELECT * FROM range(5)")))
                .contains("\"planning_ms\"", "[\"frontend\",null,\"FRONTEND\",null")
                .contains(",null,5,null,");
    }

    private HttpResponse<String> query(String parameters, String sql, String... headers)
            throws IOException, InterruptedException {
        var request =
                to(
                        "/v1/sql?"
                                + parameters
                                + "&sql="
                                + URLEncoder.encode(sql, StandardCharsets.UTF_8));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return send(request.GET());
    }

    private static final String MIXED =
            "SELECT * FROM (VALUES ('a', 1, 0.5::DOUBLE, TIMESTAMP_MS '1970-01-01 00:00:01.5'),"
                    + " ('x, \"y\"', NULL, 'nan', NULL)) t(name, n, \"f,g\", ts)";

    @Test
    void resultsComeInTheFormatsOfGreptimeDb() throws Exception {
        var bodies =
                Map.of(
                        "csv",
                        "a,1,0.5,1500\r\n\"x, \"\"y\"\"\",,,\r\n",
                        "CSVWITHNAMES",
                        "name,n,\"f,g\",ts\r\na,1,0.5,1500\r\n\"x, \"\"y\"\"\",,,\r\n",
                        "csvWithNamesAndTypes",
                        "name,n,\"f,g\",ts\r\nString,Int32,Float64,TimestampMillisecond\r\n"
                                + "a,1,0.5,1500\r\n\"x, \"\"y\"\"\",,,\r\n",
                        "table",
                        """
                        ┌─name───────┬─n────┬─f,g──┬─ts───┐
                        │ "a"        │ 1    │ 0.5  │ 1500 │
                        │ "x, \\"y\\"" │ null │ null │ null │
                        └────────────┴──────┴──────┴──────┘
                        """,
                        "influxdb_v1",
                        """
                        {"results":[{"statement_id":0,"series":[{"name":"","columns":["name","n",\
                        "f,g","ts"],"values":[["a",1,0.5,1500],["x, \\"y\\"",null,null,null]]}]}],\
                        "execution_time_ms":0}\
                        """,
                        "json",
                        """
                        {"data":[{"name":"a","n":1,"f,g":0.5,"ts":1500},\
                        {"name":"x, \\"y\\"","n":null,"f,g":null,"ts":null}],\
                        "execution_time_ms":0}\
                        """);
        for (var format : bodies.keySet()) {
            var response = query("format=" + format, MIXED);
            assertThat(output(response)).isEqualTo(bodies.get(format));
            assertThat(response.headers().firstValue("x-greptime-format").orElseThrow())
                    .isEqualToIgnoringCase(format);
            assertThat(response.headers().firstValue("x-greptime-execution-time"))
                    .hasValueSatisfying(millis -> assertThat(millis).containsOnlyDigits());
        }
        assertThat(query("format=null", MIXED).body())
                .matches("2 rows in set\\.\nElapsed: [0-9]\\.[0-9]{3} sec\\.\n");
        assertThat(query("format=influxdb_v1&epoch=ns", MIXED).body()).contains("1500000000]");
        assertThat(query("format=influxdb_v1&epoch=s", MIXED).body()).contains("0.5,1]");
        assertThat(query("format=csv&limit=1", MIXED).body()).isEqualTo("a,1,0.5,1500\r\n");
        assertThat(query("limit=1", MIXED).body()).contains("\"total_rows\":1}");
        assertThat(query("format=csv", "SHOW TABLES").body()).isEmpty();
        assertThat(query("format=csv", "SELECT NULL").body()).isEqualTo("\"\"\r\n");
    }

    @Test
    void arrowFormatIsAFileThatArrowReads() throws Exception {
        for (var compression : List.of("", "&compression=zstd", "&compression=lz4")) {
            var sql = "SELECT i, 'text ' || i AS t FROM range(20000) r(i)";
            var request =
                    to(
                            "/v1/sql?format=arrow%s&sql=%s"
                                    .formatted(
                                            compression,
                                            URLEncoder.encode(sql, StandardCharsets.UTF_8)));
            var response = client.send(request.GET().build(), BodyHandlers.ofByteArray());
            assertThat(response.headers().firstValue("Content-Type")).hasValue("application/arrow");
            long rows = 0;
            try (var allocator = new RootAllocator();
                    var reader =
                            new ArrowFileReader(
                                    new ByteArrayReadableSeekableByteChannel(response.body()),
                                    allocator,
                                    ArrowCompression.factory())) {
                while (reader.loadNextBatch()) {
                    var root = reader.getVectorSchemaRoot();
                    assertThat(root.getVector("i").getObject(0)).isEqualTo(rows);
                    assertThat(root.getVector("t").getObject(0)).hasToString("text " + rows);
                    rows += root.getRowCount();
                }
            }
            assertThat(rows).isEqualTo(20_000);
        }
    }

    @Test
    void unknownFormatsAndOptionsAreRefusedWithThoseThatThereAre() throws Exception {
        assertThat(query("format=xml", "SELECT 1").body())
                .contains("unknown format 'xml'", "greptimedb_v1", "csvWithNames", "arrow");
        assertThat(query("format=influxdb_v1&epoch=day", "SELECT 1").body()).contains("ns, u, ms");
        assertThat(query("format=arrow&compression=gzip", "SELECT 1").body()).contains("lz4, zstd");
        assertThat(query("limit=-1", "SELECT 1").body()).contains("limit=100");
        var several = query("format=csv", "CREATE TABLE t (ts TIMESTAMP TIME INDEX); SELECT 1");
        assertThat(several.statusCode()).isEqualTo(400);
        assertThat(several.body()).contains("format=csv takes one statement");
        assertThat(cluster.table("t")).isEmpty();
    }

    @Test
    void driversReadTheVariablesThatTheySet() throws Exception {
        assertThat(output(sql("SET @@session.autocommit = 0, NAMES utf8mb4; SELECT @@autocommit")))
                .contains("[[0]]");
        assertThat(output(sql("SET extra_float_digits = 3; SHOW extra_float_digits")))
                .contains("[[\"3\"]]");
        assertThat(output(sql("SET time_zone = '+08:00'; SHOW TIME ZONE"))).contains("+08:00");
        assertThat(output(sql("SET search_path TO \"$user\", public; SHOW search_path")))
                .contains("[[\"public\"]]");
        assertThat(sql("SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY").statusCode())
                .isEqualTo(200);
        assertThat(output(sql("DESCRIBE information_schema.schemata")))
                .contains("[\"schema_name\",\"String\"");
    }

    @Test
    void settingsHoldForTheStatementsOfOneRequest() throws Exception {
        assertThat(output(sql("USE information_schema; SELECT count(*) >= 0 FROM tables")))
                .contains("[[true]]");
        sql("CREATE TABLE t (ts TIMESTAMP(3) TIME INDEX)");
        sql("SET time_zone = '+08:00'; INSERT INTO t VALUES ('1970-01-01 08:00:01')");
        var inserted = cluster.log(cluster.table("t").orElseThrow().regions().getFirst());
        assertThat(inserted.getFirst().rows().columns().getFirst())
                .isInstanceOfSatisfying(
                        ColumnValues.Longs.class,
                        times -> assertThat(times.values()).containsExactly(1_000));
        var local = "SELECT epoch_ms(TIMESTAMP_MS '1970-01-01 08:00:01') AS x";
        assertThat(query("", local, "x-greptime-timezone", "Asia/Shanghai").body())
                .contains("[[1000]]");
        assertThat(output(sql(local))).contains("[[28801000]]");
        assertThat(sql("SET TIME ZONE 'Mars'").body()).contains("unknown time zone 'Mars'");
        assertThat(output(sql("SET direct_scan = FALSE; EXPLAIN SELECT * FROM t")))
                .contains("ROWS is not possible: direct_scan is off", "DATANODE: ");
        assertThat(output(sql("EXPLAIN SELECT * FROM t"))).contains("ROWS: ");
        assertThat(sql("SET direct_scan = 'maybe'").body()).contains("SET direct_scan = FALSE");
        assertThat(sql("SET speed = 9").body()).contains("there is no setting 'speed'");
    }

    @Test
    void valuesTakeThePlacesOfParameters() throws Exception {
        var values =
                URLEncoder.encode("[\"it's; -- $2\",-5,0.5,null,true]", StandardCharsets.UTF_8);
        assertThat(output(query("params=" + values, "SELECT ?, 1 -?, ?, ?, ? AND '?' = '?'")))
                .contains("[[\"it's; -- $2\",6,\"0.5\",null,true]]");
        assertThat(
                        output(
                                query(
                                        "params=[7,8]".replace("[", "%5B").replace("]", "%5D"),
                                        "SELECT $2, $1, $2")))
                .contains("[[8,7,8]]");
        var few = query("params=%5B7%5D", "SELECT $2");
        assertThat(few.body()).contains("line 1, column 8", "$1 to $1");
        assertThat(query("params=%5B7%5D", "SELECT 1").body()).contains("more values than");
        assertThat(query("params=7", "SELECT ?").body()).contains("must be a JSON array");
    }

    private static final String ENDLESS =
            "SELECT count(*) FROM range(10000000) a, range(1000000) b WHERE a <> b";

    @Test
    void queryEndsWhenItsTimeIsOver() throws Exception {
        var byHeader = query("", ENDLESS, "x-greptime-timeout", "200ms");
        assertThat(byHeader.statusCode()).isEqualTo(408);
        assertThat(byHeader.body()).contains("took too long", "TRN-034");
        assertThat(sql("SET query_timeout = 200; " + ENDLESS).statusCode()).isEqualTo(408);
        assertThat(query("", "SELECT 1", "x-greptime-timeout", "soon").body())
                .contains("x-greptime-timeout is not a duration");
        assertThat(output(sql("SHOW PROCESSLIST"))).doesNotContain("range(10000000)");
    }

    @Test
    void runningQueryIsListedAndKilled() throws Exception {
        var answers = new LinkedBlockingQueue<String>();
        Threads.virtual(
                "victim",
                () -> {
                    try {
                        answers.add(
                                query("", ENDLESS, "Authorization", "Basic YW5uOnNlY3JldA==")
                                        .body());
                    } catch (IOException | InterruptedException e) {
                        answers.add(e.toString());
                    }
                });
        var list =
                "SELECT id, client, user FROM information_schema.process_list WHERE query LIKE"
                        + " 'SELECT count%'";
        await().until(() -> query("format=csv", list).body().contains("ann"));
        var row = query("format=csv", list).body().strip().split(",", -1);
        assertThat(row[0]).isEqualTo(server.address() + "/" + row[0].replaceAll(".*/", ""));
        assertThat(row[1]).startsWith("http[127.0.0.1:");
        assertThat(output(sql("SHOW FULL PROCESSLIST"))).contains("Start Time", row[0]);

        assertThat(sql("KILL 'elsewhere:4000/1'").body()).contains("another frontend");
        assertThat(sql("KILL 'x'").body()).contains("SHOW PROCESSLIST");
        assertThat(output(sql("KILL 'X'".replace("X", row[0])))).contains("{\"affectedrows\":1}");
        assertThat(answers.take()).contains("ended by KILL", "TRN-037");
        assertThat(output(sql("KILL 'X'".replace("X", row[0])))).contains("{\"affectedrows\":0}");
    }

    @Test
    void slowQueriesAreATable() throws Exception {
        assertThat(sql("SET query_timeout = '300ms'; " + ENDLESS).statusCode()).isEqualTo(408);
        var slow =
                query(
                        "format=csv",
                        "SELECT cost >= 300, threshold, query, is_promql, timestamp >"
                                + " now()::TIMESTAMP - INTERVAL 1 hour FROM slow_queries",
                        "x-greptime-db-name",
                        "greptime_private");
        assertThat(slow.body()).isEqualTo("true,200,\"%s\",false,true\r\n".formatted(ENDLESS));
    }

    @Test
    void clientThatStopsReadingEndsItsQuery() throws Exception {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            var sql = "SELECT repeat('x', 1000) FROM range(10000000)";
            var path = "/v1/sql?sql=" + URLEncoder.encode(sql, StandardCharsets.UTF_8);
            var request =
                    "GET %s HTTP/1.1\r\nHost: localhost\r\nx-greptime-timeout: 2s\r\n\r\n"
                            .formatted(path);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream().read()).isEqualTo('H');
            await().untilAsserted(() ->
                    assertThat(sql("SHOW PROCESSLIST").body()).doesNotContain("repeat"));
        }
    }

    @Test
    void badStatementsAreRefusedWithCodeAndMessage() throws Exception {
        for (var bad :
                List.of(
                        "SELEC 1",
                        "SELECT FROM",
                        "INSERT INTO nowhere VALUES (1)",
                        "SELECT * FROM nowhere",
                        "DROP TABLE nowhere",
                        "ADMIN fly()",
                        "ADMIN migrate_region(1)",
                        "ADMIN migrate_region(1, 2, 'x')",
                        "ADMIN migrate_region(1, 2, 3, 0)",
                        "ADMIN migrate_region(-1, 2, 3, 60)",
                        "ADMIN migrate_region(\u0661, 2, 3, 60)",
                        "SELECT 1 LIMIT \u0661",
                        "SELECT 1 LIMIT 1_0",
                        "ADMIN procedure_state('1-1-1-1-1')",
                        "ADMIN procedure_state('x')")) {
            var response = sql(bad);
            assertThat(response.statusCode()).as(bad).isBetween(400, 499);
            assertThat(output(response))
                    .as(bad)
                    .matches("\\{\"code\":[0-9]+,\"error\":\".+\",\"execution_time_ms\":0}");
        }
    }

    @Test
    void requestWithoutAStatementIsToldHowToSendOne() throws Exception {
        var answers = new ArrayList<HttpResponse<String>>();
        for (var blank : List.of("", "  \n", ";", " ; ;", "-- SELECT 1", "/* SELECT 1 */;")) {
            answers.add(sql(blank));
        }
        answers.add(send(to("/v1/sql").POST(BodyPublishers.ofString("x=1"))));
        answers.add(send(to("/v1/sql").POST(BodyPublishers.noBody())));
        for (var path : List.of("/v1/sql", "/v1/sql?sql", "/v1/sql?sql=", "/v1/sql?sql=%20;")) {
            answers.add(get(path));
        }
        assertThat(answers)
                .allSatisfy(answer -> {
                    assertThat(answer.statusCode()).isEqualTo(400);
                    assertThat(answer.body())
                            .contains("no SQL statement", "'sql=SELECT 1'", "TRN-001");
                });
    }

    @Test
    void nullBytesAreRefusedAndWriteNothing() throws Exception {
        var lines = "good f=1 1\ncpu,host=a\0b f=1 1";
        for (var path : List.of("/v1/influxdb/write", "/write?accept_partial=false")) {
            var response = send(to(path).POST(BodyPublishers.ofString(lines)));
            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).contains("line 2: value of 'host'", "null byte (0x00)");
        }
        assertThat(cluster.table("good")).isEmpty();
        var cut = sql("SELECT 1 \0 WHERE false");
        assertThat(cut.statusCode()).isEqualTo(400);
        assertThat(cut.body()).contains("line 1, column 10", "null character");
    }

    @Test
    void adminFunctionsReachTheMetasrv() throws Exception {
        assertThat(output(sql("ADMIN migrate_region(4398046511104, 1, 2, 60)")))
                .contains("[[\"00000000-0000-0001-0000-000000000002\"]]");
        write("cpu f=1 1");
        assertThat(sql("ADMIN flush_table('cpu')").statusCode()).isEqualTo(200);
        assertThat(sql("ADMIN compact_table('cpu')").statusCode()).isEqualTo(200);
        assertThat(sql("ADMIN flush_region(4398046511104)").statusCode()).isEqualTo(200);
        assertThat(sql("ADMIN compact_region(4398046511104)").statusCode()).isEqualTo(200);
        var region = RegionId.parse("region id", "4398046511104");
        assertThat(cluster.asked())
                .hasAtLeastOneElementOfType(FlushTable.class)
                .hasAtLeastOneElementOfType(FrontendRequest.CompactTable.class)
                .contains(
                        new FrontendRequest.FlushRegion(region),
                        new FrontendRequest.CompactRegion(region));
        assertThat(sql("ADMIN compact_region('cpu')").body())
                .contains("region id must be an integer");
        assertThat(cluster.asked())
                .filteredOn(MigrateRegion.class::isInstance)
                .singleElement()
                .satisfies(request -> {
                    var migrate = (MigrateRegion) request;
                    assertThat(migrate.region().value()).isEqualTo(4398046511104L);
                    assertThat(migrate.limits().replayTimeout()).isEqualTo(Duration.ofMinutes(1));
                });
    }

    @Test
    void closingWaitsForWritesThatAreHeld() throws Exception {
        write("cpu f=1 1");
        var arrived = new CountDownLatch(1);
        var go = new CountDownLatch(1);
        cluster.next(request -> {
            arrived.countDown();
            await().until(() -> go.getCount() == 0);
            return cluster.append(request);
        });
        var statuses = new LinkedBlockingQueue<Integer>();
        Threads.virtual(
                "writer",
                () -> {
                    try {
                        statuses.add(write("cpu f=2 2").statusCode());
                    } catch (IOException | InterruptedException e) {
                        statuses.add(-1);
                    }
                });
        arrived.await();
        var closer = Threads.virtual("closer", server::close);
        await().untilAsserted(
                        () -> assertThat(write("cpu f=3 3").body()).contains("shutting down"));
        assertThat(statuses).isEmpty();
        go.countDown();
        assertThat(statuses.take()).isEqualTo(204);
        closer.join();
    }
}
