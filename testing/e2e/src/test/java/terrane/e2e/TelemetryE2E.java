package terrane.e2e;

import static io.opentelemetry.api.common.AttributeKey.longKey;
import static io.opentelemetry.api.common.AttributeKey.stringKey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import co.elastic.clients.elasticsearch.ElasticsearchClient;
import co.elastic.clients.elasticsearch.core.BulkRequest;

import com.github.loki4j.client.batch.LogRecord;
import com.github.loki4j.client.http.JavaHttpClient;
import com.github.loki4j.client.pipeline.AsyncBufferPipeline;
import com.github.loki4j.client.pipeline.PipelineConfig;
import com.github.loki4j.client.util.Loki4jLogger;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.logs.Severity;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.logs.OtlpHttpLogRecordExporter;
import io.opentelemetry.exporter.otlp.http.metrics.OtlpHttpMetricExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.logs.OtlpGrpcLogRecordExporter;
import io.opentelemetry.exporter.otlp.metrics.OtlpGrpcMetricExporter;
import io.opentelemetry.exporter.otlp.trace.OtlpGrpcSpanExporter;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.logs.SdkLoggerProvider;
import io.opentelemetry.sdk.logs.export.BatchLogRecordProcessor;
import io.opentelemetry.sdk.logs.export.LogRecordExporter;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.metrics.export.MetricExporter;
import io.opentelemetry.sdk.metrics.export.PeriodicMetricReader;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/// Real exporters and shippers send metrics, logs and traces, and SQL, PromQL and Jaeger's API
/// return them.
@ExtendWith(SharedCluster.class)
class TelemetryE2E {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String DATABASE = "telemetry";
    private static final String HEADER = "x-greptime-db-name";

    private final TestCluster cluster;

    TelemetryE2E(TestCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void createDatabase() throws Exception {
        cluster.sql("CREATE DATABASE " + DATABASE);
    }

    @AfterEach
    void dropDatabase() throws Exception {
        cluster.sql("DROP DATABASE " + DATABASE);
    }

    private String rows(String sql) throws Exception {
        var reply = cluster.sql("USE " + DATABASE + "; " + sql);
        return JsonMapper.shared()
                .readTree(reply)
                .at("/output/1/records/rows")
                .toString()
                .replace("\"", "")
                .replace("\\", "");
    }

    private JsonNode get(String path) throws Exception {
        var reply =
                cluster.calls()
                        .get(
                                "http://"
                                        + cluster.frontendHttp()
                                        + path
                                        + (path.contains("?") ? "&" : "?")
                                        + "db="
                                        + DATABASE);
        assertThat(reply.status()).as("%s: %s", path, reply.body()).isEqualTo(200);
        return JsonMapper.shared().readTree(reply.body()).path("data");
    }

    private HttpCalls.Response post(String path, String type, String body) throws Exception {
        return cluster.calls()
                .post(
                        "http://" + cluster.frontendHttp() + path,
                        body,
                        Map.of(HEADER, DATABASE, "Content-Type", type));
    }

    private OpenTelemetrySdk sdk(boolean isGrpc, String service) {
        var root = "http://" + cluster.frontendPort(isGrpc ? "otlp.grpc" : "otlp.http");
        var spans =
                isGrpc
                        ? OtlpGrpcSpanExporter.builder()
                                .setEndpoint(root)
                                .addHeader(HEADER, DATABASE)
                                .setTimeout(TIMEOUT)
                                .setCompression("gzip")
                                .build()
                        : OtlpHttpSpanExporter.builder()
                                .setEndpoint(root + "/v1/traces")
                                .addHeader(HEADER, DATABASE)
                                .setTimeout(TIMEOUT)
                                .setCompression("gzip")
                                .build();
        var logs =
                isGrpc
                        ? OtlpGrpcLogRecordExporter.builder()
                                .setEndpoint(root)
                                .addHeader(HEADER, DATABASE)
                                .setTimeout(TIMEOUT)
                                .build()
                        : OtlpHttpLogRecordExporter.builder()
                                .setEndpoint(root + "/v1/otlp/v1/logs")
                                .addHeader(HEADER, DATABASE)
                                .setTimeout(TIMEOUT)
                                .build();
        var metrics =
                isGrpc
                        ? OtlpGrpcMetricExporter.builder()
                                .setEndpoint(root)
                                .addHeader(HEADER, DATABASE)
                                .setTimeout(TIMEOUT)
                                .build()
                        : OtlpHttpMetricExporter.builder()
                                .setEndpoint(root + "/v1/metrics")
                                .addHeader(HEADER, DATABASE)
                                .setTimeout(TIMEOUT)
                                .build();
        return sdk(service, spans, logs, metrics);
    }

    private static OpenTelemetrySdk sdk(
            String service, SpanExporter spans, LogRecordExporter logs, MetricExporter metrics) {
        var resource =
                Resource.create(
                        Attributes.of(
                                stringKey("service.name"), service, stringKey("host.name"), "a"));
        return OpenTelemetrySdk.builder()
                .setTracerProvider(
                        SdkTracerProvider.builder()
                                .setResource(resource)
                                .addSpanProcessor(BatchSpanProcessor.builder(spans).build())
                                .build())
                .setLoggerProvider(
                        SdkLoggerProvider.builder()
                                .setResource(resource)
                                .addLogRecordProcessor(
                                        BatchLogRecordProcessor.builder(logs).build())
                                .build())
                .setMeterProvider(
                        SdkMeterProvider.builder()
                                .setResource(resource)
                                .registerMetricReader(PeriodicMetricReader.create(metrics))
                                .build())
                .build();
    }

    private static void flush(OpenTelemetrySdk sdk) {
        for (var sent :
                List.of(
                        sdk.getSdkTracerProvider().forceFlush(),
                        sdk.getSdkLoggerProvider().forceFlush(),
                        sdk.getSdkMeterProvider().forceFlush())) {
            assertThat(sent.join(TIMEOUT.toSeconds(), TimeUnit.SECONDS).isSuccess()).isTrue();
        }
    }

    @Test
    void exportersOfOpenTelemetrySendOverHttpAndGrpc() throws Exception {
        assertThat(get("/v1/jaeger/api/services")).isEmpty();
        String trace;
        try (var shop = sdk(false, "shop");
                var bank = sdk(true, "bank")) {
            var order =
                    shop.getTracer("t")
                            .spanBuilder("order")
                            .setSpanKind(SpanKind.SERVER)
                            .setAttribute("items", 3L)
                            .startSpan();
            trace = order.getSpanContext().getTraceId();
            var context = Context.root().with(order);
            bank.getTracer("t")
                    .spanBuilder("pay")
                    .setParent(context)
                    .startSpan()
                    .addEvent("declined", Attributes.of(longKey("code"), 51L))
                    .setStatus(StatusCode.ERROR)
                    .end();
            order.end();
            shop.getTracer("t").spanBuilder("browse").startSpan().end();
            for (var sdk : List.of(shop, bank)) {
                sdk.getLogsBridge()
                        .get("app")
                        .logRecordBuilder()
                        .setContext(context)
                        .setSeverity(Severity.WARN)
                        .setBody("card 😀 declined")
                        .setAttribute(longKey("try"), 2L)
                        .emit();
                sdk.getMeter("m")
                        .counterBuilder("net.io")
                        .setUnit("By")
                        .build()
                        .add(5, Attributes.of(stringKey("net.peer"), "x"));
                sdk.getMeter("m").histogramBuilder("wait").setUnit("ms").build().record(7);
                flush(sdk);
            }
        }
        assertThat(
                        rows(
                                "SELECT body, severity_number, json_get_int(log_attributes, 'try')"
                                        + " FROM opentelemetry_logs WHERE body @@ 'declined' AND"
                                        + " trace_id = '"
                                        + trace
                                        + "'"))
                .isEqualTo("[[card 😀 declined,13,2],[card 😀 declined,13,2]]");
        assertThat(value("sum(net_io_bytes_total{net_peer='x', job=~'shop|bank'})"))
                .isEqualTo("10");
        assertThat(value("histogram_quantile(1, wait_milliseconds_bucket{job='bank'})"))
                .isEqualTo("10");
        assertThat(value("count(target_info{host_name='a'})")).isEqualTo("2");
        checkJaeger(trace);
    }

    /// While the log stands still, the frontend's time for each write ends with an unknown outcome.
    /// The exporters send again, and the first attempts are written too when the log goes on.
    @Test
    void exportersLoseNoSpanAndDoubleNoneWhileTheClusterCannotKeepUp() throws Exception {
        // An exporter has at most five requests under way.
        var batches = IntStream.range(0, 4).mapToObj(_ -> spans(1_000)).toList();
        var count = "SELECT count(*), count(DISTINCT span_id) FROM opentelemetry_traces";
        try (var patient = exporter(cluster.frontendPort("otlp.grpc"));
                var added = cluster.addFrontend("frontend-hasty", "frontend.write.timeout=3s");
                var hasty = exporter(added.otlpGrpc())) {
            awaitSuccess(List.of(patient.export(spans(1))));
            awaitSuccess(List.of(hasty.export(spans(1))));
            double before = writeFailures(added.http());
            List<CompletableResultCode> sent;
            cluster.broker().pause();
            try {
                sent = batches.stream().map(hasty::export).toList();
                await().atMost(TIMEOUT).until(() -> writeFailures(added.http()) > before);
            } finally {
                cluster.broker().resume();
            }
            awaitSuccess(sent);
            assertThat(rows(count)).isEqualTo("[[4002,4002]]");

            awaitSuccess(batches.stream().map(patient::export).toList());
            assertThat(rows(count)).as("repeated at another frontend").isEqualTo("[[4002,4002]]");

            cluster.sql("TRUNCATE TABLE " + DATABASE + ".opentelemetry_traces");
            awaitSuccess(List.of(patient.export(batches.getFirst())));
            assertThat(rows(count)).as("sent again after TRUNCATE").isEqualTo("[[1000,1000]]");
            cluster.shutDown(added.process());
        }
    }

    private static SpanExporter exporter(String address) {
        return OtlpGrpcSpanExporter.builder()
                .setEndpoint("http://" + address)
                .addHeader(HEADER, DATABASE)
                .setTimeout(TIMEOUT)
                .build();
    }

    private static List<SpanData> spans(int count) {
        // Without a processor, the SDK records no span.
        var processor = SimpleSpanProcessor.create(SpanExporter.composite());
        try (var provider = SdkTracerProvider.builder().addSpanProcessor(processor).build()) {
            var spans = new ArrayList<SpanData>();
            for (int i = 0; i < count; i++) {
                var span = provider.get("t").spanBuilder("step").setAttribute("i", i).startSpan();
                span.end();
                spans.add(((ReadableSpan) span).toSpanData());
            }
            return spans;
        }
    }

    private static void awaitSuccess(List<CompletableResultCode> sent) {
        var all = CompletableResultCode.ofAll(sent).join(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(all.isSuccess()).as("%s", all.getFailureThrowable()).isTrue();
    }

    private double writeFailures(String http) throws Exception {
        return cluster.calls()
                .get("http://" + http + "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("terrane_frontend_write_failures"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .sum();
    }

    private static String pricedSpan(int trace, String kind, String value) {
        return """
        {"resourceSpans": [{"scopeSpans": [{"spans": [
          {"traceId": "%032x", "spanId": "eee19b7ec3c1b174", "startTimeUnixNano": "1000",
           "attributes": [{"key": "price", "value": {"%s": "%s"}}]}]}]}]}
        """
                .formatted(trace, kind, value);
    }

    @Test
    void jaegerShowsAndFindsValuesOfEveryKindUnderTheirKey() throws Exception {
        var kinds = List.of("intValue", "doubleValue", "stringValue");
        var values = List.of("9007199254740993", "2.5", "free");
        for (int i = 0; i < kinds.size(); i++) {
            var reply =
                    post(
                            "/v1/traces",
                            "application/json",
                            pricedSpan(i + 1, kinds.get(i), values.get(i)));
            assertThat(reply.body()).doesNotContain("partialSuccess");
        }
        for (var value : values) {
            var found = get("/v1/jaeger/api/traces?service=unknown_service&tag=price:" + value);
            assertThat(found).hasSize(1);
            var tags = found.at("/0/spans/0/tags");
            assertThat(tags.findValuesAsString("key")).containsExactly("price");
            assertThat(tags.findValuesAsString("value")).containsExactly(value);
        }
    }

    @Test
    void jaegerFindsOlderTracesBehindOneWithManySpans() throws Exception {
        var spans = new StringJoiner(",");
        for (int i = 1; i <= 100; i++) {
            spans.add(
                    """
                    {"traceId": "%032x", "spanId": "%016x", "startTimeUnixNano": "%d"}
                    """
                            .formatted(0xa00 + Math.min(i, 3), i, (i + 1) * 1_000));
        }
        var body =
                """
                {"resourceSpans": [{"scopeSpans": [{"spans": [%s]}]}]}
                """
                        .formatted(spans);
        assertThat(post("/v1/traces", "application/json", body).status()).isEqualTo(200);
        var newest = List.of("a03", "a02", "a01");
        for (int limit = 1; limit <= 4; limit++) {
            var found =
                    get(
                            "/v1/jaeger/api/traces?service=unknown_service&start=2&end=101&limit="
                                    + limit);
            assertThat(
                            found.valueStream()
                                    .map(each -> each.path("traceID").asString().substring(29)))
                    .containsExactlyElementsOf(newest.stream().limit(limit).toList());
        }
    }

    private String value(String promql) throws Exception {
        return get("/v1/prometheus/api/v1/query?query=" + HttpCalls.encoded(promql))
                .at("/result/0/value/1")
                .asString("");
    }

    private void checkJaeger(String trace) throws Exception {
        assertThat(get("/v1/jaeger/api/services")).hasToString("[\"bank\",\"shop\"]");
        assertThat(get("/v1/jaeger/api/services/shop/operations"))
                .hasToString("[\"browse\",\"order\"]");
        assertThat(
                        get("/v1/jaeger/api/operations?service=shop&spanKind=server")
                                .findValuesAsString("name"))
                .containsExactly("order");
        var found = get("/v1/jaeger/api/traces/" + trace).path(0);
        assertThat(found.findValuesAsString("operationName")).containsExactly("order", "pay");
        assertThat(found.at("/spans/1/references/0/spanID")).isEqualTo(found.at("/spans/0/spanID"));
        assertThat(found.at("/spans/1/logs/0/fields").findValuesAsString("value"))
                .containsExactly("declined", "51");
        assertThat(found.path("processes").findValuesAsString("serviceName"))
                .containsExactly("shop", "bank");
        var search = "/v1/jaeger/api/traces?start=1&end=4000000000000000&maxDuration=1.5h&service=";
        assertThat(get(search + "shop")).hasSize(2);
        assertThat(
                        get(
                                search
                                        + "shop&tags="
                                        + HttpCalls.encoded(
                                                "{\"items\":\"3\",\"host.name\":\"a\"}")))
                .containsExactly(found);
        assertThat(get(search + "bank&tag=error:true")).containsExactly(found);
        assertThat(get(search + "shop&tag=unknown:1")).isEmpty();
        assertThat(get("/v1/jaeger/api/dependencies").path(0).path("child").asString())
                .isEqualTo("bank");
    }

    @Test
    void jsonOfOtlpHasHexadecimalIdsAndLearnsWhatWasLeftOut() throws Exception {
        var spans =
                """
                {"resourceSpans": [{"scopeSpans": [{"spans": [
                  {"traceId": "5b8efff798038103d269b633813fc60c", "spanId": "eee19b7ec3c1b174",
                   "name": "a", "kind": 2, "startTimeUnixNano": "1000", "endTimeUnixNano": 3000},
                  {"name": "without ids"}]}]}]}
                """;
        var reply = post("/v1/otlp/v1/traces", "application/json", spans);
        assertThat(reply.body()).contains("\"rejectedSpans\": \"1\"");
        assertThat(rows("SELECT span_id, span_kind, duration_nano FROM opentelemetry_traces"))
                .isEqualTo("[[eee19b7ec3c1b174,SPAN_KIND_SERVER,2000]]");
        assertThat(post("/v1/otlp/v1/traces", "application/json", "{").status()).isEqualTo(400);
    }

    @Test
    void loki4jSendsJsonAndProtobuf() throws Exception {
        for (var format : List.of(PipelineConfig.json, PipelineConfig.protobuf)) {
            var url =
                    "http://%s/v1/loki/api/v1/push?db=%s"
                            .formatted(cluster.frontendHttp(), DATABASE);
            var client =
                    new AsyncBufferPipeline(
                            PipelineConfig.builder()
                                    .setWriter(format)
                                    .setHttpConfig(
                                            PipelineConfig.java(60_000)
                                                    .setPushUrl(url)
                                                    .setRequestTimeoutMs(TIMEOUT.toMillis()))
                                    .setHttpClientFactory(JavaHttpClient::new)
                                    .setInternalLoggingFactory(_ -> new LokiLog())
                                    .setBatchTimeoutMs(100)
                                    .build());
            client.start();
            client.append(() ->
                    LogRecord.create(
                            1_000,
                            7,
                            Map.of("app", "shop"),
                            "a \"line\"",
                            Map.of("thread", "main")));
            client.waitPipelineIsEmpty(TIMEOUT.toMillis());
            client.stop();
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() ->
                        assertThat(rows("SELECT count(*), * FROM loki_logs GROUP BY ALL"))
                                .isEqualTo("[[2,1000000007,a line,{thread:main},shop]]"));
    }

    private static final class LokiLog implements Loki4jLogger {
        @Override
        public void trace(String message, Object... arguments) {}

        @Override
        public void info(String message, Object... arguments) {}

        @Override
        public void warn(String message, Object... arguments) {}

        @Override
        public void warn(Throwable cause, String message, Object... arguments) {}

        @Override
        public void error(String message, Object... arguments) {
            System.out.println(message + List.of(arguments));
        }

        @Override
        public void error(Throwable cause, String message, Object... arguments) {
            error(message + cause, arguments);
        }

        @Override
        public boolean isTraceEnabled(Object source) {
            return false;
        }
    }

    @Test
    void clientOfElasticsearchLearnsWhichDocumentsWereRefusedAlsoDuringAMove() throws Exception {
        var url = "http://" + cluster.frontendHttp() + "/v1/elasticsearch";
        try (var client = ElasticsearchClient.of(settings -> settings.host(url))) {
            assertThat(client.ping().value()).isTrue();
            assertThat(client.info().version().number()).startsWith("8.");
            var first = Map.of("@timestamp", "1970-01-01T00:00:01Z", "http", Map.of("status", 200));
            assertThat(client.bulk(bulk(List.of(first))).errors()).isFalse();
            var sent = new AtomicInteger(1);
            new Admin(cluster)
                    .moveDuring(
                            "shipped",
                            _ -> {
                                var items =
                                        client.bulk(
                                                        bulk(
                                                                List.of(
                                                                        Map.of("@timestamp", "bad"),
                                                                        first)))
                                                .items();
                                assertThat(items)
                                        .map(item -> item.status())
                                        .containsExactly(400, 201);
                                sent.incrementAndGet();
                            });
            assertThat(
                            rows(
                                    "SELECT count(*), greptime_timestamp, \"http.status\" FROM"
                                            + " public.shipped GROUP BY ALL"))
                    .isEqualTo("[[" + sent + ",1000000000,200]]");
        }
        cluster.sql("DROP TABLE shipped");
    }

    private static BulkRequest bulk(List<Map<String, Object>> documents) {
        var request = new BulkRequest.Builder().index("shipped");
        documents.forEach(document ->
                request.operations(each -> each.create(create -> create.document(document))));
        return request.build();
    }

    @Test
    void pipelineIsTriedStoredAndUsed() throws Exception {
        var yaml =
                """
                processors:
                  - dissect: {field: message, pattern: '%{time} %{status} %{path}'}
                  - date: {field: time}
                transform:
                  - {field: time, type: time, index: timestamp}
                  - {field: status, type: int32}
                  - {field: path, type: string}
                """;
        var lines = "1970-01-01T00:00:02Z 200 /a\n1970-01-01T00:00:03Z oops /b";
        assertThat(post("/v1/pipelines/access", "application/yaml", yaml + "  - {}").body())
                .contains("line 8");
        var form =
                "--b\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\n"
                        + yaml
                        + "\r\n--b--\r\n";
        assertThat(post("/v1/pipelines/access", "multipart/form-data; boundary=b", form).body())
                .contains("\"name\":\"access\"");
        assertThat(
                        post(
                                        "/v1/pipelines/_dryrun?pipeline_name=access",
                                        "text/plain",
                                        lines.substring(0, 27))
                                .body())
                .contains("1970-01-01 00:00:02+0000", "INT32");
        var ingest = "/v1/ingest?table=access&pipeline_name=access";
        assertThat(post(ingest, "text/plain", lines).body())
                .contains("log 2", "nothing was written");
        assertThat(rows("SHOW TABLES")).isEqualTo("[]");
        assertThat(post(ingest + "&skip_error=true", "text/plain", lines).body())
                .contains("\"affectedrows\":1", "\"skipped\":1");
        assertThat(rows("SELECT * FROM access")).isEqualTo("[[2000000000,200,/a]]");
    }
}
