package terrane.frontend.protocol.jaeger;

import terrane.core.ErrorCode;
import terrane.core.Quoting;
import terrane.core.TerraneException;
import terrane.core.access.AccessScope;
import terrane.core.access.Privilege;
import terrane.core.table.Column;
import terrane.core.table.ColumnType;
import terrane.core.table.Table;
import terrane.core.table.TableName;
import terrane.core.time.Durations;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.protocol.http.HttpError;
import terrane.frontend.protocol.otlp.OtlpSpans;
import terrane.frontend.read.QueryService;
import terrane.frontend.session.Session;
import terrane.frontend.write.log.SiblingColumn;
import terrane.query.promql.PromValues;
import terrane.query.result.QueryResult;
import terrane.query.value.SqlValue;

import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The HTTP API of Jaeger's query service, which Grafana and Jaeger's own pages use. It runs SQL
/// over the tables of [OtlpSpans].
public record JaegerApi(QueryService queries, CatalogCache cache) {
    private static final String PREFIX = "/v1/jaeger/api";
    private static final int TRACES_DEFAULT = 100;
    private static final int TRACES_MAX = 2_000;

    /// A search first expects at most so many spans of a trace to match.
    private static final int SPANS_PER_TRACE = 32;

    /// How far from the searched times the other spans of a trace are looked for.
    private static final long MARGIN_MICROS = Duration.ofHours(1).toSeconds() * 1_000_000;

    public List<ApiEndpoint> endpoints() {
        return List.of(
                endpoint(
                        "/services",
                        call ->
                                success(
                                        call,
                                        firstCells(
                                                operations(
                                                        call, "service_name", Optional.empty())))),
                endpoint(
                        "/services/{name}/operations",
                        call ->
                                success(
                                        call,
                                        firstCells(
                                                operations(
                                                        call,
                                                        "span_name",
                                                        Optional.of(call.pathPart("name")))))),
                endpoint("/operations", this::operationsWithKinds),
                endpoint("/traces", this::search),
                endpoint("/traces/{name}", this::trace),
                endpoint("/dependencies", this::dependencies));
    }

    private static ApiEndpoint endpoint(String path, ApiEndpoint.Handler handler) {
        return new ApiEndpoint(
                "GET",
                PREFIX + path,
                handler,
                (call, e) -> fail(call, HttpError.of(e).status(), HttpError.of(e).text()));
    }

    private static void success(ApiCall call, List<?> data) {
        call.sendJson(200, Map.of("data", data, "total", data.size(), "limit", 0, "offset", 0));
    }

    private static void fail(ApiCall call, int status, String text) {
        call.sendJson(status, Map.of("errors", List.of(Map.of("code", status, "msg", text))));
    }

    /// A query that is put together, over a table that may not exist yet.
    private final class Query {
        private final Session session;
        private final TableName name;
        private final StringJoiner conditions = new StringJoiner(" AND ").setEmptyValue("true");
        private final List<SqlValue> parameters = new ArrayList<>();

        Query(ApiCall call, String suffix) {
            session = call.session();
            name =
                    TableName.of(
                            session.schema(),
                            call.header(OtlpSpans.TABLE_HEADER).orElse(OtlpSpans.TABLE) + suffix);
            session.client().check(Privilege.READ, new AccessScope.OneTable(name));
        }

        Query where(String condition, List<String> values) {
            conditions.add(condition);
            values.forEach(value -> parameters.add(new SqlValue.Text(value)));
            return this;
        }

        /// By the parameters `start` and `end`, in microseconds.
        Query during(ApiCall call, long marginMicros) {
            call.parameter("start").ifPresent(_ -> since(call.count("start") - marginMicros));
            call.parameter("end").ifPresent(_ -> until(call.count("end") + marginMicros));
            return this;
        }

        void since(long micros) {
            where("\"timestamp\" >= ?", List.of(time(micros)));
        }

        void until(long micros) {
            where("\"timestamp\" <= ?", List.of(time(micros)));
        }

        private static String time(long micros) {
            return Instant.EPOCH
                    .plus(Math.clamp(micros, 0, Long.MAX_VALUE / 1_100), ChronoUnit.MICROS)
                    .toString();
        }

        /// Only attributes that some span has are columns.
        void withTag(String key, String value) {
            var choices = new StringJoiner(" OR ", "(", ")").setEmptyValue("false");
            if (key.equals("error") && List.of("true", "false").contains(value)) {
                choices.add(
                        "span_status_code %s 'STATUS_CODE_ERROR'"
                                .formatted(value.equals("true") ? "=" : "<>"));
            }
            var schema = cache.table(name).map(Table::schema);
            for (var prefix : List.of(OtlpSpans.SPAN, OtlpSpans.RESOURCE, OtlpSpans.SCOPE)) {
                var siblings =
                        Stream.of(SiblingColumn.values())
                                .map(each -> each.nameBeside(prefix + key));
                Stream.concat(Stream.of(prefix + key), siblings)
                        .flatMap(each -> schema.flatMap(known -> known.column(each)).stream())
                        .forEach(column -> choices.add(hasValue(column, value)));
            }
            where(choices.toString(), List.of());
        }

        /// Without a cast where that is possible, because a scan computes none.
        private String hasValue(Column column, String value) {
            var quoted = Quoting.name(column.name());
            if (column.type().equals(ColumnType.INT64) && value.matches("0|-?[1-9][0-9]{0,17}")) {
                return quoted + " = " + value;
            }
            parameters.add(new SqlValue.Text(value));
            return quoted + (column.type().equals(ColumnType.STRING) ? " = ?" : "::VARCHAR = ?");
        }

        /// @param template in which `%s` stands for the table and the conditions
        QueryResult run(String template) throws InterruptedException {
            try {
                return queries.select(
                        template.replace("%s", Quoting.name(name.table()) + " WHERE " + conditions),
                        parameters,
                        session);
            } catch (TerraneException.Rejected e) {
                if (e.code() == ErrorCode.TABLE_NOT_FOUND) {
                    return new QueryResult(List.of(), List.of());
                }
                throw e;
            }
        }
    }

    private static List<String> firstCells(QueryResult result) {
        return result.rows().stream().map(row -> String.valueOf(row.getFirst())).toList();
    }

    private QueryResult operations(ApiCall call, String columns, Optional<String> service)
            throws InterruptedException {
        var query = new Query(call, OtlpSpans.OPERATIONS);
        service.ifPresent(name -> query.where("service_name = ?", List.of(name)));
        call.parameter("spanKind")
                .ifPresent(kind ->
                        query.where(
                                "span_kind = ?",
                                List.of(JaegerTrace.KIND + kind.toUpperCase(Locale.ROOT))));
        return query.run("SELECT DISTINCT " + columns + " FROM %s ORDER BY ALL");
    }

    private void operationsWithKinds(ApiCall call) throws InterruptedException {
        var found = operations(call, "span_name, span_kind", Optional.of(call.required("service")));
        success(
                call,
                found.rows().stream()
                        .map(row ->
                                Map.of(
                                        "name",
                                        String.valueOf(row.get(0)),
                                        "spanKind",
                                        JaegerTrace.kind(String.valueOf(row.get(1)))))
                        .toList());
    }

    private void search(ApiCall call) throws InterruptedException {
        if (call.parameter("traceID").isPresent()) {
            success(
                    call,
                    traces(
                            call,
                            call.parameters("traceID").stream().map(JaegerApi::traceId).toList()));
            return;
        }
        var query =
                new Query(call, "")
                        .during(call, 0)
                        .where("service_name = ?", List.of(call.required("service")));
        call.parameter("operation").ifPresent(name -> query.where("span_name = ?", List.of(name)));
        call.parameter("minDuration")
                .ifPresent(text ->
                        query.where("duration_nano >= " + nanos("minDuration", text), List.of()));
        call.parameter("maxDuration")
                .ifPresent(text ->
                        query.where("duration_nano <= " + nanos("maxDuration", text), List.of()));
        for (var tag :
                JsonMapper.shared().readTree(call.parameter("tags").orElse("{}")).properties()) {
            query.withTag(tag.getKey(), tag.getValue().asString(""));
        }
        for (var tag : call.parameters("tag")) {
            var parts = tag.split(":", 2);
            query.withTag(parts[0], parts[parts.length - 1]);
        }
        long limit =
                call.count("limit") == 0
                        ? TRACES_DEFAULT
                        : Math.min(call.count("limit"), TRACES_MAX);
        success(call, traces(call, newestTraces(query, limit)));
    }

    /// The newest spans mostly have enough traces, and are found without reading the older ones.
    private static List<String> newestTraces(Query query, long limit) throws InterruptedException {
        long spansMax = limit * SPANS_PER_TRACE;
        var spans =
                firstCells(
                        query.run(
                                "SELECT trace_id FROM %s ORDER BY \"timestamp\" DESC LIMIT "
                                        + spansMax));
        var ids = spans.stream().distinct().limit(limit).toList();
        if (ids.size() == limit || spans.size() < spansMax) {
            return ids;
        }
        return firstCells(
                query.run(
                        "SELECT trace_id FROM %s GROUP BY trace_id ORDER BY max(\"timestamp\") DESC"
                                + " LIMIT "
                                + limit));
    }

    /// @param text as Go writes durations, such as `1.5s`
    private static long nanos(String parameter, String text) {
        var fraction =
                Pattern.compile("([0-9]{1,9}\\.[0-9]{1,9})(\\D+)")
                        .matcher(text.replace("µs", "us"));
        return fraction.matches()
                ? (long)
                        (Double.parseDouble(fraction.group(1))
                                * (double)
                                        Durations.parse(parameter, "1" + fraction.group(2))
                                                .toNanos())
                : Session.parseTimeout(parameter, text.replace("µs", "us")).toNanos();
    }

    /// Jaeger leaves zeros at the start out.
    private static String traceId(String text) {
        if (!text.matches("\\p{XDigit}{1,32}")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the id of a trace has up to 32 hexadecimal digits: id=%s",
                    TerraneException.quoted(text));
        }
        return "0".repeat(32 - text.length()) + text.toLowerCase(Locale.ROOT);
    }

    private void trace(ApiCall call) throws InterruptedException {
        var found = traces(call, List.of(traceId(call.pathPart("name"))));
        if (found.isEmpty()) {
            fail(call, 404, "trace not found");
        } else {
            success(call, found);
        }
    }

    /// @return those that exist, in this order
    private List<Map<String, Object>> traces(ApiCall call, List<String> ids)
            throws InterruptedException {
        if (ids.isEmpty()) {
            return List.of();
        }
        var marks = String.join(", ", Collections.nCopies(ids.size(), "?"));
        var spans =
                new Query(call, "")
                        .during(call, MARGIN_MICROS)
                        .where("trace_id IN (" + marks + ")", ids)
                        .run("SELECT * FROM %s ORDER BY \"timestamp\"");
        var traces = new HashMap<String, JaegerTrace>();
        var columns = spans.columns().stream().map(column -> column.name()).toList();
        var fields =
                columns.stream().map(column -> SiblingColumn.fieldOf(column, columns)).toList();
        for (var row : spans.rows()) {
            var span = new LinkedHashMap<String, Object>();
            for (int i = 0; i < row.size(); i++) {
                var column = fields.get(i);
                Optional.ofNullable(row.get(i)).ifPresent(cell -> span.put(column, cell));
            }
            traces.computeIfAbsent(String.valueOf(span.get("trace_id")), JaegerTrace::new)
                    .add(span);
        }
        return ids.stream()
                .flatMap(id -> Stream.ofNullable(traces.get(id)))
                .map(JaegerTrace::toJson)
                .toList();
    }

    /// Which service has called which how often. Times are in milliseconds here.
    private void dependencies(ApiCall call) throws InterruptedException {
        long end =
                call.parameter("endTs").isPresent()
                        ? call.count("endTs")
                        : call.now().toEpochMilli();
        long lookback =
                call.parameter("lookback").isPresent()
                        ? call.count("lookback")
                        : Duration.ofDays(1).toMillis();
        var query = new Query(call, "");
        query.since(1_000 * Math.clamp(end - lookback, 0, PromValues.MILLIS_MAX));
        query.until(1_000 * Math.min(end, PromValues.MILLIS_MAX));
        var found =
                query.run(
                        """
                        WITH spans AS (
                            SELECT trace_id, span_id, parent_span_id, service_name FROM %s)
                        SELECT p.service_name, c.service_name, count(*)
                        FROM spans p
                        JOIN spans c ON c.trace_id = p.trace_id AND c.parent_span_id = p.span_id
                        WHERE p.service_name <> c.service_name GROUP BY ALL ORDER BY ALL
                        """);
        success(
                call,
                found.rows().stream()
                        .map(row ->
                                Map.of(
                                        "parent",
                                        String.valueOf(row.get(0)),
                                        "child",
                                        String.valueOf(row.get(1)),
                                        "callCount",
                                        Objects.requireNonNull(row.get(2))))
                        .toList());
    }
}
