package terrane.frontend.pipeline;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.frontend.protocol.elasticsearch.ElasticsearchApi;
import terrane.frontend.protocol.logs.LogBodies;
import terrane.frontend.protocol.logs.LogText;
import terrane.frontend.protocol.loki.LokiApi;
import terrane.frontend.write.log.LogBatch;
import terrane.frontend.write.log.LogRow;

import tools.jackson.core.JacksonException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads what shippers of logs send, and the pipelines for it.
public final class LogsTarget {
    private LogsTarget() {}

    /// The first byte chooses the protocol.
    public static void body(byte[] input) {
        byte[] body = Arrays.copyOfRange(input, Math.min(1, input.length), input.length);
        try {
            switch (input.length == 0 ? 0 : input[0] & 3) {
                case 0 -> LokiApi.decodeJson("", body).forEach(LokiApi.Pushed::check);
                case 1 -> LokiApi.decodeProtobuf(body).forEach(LokiApi.Pushed::check);
                case 2 -> bulk(body);
                default -> run(LogPipeline.identity(Optional.empty()), leniently(body));
            }
        } catch (IOException | JacksonException e) {
            throw new TerraneException.Rejected(ErrorCode.INVALID_ARGUMENT, "malformed", e);
        }
    }

    private static void bulk(byte[] body) {
        var pipeline = LogPipeline.identity(Optional.empty());
        var run = new LogPipeline.Run(pipeline, Instant.EPOCH, _ -> pipeline);
        ElasticsearchApi.decode(LogText.of("", body, false).text(), "logs")
                .forEach(action -> ElasticsearchApi.row(action, Optional.of("m"), true, run));
    }

    private static List<Map<String, Object>> leniently(byte[] body) {
        var logs = LogBodies.split("", body, false);
        var _ = logs.stream().map(log -> log.text().get()).toList();
        return logs.stream().map(log -> log.fields().get()).toList();
    }

    /// The first line is a log, the rest its pipeline.
    public static void pipeline(byte[] input) {
        var parts = new String(input, StandardCharsets.UTF_8).split("\n", 2);
        run(LogPipeline.parse(parts[parts.length - 1]), List.of(LogBodies.ofLine(parts[0])));
    }

    private static void run(LogPipeline pipeline, List<Map<String, Object>> logs) {
        var run = new LogPipeline.Run(pipeline, Instant.EPOCH, _ -> pipeline);
        convert(logs.stream().flatMap(log -> run.apply(log, "logs").stream()).toList());
    }

    /// As for a new table.
    public static void convert(List<LogRow> rows) {
        if (!rows.isEmpty()) {
            var _ = new LogBatch(Optional.empty(), rows);
        }
    }
}
