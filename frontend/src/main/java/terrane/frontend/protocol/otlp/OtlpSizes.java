package terrane.frontend.protocol.otlp;

import com.google.protobuf.Message;

import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.trace.v1.ResourceSpans;

import terrane.core.HeapLimit;
import terrane.frontend.write.log.LogSizes;

/// Estimates the heap that the rows of a request take. A span repeats the attributes of its
/// resource, so the size of the request says little.
public final class OtlpSizes {
    /// About as many values of its own has each log and span, besides its attributes.
    private static final long COLUMNS = 7;

    private OtlpSizes() {}

    /// The objects of a message take 8 times its size, or 16 if its attributes are short. The
    /// largest ones count by less, or they would have to wait until no other request runs.
    public static long ofMessage(long bytes) {
        return Math.max(8 * bytes, HeapLimit.of(Math.min(16 * bytes, 128L << 20), 8));
    }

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
