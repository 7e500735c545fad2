package terrane.e2e.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import terrane.cli.Terrane;
import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.Ports;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// A metasrv, two datanodes and a frontend on a Kafka that runs already. The test starts each.
final class SmallCluster implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path folder;
    private final List<Integer> ports = Ports.free(8);
    private final List<LoggedProcess> processes = new ArrayList<>();
    private final HttpCalls calls = new HttpCalls(LoggedProcess.TIMEOUT);

    SmallCluster(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    private String address(int index) {
        return "127.0.0.1:" + ports.get(index);
    }

    List<String> metasrvArguments(Map<String, String> settings) {
        return arguments(
                "metasrv", settings, List.of("metasrv.folder=" + folder.resolve("metasrv")));
    }

    LoggedProcess startMetasrv(Map<String, String> settings) throws IOException {
        return start("metasrv", metasrvArguments(settings));
    }

    LoggedProcess startDatanode(int id, Map<String, String> settings) throws IOException {
        var own =
                List.of(
                        "datanode.id=" + id,
                        "datanode.rpc.bind=" + address(3 + 2 * id),
                        "datanode.http.bind=" + address(4 + 2 * id),
                        "datanode.folder=" + folder.resolve("datanode-" + id),
                        "datanode.duckdb.memory=256MiB");
        return start("datanode-" + id, arguments("datanode", settings, own));
    }

    LoggedProcess startFrontend() throws IOException {
        var own =
                new ArrayList<>(
                        List.of(
                                "frontend.http.bind=" + address(7),
                                "frontend.folder=" + folder.resolve("frontend"),
                                "frontend.duckdb.memory=256MiB",
                                "frontend.write.timeout=120s"));
        for (var protocol : List.of("grpc", "mysql", "postgres", "otlp.grpc", "otlp.http")) {
            own.add("frontend.%s.bind=none".formatted(protocol));
        }
        return start("frontend", arguments("frontend", Map.of(), own));
    }

    private List<String> arguments(String role, Map<String, String> given, List<String> own) {
        var settings = new ArrayList<>(own);
        settings.add("security=none");
        settings.add("storage.local.folder=" + folder.resolve("storage"));
        settings.add(
                "metasrv.members=0:%s:%d:%d".formatted(address(0), ports.get(1), ports.get(2)));
        given.forEach((key, value) -> settings.add(key + "=" + value));
        var arguments = new ArrayList<>(List.of(role, "--with-parent"));
        settings.forEach(setting -> arguments.addAll(List.of("--set", setting)));
        return arguments;
    }

    private LoggedProcess start(String name, List<String> arguments) throws IOException {
        var process =
                LoggedProcess.java(
                        folder.resolve(name + ".log"), Terrane.class.getName(), arguments);
        processes.add(process);
        return process;
    }

    /// Runs a statement that must succeed, and returns its rows.
    JsonNode sql(String statement) throws IOException, InterruptedException {
        return json(calls.sql(address(7), statement, Map.of())).at("/output/0/records/rows");
    }

    JsonNode admin(String path) throws IOException, InterruptedException {
        return json(calls.get("http://%s/admin/%s".formatted(address(1), path)));
    }

    private static JsonNode json(HttpCalls.Response reply) {
        assertThat(reply.status()).as(reply.body()).isEqualTo(200);
        return JSON.readTree(reply.body());
    }

    @Override
    public void close() {
        processes.forEach(LoggedProcess::close);
        calls.close();
    }
}
