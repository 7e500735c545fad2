package terrane.frontend.protocol.jaeger;

import terrane.core.time.IsoTimeParser;
import terrane.frontend.protocol.otlp.OtlpAttributes;
import terrane.frontend.protocol.otlp.OtlpSpans;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Converts the rows of one trace to Jaeger's JSON.
final class JaegerTrace {
    static final String KIND = "SPAN_KIND_";

    private record Tag(String key, String type, Object value) {
        static Tag of(String key, Object value) {
            return switch (value) {
                case Boolean _ -> new Tag(key, "bool", value);
                case Long _, Integer _ -> new Tag(key, "int64", value);
                case Double _ -> new Tag(key, "float64", value);
                default -> new Tag(key, "string", OtlpAttributes.text(value));
            };
        }
    }

    private record Service(String serviceName, List<Tag> tags) {}

    private record Reference(String refType, String traceID, String spanID) {}

    private record Event(long timestamp, List<Tag> fields) {}

    private final String id;

    /// By their ids: an exporter may have sent a span twice.
    private final Map<String, Map<String, Object>> spans = new LinkedHashMap<>();

    private final Map<Service, String> processes = new LinkedHashMap<>();

    JaegerTrace(String id) {
        this.id = id;
    }

    /// `SPAN_KIND_SERVER` is `server`.
    static String kind(String stored) {
        return stored.replace(KIND, "").replace("UNSPECIFIED", "").toLowerCase(Locale.ROOT);
    }

    /// @param row the cells that are not null, by their columns
    void add(Map<String, Object> row) {
        var service = new Service(text(row, "service_name"), attributes(row, OtlpSpans.RESOURCE));
        var span = new LinkedHashMap<String, Object>();
        span.put("traceID", id);
        span.put("spanID", text(row, "span_id"));
        span.put("operationName", text(row, "span_name"));
        span.put("references", references(row));
        span.put("startTime", micros(row, "timestamp"));
        span.put("duration", micros(row, "duration_nano"));
        span.put("tags", tags(row));
        span.put("logs", list(row, "span_events").map(JaegerTrace::event).toList());
        span.put(
                "processID", processes.computeIfAbsent(service, _ -> "p" + (processes.size() + 1)));
        spans.put(text(row, "span_id"), span);
    }

    private static String text(Map<String, Object> row, String column) {
        return row.getOrDefault(column, "").toString();
    }

    private static long micros(Map<String, Object> row, String column) {
        return row.get(column) instanceof Number nanos ? nanos.longValue() / 1_000 : 0;
    }

    private static Stream<JsonNode> list(Map<String, Object> row, String column) {
        return JsonMapper.shared().readTree(text(row, column)).valueStream();
    }

    private static List<Tag> attributes(Map<String, Object> row, String prefix) {
        return row.entrySet().stream()
                .filter(cell -> cell.getKey().startsWith(prefix))
                .map(cell -> Tag.of(cell.getKey().substring(prefix.length()), cell.getValue()))
                .toList();
    }

    private List<Reference> references(Map<String, Object> row) {
        var parent =
                Stream.of(text(row, "parent_span_id"))
                        .filter(span -> !span.isEmpty())
                        .map(span -> new Reference("CHILD_OF", id, span));
        var links =
                list(row, "span_links")
                        .map(link ->
                                new Reference(
                                        "FOLLOWS_FROM",
                                        link.path("trace_id").asString(""),
                                        link.path("span_id").asString("")));
        return Stream.concat(parent, links).toList();
    }

    private static List<Tag> tags(Map<String, Object> row) {
        var status = text(row, "span_status_code").replace("STATUS_CODE_", "").replace("UNSET", "");
        var tags = new ArrayList<Tag>();
        tags.add(Tag.of("span.kind", kind(text(row, "span_kind"))));
        tags.add(Tag.of("otel.scope.name", text(row, "scope_name")));
        tags.add(Tag.of("otel.scope.version", text(row, "scope_version")));
        tags.add(Tag.of("otel.status_code", status));
        tags.add(Tag.of("otel.status_description", text(row, "span_status_message")));
        tags.add(Tag.of("w3c.tracestate", text(row, "trace_state")));
        tags.removeIf(tag -> tag.value().equals(""));
        if (status.equals("ERROR")) {
            tags.add(Tag.of("error", true));
        }
        tags.addAll(attributes(row, OtlpSpans.SPAN));
        tags.addAll(attributes(row, OtlpSpans.SCOPE));
        return tags;
    }

    private static Event event(JsonNode event) {
        var fields = new ArrayList<>(List.of(Tag.of("event", event.path("name").asString(""))));
        for (var attribute : event.path("attributes").properties()) {
            var value = JsonMapper.shared().treeToValue(attribute.getValue(), Object.class);
            fields.add(Tag.of(attribute.getKey(), Objects.requireNonNullElse(value, "")));
        }
        var time =
                IsoTimeParser.parseInstant(event.path("time").asString("")).orElse(Instant.EPOCH);
        return new Event(ChronoUnit.MICROS.between(Instant.EPOCH, time), fields);
    }

    Map<String, Object> toJson() {
        var byId = new LinkedHashMap<String, Service>();
        processes.forEach((service, process) -> byId.put(process, service));
        return Map.of("traceID", id, "spans", spans.values(), "processes", byId);
    }
}
