package terrane.frontend.protocol.otlp;

import static terrane.core.table.ColumnType.JSON;
import static terrane.core.table.ColumnType.STRING;
import static terrane.frontend.write.log.LogRow.field;

import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.logs.v1.LogRecord;
import io.opentelemetry.proto.logs.v1.ResourceLogs;
import io.opentelemetry.proto.logs.v1.ScopeLogs;

import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.frontend.write.log.LogRow;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// One of OpenTelemetry's log records, with its resource and scope. Its columns are GreptimeDB's.
record OtlpLog(
        ResourceLogs resource,
        Map<String, Object> resourceAttributes,
        ScopeLogs scope,
        Map<String, Object> scopeAttributes,
        LogRecord log) {
    private static final Column BODY = LogRow.indexed(field("body", STRING), "FULLTEXT");

    static List<OtlpLog> all(ExportLogsServiceRequest request) {
        var logs = new ArrayList<OtlpLog>();
        for (var resource : request.getResourceLogsList()) {
            var ofResource = OtlpAttributes.of(resource.getResource().getAttributesList());
            for (var scope : resource.getScopeLogsList()) {
                var ofScope = OtlpAttributes.of(scope.getScope().getAttributesList());
                scope.getLogRecordsList()
                        .forEach(log ->
                                logs.add(new OtlpLog(resource, ofResource, scope, ofScope, log)));
            }
        }
        return logs;
    }

    /// @param tags attributes that become tags too
    /// @param now the time of a record that has none
    LogRow row(String table, List<String> tags, Instant now) {
        long nanos =
                log.getTimeUnixNano() != 0 ? log.getTimeUnixNano() : log.getObservedTimeUnixNano();
        var attributes = OtlpAttributes.of(log.getAttributesList());
        var row =
                new LogRow(table)
                        .add(OtlpSpans.TIME, nanos == 0 ? now : OtlpAttributes.time(nanos))
                        .add(OtlpSpans.TRACE_ID, OtlpAttributes.hex(log.getTraceId()))
                        .add(field("span_id", STRING), OtlpAttributes.hex(log.getSpanId()))
                        .add(field("severity_text", STRING), log.getSeverityText())
                        .add(
                                field("severity_number", ColumnType.INT32),
                                log.getSeverityNumberValue())
                        .add(BODY, OtlpAttributes.value(log.getBody()).orElse(null))
                        .add(field("log_attributes", JSON), attributes)
                        .add(
                                field("trace_flags", ColumnType.UINT32),
                                Integer.toUnsignedLong(log.getFlags()))
                        .add(LogRow.tag("scope_name"), scope.getScope().getName())
                        .add(field("scope_version", STRING), scope.getScope().getVersion())
                        .add(field("scope_attributes", JSON), scopeAttributes)
                        .add(field("scope_schema_url", STRING), scope.getSchemaUrl())
                        .add(field("resource_attributes", JSON), resourceAttributes)
                        .add(field("resource_schema_url", STRING), resource.getSchemaUrl());
        for (var name : tags) {
            Stream.of(attributes, scopeAttributes, resourceAttributes)
                    .flatMap(each -> Stream.ofNullable(each.get(name)))
                    .findFirst()
                    .ifPresent(value -> row.add(LogRow.tag(name), value));
        }
        return row;
    }

    /// Only the attribute `log.record.uid` tells a record that is sent again from an equal one.
    LogRow identified(LogRow row) {
        for (var attribute : log.getAttributesList()) {
            if (attribute.getKey().equals("log.record.uid")) {
                var id = attribute.getValue().getStringValue();
                return id.isEmpty() ? row : row.identify(id);
            }
        }
        return row;
    }

    /// For an operator who looks at refused rows.
    String text() {
        return OtlpAttributes.value(log.getBody()).map(OtlpAttributes::text).orElse("");
    }

    /// What a pipeline gets.
    Map<String, Object> fields() {
        var fields = new LinkedHashMap<String, Object>();
        fields.put("Timestamp", log.getTimeUnixNano());
        fields.put("ObservedTimestamp", log.getObservedTimeUnixNano());
        fields.put("TraceId", Objects.requireNonNullElse(OtlpAttributes.hex(log.getTraceId()), ""));
        fields.put("SpanId", Objects.requireNonNullElse(OtlpAttributes.hex(log.getSpanId()), ""));
        fields.put("TraceFlags", log.getFlags());
        fields.put("SeverityText", log.getSeverityText());
        fields.put("SeverityNumber", log.getSeverityNumberValue());
        fields.put("ResourceSchemaUrl", resource.getSchemaUrl());
        fields.put("ResourceAttributes", resourceAttributes);
        fields.put("ScopeSchemaUrl", scope.getSchemaUrl());
        fields.put("ScopeName", scope.getScope().getName());
        fields.put("ScopeVersion", scope.getScope().getVersion());
        fields.put("ScopeAttributes", scopeAttributes);
        fields.put("LogAttributes", OtlpAttributes.of(log.getAttributesList()));
        OtlpAttributes.value(log.getBody()).ifPresent(body -> fields.put("Body", body));
        return fields;
    }
}
