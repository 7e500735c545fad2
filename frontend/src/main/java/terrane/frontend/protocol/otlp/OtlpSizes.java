package terrane.frontend.protocol.otlp;

import com.google.protobuf.Message;

import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.trace.v1.ResourceSpans;

import terrane.frontend.write.log.LogSizes;

/// Estimates the heap that the rows of a request take. A span repeats the attributes of its
/// resource, so the size of the request says little.
final class OtlpSizes {
    /// About as many values of its own has each log and span, besides its attributes.
    private static final long COLUMNS = 7;

    private OtlpSizes() {}

    /// @return 0 for metrics, which have a limit of their own
    static long of(Message request) {
        return switch (request) {
            case ExportLogsServiceRequest logs ->
                    logs.getResourceLogsList().stream()
                            .flatMap(resource -> resource.getScopeLogsList().stream())
                            .flatMap(scope -> scope.getLogRecordsList().stream())
                            .mapToLong(log -> LogSizes.of(1, COLUMNS + log.getAttributesCount()))
                            .sum();
            case ExportTraceServiceRequest spans ->
                    spans.getResourceSpansList().stream().mapToLong(OtlpSizes::ofSpans).sum();
            default -> 0;
        };
    }

    private static long ofSpans(ResourceSpans resource) {
        long bytes = 0;
        for (var scope : resource.getScopeSpansList()) {
            int common =
                    resource.getResource().getAttributesCount()
                            + scope.getScope().getAttributesCount();
            for (var span : scope.getSpansList()) {
                long own = COLUMNS + span.getAttributesCount();
                bytes += LogSizes.ofRow(common + own, own);
            }
        }
        return bytes;
    }
}
