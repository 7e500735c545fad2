package terrane.frontend.protocol.prometheus;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.scan.TimeRange;
import terrane.core.table.MetricTables;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.protocol.http.HttpError;
import terrane.frontend.read.MetricCatalog;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.frontend.write.MetricSamples;
import terrane.query.promql.Evaluator;
import terrane.query.promql.Fragment;
import terrane.query.promql.LabelMatcher;
import terrane.query.promql.Labels;
import terrane.query.promql.PromExpr;
import terrane.query.promql.PromValues;
import terrane.query.promql.QueryMemory;
import terrane.query.promql.RawSeries;
import terrane.query.promql.Steps;
import terrane.query.promql.histogram.PromAnnotations;
import terrane.query.promql.parse.PromParser;

import tools.jackson.core.JsonGenerator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Prometheus' HTTP API for queries and for what metrics there are.
public record PrometheusApi(QueryService queries, CatalogCache cache, String version) {
    static final String PREFIX = "/v1/prometheus/api/v1";

    /// Grafana chooses its requests by this.
    private static final String COMPATIBLE_VERSION = "3.5.0";

    private static final Pattern ESCAPE =
            Pattern.compile("__|_(\\p{XDigit}{1,5}|10\\p{XDigit}{4})_");

    public List<ApiEndpoint> endpoints() {
        return List.of(
                endpoint("/query", call -> query(call, false)),
                endpoint("/query_range", call -> query(call, true)),
                endpoint("/series", this::series),
                endpoint("/labels", this::labels),
                endpoint("/label/{name}/values", this::values),
                endpoint("/metadata", this::metadata),
                endpoint("/status/tsdb", new TsdbStatusApi(queries)::answer),
                endpoint("/query_exemplars", new ExemplarApi(queries, cache)::answer),
                endpoint(
                        "/status/buildinfo",
                        call ->
                                success(
                                        call,
                                        Map.of(
                                                "application",
                                                "Terrane",
                                                "version",
                                                COMPATIBLE_VERSION,
                                                "revision",
                                                version))));
    }

    public static ApiEndpoint endpoint(String path, ApiEndpoint.Handler handler) {
        return new ApiEndpoint(
                "GET POST",
                PREFIX + path,
                call -> {
                    call.readForm();
                    handler.answer(call);
                },
                PrometheusApi::fail);
    }

    public static void fail(ApiCall call, TerraneException e) {
        var error = HttpError.of(e);
        int status =
                switch (e.code()) {
                    case QUERY_FAILED, OUT_OF_MEMORY -> 422;
                    case TIMED_OUT, CANCELLED -> 503;
                    default -> error.status();
                };
        var type =
                switch (status) {
                    case 422 -> "execution";
                    case 503 ->
                            e.code() == ErrorCode.TIMED_OUT
                                    ? "timeout"
                                    : e.code() == ErrorCode.CANCELLED ? "canceled" : "unavailable";
                    case 500 -> "internal";
                    default -> "bad_data";
                };
        call.sendJson(status, new Failure("error", type, error.text()));
    }

    private record Failure(String status, String errorType, String error) {}

    public static void success(ApiCall call, Object data) {
        success(call, List.of(), json -> json.writePOJO(data));
    }

    static void success(ApiCall call, List<String> warnings, Consumer<JsonGenerator> data) {
        success(call, warnings, List.of(), data);
    }

    private static void success(
            ApiCall call, List<String> warnings, List<String> infos, Consumer<JsonGenerator> data) {
        call.streamJson(json -> {
            json.writeStartObject().writeStringProperty("status", "success").writeName("data");
            data.accept(json);
            if (!warnings.isEmpty()) {
                json.writePOJOProperty("warnings", warnings);
            }
            if (!infos.isEmpty()) {
                json.writePOJOProperty("infos", infos);
            }
            json.writeEndObject();
        });
    }

    private static int limit(ApiCall call) {
        long limit = call.count("limit");
        return limit == 0 || limit >= Integer.MAX_VALUE ? Integer.MAX_VALUE - 1 : (int) limit;
    }

    /// A missing database is no error, because its first sample creates it.
    private List<String> warnings(ApiCall call, int found) {
        var database = ObjectKey.database(call.session().schema());
        return found > limit(call)
                ? List.of("results truncated due to limit")
                : cache.object(database).isEmpty()
                        ? List.of(database + " does not exist")
                        : List.of();
    }

    static Session session(ApiCall call) {
        var session = call.session();
        var timeout = call.parameter("timeout").map(PromValues::duration);
        if (timeout.isEmpty()) {
            return session;
        }
        var limited =
                new Session(session.client(), session.schema(), Duration.ofMillis(timeout.get()));
        limited.setReadPreference(session.readPreference());
        return limited;
    }

    private void query(ApiCall call, boolean isRange) throws InterruptedException {
        long start =
                isRange
                        ? PromValues.time(call.required("start"))
                        : call.parameter("time")
                                .map(PromValues::time)
                                .orElse(call.now().toEpochMilli());
        long end = isRange ? PromValues.time(call.required("end")) : start;
        var steps =
                isRange
                        ? Steps.of(start, end, PromValues.duration(call.required("step")))
                        : Steps.instant(start);
        long lookback =
                call.parameter("lookback_delta")
                        .or(() -> call.parameter("lookback"))
                        .map(PromValues::duration)
                        .filter(millis -> millis > 0)
                        .orElse(Evaluator.LOOKBACK_MILLIS);
        var text = call.required("query");
        var expression = PromParser.parse(text, new TimeRange(start, end), steps.interval());
        queries.queryMetrics(
                text,
                session(call),
                (store, memory) ->
                        answer(
                                call,
                                expression,
                                new Evaluator(store, steps, lookback, memory),
                                steps,
                                memory));
    }

    private void answer(
            ApiCall call, PromExpr expression, Evaluator evaluator, Steps steps, QueryMemory memory)
            throws InterruptedException {
        boolean isRange = steps.interval() > 0;
        var annotations = evaluator.annotations();
        if (!isRange && expression instanceof PromExpr.Text(var text)) {
            result(
                    call,
                    "string",
                    1,
                    annotations,
                    json -> SeriesJson.point(json, steps.start(), text));
            return;
        }
        boolean isRaw = !isRange && expression.type() == PromExpr.ValueType.RANGE_VECTOR;
        long[] times = steps.times();
        var all =
                isRaw
                        ? evaluator.samples(expression)
                        : evaluator.evaluate(expression).stream()
                                .map(series -> series.at(times))
                                .toList();
        memory.endTurn();
        if (!isRange && expression.type() == PromExpr.ValueType.SCALAR) {
            result(
                    call,
                    "scalar",
                    1,
                    annotations,
                    json -> new SeriesJson(json).points(all.getFirst()));
            return;
        }
        result(
                call,
                isRange || isRaw ? "matrix" : "vector",
                all.size(),
                annotations,
                json -> {
                    json.writeStartArray();
                    var out = new SeriesJson(json);
                    for (var series : all.subList(0, Math.min(all.size(), limit(call)))) {
                        memory.checkpoint();
                        out.write(series, isRange || isRaw);
                    }
                    json.writeEndArray();
                });
    }

    private void result(
            ApiCall call,
            String type,
            int size,
            PromAnnotations annotations,
            Consumer<JsonGenerator> result) {
        success(
                call,
                Stream.concat(warnings(call, size).stream(), annotations.warnings().stream())
                        .toList(),
                annotations.infos(),
                json -> {
                    json.writeStartObject()
                            .writeStringProperty("resultType", type)
                            .writeName("result");
                    result.accept(json);
                    json.writeEndObject();
                });
    }

    private void series(ApiCall call) throws InterruptedException {
        call.required("match[]");
        list(call, "", true, found -> found.sorted().distinct());
    }

    private void labels(ApiCall call) throws InterruptedException {
        if (call.parameter("match[]").isPresent()) {
            list(
                    call,
                    "",
                    false,
                    found ->
                            found.flatMap(labels -> labels.toMap().keySet().stream())
                                    .distinct()
                                    .sorted());
            return;
        }
        var catalog = catalog(call);
        var names = new HashSet<>(List.of(Labels.NAME));
        catalog.candidates(List.of()).forEach(table -> names.addAll(table.labels()));
        names.remove(MetricTables.HISTOGRAM);
        catalog.ordinary()
                .forEach(table -> table.schema().tags().forEach(tag -> names.add(tag.name())));
        send(call, names.stream().sorted().toList());
    }

    private void values(ApiCall call) throws InterruptedException {
        var name = unescape(call.pathPart("name"));
        if (!name.equals(Labels.NAME) || call.parameter("match[]").isPresent()) {
            list(
                    call,
                    name,
                    true,
                    found -> found.map(labels -> labels.value(name)).distinct().sorted());
            return;
        }
        var catalog = catalog(call);
        send(
                call,
                Stream.concat(
                                catalog.candidates(List.of()).map(CatalogObject.LogicalTable::name),
                                catalog.ordinary().map(Table::name))
                        .map(TableName::table)
                        .sorted()
                        .toList());
    }

    /// `U__service_2e_name` is `service.name`.
    private static String unescape(String name) {
        return !name.startsWith("U__")
                ? name
                : ESCAPE.matcher(name.substring(3))
                        .replaceAll(found ->
                                found.group(1) == null
                                        ? "_"
                                        : Matcher.quoteReplacement(
                                                Character.toString(
                                                        Integer.parseInt(found.group(1), 16))));
    }

    private MetricCatalog catalog(ApiCall call) {
        var session = call.session();
        return new MetricCatalog(queries.readable(session), session.schema());
    }

    /// Asks the regions for the series in their files and memtables of the time in question.
    private void list(
            ApiCall call,
            String only,
            boolean hasValues,
            Function<Stream<Labels>, Stream<?>> result)
            throws InterruptedException {
        var selectors =
                new ArrayList<>(
                        call.parameters("match[]").stream().map(PromParser::selector).toList());
        if (selectors.isEmpty()) {
            selectors.add(List.of());
            catalog(call)
                    .ordinary()
                    .filter(table -> table.schema().column(only).isPresent())
                    .forEach(table ->
                            selectors.add(
                                    List.of(
                                            LabelMatcher.equal(
                                                    Labels.NAME, table.name().table()))));
        }
        var times =
                new TimeRange(
                        call.parameter("start")
                                .map(PromValues::time)
                                .orElse(-PromValues.MILLIS_MAX),
                        call.parameter("end").map(PromValues::time).orElse(PromValues.MILLIS_MAX));
        var task =
                new Fragment.Listing(
                        times, only, hasValues, hasValues ? limit(call) + 1 : Integer.MAX_VALUE);
        queries.queryMetrics(
                "labels of " + selectors,
                session(call),
                (store, memory) -> {
                    var found = new ArrayList<RawSeries>();
                    for (var selector : selectors) {
                        found.addAll(store.read(selector, task, memory));
                    }
                    memory.endTurn();
                    send(call, result.apply(found.stream().map(RawSeries::labels)).toList());
                });
    }

    private void send(ApiCall call, List<?> all) {
        success(
                call,
                warnings(call, all.size()),
                json -> {
                    json.writeStartArray();
                    for (var each : all.subList(0, Math.min(all.size(), limit(call)))) {
                        if (each instanceof Labels labels) {
                            SeriesJson.labels(json, labels);
                        } else {
                            json.writePOJO(each);
                        }
                    }
                    json.writeEndArray();
                });
    }

    private record Description(String type, String help, String unit) {}

    private void metadata(ApiCall call) throws InterruptedException {
        var matchers =
                new ArrayList<>(List.of(LabelMatcher.equal(Labels.NAME, MetricSamples.METADATA)));
        call.parameter("metric")
                .ifPresent(name -> matchers.add(LabelMatcher.equal("metric", name)));
        var times =
                new TimeRange(
                        call.now()
                                .minus(MetricSamples.METADATA_INTERVAL.multipliedBy(3))
                                .toEpochMilli(),
                        PromValues.MILLIS_MAX);
        var metrics = new TreeMap<String, List<Description>>();
        queries.queryMetrics(
                "metadata",
                session(call),
                (store, memory) -> {
                    for (var series :
                            store.read(
                                    matchers,
                                    new Fragment.Listing(times, "", true, limit(call)),
                                    memory)) {
                        var labels = series.labels();
                        metrics.computeIfAbsent(labels.value("metric"), _ -> new ArrayList<>())
                                .add(
                                        new Description(
                                                labels.value("type"),
                                                labels.value("help"),
                                                labels.value("unit")));
                    }
                });
        success(call, metrics);
    }
}
