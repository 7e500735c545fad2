package terrane.frontend.protocol.otlp;

import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.pipeline.LogsTarget;
import terrane.query.text.TextInput;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Reads what OpenTelemetry's exporters send.
public final class OtlpTarget {
    private OtlpTarget() {}

    /// The first byte chooses the signal; what begins with a brace is JSON.
    public static void read(byte[] input) {
        var signal =
                List.of(OtlpWriter.Signal.values())
                        .get(input.length == 0 ? 0 : Math.floorMod(input[0], 3));
        byte[] body = Arrays.copyOfRange(input, Math.min(1, input.length), input.length);
        try {
            switch (body.length > 0 && body[0] == '{'
                    ? signal.decodeJson(TextInput.ofBody("").text(body))
                    : signal.decode(body)) {
                case ExportMetricsServiceRequest metrics ->
                        OtlpMetrics.convert(metrics, new OtlpNames(), _ -> Optional.empty());
                case ExportTraceServiceRequest request -> {
                    var spans = new OtlpSpans(request, "spans");
                    LogsTarget.convert(spans.spans().stream().map(spans::row).toList());
                }
                case Object logs ->
                        LogsTarget.convert(
                                OtlpLog.all((ExportLogsServiceRequest) logs).stream()
                                        .map(log -> log.row("logs", List.of("a"), Instant.EPOCH))
                                        .toList());
            }
        } catch (IOException | JacksonException e) {
            throw new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, "malformed", e);
        }
    }
}
