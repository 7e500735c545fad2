package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.RegionId;
import terrane.core.TerraneException;
import terrane.core.rows.ColumnValues;
import terrane.core.table.Column;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;

/// Sends logs and spans to a frontend, and reads the records that reach the regions.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LogEndpointsTest {
    private static final String JSON = "application/json";
    private static final String BULK = "/v1/elasticsearch/_bulk";
    private static final String LOKI = "/loki/api/v1/push?table=";
    private static final String TRACE_TABLE = "x-greptime-trace-table-name";

    private final FakeCluster cluster = new FakeCluster();
    private final HttpClient client = HttpClient.newHttpClient();
    private FrontendServer server;
    private String login = "";

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        var config =
                FrontendConfig.of(
                        new Address("127.0.0.1", 0),
                        List.of(FakeCluster.METASRV),
                        new DuckDatabase.Limits(folder.resolve("spill"), 64 << 20, 2));
        server =
                new FrontendServer(
                        config, cluster, () -> {}, new SystemClock(), Randomness.system());
        assertThat(server.awaitReady(Duration.ofSeconds(30))).isTrue();
        sql("CREATE USER admin PASSWORD 'admin'");
        login = basic("admin");
    }

    @AfterAll
    void stop() {
        server.close();
        client.close();
    }

    private static String basic(String user) {
        return "Basic " + Base64.getEncoder().encodeToString(utf8(user + ":" + user));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private HttpResponse<String> send(String path, String type, byte[] body, String... headers)
            throws Exception {
        var request =
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path))
                        .header("Content-Type", type)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        if (!login.isEmpty()) {
            request.header("Authorization", login);
        }
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /// @param json with apostrophes for quotes
    private HttpResponse<String> post(String path, String json, String... headers)
            throws Exception {
        return send(path, JSON, utf8(json.replace('\'', '"')), headers);
    }

    private String sql(String sql) throws Exception {
        var form = "sql=" + URLEncoder.encode(sql, StandardCharsets.UTF_8);
        var reply = send("/v1/sql", "application/x-www-form-urlencoded", utf8(form));
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        return reply.body();
    }

    /// The values that are not null, region by region.
    private List<String> rows(String name, String columnPattern) {
        var table = cluster.table(name).orElseThrow();
        var columns =
                table.schema().columns().stream()
                        .filter(each -> each.name().matches(columnPattern))
                        .toList();
        var rows = new ArrayList<String>();
        for (var region : table.regions()) {
            for (var landed : cluster.log(region)) {
                var batch = landed.rows();
                for (int row = 0; row < batch.rowCount(); row++) {
                    int at = row;
                    rows.add(
                            columns.stream()
                                    .flatMap(column ->
                                            batch.column(column.id()).stream()
                                                    .filter(values -> !values.isNull(at))
                                                    .map(values ->
                                                            column.name() + "=" + cell(values, at)))
                                    .collect(Collectors.joining(" ")));
                }
            }
        }
        return rows;
    }

    private List<String> rows(String table) {
        return rows(table, "(?!greptime_timestamp).*");
    }

    private static Object cell(ColumnValues values, int row) {
        return switch (values) {
            case ColumnValues.Longs longs -> longs.values()[row];
            case ColumnValues.Doubles doubles -> doubles.values()[row];
            case ColumnValues.Bytes bytes ->
                    new String(bytes.dictionary()[bytes.codes()[row]], StandardCharsets.UTF_8);
        };
    }

    private static String item(String index, String document) {
        return "{'create': {'_index': '%s'}}\n%s\n".formatted(index, document);
    }

    private static String item(String index, String id, String document) {
        return "{'index': {'_index': '%s', '_id': '%s'}}\n%s\n".formatted(index, id, document);
    }

    private static List<Integer> statuses(HttpResponse<String> reply) {
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        return JsonMapper.shared().readTree(reply.body()).findValues("status").stream()
                .map(JsonNode::asInt)
                .toList();
    }

    private static String wide(String prefix, int fields) {
        return IntStream.range(0, fields)
                .mapToObj(i -> "'%s%d': 1".formatted(prefix, i))
                .collect(Collectors.joining(",", "{", "}"));
    }

    private static String spans(String... spans) {
        return "{'resourceSpans': [{'scopeSpans': [{'spans': [%s]}]}]}"
                .formatted(String.join(",", spans));
    }

    private static String span(int id, String amount) {
        return ("{'traceId': '%032x', 'spanId': '%016x', 'name': 'n%d', 'startTimeUnixNano': '5',"
                        + " 'attributes': [{'key': 'amount', 'value': {%s}}]}")
                .formatted(id, id, id, amount);
    }

    /// The next write to this region lands, but its outcome stays unknown. One other region is
    /// written meanwhile.
    private void loseReplyOf(RegionId region, int otherWrites) {
        var hasLanded = new AtomicBoolean();
        for (int i = 0; i < 2 + otherWrites; i++) {
            cluster.next(write -> {
                if (!write.region().equals(region)) {
                    return cluster.append(write);
                }
                if (hasLanded.getAndSet(true)) {
                    throw TerraneException.rejected(ErrorCode.KEY_FORGOTTEN, "too late");
                }
                var _ = cluster.append(write);
                throw FakeCluster.lost();
            });
        }
    }

    private RegionId region(String table, int number) {
        return cluster.table(table).orElseThrow().regions().get(number);
    }

    @Test
    void badDocumentsCostOnlyThemselvesAndCreateNothing() throws Exception {
        var body =
                item("good", "{'a': 1}")
                        + item("good", wide("f", 1_100))
                        + item("huge", "{'a': '%s'}".formatted("x".repeat(4_200_000)))
                        + item("good", "{'a': ")
                        + item("good", "[1]")
                        + item("good", "{'a': 'text', 'b': 1, 'B': 2}")
                        + item("good", "{'a': 'caf?'}")
                        + item("i".repeat(300), "{'a': 1}")
                        + item("good", "{'a': 2}");
        byte[] bytes =
                body.replace('\'', '"').replace('?', 'é').getBytes(StandardCharsets.ISO_8859_1);
        assertThat(statuses(send(BULK, JSON, bytes)))
                .containsExactly(201, 400, 400, 400, 400, 400, 400, 400, 201);
        assertThat(rows("good")).containsExactly("a=1", "a=2");
        assertThat(cluster.table("good").orElseThrow().schema().columns())
                .map(Column::typeLabel)
                .containsExactly("TimestampNanosecond", "Int64");
        assertThat(cluster.table("huge")).isEmpty();
        assertThat(sql("SELECT * FROM information_schema.refused_rows"))
                .contains("elasticsearch", "too many fields", "a row is too large");
    }

    @Test
    void fullTableRefusesOnlyDocumentsWithNewFields() throws Exception {
        var body = new StringBuilder();
        for (var prefix : List.of("a", "b", "c", "d", "e")) {
            body.append(item("full", wide(prefix, 1_000)));
        }
        assertThat(statuses(post(BULK, body + item("full", wide("f", 95)))))
                .containsExactly(201, 201, 201, 201, 400, 201);
        assertThat(statuses(post(BULK, item("full", "{'new': 1}") + item("full", "{'a1': 2}"))))
                .containsExactly(400, 201);
    }

    @Test
    void indexWithoutPrivilegeCostsOnlyItsDocuments() throws Exception {
        sql("CREATE USER agent PASSWORD 'agent'; GRANT WRITE ON TABLE mine TO agent");
        var body = item("mine", "{'a': 1}") + item("theirs", "{'a': 1}");
        var reply = post(BULK, body, "Authorization", basic("agent"));
        assertThat(statuses(reply)).containsExactly(201, 400);
        assertThat(reply.body()).contains("security_exception");
        assertThat(cluster.table("theirs")).isEmpty();
        var traces =
                post(
                        "/v1/traces",
                        spans(span(1, "")),
                        "Authorization",
                        basic("agent"),
                        TRACE_TABLE,
                        "mine");
        assertThat(traces.body()).contains("not their operations").doesNotContain("rejectedSpans");
    }

    @Test
    void replyOfBulkHasTheTextThatFluentBitLooksFor() throws Exception {
        assertThat(post(BULK, item("ordered", "{}")).body())
                .matches("\\{\"took\":\\d+,\"errors\":false,\"items\":\\[.*");
    }

    @Test
    void timestampIsReadOrRefusedButNeverReplaced() throws Exception {
        var body = new StringBuilder();
        for (var time :
                List.of(
                        "1500",
                        "'25000'",
                        "'1970-01-01T01:00:03+0100'",
                        "'1970-01-01T01'",
                        "'soon'",
                        "true")) {
            body.append(item("timed", "{'@timestamp': %s}".formatted(time)));
        }
        assertThat(statuses(post(BULK, body.toString())))
                .containsExactly(201, 201, 201, 201, 400, 400);
        assertThat(rows("timed", "greptime_timestamp"))
                .map(row -> Long.parseLong(row.split("=", 2)[1]) / 1_000_000)
                .containsExactly(1_500L, 25_000L, 3_000L, 3_600_000L);
        sql(
                "CREATE TABLE own (\"@timestamp\" TIMESTAMP(6) TIME INDEX); CREATE TABLE other (ts"
                        + " TIMESTAMP TIME INDEX)");
        var own =
                item("own", "{'@timestamp': 7}") + item("other", "{'@timestamp': 'soon', 'ts': 7}");
        assertThat(statuses(post(BULK, own))).containsExactly(201, 201);
        assertThat(rows("own")).containsExactly("@timestamp=7000");
    }

    @Test
    void itemsOfAFailedRegionAreRepeatedAloneAndStoredOnce() throws Exception {
        sql(
                """
                CREATE TABLE parts (ts TIMESTAMP TIME INDEX, k STRING PRIMARY KEY)
                PARTITION ON COLUMNS (k) (k < 'm', k >= 'm') WITH (append_mode = 'true')
                """);
        var late = item("parts", "2", "{'k': 'y'}") + item("parts", "3", "{'k': 'z'}");
        var body = late + item("parts", "1", "{'k': 'a'}") + item("parts", "{'k': ");
        loseReplyOf(region("parts", 1), 1);
        assertThat(statuses(post(BULK, body))).containsExactly(503, 503, 201, 400);
        assertThat(statuses(post(BULK, late))).containsExactly(201, 201);
        assertThat(statuses(post(BULK, body))).containsExactly(201, 201, 201, 400);
        assertThat(rows("parts", "k")).containsExactly("k=a", "k=y", "k=z");
        assertThat(statuses(post(BULK, item("parts", "1", "{'k': 'b'}")))).containsExactly(201);
        assertThat(rows("parts", "k")).contains("k=b");
    }

    @Test
    void logsWithoutIdsAreStoredAgainUnlessTheirRequestHasFailedOrHasAKey() throws Exception {
        var path = "/v1/ingest?table=plain";
        post(path, "{'a': 1} {'a': 1}");
        post(path, "{'a': 1} {'a': 1}");
        assertThat(rows("plain")).hasSize(4);
        loseReplyOf(region("plain", 0), 0);
        assertThat(post(path, "{'a': 2}").statusCode()).isEqualTo(500);
        assertThat(post(path, "{'a': 2}").statusCode()).isEqualTo(200);
        assertThat(rows("plain")).hasSize(5);
        post(path, "{'a': 2}");
        assertThat(rows("plain")).hasSize(6);
        for (var key : List.of("one", "one", "two")) {
            assertThat(post(path, "{'a': 3}", "Idempotency-Key", key).body())
                    .contains("\"affectedrows\":1");
        }
        assertThat(rows("plain")).hasSize(8);
    }

    @Test
    void largeRequestIsRepeatedFromTheBatchThatFailed() throws Exception {
        var items =
                IntStream.range(0, 30)
                        .mapToObj(i ->
                                item(
                                        "large",
                                        "" + i,
                                        "{'n': %d, 't': '%s'}".formatted(i, "x".repeat(100_000))))
                        .toList();
        post(BULK, item("large", "{}"));
        cluster.next(cluster::append);
        loseReplyOf(region("large", 0), 0);
        int written = statuses(post(BULK, String.join("", items))).indexOf(503);
        assertThat(written).isBetween(1, 15);
        assertThat(statuses(post(BULK, String.join("", items.subList(written, 30)))))
                .containsOnly(201);
        assertThat(rows("large", "n")).hasSize(31).doesNotHaveDuplicates();
    }

    @Test
    void spansAreKeptWhenANumberChangesItsKindAndStoredOnce() throws Exception {
        var path = "/v1/traces";
        post(path, spans(span(1, "'intValue': 10")), TRACE_TABLE, "spans");
        var second =
                spans(
                        span(2, "'doubleValue': 10.5"),
                        span(2, "'doubleValue': 10.5"),
                        span(3, "'stringValue': 'much'"),
                        span(4, "").replace("'spanId': '0", "'spanId': 'x"));
        loseReplyOf(region("spans", 0), 1);
        assertThat(post(path, second, TRACE_TABLE, "spans").statusCode()).isEqualTo(503);
        for (int i = 0; i < 2; i++) {
            assertThat(post(path, second, TRACE_TABLE, "spans").body())
                    .contains("\"rejectedSpans\": \"1\"");
        }
        assertThat(rows("spans", "span_attributes.*"))
                .containsExactly(
                        "span_attributes.amount=10",
                        "span_attributes.amount__float=10.5",
                        "span_attributes.amount__text=much");
        assertThat(rows("spans_operations", "span_name")).doesNotContain("span_name=n4");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    k0 | 10 | 10.5, 11.0 | n=10; n__float=10.5; n=11
                    k1 | 10 | '12', '12.7', [1] | n=10; n=12; n__text=12.7; n__text=[1]
                    k2 | 0.5 | 9007199254740993, 2 | n=0.5; n__int=9007199254740993; n=2.0
                    k3 | 1 | 18446744073709551615 | n=1; n__text=18446744073709551615
                    k4 | 9007199254740993, 0.5 | 1 | n=9007199254740993; n__float=0.5; n=1
                    k5 | 1, 0.5 | 'x' | n=1.0; n=0.5; n__text=x
                    k6 | true | 7, 0 | n=1; n__int=7; n=0
                    k8 | 1 | NaN, -Infinity | n=1; n__float=NaN; n__float=-Infinity
                    k7 | 18446744073709551615 | 1 | n=18446744073709551615; n=1
                    """)
    void valuesThatDoNotFitGoToASibling(String table, String first, String later, String stored)
            throws Exception {
        for (var values : List.of(first, later)) {
            var logs = "{'n': " + values.replace(", ", "} {'n': ") + "}";
            assertThat(post("/v1/ingest?table=" + table, logs).statusCode()).isEqualTo(200);
        }
        assertThat(String.join("; ", rows(table))).isEqualTo(stored);
    }

    @Test
    void declaredColumnsCutNothingAndHaveTheirDefaults() throws Exception {
        sql(
                "CREATE TABLE declared (ts TIMESTAMP TIME INDEX, n BIGINT NOT NULL, b BOOLEAN, d"
                        + " STRING DEFAULT 'd')");
        var logs =
                "{'n': 12.7} {'n': '12.7'} {'n': 1, 'b': 7} {'b': true} {'n': '3.0', 'd': 'x'}"
                        + " {'n': 4}";
        assertThat(post("/v1/ingest?table=declared", logs).body())
                .contains("log 1", "nothing was written");
        assertThat(post("/v1/ingest?table=declared&skip_error=true", logs).body())
                .contains("\"affectedrows\":2", "\"skipped\":4");
        assertThat(rows("declared", "n|b|d")).containsExactly("n=3 d=x", "n=4 d=d");
    }

    @Test
    void lokiStoresTheGoodEntriesOnce() throws Exception {
        var push =
                """
                {'streams': [
                  {'stream': %s, 'values': [['1', 'too many labels']]},
                  {'stream': {'line': '7'}, 'values':
                    [['1', 'a'], ['soon', 'b'], ['2'], ['1', 'a']]}]}
                """
                        .formatted(wide("l", 65));
        for (int i = 0; i < 2; i++) {
            var reply = post(LOKI + "loki", push);
            assertThat(reply.statusCode()).isEqualTo(400);
            assertThat(reply.body()).contains("2 lines were written and 3 refused");
        }
        assertThat(rows("loki")).containsExactly("line=a label_line=7", "line=a label_line=7");
        assertThat(post("/loki/api/v1/query_range", "").body()).contains("no LogQL");
    }

    @Test
    void lineThatFailsItsPipelineCostsOnlyItself() throws Exception {
        var yaml =
                "{processors: [{date: {field: loki_line}}], transform: [{field: loki_label_a, type:"
                        + " string, tag: TRUE}]}";
        assertThat(post("/v1/pipelines/dated", yaml).statusCode()).isEqualTo(200);
        var push =
                "{'streams': [{'stream': {'a': 'b'}, 'values': [['1', 'no date'], ['2',"
                        + " '2026-01-01T00:00:00Z']]}]}";
        assertThat(post(LOKI + "dated", push, "x-greptime-pipeline-name", "dated").body())
                .contains("1 lines were written and 1 refused");
        assertThat(cluster.table("dated").orElseThrow().schema().tags()).hasSize(1);
    }

    @Test
    void textIsTakenAsPeopleSaveIt() throws Exception {
        var path = "/v1/ingest?table=text";
        var lines = "Zoë\r\n\r\nb\r";
        var packed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(packed)) {
            gzip.write(utf8("\uFEFF" + lines));
        }
        send(path, "text/plain", packed.toByteArray());
        send(path, "text/plain", lines.getBytes(StandardCharsets.UTF_16));
        byte[] latin = lines.getBytes(StandardCharsets.ISO_8859_1);
        send(path, "Text/Plain; charset=iso-8859-1", latin);
        assertThat(send(path, "text/plain", latin).body()).contains("line 1", "charset");
        assertThat(send(path + "&skip_error=true", "text/plain", latin).body())
                .contains("\"skipped\":1");
        assertThat(String.join(" ", rows("text")).replace("message=", ""))
                .isEqualTo("Zoë b Zoë b Zoë b b");
    }

    @Test
    void malformedLineOfJsonIsSkippedOnRequest() throws Exception {
        var logs = "{'a': 1}\n{'a':\n{'a': 2}\noops\n{\n  'a': 3\n}\n7\n{'a': 'cut";
        assertThat(post("/v1/ingest?table=lines", logs).body()).contains("log 2 is not JSON");
        assertThat(post("/v1/ingest?table=lines&skip_error=true", logs).body())
                .contains("\"skipped\":4");
        assertThat(rows("lines")).containsExactly("a=1", "a=2", "a=3");
    }
}
