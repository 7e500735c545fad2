package terrane.frontend.protocol.elasticsearch;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.table.ColumnType;
import terrane.core.time.IsoTimeParser;
import terrane.frontend.pipeline.LogPipeline;
import terrane.frontend.pipeline.PipelineStore;
import terrane.frontend.pipeline.Processors;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.protocol.http.HttpError;
import terrane.frontend.protocol.logs.LogBodies;
import terrane.frontend.protocol.logs.LogText;
import terrane.frontend.write.log.LogRow;
import terrane.frontend.write.log.LogSizes;
import terrane.frontend.write.log.LogValues;
import terrane.frontend.write.log.LogWriter;
import terrane.frontend.write.refused.RefusedRows;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Elasticsearch's bulk API, and what its clients ask before they use it. An index is a table, and
/// every document a new row.
public record ElasticsearchApi(PipelineStore pipelines, LogWriter writer) {
    private static final String PREFIX = "/v1/elasticsearch";

    /// Shippers choose their requests by this.
    private static final String COMPATIBLE_VERSION = "8.16.0";

    private static final String TIMESTAMP = "@timestamp";
    private static final Pattern SHORT_TIME = Pattern.compile("\\d{4}(-\\d\\d(-\\d\\dT\\d\\d)?)?");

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
                    int status = e instanceof TerraneException.Uncertain ? 503 : error.status();
                    call.sendJson(
                            status,
                            Map.of("status", status, "error", error("exception", error.text())));
                });
    }

    private static Map<String, String> error(String type, String reason) {
        var error = new LinkedHashMap<String, String>();
        error.put("type", type);
        error.put("reason", reason);
        return error;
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
        byte[] body = call.textBody();
        call.keep(writer.reserve(LogSizes.ofText(body)));
        var source = LogText.of(call.contentType(), body, false);
        var actions = decode(source.text(), call.pathPart("name"));
        var field = call.parameter("msg_field");
        var request =
                writer.begin(
                        RefusedRows.Protocol.ELASTICSEARCH,
                        call.session(),
                        call::header,
                        run.now());
        for (var action : actions) {
            request.add(
                    action.index(),
                    action::document,
                    () -> {
                        List.of(action.index(), action.document()).forEach(source::check);
                        return row(action, field, name.equals(LogPipeline.IDENTITY), run);
                    });
        }
        var options = LogWriter.options(call::header);
        var result = request.write(_ -> options, false);
        // Every shipper repeats a whole request, but not every one repeats single items.
        if (result.incomplete().isPresent() && result.writtenRows() == 0) {
            throw result.incomplete().get();
        }
        var items =
                IntStream.range(0, actions.size())
                        .mapToObj(i ->
                                item(
                                        actions.get(i),
                                        Optional.ofNullable(result.failures().get(i))));
        // Fluent Bit looks for `"errors":false,"items":[` in a reply that is too long for it.
        var reply = new LinkedHashMap<String, Object>();
        reply.put("took", call.elapsedMillis());
        reply.put("errors", !result.failures().isEmpty());
        reply.put("items", items.toList());
        call.sendJson(200, reply);
    }

    private static Map<String, Object> item(Action action, Optional<TerraneException> failure) {
        var result = new LinkedHashMap<String, Object>();
        result.put("_index", action.index());
        result.put("_id", action.id());
        result.put("status", failure.map(ElasticsearchApi::status).orElse(201));
        failure.ifPresentOrElse(
                e -> result.put("error", error(type(e), e.text())),
                () -> result.put("result", "created"));
        return Map.of(action.name(), result);
    }

    /// Logstash gives up an item only after 400, 404 or 409; it would repeat 403 and 413 for ever.
    private static int status(TerraneException failure) {
        if (failure instanceof TerraneException.Rejected) {
            return 400;
        }
        return failure.code() == ErrorCode.OVERLOADED ? 429 : 503;
    }

    private static String type(TerraneException failure) {
        return switch (status(failure)) {
            case 429 -> "es_rejected_execution_exception";
            case 503 -> "unavailable_shards_exception";
            default ->
                    failure.code() == ErrorCode.NOT_PERMITTED
                            ? "security_exception"
                            : "document_parsing_exception";
        };
    }

    /// @param index of actions that name none; may be empty
    public static List<Action> decode(String body, String index) {
        var actions = new ArrayList<Action>();
        var lines = body.lines().filter(line -> !line.isBlank()).iterator();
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
                            text(target.path("_index"), index),
                            text(target.path("_id"), ""),
                            document));
        }
        return actions;
    }

    private static String text(JsonNode value, String otherwise) {
        return value.isValueNode() && !value.isNull() ? value.asString() : otherwise;
    }

    /// @param field the only one that is taken: JSON in it is the log
    /// @param takesTime whether `@timestamp` becomes the row's time
    /// @return empty if a filter leaves the document out
    public static Optional<LogRow> row(
            Action action, Optional<String> field, boolean takesTime, LogPipeline.Run run) {
        var log = fields(action, field);
        var given = Optional.ofNullable(takesTime ? log.get(TIMESTAMP) : null);
        var time = given.flatMap(ElasticsearchApi::time);
        time.ifPresent(instant ->
                log.putIfAbsent(
                        LogRow.TIME,
                        new Processors.Time(instant, ColumnType.TIMESTAMP_NANOSECOND)));
        var row = run.apply(log, action.index());
        if (time.isPresent()) {
            row = row.map(made -> made.timeFrom(TIMESTAMP));
        } else if (given.isPresent()) {
            var reason =
                    "@timestamp is neither a time such as 2026-03-04T10:00:00Z nor milliseconds"
                            + " since 1970; mend it, or read it with a pipeline: value="
                            + TerraneException.quoted(LogValues.text(given.get()));
            row = row.map(made -> made.distrustTime(reason));
        }
        return action.id().isEmpty() ? row : row.map(made -> made.identify(action.id()));
    }

    /// Elasticsearch's default format: ISO 8601, which may end behind any part, or milliseconds.
    private static Optional<Instant> time(Object value) {
        var text = LogValues.text(value);
        if (value instanceof String && SHORT_TIME.matcher(text).matches()) {
            text += "0000-01-01T00:00".substring(text.length());
        }
        var iso =
                value instanceof String
                        ? IsoTimeParser.parseInstant(text)
                        : Optional.<Instant>empty();
        try {
            return iso.or(
                    () -> Optional.of(LogValues.epoch(value, ColumnType.TIMESTAMP_MILLISECOND)));
        } catch (TerraneException.Rejected _) {
            return Optional.empty();
        }
    }

    private static Map<String, Object> fields(Action action, Optional<String> field) {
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
        return log;
    }
}
