package terrane.frontend.protocol.otlp;

import static terrane.core.table.ColumnType.JSON;
import static terrane.core.table.ColumnType.STRING;
import static terrane.frontend.write.log.LogRow.field;

import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.common.v1.InstrumentationScope;
import io.opentelemetry.proto.trace.v1.Span;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.frontend.write.log.LogRow;
import terrane.frontend.write.log.LogValues;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/// Converts OpenTelemetry's spans to rows with GreptimeDB's columns: each attribute has its own.
///
/// A second table lists the operations of each service by day, so that Jaeger's lists need not read
/// all spans.
public final class OtlpSpans {
    public static final String TABLE = "opentelemetry_traces";
    public static final String TABLE_HEADER = "x-greptime-trace-table-name";
    public static final String OPERATIONS = "_operations";

    // The prefixes of the columns with attributes.
    public static final String SPAN = "span_attributes.";
    public static final String SCOPE = "scope_attributes.";
    public static final String RESOURCE = "resource_attributes.";

    static final Column TIME = LogRow.time("timestamp", ColumnType.TIMESTAMP_NANOSECOND);
    static final Column TRACE_ID = LogRow.indexed(field("trace_id", STRING), "SKIPPING");

    private static final Column SERVICE = LogRow.tag("service_name");

    /// Of one resource, scope or span. Those of a resource are repeated in each of its rows.
    private static final int ATTRIBUTES_MAX = 256;

    private record Operation(String service, String name, String kind, Instant day) {}

    /// A span with what it has in common with others.
    ///
    /// @param common the attributes of its resource and scope, by their columns
    record Sent(Span span, String service, InstrumentationScope scope, Map<String, Object> common) {
        /// For an operator who looks at refused rows.
        String text() {
            return "service=%s name=%s trace_id=%s span_id=%s"
                    .formatted(
                            service,
                            span.getName(),
                            HexFormat.of().formatHex(span.getTraceId().toByteArray()),
                            HexFormat.of().formatHex(span.getSpanId().toByteArray()));
        }
    }

    private final String table;
    private final List<Sent> spans = new ArrayList<>();

    OtlpSpans(ExportTraceServiceRequest request, String table) {
        this.table = table;
        for (var resource : request.getResourceSpansList()) {
            var attributes = OtlpAttributes.of(resource.getResource().getAttributesList());
            var service =
                    OtlpAttributes.text(
                            Objects.requireNonNullElse(
                                    attributes.remove("service.name"), "unknown_service"));
            for (var scope : resource.getScopeSpansList()) {
                var common = new LinkedHashMap<String, Object>();
                attributes.forEach((key, value) -> common.put(RESOURCE + key, value));
                OtlpAttributes.of(scope.getScope().getAttributesList())
                        .forEach((key, value) -> common.put(SCOPE + key, value));
                scope.getSpansList()
                        .forEach(span ->
                                spans.add(new Sent(span, service, scope.getScope(), common)));
            }
        }
    }

    List<Sent> spans() {
        return spans;
    }

    /// @throws terrane.core.TerraneException.Rejected if the span cannot be stored
    LogRow row(Sent sent) {
        var span = sent.span();
        var scope = sent.scope();
        if (span.getTraceId().size() != 16 || span.getSpanId().size() != 8) {
            throw LogValues.invalid(
                    "a span needs a trace id of 16 bytes and a span id of 8; in JSON they are"
                            + " hexadecimal");
        }
        if (sent.common().size() + span.getAttributesCount() > ATTRIBUTES_MAX) {
            throw LogValues.invalid(
                    "a span has at most %d attributes with those of its resource", ATTRIBUTES_MAX);
        }
        var start = OtlpAttributes.time(span.getStartTimeUnixNano());
        var row =
                new LogRow(table)
                        .add(TIME, start)
                        .add(
                                field("timestamp_end", TIME.type()),
                                OtlpAttributes.time(span.getEndTimeUnixNano()))
                        .add(
                                field("duration_nano", ColumnType.UINT64),
                                Math.max(
                                        0, span.getEndTimeUnixNano() - span.getStartTimeUnixNano()))
                        .add(
                                field("parent_span_id", STRING),
                                OtlpAttributes.hex(span.getParentSpanId()))
                        .add(TRACE_ID, OtlpAttributes.hex(span.getTraceId()))
                        .add(field("span_id", STRING), OtlpAttributes.hex(span.getSpanId()))
                        .add("span_kind", span.getKind().name())
                        .add("span_name", span.getName())
                        .add("span_status_code", span.getStatus().getCode().name())
                        .add("span_status_message", span.getStatus().getMessage())
                        .add("trace_state", span.getTraceState())
                        .add("scope_name", scope.getName())
                        .add("scope_version", scope.getVersion())
                        .add(SERVICE, sent.service())
                        .add(
                                field("span_events", JSON),
                                span.getEventsList().stream().map(OtlpSpans::event).toList())
                        .add(
                                field("span_links", JSON),
                                span.getLinksList().stream().map(OtlpSpans::link).toList());
        sent.common().forEach(row::addAttribute);
        OtlpAttributes.of(span.getAttributesList())
                .forEach((key, value) -> row.addAttribute(SPAN + key, value));
        return row.identify("span"); // its ids are among its values
    }

    private static Map<String, Object> event(Span.Event event) {
        return new TreeMap<>(
                Map.of(
                        "name", event.getName(),
                        "time", OtlpAttributes.time(event.getTimeUnixNano()).toString(),
                        "attributes", OtlpAttributes.of(event.getAttributesList())));
    }

    private static Map<String, Object> link(Span.Link link) {
        return new TreeMap<>(
                Map.of(
                        "trace_id",
                                Objects.requireNonNullElse(
                                        OtlpAttributes.hex(link.getTraceId()), ""),
                        "span_id",
                                Objects.requireNonNullElse(
                                        OtlpAttributes.hex(link.getSpanId()), ""),
                        "trace_state", link.getTraceState(),
                        "attributes", OtlpAttributes.of(link.getAttributesList())));
    }

    /// The rows of the table of operations.
    ///
    /// @param isStored by the number of a span
    List<LogRow> operations(IntPredicate isStored) {
        return IntStream.range(0, spans.size())
                .filter(isStored)
                .mapToObj(spans::get)
                .map(OtlpSpans::operation)
                .distinct()
                .map(operation ->
                        new LogRow(table + OPERATIONS)
                                .add(TIME, operation.day())
                                .add(SERVICE, operation.service())
                                .add(LogRow.tag("span_name"), operation.name())
                                .add(LogRow.tag("span_kind"), operation.kind()))
                .toList();
    }

    private static Operation operation(Sent sent) {
        var span = sent.span();
        var start = OtlpAttributes.time(span.getStartTimeUnixNano());
        return new Operation(
                sent.service(),
                span.getName(),
                span.getKind().name(),
                start.truncatedTo(ChronoUnit.DAYS));
    }
}
