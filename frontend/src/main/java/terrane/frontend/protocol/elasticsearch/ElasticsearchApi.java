package terrane.frontend.protocol.elasticsearch;

import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.frontend.pipeline.LogPipeline;
import terrane.frontend.pipeline.PipelineStore;
import terrane.frontend.pipeline.Processors;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.protocol.http.HttpError;
import terrane.frontend.protocol.logs.LogBodies;
import terrane.frontend.write.log.LogRow;
import terrane.frontend.write.log.LogValues;
import terrane.frontend.write.log.LogWriter;
import terrane.query.value.IsoTimeParser;

import tools.jackson.databind.json.JsonMapper;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Elasticsearch's bulk API, and what its clients ask before they use it. An index is a table, and
/// every document a new row.
public record ElasticsearchApi(PipelineStore pipelines, LogWriter writer) {
    private static final String PREFIX = "/v1/elasticsearch";

    /// Shippers choose their requests by this.
    private static final String COMPATIBLE_VERSION = "8.16.0";

    /// One action of a request.
    ///
    /// @param document the JSON behind the action; empty if there is none
    public record Action(String name, String index, String id, String document) {}

    public List<ApiEndpoint> endpoints() {
        return List.of(
                endpoint("GET HEAD", "", ElasticsearchApi::info),
                endpoint("GET HEAD", "/", ElasticsearchApi::info),
                endpoint(
                        "GET",
                        "/_license",
                        call ->
                                call.sendJson(
                                        200,
                                        Map.of(
                                                "license",
                                                Map.of(
                                                        "uid", "terrane", "type", "oss", "status",
                                                        "active")))),
                endpoint("POST PUT", "/_bulk", this::bulk),
                endpoint("POST PUT", "/{name}/_bulk", this::bulk));
    }

    private static ApiEndpoint endpoint(String methods, String path, ApiEndpoint.Handler handler) {
        return new ApiEndpoint(
                methods,
                PREFIX + path,
                call -> {
                    // Without it the official clients refuse a response.
                    call.setHeader("X-Elastic-Product", "Elasticsearch");
                    handler.answer(call);
                },
                (call, e) -> {
                    var error = HttpError.of(e);
                    call.sendJson(
                            error.status(),
                            Map.of(
                                    "status",
                                    error.status(),
                                    "error",
                                    error("exception", error.text())));
                });
    }

    private static Map<String, String> error(String type, String reason) {
        return Map.of("type", type, "reason", reason);
    }

    private static void info(ApiCall call) {
        if (call.method().equals("HEAD")) {
            call.send(200);
            return;
        }
        var version =
                Map.of(
                        "number", COMPATIBLE_VERSION,
                        "build_flavor", "default",
                        "build_type", "terrane",
                        "build_hash", "",
                        "build_date", "2026-01-01T00:00:00Z",
                        "build_snapshot", false,
                        "lucene_version", "",
                        "minimum_wire_compatibility_version", "7.17.0",
                        "minimum_index_compatibility_version", "7.0.0");
        call.sendJson(
                200,
                Map.of(
                        "name",
                        "terrane",
                        "cluster_name",
                        "terrane",
                        "cluster_uuid",
                        "terrane",
                        "tagline",
                        "You Know, for Search",
                        "version",
                        version));
    }

    private void bulk(ApiCall call) throws InterruptedException {
        var name =
                call.parameter("pipeline_name")
                        .or(() -> PipelineStore.requested(call::header))
                        .orElse(LogPipeline.IDENTITY);
        var run = pipelines.start(name, call.session());
        var actions = decode(call.body(false), call.pathPart("name"));
        var field = call.parameter("msg_field");
        var failures = new HashMap<Integer, String>();
        var numbers = new LinkedHashMap<LogRow, Integer>();
        for (int i = 0; i < actions.size(); i++) {
            int number = i;
            try {
                var log = fields(actions.get(i), field, name.equals(LogPipeline.IDENTITY));
                run.apply(log, actions.get(i).index()).ifPresent(row -> numbers.put(row, number));
            } catch (TerraneException.Rejected e) {
                failures.put(i, e.text());
            }
        }
        var options = LogWriter.options(call::header);
        writer.write(List.copyOf(numbers.keySet()), _ -> options, false, call.session())
                .forEach((row, reason) -> failures.put(numbers.get(row), reason));
        var items =
                IntStream.range(0, actions.size())
                        .mapToObj(i -> item(actions.get(i), Optional.ofNullable(failures.get(i))));
        call.sendJson(
                200,
                Map.of(
                        "took",
                        call.elapsedMillis(),
                        "errors",
                        !failures.isEmpty(),
                        "items",
                        items.toList()));
    }

    private static Map<String, Object> item(Action action, Optional<String> failure) {
        var result = new LinkedHashMap<String, Object>();
        result.put("_index", action.index());
        result.put("_id", action.id());
        result.put("status", failure.isPresent() ? 400 : 201);
        failure.ifPresentOrElse(
                reason -> result.put("error", error("document_parsing_exception", reason)),
                () -> result.put("result", "created"));
        return Map.of(action.name(), result);
    }

    /// @param index of actions that name none; may be empty
    public static List<Action> decode(byte[] body, String index) {
        var actions = new ArrayList<Action>();
        var lines =
                new String(body, StandardCharsets.UTF_8)
                        .lines()
                        .filter(line -> !line.isBlank())
                        .iterator();
        while (lines.hasNext()) {
            var line = JsonMapper.shared().readTree(lines.next());
            var name =
                    line.size() == 1 && line.isObject()
                            ? line.propertyNames().iterator().next()
                            : "";
            if (!List.of("index", "create", "update", "delete").contains(name)) {
                throw LogValues.invalid(
                        "action %d is not like {\"create\": {\"_index\": \"logs\"}}; nothing was"
                                + " written",
                        actions.size() + 1);
            }
            var document = !name.equals("delete") && lines.hasNext() ? lines.next() : "";
            var target = line.path(name);
            actions.add(
                    new Action(
                            name,
                            target.path("_index").asString(index),
                            target.path("_id").asString(""),
                            document));
        }
        return actions;
    }

    /// @param field the only one that is taken: JSON in it is the log
    /// @param takesTime whether `@timestamp` becomes the row's time
    public static Map<String, Object> fields(
            Action action, Optional<String> field, boolean takesTime) {
        if (action.name().equals("update") || action.name().equals("delete")) {
            throw LogValues.invalid(
                    "Terrane only adds documents; use index or create, and DELETE in SQL");
        }
        if (action.index().isBlank()
                || action.index().length() > 255
                || action.document().isEmpty()) {
            throw LogValues.invalid(
                    "an action needs an index of 1 to 255 characters, and a line with the"
                            + " document");
        }
        var log = LogBodies.fields(Processors.parseJson(action.document()));
        if (field.isPresent() && log.get(field.get()) instanceof String text) {
            log =
                    text.startsWith("{")
                            ? LogBodies.fields(Processors.parseJson(text))
                            : LogBodies.ofLine(text);
        }
        if (takesTime && log.get("@timestamp") instanceof String text) {
            var time = IsoTimeParser.parseInstant(text);
            if (time.isPresent()) {
                log.putIfAbsent(
                        LogRow.TIME,
                        new Processors.Time(time.get(), ColumnType.TIMESTAMP_NANOSECOND));
            }
        }
        return log;
    }
}
