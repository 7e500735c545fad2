package terrane.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import terrane.core.Address;
import terrane.core.Randomness;
import terrane.core.table.Column;
import terrane.core.time.SystemClock;
import terrane.duckdb.DuckDatabase;
import terrane.frontend.write.WriteLimits;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;

/// A real frontend before a [FakeCluster], and a client of its HTTP port.
final class FakeFrontend implements AutoCloseable {
    /// On a busy machine, creating thousands of metrics takes longer than a write usually may.
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(5);

    private final FakeCluster cluster;
    private final HttpClient client = HttpClient.newHttpClient();
    private final FrontendServer server;
    private String login = "";

    FakeFrontend(FakeCluster cluster, Path folder) throws InterruptedException {
        this.cluster = cluster;
        var usual =
                FrontendConfig.of(
                        new Address("127.0.0.1", 0),
                        List.of(FakeCluster.METASRV),
                        new DuckDatabase.Limits(folder.resolve("spill"), 64 << 20, 2));
        var writes =
                new WriteLimits(
                        WRITE_TIMEOUT,
                        usual.writes().heldBytesMax(),
                        usual.writes().regionHeldBytesMax());
        var config =
                new FrontendConfig(
                        usual.bind(),
                        usual.ports(),
                        usual.advertised(),
                        usual.tls(),
                        usual.protection(),
                        usual.browsers(),
                        usual.metasrvs(),
                        usual.database(),
                        usual.copyStorage(),
                        writes,
                        usual.queryTimeout(),
                        usual.slowQuery(),
                        usual.hasDirectScan(),
                        usual.monitoring(),
                        usual.drain());
        server =
                new FrontendServer(
                        config, cluster, () -> {}, new SystemClock(), Randomness.system());
        assertThat(server.awaitReady(Duration.ofSeconds(10))).isTrue();
    }

    /// Later requests come from this user, whose password is the name.
    void logIn(String user) {
        var pair = (user + ":" + user).getBytes(StandardCharsets.UTF_8);
        login = "Basic " + Base64.getEncoder().encodeToString(pair);
    }

    HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send(path, HttpRequest.newBuilder());
    }

    HttpResponse<String> post(String path, String body, String... headers)
            throws IOException, InterruptedException {
        return post(path, body.getBytes(StandardCharsets.UTF_8), headers);
    }

    /// @param headers names and values
    HttpResponse<String> post(String path, byte[] body, String... headers)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder().POST(BodyPublishers.ofByteArray(body));
        return send(path, headers.length == 0 ? request : request.headers(headers));
    }

    HttpResponse<String> form(String path, String name, String value)
            throws IOException, InterruptedException {
        var body = name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8);
        return post(path, body, "Content-Type", "application/x-www-form-urlencoded");
    }

    private HttpResponse<String> send(String path, HttpRequest.Builder request)
            throws IOException, InterruptedException {
        request.uri(URI.create("http://127.0.0.1:%d%s".formatted(server.port(), path)));
        if (!login.isEmpty()) {
            request.header("Authorization", login);
        }
        return client.send(request.build(), BodyHandlers.ofString());
    }

    /// Runs statements that must succeed, and returns the rows of the first as JSON.
    String sql(String sql) throws IOException, InterruptedException {
        var reply = form("/v1/sql", "sql", sql);
        assertThat(reply.statusCode()).as(reply.body()).isEqualTo(200);
        return json(reply).at("/output/0/records/rows").toString();
    }

    static JsonNode json(HttpResponse<String> response) {
        return JsonMapper.shared().readTree(response.body());
    }

    /// How many rows the logs of a table's regions have.
    long rowCount(String table) {
        return cluster.table(table).stream()
                .flatMap(found -> found.regions().stream())
                .flatMap(region -> cluster.log(region).stream())
                .mapToLong(landed -> landed.rows().rowCount())
                .sum();
    }

    List<String> columns(String table) {
        var schema = cluster.table(table).orElseThrow().schema();
        return schema.columns().stream().map(Column::name).toList();
    }

    @Override
    public void close() {
        server.close();
        client.close();
    }
}
