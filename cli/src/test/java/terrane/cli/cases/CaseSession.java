package terrane.cli.cases;

import static org.assertj.core.api.Assertions.assertThat;

import terrane.core.Address;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;

/// A client with a database of its own. A session over HTTP lasts for one request, so this client
/// begins each request with the statements that have changed its session so far.
final class CaseSession implements AutoCloseable {
    static final JsonMapper JSON = new JsonMapper();

    /// Each takes away the fastest methods that the one before allows.
    private static final List<String> METHOD_SETTINGS =
            List.of(
                    "",
                    "SET direct_scan = false; ",
                    "SET direct_scan = false; SET datanode_query = false; ");

    private static final Pattern OF_SESSION =
            Pattern.compile("(?is)(SET|USE|PREPARE|DEALLOCATE)\\b.*");
    private static final Pattern READS_TABLES = Pattern.compile("(?i)\\b(FROM|EXECUTE)\\b");

    private final HttpClient http;
    private final Address frontend;
    private final String database;
    private final StringBuilder settings = new StringBuilder();

    private CaseSession(HttpClient http, Address frontend, String database) {
        this.http = http;
        this.frontend = frontend;
        this.database = database;
    }

    static CaseSession open(HttpClient http, Address frontend, String database)
            throws IOException, InterruptedException {
        new CaseSession(http, frontend, "public").execute("CREATE DATABASE \"" + database + '"');
        return new CaseSession(http, frontend, database);
    }

    String database() {
        return database;
    }

    /// Runs a statement that must succeed.
    void execute(String sql) throws IOException, InterruptedException {
        var error = run(sql).error();
        if (error.isPresent()) {
            throw new AssertionError(sql + "\n" + error.get());
        }
    }

    /// Runs a statement once, as the session's settings have it.
    Answer run(String sql) throws IOException, InterruptedException {
        var answer = send(sql);
        if (answer.error().isEmpty() && OF_SESSION.matcher(sql).matches()) {
            settings.append(sql).append("\n;");
        }
        return answer;
    }

    /// Runs statements whose settings do not hold for later ones.
    Answer runOnce(String sql) throws IOException, InterruptedException {
        return send(sql);
    }

    /// Runs a query with every method that can answer it.
    ///
    /// @return the answers by the settings that led to them
    Map<String, Answer> runEveryWay(String query) throws IOException, InterruptedException {
        var answers = new LinkedHashMap<String, Answer>();
        for (var setting : READS_TABLES.matcher(query).find() ? METHOD_SETTINGS : List.of("")) {
            answers.put(setting, send(setting + query));
        }
        return answers;
    }

    /// The methods that answer in [#runEveryWay]. One that fails and leaves the query to the next
    /// is not among them.
    Set<String> methods(String query) throws IOException, InterruptedException {
        var methods = new LinkedHashSet<String>();
        for (var answer : runEveryWay("EXPLAIN ANALYZE " + query).values()) {
            int column = answer.columns().indexOf("method");
            if (column >= 0) {
                methods.add(Answer.cells(answer.rows().getFirst()).get(column + 1));
            }
        }
        return methods;
    }

    private Answer send(String sql) throws IOException, InterruptedException {
        var form = "sql=" + encode(settings + sql);
        var response =
                post(
                        "/v1/sql",
                        "application/x-www-form-urlencoded",
                        form.getBytes(StandardCharsets.UTF_8));
        var reply = JSON.readTree(response.body());
        if (reply.has("error")) {
            return Answer.ofError(reply.get("error").asString());
        }
        var last = reply.get("output").get(reply.get("output").size() - 1);
        if (last.has("records")) {
            return records(last.get("records"));
        }
        var affected = OptionalLong.of(last.get("affectedrows").asLong());
        return new Answer(List.of(), List.of(), List.of(), affected, Optional.empty());
    }

    private static Answer records(JsonNode records) {
        var columns = new ArrayList<String>();
        var types = new ArrayList<String>();
        for (var column : records.get("schema").get("column_schemas")) {
            columns.add(column.get("name").asString());
            types.add(column.get("data_type").asString());
        }
        var rows = new ArrayList<String>();
        for (var row : records.get("rows")) {
            var cells = new ArrayList<String>();
            for (int i = 0; i < types.size(); i++) {
                cells.add(cell(row.get(i), types.get(i)));
            }
            rows.add(Answer.row(cells));
        }
        return new Answer(columns, types, rows, OptionalLong.empty(), Optional.empty());
    }

    private static String cell(JsonNode value, String type) {
        if (value.isNull()) {
            return "NULL";
        }
        return switch (type) {
            case "TimestampSecond" -> time(value, ChronoUnit.SECONDS);
            case "TimestampMillisecond" -> time(value, ChronoUnit.MILLIS);
            case "TimestampMicrosecond" -> time(value, ChronoUnit.MICROS);
            case "TimestampNanosecond" -> time(value, ChronoUnit.NANOS);
            default -> Answer.cell(value.isString() ? value.asString() : value.toString());
        };
    }

    private static String time(JsonNode value, ChronoUnit unit) {
        return Instant.EPOCH.plus(value.asLong(), unit).toString();
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return http.send(
                HttpRequest.newBuilder(URI.create("http://" + frontend + path)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /// Sends a request about this session's database.
    HttpResponse<String> post(String path, String contentType, byte[] body)
            throws IOException, InterruptedException {
        return post(path, contentType, body, HttpResponse.BodyHandlers.ofString());
    }

    <T> HttpResponse<T> post(
            String path, String contentType, byte[] body, HttpResponse.BodyHandler<T> reply)
            throws IOException, InterruptedException {
        var uri =
                "http://%s%s%sdb=%s"
                        .formatted(frontend, path, path.contains("?") ? "&" : "?", database);
        var request =
                HttpRequest.newBuilder(URI.create(uri))
                        .header("Content-Type", contentType)
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body));
        return http.send(request.build(), reply);
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    @Override
    public void close() throws IOException {
        try {
            new CaseSession(http, frontend, "public")
                    .execute("DROP DATABASE IF EXISTS \"" + database + '"');
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Checks that a query has the same rows or error as it has without direct scans. The sign of a
    /// NaN means nothing.
    ///
    /// @param context is shown with a failure
    Answer checkAgainstDuckDb(String query, Object context)
            throws IOException, InterruptedException {
        var expected = runOnce("SET direct_scan = false; " + query);
        var answer = runOnce(query);
        assertThat(answer.error()).as(query).isEqualTo(expected.error());
        assertThat(answer.types()).as(query).isEqualTo(expected.types());
        // The assertion takes the square of the rows, but says best what differs.
        if (!unsigned(answer).equals(unsigned(expected))) {
            assertThat(unsigned(answer))
                    .as("%s with %s", query, context)
                    .containsExactlyInAnyOrderElementsOf(unsigned(expected));
        }
        return answer;
    }

    private static List<String> unsigned(Answer answer) {
        return answer.rows().stream().map(row -> row.replace("-nan", "nan")).sorted().toList();
    }

    /// How many rows the regions have sent for a query, which must be cut.
    long rowsOfPieces(String query) throws IOException, InterruptedException {
        var rows = runOnce("EXPLAIN ANALYZE " + query).rows();
        assertThat(rows.getFirst()).as("%s: %s", query, rows).contains("| PUSHDOWN |");
        return rowsSent(rows);
    }

    /// The same; -1 unless it is cut.
    long rowsSent(String query) throws IOException, InterruptedException {
        var rows = runOnce("EXPLAIN ANALYZE " + query).rows();
        return rows.getFirst().contains("| PUSHDOWN |") ? rowsSent(rows) : -1;
    }

    private static long rowsSent(List<String> explained) {
        return explained.stream()
                .skip(1)
                .mapToLong(row -> Long.parseLong(row.split("\\|", -1)[8].strip()))
                .sum();
    }
}
