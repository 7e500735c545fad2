package terrane.frontend.protocol.influxql;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.catalog.CatalogObject;
import terrane.core.catalog.ObjectKey;
import terrane.core.table.TableSchema;
import terrane.core.time.Durations;
import terrane.frontend.catalog.CatalogCache;
import terrane.frontend.protocol.http.ApiCall;
import terrane.frontend.protocol.http.ApiEndpoint;
import terrane.frontend.protocol.http.HttpError;
import terrane.frontend.read.QueryService;
import terrane.frontend.write.WriteService;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The endpoints at which InfluxDB takes queries.
public record InfluxQueryApi(QueryService reads, WriteService writes, CatalogCache cache) {
    public List<ApiEndpoint> endpoints() {
        return Stream.of("", "/v1/influxdb")
                .flatMap(prefix ->
                        Stream.of(
                                new ApiEndpoint("GET POST", prefix + "/query", this::query),
                                missing("POST", prefix + "/api/v2/query", "Flux"),
                                missing("GET POST", prefix + "/api/v3/query_influxql", "InfluxQL"),
                                missing(
                                        "GET POST",
                                        prefix + "/api/v3/query_sql",
                                        "InfluxDB 3's query API")))
                .toList();
    }

    private static ApiEndpoint missing(String methods, String path, String what) {
        return new ApiEndpoint(
                methods,
                path,
                _ -> {
                    throw TerraneException.rejected(
                            ErrorCode.UNSUPPORTED,
                            "%s is not supported; send SQL to /v1/sql, or use the ports for"
                                    + " PostgreSQL and MySQL",
                            what);
                },
                (call, e) -> {
                    var error = HttpError.of(e);
                    call.sendJson(
                            error.status(),
                            Map.of(
                                    "code",
                                    "invalid",
                                    "message",
                                    error.text(),
                                    "error",
                                    error.text()));
                });
    }

    /// As InfluxDB does, it stops at the first statement that fails, and says so with status 200
    /// unless a privilege is missing or the client should try again.
    private void query(ApiCall call) throws InterruptedException {
        call.readForm();
        var results = new ArrayList<Map<String, Object>>();
        for (var command : InfluxQlParser.parse(call.required("q"))) {
            var result = new LinkedHashMap<String, Object>();
            result.put("statement_id", results.size());
            results.add(result);
            try {
                switch (command) {
                    case InfluxQlParser.Command.CreateDatabase create -> create(create, call);
                    case InfluxQlParser.Command.ShowDatabases _ ->
                            result.put("series", List.of(databases(call)));
                }
            } catch (TerraneException.Rejected e) {
                if (e.code() == ErrorCode.NOT_PERMITTED) {
                    throw e;
                }
                result.put("error", HttpError.of(e).text());
                break;
            }
        }
        call.sendJson(200, Map.of("results", results));
    }

    private void create(InfluxQlParser.Command.CreateDatabase create, ApiCall call)
            throws InterruptedException {
        var options = new TreeMap<String, String>();
        create.ttl().ifPresent(ttl -> options.put(TableSchema.TTL, ttl));
        var wanted = ttl(options);
        writes.provideDatabase(call.session().client(), create.name(), options);
        if (wanted.isPresent()
                && cache.object(ObjectKey.database(create.name())).orElse(null)
                        instanceof CatalogObject.Database database
                && !wanted.equals(ttl(database.options()))) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "retention policy conflicts with an existing policy; use ALTER DATABASE in SQL"
                            + " to set another ttl");
        }
    }

    private static Optional<Duration> ttl(Map<String, String> options) {
        return Optional.ofNullable(options.get(TableSchema.TTL))
                .filter(text -> !text.equals(TableSchema.FOREVER))
                .map(text -> Durations.parse("DURATION", text));
    }

    private Map<String, Object> databases(ApiCall call) {
        var series = new LinkedHashMap<String, Object>();
        series.put("name", "databases");
        series.put("columns", List.of("name"));
        series.put(
                "values",
                reads.readable(call.session())
                        .objects(CatalogObject.Database.class)
                        .map(CatalogObject.Database::name)
                        .sorted()
                        .map(List::of)
                        .toList());
        return series;
    }
}
