package terrane.frontend.protocol.http;

import io.helidon.http.HeaderNames;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.MemoryLimiter;
import terrane.core.TerraneException;
import terrane.core.table.TableName;
import terrane.core.time.Clock;
import terrane.frontend.session.Session;
import terrane.query.result.ArrowCompression;
import terrane.query.result.ResultFormat;
import terrane.query.value.SqlValue;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The parameters of a request to `/v1/sql`: in the query string, in a form, or in headers.
final class SqlRequest {
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

    private final ServerRequest request;
    private final Map<String, String> form;

    private SqlRequest(ServerRequest request, Map<String, String> form) {
        this.request = request;
        this.form = form;
    }

    /// Reads the form unless the query string has the statement.
    static SqlRequest read(
            ServerRequest request, ServerResponse response, MemoryLimiter budget, Clock clock)
            throws InterruptedException {
        if (Parameters.query(request, "sql").isPresent()) {
            return new SqlRequest(request, Map.of());
        }
        try (var body = Body.read(request, response, budget, clock)) {
            var text = FormFields.undecoded(body.bytes(), body.length());
            var type = request.headers().value(HeaderNames.CONTENT_TYPE).orElse("");
            return new SqlRequest(request, fields(text, new FormFields(type)));
        }
    }

    private static Map<String, String> fields(String form, FormFields decoder) {
        var fields = new HashMap<String, String>();
        for (var pair : form.split("&", -1)) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                String name = pair.substring(0, equals);
                fields.putIfAbsent(name, decoder.urlEncoded(name, pair.substring(equals + 1)));
            }
        }
        return fields;
    }

    private Optional<String> parameter(String name) {
        return Parameters.query(request, name)
                .or(() -> Optional.ofNullable(form.get(name)).filter(text -> !text.isEmpty()));
    }

    private Optional<String> header(String name) {
        return request.headers().value(HeaderNames.create(name)).filter(text -> !text.isEmpty());
    }

    Optional<String> sql() {
        return parameter("sql").map(sql -> form.isEmpty() ? ofQuery(sql) : sql);
    }

    /// The server keeps a byte order mark in the query string, and replaces bytes that are not
    /// UTF-8.
    private String ofQuery(String sql) {
        return sql.startsWith("\uFEFF") || sql.contains("\uFFFD")
                ? new FormFields("").urlEncoded("sql", request.query().getRaw("sql"))
                : sql;
    }

    /// The values of the statement's parameters.
    List<SqlValue> values() {
        return parameter("params").map(SqlRequest::values).orElse(List.of());
    }

    private static List<SqlValue> values(String json) {
        try {
            var array = JSON.readTree(json);
            if (array.isArray()) {
                return array.valueStream().map(SqlRequest::value).toList();
            }
        } catch (JacksonException e) {
            throw noArray(json, e);
        }
        throw noArray(json, null);
    }

    private static SqlValue value(JsonNode node) {
        return switch (node.getNodeType()) {
            case NULL -> new SqlValue.Null();
            case BOOLEAN -> new SqlValue.Bool(node.booleanValue());
            case STRING -> new SqlValue.Text(node.stringValue());
            case NUMBER ->
                    node.isIntegralNumber()
                            ? new SqlValue.Whole(node.bigIntegerValue())
                            : new SqlValue.Real(node.doubleValue(), node.decimalValue().toString());
            default -> throw noArray(node.toString(), null);
        };
    }

    private static TerraneException noArray(String text, @Nullable Exception cause) {
        return new TerraneException.Rejected(
                ErrorCode.INVALID_ARGUMENT,
                "params must be a JSON array of texts, numbers, booleans and nulls, not %s (as"
                                .formatted(TerraneException.quoted(text))
                        + " in params=[\"a\",5])",
                cause);
    }

    ResultFormat format() {
        return parameter("format").map(ResultFormat::of).orElse(ResultFormat.GREPTIMEDB_V1);
    }

    ResultFormat.Options options() {
        return new ResultFormat.Options(
                parameter("epoch").map(ResultFormat::epoch),
                parameter("compression").map(ArrowCompression::of).orElse(ArrowCompression.NONE),
                isForSpreadsheets());
    }

    private boolean isForSpreadsheets() {
        var text = parameter("spreadsheet").orElse("false");
        if (text.equalsIgnoreCase("false") || text.equals("0")) {
            return false;
        }
        if (!text.matches("(?i)true|1") || !format().label().startsWith("csv")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "spreadsheet is true or false, and needs a format of CSV (example:"
                            + " format=csvWithNames&spreadsheet=true)");
        }
        return true;
    }

    /// How many rows of each result the client wants at most.
    long limit() {
        return parameter("limit").map(SqlRequest::limit).orElse(Long.MAX_VALUE);
    }

    private static long limit(String text) {
        if (!text.matches("[0-9]{1,18}")) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "limit is %s, it must be a number of rows (example: limit=100)",
                    TerraneException.quoted(text));
        }
        return Long.parseLong(text);
    }

    String database() {
        return parameter("db").or(() -> header("x-greptime-db-name")).orElse(TableName.SCHEMA);
    }

    /// @param timeout of a query, if the client names none
    Session session(Session.Client client, String schema, Duration timeout) {
        var session =
                new Session(
                        client,
                        schema,
                        header("x-greptime-timeout")
                                .map(text -> Session.parseTimeout("x-greptime-timeout", text))
                                .orElse(timeout));
        header("x-greptime-timezone").ifPresent(session::setTimeZone);
        session.readPreferenceFrom(this::header);
        return session;
    }
}
