package terrane.frontend.protocol.otlp;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;

import io.opentelemetry.proto.collector.logs.v1.ExportLogsPartialSuccess;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsPartialSuccess;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceResponse;
import io.opentelemetry.proto.collector.trace.v1.ExportTracePartialSuccess;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;

import terrane.core.TerraneException;
import terrane.core.bytes.ByteWriter;
import terrane.core.table.MetricTables;
import terrane.core.table.TableSchema;
import terrane.frontend.pipeline.LogPipeline;
import terrane.frontend.pipeline.PipelineStore;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.protocol.http.HttpError;
import terrane.frontend.session.Session;
import terrane.frontend.write.WriteService;
import terrane.frontend.write.log.LogSizes;
import terrane.frontend.write.log.LogWriter;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.frontend.write.refused.RefusedRows;
import terrane.query.text.TextInput;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Writes what OpenTelemetry's exporters send, over HTTP or gRPC. It leaves out what does not fit,
/// and the response says how much that was and why.
public record OtlpWriter(
        WriteService writes, LogWriter logs, PipelineStore pipelines, OtlpNames names) {
    public enum Signal {
        METRICS("metrics.v1.MetricsService"),
        LOGS("logs.v1.LogsService"),
        TRACES("trace.v1.TraceService");

        private final String service;

        Signal(String service) {
            this.service = service;
        }

        /// Its name in gRPC.
        public String service() {
            return "opentelemetry.proto.collector." + service;
        }

        private Message.Builder request() {
            return switch (this) {
                case METRICS -> ExportMetricsServiceRequest.newBuilder();
                case LOGS -> ExportLogsServiceRequest.newBuilder();
                case TRACES -> ExportTraceServiceRequest.newBuilder();
            };
        }

        public Message decode(byte[] body) throws IOException {
            return request().mergeFrom(body).build();
        }

        /// OTLP writes ids in hexadecimal digits, where the JSON of Protocol Buffers has Base64.
        Message decodeJson(String body) throws IOException {
            var tree = JsonMapper.shared().readTree(body);
            convertIds(tree);
            var request = request();
            JsonFormat.parser().ignoringUnknownFields().merge(tree.toString(), request);
            return request.build();
        }
    }

    private static void convertIds(JsonNode node) {
        for (var name :
                List.of(
                        "traceId",
                        "spanId",
                        "parentSpanId",
                        "trace_id",
                        "span_id",
                        "parent_span_id")) {
            if (node.path(name).isString()) {
                var id = node.path(name).asString();
                byte[] bytes =
                        id.length() % 2 == 0 && id.chars().allMatch(HexFormat::isHexDigit)
                                ? HexFormat.of().parseHex(id)
                                : OtlpAttributes.MALFORMED_ID.toByteArray();
                ((ObjectNode) node).put(name, Base64.getEncoder().encodeToString(bytes));
            }
        }
        for (var child : node) {
            convertIds(child);
        }
    }

    /// Blocks until the data is in the log.
    ///
    /// @param request from [Signal#decode]
    /// @return the response
    /// @throws TerraneException.Unavailable if the exporter should send the request again, even if
    ///   a part of it was written
    public Message write(
            Message request, Session session, Function<String, Optional<String>> headers)
            throws InterruptedException {
        try (var _ = logs.reserve(OtlpSizes.of(request))) {
            return switch (request) {
                case ExportMetricsServiceRequest given -> writeMetrics(given, session, headers);
                case ExportLogsServiceRequest given -> writeLogs(given, session, headers);
                default -> writeSpans((ExportTraceServiceRequest) request, session, headers);
            };
        } catch (TerraneException.Uncertain | TerraneException.Corrupt e) {
            // Exporters drop their data after 500 and UNKNOWN.
            throw new TerraneException.Unavailable(e.code(), e.text(), Duration.ofSeconds(1), e);
        }
    }

    private Message writeMetrics(
            ExportMetricsServiceRequest request,
            Session session,
            Function<String, Optional<String>> headers)
            throws InterruptedException {
        var samples = OtlpMetrics.convert(request, names, headers);
        writes.write(samples, session, MetricTables.DEFAULT_NAME);
        var response = ExportMetricsServiceResponse.newBuilder();
        if (samples.refusedCount() > 0) {
            response.setPartialSuccess(
                    ExportMetricsPartialSuccess.newBuilder()
                            .setRejectedDataPoints(samples.refusedCount())
                            .setErrorMessage(samples.reason()));
        }
        return response.build();
    }

    private Message writeLogs(
            ExportLogsServiceRequest request,
            Session session,
            Function<String, Optional<String>> headers)
            throws InterruptedException {
        var table = headers.apply("x-greptime-log-table-name").orElse("opentelemetry_logs");
        var tags =
                headers.apply("x-greptime-log-extract-keys")
                        .map(keys -> List.of(keys.split(" *, *", -1)))
                        .orElse(List.of());
        var name = PipelineStore.requested(headers);
        var run = pipelines.start(name.orElse(LogPipeline.IDENTITY), session);
        var writing = logs.begin(RefusedRows.Protocol.OTLP_LOGS, session, headers, run.now());
        for (var log : OtlpLog.all(request)) {
            writing.add(
                    table,
                    log::text,
                    () ->
                            (name.isPresent()
                                            ? run.apply(log.fields(), table)
                                            : Optional.of(log.row(table, tags, run.now())))
                                    .map(log::identified));
        }
        var options = LogWriter.options(headers);
        var refusals = writing.write(_ -> options, false).refusalsOrThrow();
        var response = ExportLogsServiceResponse.newBuilder();
        if (!refusals.isEmpty()) {
            response.setPartialSuccess(
                    ExportLogsPartialSuccess.newBuilder()
                            .setRejectedLogRecords(refusals.size())
                            .setErrorMessage(refusals.getFirst()));
        }
        return response.build();
    }

    private Message writeSpans(
            ExportTraceServiceRequest request,
            Session session,
            Function<String, Optional<String>> headers)
            throws InterruptedException {
        var table = headers.apply(OtlpSpans.TABLE_HEADER).orElse(OtlpSpans.TABLE);
        var spans = new OtlpSpans(request, table);
        var options = LogWriter.options(headers);
        // A day's operations have the time of its start, so they must not expire with its first
        // spans.
        var ofOperations = Map.of("merge_mode", "last_row", TableSchema.TTL, "90d");
        var writing = logs.begin(RefusedRows.Protocol.OTLP_TRACES, session, headers, logs.now());
        spans.spans()
                .forEach(
                        span -> writing.add(table, span::text, () -> Optional.of(spans.row(span))));
        writing.addSummary(spans.operations(writing::isAccepted));
        var result = writing.write(name -> name.equals(table) ? options : ofOperations, false);
        var refusals = result.refusalsOrThrow();
        var response = ExportTraceServiceResponse.newBuilder();
        refusals.stream()
                .findFirst()
                .or(() ->
                        result.warning()
                                .map(text ->
                                        "the spans are stored, but not their operations: " + text))
                .ifPresent(message ->
                        response.setPartialSuccess(
                                ExportTracePartialSuccess.newBuilder()
                                        .setRejectedSpans(refusals.size())
                                        .setErrorMessage(message)));
        return response.build();
    }

    /// Those of HTTP: under `/v1/otlp` as in GreptimeDB, and under `/` as in a collector.
    public List<ApiEndpoint> endpoints() {
        var endpoints = new ArrayList<ApiEndpoint>();
        for (var signal : Signal.values()) {
            for (var prefix : List.of("/v1/otlp/v1/", "/v1/")) {
                var path = prefix + signal.name().toLowerCase(Locale.ROOT);
                endpoints.add(
                        new ApiEndpoint(
                                "POST", path, call -> answer(signal, call), OtlpWriter::fail));
            }
        }
        return endpoints;
    }

    private static boolean isJson(ApiCall call) {
        return call.contentType().startsWith("application/json");
    }

    private Message decodeJson(Signal signal, ApiCall call)
            throws IOException, InterruptedException {
        byte[] body = call.textBody();
        try (var _ = logs.reserve(LogSizes.ofText(body))) {
            return signal.decodeJson(TextInput.ofBody(call.contentType()).text(body));
        }
    }

    private void answer(Signal signal, ApiCall call) throws IOException, InterruptedException {
        var request =
                isJson(call)
                        ? decodeJson(signal, call)
                        : signal.decode(call.expandingBody(OtlpSizes::ofMessage));
        var response = write(request, call.session(), call::header);
        if (isJson(call)) {
            call.send(
                    200,
                    "application/json",
                    JsonFormat.printer().print(response).getBytes(StandardCharsets.UTF_8));
        } else {
            call.send(200, ApiCall.PROTOBUF, response.toByteArray());
        }
    }

    /// The body is a `google.rpc.Status`.
    private static void fail(ApiCall call, TerraneException e) {
        var error = HttpError.of(e);
        int status = error.status();
        if (isJson(call)) {
            call.sendJson(status, Map.of("message", error.text()));
        } else {
            call.send(
                    status,
                    ApiCall.PROTOBUF,
                    new ByteWriter().u8(ProtoMessage.sizedTag(2)).string(error.text()).toBytes());
        }
    }
}
