package terrane.cli.client;

import terrane.core.Address;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs SQL on a frontend.
public final class SqlClient implements AutoCloseable {
    /// Longer than the frontend's own limit, whose message says more.
    private static final Duration REPLY_TIMEOUT = Duration.ofMinutes(5);

    private static final String ADVICE =
            "no frontend listens there; start a cluster with 'terrane up', or name another frontend"
                    + " with --frontend host:port";

    private final Http http;
    private final ObjectMapper json =
            JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

    public SqlClient(Address frontend) {
        this(frontend, ClientSecurity.PLAIN);
    }

    public SqlClient(Address frontend, ClientSecurity security) {
        this.http = new Http(frontend, ADVICE, security);
    }

    /// Runs one statement or several.
    ///
    /// @return the whole reply
    /// @throws TerraneException.Rejected if a statement is wrong
    /// @throws TerraneException.Unavailable if the frontend cannot serve it; nothing was changed
    /// @throws TerraneException.Uncertain if the statements may have taken effect
    public JsonNode runForJson(String sql, String database) throws InterruptedException {
        var response =
                http.post("/v1/sql", Map.of("db", database), Map.of("sql", sql), REPLY_TIMEOUT);
        var body = parse(response);
        if (!response.isSuccessful()) {
            throw failure(response.status(), body.path("error").asString(response.body()));
        }
        return body;
    }

    /// Runs a query in the database `public` and returns the reply as it comes.
    ///
    /// @throws TerraneException as [#runForJson]
    public String reply(String sql) throws InterruptedException {
        return reply(sql, Map.of("db", "public"));
    }

    /// As [#reply(String)], with these parameters of `/v1/sql`.
    public String reply(String sql, Map<String, String> parameters) throws InterruptedException {
        var response = http.post("/v1/sql", parameters, Map.of("sql", sql), REPLY_TIMEOUT);
        if (!response.isSuccessful()) {
            throw failure(
                    response.status(), parse(response).path("error").asString(response.body()));
        }
        return response.body();
    }

    /// Runs one statement or several, and returns a result for each.
    public List<SqlResult> run(String sql, String database) throws InterruptedException {
        var results = new ArrayList<SqlResult>();
        for (var output : runForJson(sql, database).path("output")) {
            results.add(result(output));
        }
        return results;
    }

    /// Runs a query in the database `public`.
    public SqlResult.Rows query(String sql) throws InterruptedException {
        return query(sql, "public");
    }

    public SqlResult.Rows query(String sql, String database) throws InterruptedException {
        if (run(sql, database).getFirst() instanceof SqlResult.Rows rows) {
            return rows;
        }
        throw TerraneException.rejected(
                ErrorCode.INVALID_SQL, "this statement returns no rows: %s", sql);
    }

    /// A reply of any status.
    public record HttpReply(int status, String body) {
        public boolean isSuccessful() {
            return status / 100 == 2;
        }
    }

    /// Sends a request to another of the frontend's routes.
    ///
    /// @param target a path with its query, url-encoded
    /// @throws TerraneException if there is no reply
    public HttpReply post(String target, Map<String, String> headers, byte[] body)
            throws InterruptedException {
        var response = http.post(target, headers, body, REPLY_TIMEOUT);
        return new HttpReply(response.status(), response.body());
    }

    public Address address() {
        return http.address();
    }

    private JsonNode parse(Http.Response response) {
        try {
            return json.readTree(response.body());
        } catch (JacksonException e) {
            throw failure(
                    response.status(),
                    "%s did not reply as a frontend does; check --frontend: reply=%s"
                            .formatted(http.address(), response.body().strip()));
        }
    }

    private static SqlResult result(JsonNode output) {
        if (output.has("affectedrows")) {
            return new SqlResult.Affected(
                    output.path("affectedrows").asLong(),
                    output.path("notices").valueStream().map(JsonNode::asString).toList());
        }
        var records = output.path("records");
        var columns = new ArrayList<SqlResult.Column>();
        for (var column : records.path("schema").path("column_schemas")) {
            columns.add(
                    new SqlResult.Column(
                            column.path("name").asString(), column.path("data_type").asString()));
        }
        var rows = new ArrayList<List<JsonNode>>();
        for (var row : records.path("rows")) {
            var cells = new ArrayList<JsonNode>();
            row.forEach(cells::add);
            rows.add(cells);
        }
        return new SqlResult.Rows(columns, rows);
    }

    /// @param text names the error code already
    private static TerraneException failure(int status, String text) {
        if (status == 503) {
            return new TerraneException.Unavailable(
                    ErrorCode.NOT_READY, text, Duration.ofSeconds(1), null);
        }
        if (status / 100 == 4) {
            return new TerraneException.Rejected(ErrorCode.INVALID_SQL, text, null);
        }
        return new TerraneException.Uncertain(ErrorCode.INTERNAL, text, null);
    }

    @Override
    public void close() {
        http.close();
    }
}
