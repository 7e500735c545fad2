package terrane.frontend.protocol.logs;

import org.jspecify.annotations.Nullable;

import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.catalog.CatalogObject;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.time.IsoTimeParser;
import terrane.frontend.pipeline.LogPipeline;
import terrane.frontend.pipeline.PipelineStore;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.statement.StatementExecutor;
import terrane.frontend.write.log.LogBatch;
import terrane.frontend.write.log.LogRow;
import terrane.frontend.write.log.LogSizes;
import terrane.frontend.write.log.LogValues;
import terrane.frontend.write.log.LogWriter;
import terrane.frontend.write.refused.RefusedRows;
import terrane.query.value.TypedValue;

import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// GreptimeDB's endpoints that store, try and use pipelines.
public record PipelineApi(StatementExecutor executor, PipelineStore pipelines, LogWriter writer) {
    private static final DateTimeFormatter VERSION =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSSSSSSSS", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder()
                    .appendPattern("uuuu-MM-dd HH:mm:ss")
                    .appendFraction(ChronoField.NANO_OF_SECOND, 0, 9, true)
                    .appendPattern("xx")
                    .toFormatter(Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    public List<ApiEndpoint> endpoints() {
        return List.of(
                new ApiEndpoint("POST", "/v1/ingest", this::ingest),
                new ApiEndpoint("POST", "/v1/events/logs", this::ingest),
                new ApiEndpoint("POST", "/v1/pipelines/_dryrun", this::dryRun),
                new ApiEndpoint("POST", "/v1/events/pipelines/dryrun", this::dryRun),
                new ApiEndpoint("GET", "/v1/pipelines", this::list),
                new ApiEndpoint("GET POST PUT DELETE", "/v1/pipelines/{name}", this::pipeline),
                new ApiEndpoint(
                        "GET POST PUT DELETE", "/v1/events/pipelines/{name}", this::pipeline));
    }

    private void list(ApiCall call) {
        var session = call.session();
        session.client().check(Privilege.READ, new AccessScope.OneDatabase(session.schema()));
        describe(call, pipelines.documents(session), false);
    }

    private void pipeline(ApiCall call) throws InterruptedException {
        var session = call.session();
        var name = call.pathPart("name");
        var key = PipelineStore.key(name, session);
        switch (call.method()) {
            case "GET" -> {
                session.client()
                        .check(Privilege.READ, new AccessScope.OneDatabase(session.schema()));
                describe(call, List.of(document(call, name)), true);
            }
            case "DELETE" -> {
                var document = document(call, name);
                executor.changeDocument(key, Optional.empty(), session);
                describe(call, List.of(document), false);
            }
            default -> {
                if (name.startsWith("greptime_")) {
                    throw LogValues.invalid(
                            "names that begin with greptime_ are those of built-in pipelines");
                }
                var text = call.file();
                var _ = LogPipeline.parse(text);
                executor.changeDocument(key, Optional.of(text), session);
                describe(call, List.of(pipelines.document(name, session)), false);
            }
        }
    }

    /// Checks the parameter `version`, if there is one.
    private CatalogObject.Document document(ApiCall call, String name) throws InterruptedException {
        var document = pipelines.document(name, call.session());
        var asked = call.parameter("version");
        if (asked.isPresent()
                && !IsoTimeParser.parseInstant(asked.get())
                        .equals(Optional.of(document.updated()))) {
            throw LogValues.invalid(
                    "only the newest version of a pipeline is kept; leave the version out:"
                            + " newest=%s",
                    VERSION.format(document.updated()));
        }
        return document;
    }

    private static void describe(
            ApiCall call, List<CatalogObject.Document> documents, boolean withText) {
        var all = new ArrayList<Map<String, String>>();
        for (var document : documents) {
            var entry = new LinkedHashMap<String, String>();
            entry.put("name", document.key().shortName());
            entry.put("version", VERSION.format(document.updated()));
            if (withText) {
                entry.put("pipeline", document.text());
            }
            all.add(entry);
        }
        call.sendJson(200, Map.of("pipelines", all, "execution_time_ms", call.elapsedMillis()));
    }

    private LogPipeline.Run start(ApiCall call, String name) throws InterruptedException {
        if (name.equals(LogPipeline.IDENTITY)) {
            return pipelines.start(
                    LogPipeline.identity(call.parameter("custom_time_index")), call.session());
        }
        var _ = document(call, name);
        return pipelines.start(name, call.session());
    }

    private void ingest(ApiCall call) throws InterruptedException {
        var table = call.required("table");
        var name = call.parameter("pipeline_name").or(() -> PipelineStore.requested(call::header));
        var run = start(call, name.orElse(LogPipeline.IDENTITY));
        boolean isStrict =
                Stream.of("skip_error", "ignore_errors")
                                .noneMatch(flag -> call.parameter(flag).equals(Optional.of("true")))
                        && !call.header("x-greptime-pipeline-params")
                                .orElse("")
                                .contains("skip_error=true");
        var logs = LogBodies.split(call.contentType(), logsOf(call), isStrict);
        var request =
                writer.begin(RefusedRows.Protocol.INGEST, call.session(), call::header, run.now());
        logs.forEach(
                log -> request.add(table, log.text(), () -> run.apply(log.fields().get(), table)));
        var options = LogWriter.options(call::header);
        var result = request.write(_ -> options, isStrict);
        var refusals = result.refusalsOrThrow();
        var reply = new LinkedHashMap<String, Object>();
        reply.put("output", List.of(Map.of("affectedrows", result.writtenRows())));
        if (!isStrict) {
            reply.put("skipped", refusals.size());
        }
        if (!refusals.isEmpty()) {
            reply.put(
                    "first_skipped",
                    "log %d: %s".formatted(result.failures().firstKey() + 1, refusals.getFirst()));
        }
        reply.put("execution_time_ms", call.elapsedMillis());
        call.sendJson(200, reply);
    }

    private byte[] logsOf(ApiCall call) throws InterruptedException {
        byte[] body = call.textBody();
        call.keep(writer.reserve(LogSizes.ofText(body)));
        return body;
    }

    /// The body has the logs; or an object with them as `data`, and `pipeline` or `pipeline_name`.
    private void dryRun(ApiCall call) throws InterruptedException {
        var session = call.session();
        var logs = LogBodies.read(call.contentType(), logsOf(call));
        var name = call.parameter("pipeline_name");
        var own = Optional.<LogPipeline>empty();
        if (name.isEmpty() && logs.size() == 1 && logs.getFirst().containsKey("data")) {
            var request = logs.getFirst();
            name = Optional.ofNullable(request.get("pipeline_name")).map(LogValues::text);
            own =
                    Optional.ofNullable(request.get("pipeline"))
                            .map(LogValues::text)
                            .map(LogPipeline::parse);
            var data = LogValues.text(Objects.requireNonNullElse(request.get("data"), ""));
            logs =
                    LogBodies.read(
                            String.valueOf(request.get("data_type")),
                            data.getBytes(StandardCharsets.UTF_8));
        }
        if (own.isEmpty()) {
            session.client().check(Privilege.READ, new AccessScope.OneDatabase(session.schema()));
        }
        var run =
                own.isPresent()
                        ? pipelines.start(own.get(), session)
                        : start(
                                call,
                                name.isPresent() ? name.get() : call.required("pipeline_name"));
        var tables = new LinkedHashMap<String, List<LogRow>>();
        for (var log : logs) {
            run.apply(log, "dry_run")
                    .ifPresent(row ->
                            tables.computeIfAbsent(row.table(), _ -> new ArrayList<>()).add(row));
        }
        call.sendJson(200, tables.values().stream().map(PipelineApi::show).toList());
    }

    /// What a new table would have.
    private static Map<String, Object> show(List<LogRow> rows) {
        var batch = new LogBatch(Optional.empty(), rows);
        batch.refused().values().stream()
                .findFirst()
                .ifPresent(reason -> {
                    throw LogValues.invalid("%s", reason.text());
                });
        var columns = batch.columns();
        var schema = new ArrayList<Map<String, Object>>();
        for (var column : columns) {
            schema.add(
                    Map.of(
                            "name", column.name(),
                            "data_type", typeName(column),
                            "column_type", column.semantic().name(),
                            "fulltext", column.attributes().containsKey(Column.FULLTEXT)));
        }
        var shown =
                batch.rows().stream()
                        .map(row ->
                                IntStream.range(0, row.length)
                                        .mapToObj(i -> show(row[i], columns.get(i)))
                                        .toList());
        return Map.of(
                "table_name", rows.getFirst().table(), "schema", schema, "rows", shown.toList());
    }

    private static String typeName(Column column) {
        return column.type().label().replaceFirst("^Timestamp", "$0_").toUpperCase(Locale.ROOT);
    }

    private static Map<String, @Nullable Object> show(TypedValue value, Column column) {
        var type = column.type();
        var cell = new LinkedHashMap<String, @Nullable Object>();
        cell.put("key", column.name());
        cell.put("data_type", typeName(column));
        cell.put("semantic_type", column.semantic().name());
        cell.put(
                "value",
                switch (value) {
                    case TypedValue.Null _ -> null;
                    case TypedValue.Real(double real) -> real;
                    case TypedValue.Bytes(byte[] bytes) ->
                            new String(bytes, StandardCharsets.UTF_8);
                    case TypedValue.Whole(long whole) when type.isTimestamp() ->
                            TIME.format(LogValues.epoch(whole, type));
                    case TypedValue.Whole(long whole) when type.equals(ColumnType.BOOLEAN) ->
                            whole != 0;
                    case TypedValue.Whole(long whole) -> whole;
                });
        return cell;
    }
}
