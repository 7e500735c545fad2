package terrane.frontend.protocol.loki;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.frontend.pipeline.PipelineStore;
import terrane.frontend.pipeline.Processors;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.write.ProtoMessage;
import terrane.frontend.write.log.LogRow;
import terrane.frontend.write.log.LogValues;
import terrane.frontend.write.log.LogWriter;
import terrane.query.promql.Labels;
import terrane.query.promql.parse.PromParser;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Loki's push API, in JSON or as Protocol Buffers packed with Snappy.
public record LokiApi(PipelineStore pipelines, LogWriter writer) {
    private static final Column TIME = LogRow.time(LogRow.TIME, ColumnType.TIMESTAMP_NANOSECOND);
    private static final Column LINE =
            LogRow.indexed(LogRow.field("line", ColumnType.STRING), "FULLTEXT");
    private static final Column METADATA = LogRow.field("structured_metadata", ColumnType.JSON);

    /// Each of them is repeated in every row of the stream.
    private static final int LABELS_MAX = 64;

    record Entry(
            Map<String, String> labels, Instant time, String line, Map<String, String> metadata) {}

    public List<ApiEndpoint> endpoints() {
        return List.of(
                new ApiEndpoint("POST", "/v1/loki/api/v1/push", this::push),
                new ApiEndpoint("POST", "/loki/api/v1/push", this::push));
    }

    private void push(ApiCall call) throws IOException, InterruptedException {
        var entries =
                call.contentType().contains("json")
                        ? decodeJson(call.body(false))
                        : decodeProtobuf(call.body(true));
        var table =
                call.header("x-greptime-log-table-name")
                        .or(() -> call.parameter("table"))
                        .orElse("loki_logs");
        var name = PipelineStore.requested(call::header);
        var rows = new ArrayList<LogRow>();
        if (name.isPresent()) {
            var run = pipelines.start(name.get(), call.session());
            entries.forEach(entry -> run.apply(fields(entry), table).ifPresent(rows::add));
        } else {
            var tags = new HashMap<String, Column>();
            entries.forEach(entry -> rows.add(row(entry, table, tags)));
        }
        var options = LogWriter.options(call::header);
        var refused = writer.write(rows, _ -> options, false, call.session());
        if (!refused.isEmpty()) {
            throw LogValues.invalid(
                    "%d lines were written and %d refused: %s",
                    rows.size() - refused.size(),
                    refused.size(),
                    refused.values().iterator().next());
        }
        call.send(204);
    }

    private static LogRow row(Entry entry, String table, Map<String, Column> tags) {
        var row = new LogRow(table).add(TIME, entry.time()).add(LINE, entry.line());
        row.add(METADATA, entry.metadata().isEmpty() ? null : entry.metadata());
        entry.labels()
                .forEach((name, value) -> row.add(tags.computeIfAbsent(name, LogRow::tag), value));
        return row;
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

    public static List<Entry> decodeJson(byte[] body) {
        var streams = JsonMapper.shared().readTree(body).path("streams");
        if (!streams.isArray()) {
            throw LogValues.invalid("the body has no list \"streams\"");
        }
        var entries = new ArrayList<Entry>();
        for (var stream : streams) {
            var labels = checked(texts(stream.path("stream")));
            for (var value : stream.path("values")) {
                if (!value.path(1).isString()) {
                    throw LogValues.invalid("an entry is [\"nanoseconds since 1970\", \"line\"]");
                }
                var time = LogValues.epoch(value.path(0).asString(""), TIME.type());
                entries.add(
                        new Entry(labels, time, value.path(1).asString(), texts(value.path(2))));
            }
        }
        return entries;
    }

    private static Map<String, String> texts(JsonNode object) {
        if (object.isEmpty()) {
            return Map.of();
        }
        var texts = new TreeMap<String, String>();
        object.properties()
                .forEach(field ->
                        texts.put(
                                field.getKey(),
                                field.getValue().isValueNode()
                                        ? field.getValue().asString("")
                                        : field.getValue().toString()));
        return texts;
    }

    private static Map<String, String> checked(Map<String, String> labels) {
        if (labels.size() > LABELS_MAX) {
            throw LogValues.invalid(
                    "a stream has too many labels; send some as structured metadata: max=%d",
                    LABELS_MAX);
        }
        return labels;
    }

    /// The message `logproto.PushRequest`.
    public static List<Entry> decodeProtobuf(byte[] body) throws IOException {
        var entries = new ArrayList<Entry>();
        for (var stream : new ProtoMessage(body).all(1)) {
            var labels = new TreeMap<String, String>();
            // With a name before them, also no labels are a selector.
            PromParser.selector("stream" + stream.text(1))
                    .forEach(label -> labels.put(label.name(), label.value()));
            labels.remove(Labels.NAME);
            var _ = checked(labels);
            for (var entry : stream.all(2)) {
                var metadata = new TreeMap<String, String>();
                for (var pair : entry.all(3)) {
                    metadata.put(pair.text(1), pair.text(2));
                }
                var time = entry.message(1);
                var second = LogValues.epoch(time.number(1), ColumnType.TIMESTAMP_SECOND);
                entries.add(
                        new Entry(
                                labels,
                                second.plusNanos(Math.clamp(time.number(2), 0L, 999_999_999L)),
                                entry.text(2),
                                metadata));
            }
        }
        return entries;
    }
}
