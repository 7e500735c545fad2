package terrane.frontend.protocol.loki;

import com.google.protobuf.ByteString;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.frontend.pipeline.LogPipeline;
import terrane.frontend.pipeline.PipelineStore;
import terrane.frontend.pipeline.Processors;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.protocol.logs.LogText;
import terrane.frontend.write.log.LogRow;
import terrane.frontend.write.log.LogSizes;
import terrane.frontend.write.log.LogValues;
import terrane.frontend.write.log.LogWriter;
import terrane.frontend.write.proto.ProtoMessage;
import terrane.frontend.write.refused.RefusedRows;
import terrane.query.promql.Labels;
import terrane.query.promql.parse.PromParser;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Loki's push API, in JSON or as Protocol Buffers packed with Snappy.
public record LokiApi(PipelineStore pipelines, LogWriter writer) {
    private static final Column TIME = LogRow.time(LogRow.TIME, ColumnType.TIMESTAMP_NANOSECOND);
    private static final Column LINE =
            LogRow.indexed(LogRow.field("line", ColumnType.STRING), "FULLTEXT");
    private static final Column METADATA = LogRow.field("structured_metadata", ColumnType.JSON);

    /// Each of them is repeated in every row of the stream.
    private static final int LABELS_MAX = 64;

    /// Before the name of a label that one of the columns above has.
    private static final String LABEL_PREFIX = "label_";

    private static final List<String> QUERY_PATHS =
            List.of(
                    "query",
                    "query_range",
                    "labels",
                    "label",
                    "label/{name}/values",
                    "series",
                    "tail",
                    "index/stats",
                    "index/volume",
                    "index/volume_range",
                    "patterns",
                    "detected_labels",
                    "detected_fields");

    record Entry(
            Map<String, String> labels, Instant time, String line, Map<String, String> metadata) {}

    /// One entry of a push.
    ///
    /// @param text its line, as far as it can be read
    /// @param entry throws `Rejected` if it or its stream is malformed
    public record Pushed(Supplier<String> text, Supplier<Entry> entry) {
        /// @throws TerraneException.Rejected if it is malformed
        public void check() {
            var _ = entry.get();
        }
    }

    public List<ApiEndpoint> endpoints() {
        var endpoints = new ArrayList<ApiEndpoint>();
        for (var root : List.of("/v1/loki/api/v1/", "/loki/api/v1/")) {
            endpoints.add(new ApiEndpoint("POST", root + "push", call -> push(call, root)));
            QUERY_PATHS.forEach(path ->
                    endpoints.add(new ApiEndpoint("GET POST", root + path, LokiApi::query)));
        }
        return endpoints;
    }

    private static void query(ApiCall call) {
        throw TerraneException.rejected(
                ErrorCode.UNSUPPORTED,
                "Terrane takes Loki's pushes, but has no LogQL; search with SQL at /v1/sql or by a"
                        + " PostgreSQL data source: SELECT * FROM loki_logs WHERE line @@ 'error'");
    }

    private List<Pushed> decode(ApiCall call, boolean isJson)
            throws IOException, InterruptedException {
        if (isJson) {
            byte[] body = call.textBody();
            call.keep(writer.reserve(LogSizes.ofText(body)));
            return decodeJson(call.contentType(), body);
        }
        var entries = decodeProtobuf(call.body(true));
        // The time, the line and its metadata. The entries of a stream share its labels.
        call.keep(writer.reserve(LogSizes.of(entries.size(), 3L * entries.size())));
        return entries;
    }

    /// As Loki does, it stores the good entries and answers 400 if there were others. Clients send
    /// a push again after a 5xx, to the same path and in the same format.
    private void push(ApiCall call, String root) throws IOException, InterruptedException {
        boolean isJson = call.contentType().contains("json");
        var entries = decode(call, isJson);
        var table =
                call.header("x-greptime-log-table-name")
                        .or(() -> call.parameter("table"))
                        .orElse("loki_logs");
        var name = PipelineStore.requested(call::header);
        var run = pipelines.start(name.orElse(LogPipeline.IDENTITY), call.session());
        var request =
                writer.begin(RefusedRows.Protocol.LOKI, call.session(), call::header, run.now());
        var tags = new HashMap<String, Column>();
        // Tenants share the table, but an entry of one is no repetition of another's.
        var route = root + isJson + call.header("x-scope-orgid").orElse("");
        for (var pushed : entries) {
            request.add(
                    table,
                    pushed.text(),
                    () -> {
                        var entry = pushed.entry().get();
                        return name.isPresent()
                                ? run.apply(fields(entry), table)
                                        .map(row -> row.identifyAcrossRequests(route + entry))
                                : Optional.of(
                                        row(entry, table, tags).identifyAcrossRequests(route));
                    });
        }
        var options = LogWriter.options(call::header);
        var result = request.write(_ -> options, false);
        var refusals = result.refusalsOrThrow();
        if (!refusals.isEmpty()) {
            throw LogValues.invalid(
                    "%d lines were written and %d refused: %s",
                    result.writtenRows(), refusals.size(), refusals.getFirst());
        }
        call.send(204);
    }

    private static LogRow row(Entry entry, String table, Map<String, Column> tags) {
        var row = new LogRow(table).add(TIME, entry.time()).add(LINE, entry.line());
        row.add(METADATA, entry.metadata().isEmpty() ? null : entry.metadata());
        entry.labels()
                .forEach((name, value) -> row.add(tags.computeIfAbsent(name, LokiApi::tag), value));
        return row;
    }

    private static Column tag(String label) {
        boolean isTaken =
                Stream.of(TIME, LINE, METADATA)
                        .anyMatch(column -> column.name().equalsIgnoreCase(label));
        return LogRow.tag(isTaken ? LABEL_PREFIX + label : label);
    }

    /// What a pipeline gets.
    private static Map<String, Object> fields(Entry entry) {
        var log = new LinkedHashMap<String, Object>();
        log.put(LogRow.TIME, new Processors.Time(entry.time(), TIME.type()));
        log.put("loki_line", entry.line());
        entry.labels().forEach((name, value) -> log.put("loki_label_" + name, value));
        entry.metadata().forEach((name, value) -> log.put("loki_metadata_" + name, value));
        return log;
    }

    /// @param type the content type
    public static List<Pushed> decodeJson(String type, byte[] body) {
        var source = LogText.of(type, body, false);
        var streams = JsonMapper.shared().readTree(source.text()).path("streams");
        if (!streams.isArray()) {
            throw LogValues.invalid("the body has no list \"streams\"");
        }
        var entries = new ArrayList<Pushed>();
        for (var stream : streams) {
            var labels = labels(() -> texts(stream.path("stream"), source));
            for (var value : stream.path("values")) {
                entries.add(new Pushed(value::toString, () -> entry(labels.get(), value, source)));
            }
        }
        return entries;
    }

    private static Entry entry(Map<String, String> labels, JsonNode value, LogText source) {
        if (!value.path(1).isString() || !value.path(0).isValueNode()) {
            throw LogValues.invalid("an entry is [\"nanoseconds since 1970\", \"line\"]");
        }
        var time = LogValues.epoch(value.path(0).asString(""), TIME.type());
        return new Entry(
                labels, time, source.check(value.path(1).asString()), texts(value.path(2), source));
    }

    private static Map<String, String> texts(JsonNode object, LogText source) {
        if (object.isEmpty()) {
            return Map.of();
        }
        var texts = new TreeMap<String, String>();
        for (var field : object.properties()) {
            var value = field.getValue();
            texts.put(
                    source.check(field.getKey()),
                    source.check(value.isValueNode() ? value.asString("") : value.toString()));
        }
        return Collections.unmodifiableMap(texts);
    }

    /// Reads the labels of a stream once.
    ///
    /// @return throws for each entry if they are wrong
    private static Supplier<Map<String, String>> labels(Supplier<Map<String, String>> reader) {
        try {
            var labels = reader.get();
            if (labels.size() > LABELS_MAX) {
                throw LogValues.invalid(
                        "a stream has too many labels; send some as structured metadata: max=%d",
                        LABELS_MAX);
            }
            return () -> labels;
        } catch (TerraneException.Rejected e) {
            return () -> {
                throw e;
            };
        }
    }

    /// The message `logproto.PushRequest`.
    public static List<Pushed> decodeProtobuf(byte[] body) throws IOException {
        var entries = new ArrayList<Pushed>();
        for (var stream : new ProtoMessage(body).all(1)) {
            var selector = stream.message(1);
            var labels = labels(() -> parseLabels(text(selector)));
            for (var entry : stream.all(2)) {
                var pairs = new ArrayList<Map.Entry<ProtoMessage, ProtoMessage>>();
                for (var pair : entry.all(3)) {
                    pairs.add(Map.entry(pair.message(1), pair.message(2)));
                }
                var time = entry.message(1);
                long second = time.number(1);
                long nanos = Math.clamp(time.number(2), 0L, 999_999_999L);
                var line = entry.message(2);
                entries.add(
                        new Pushed(
                                line::text,
                                () -> {
                                    var metadata = new TreeMap<String, String>();
                                    pairs.forEach(pair ->
                                            metadata.put(
                                                    text(pair.getKey()), text(pair.getValue())));
                                    var start =
                                            LogValues.epoch(second, ColumnType.TIMESTAMP_SECOND);
                                    return new Entry(
                                            labels.get(),
                                            start.plusNanos(nanos),
                                            text(line),
                                            metadata);
                                }));
            }
        }
        return entries;
    }

    private static Map<String, String> parseLabels(String selector) {
        var labels = new TreeMap<String, String>();
        // With a name before them, also no labels are a selector.
        PromParser.selector("stream" + selector)
                .forEach(label -> labels.put(label.name(), label.value()));
        labels.remove(Labels.NAME);
        return labels;
    }

    private static String text(ProtoMessage field) {
        var text = field.text();
        if (text.indexOf('\uFFFD') >= 0
                && !ByteString.copyFrom(field.bytes(), field.from(), field.length())
                        .isValidUtf8()) {
            throw LogValues.invalid(
                    "the entry has bytes that are not UTF-8; have the shipper convert its"
                            + " encoding");
        }
        return text;
    }
}
