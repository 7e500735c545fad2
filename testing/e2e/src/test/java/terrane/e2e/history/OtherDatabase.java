package terrane.e2e.history;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import terrane.e2e.cluster.Ports;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// A process of Debian's Prometheus, VictoriaMetrics or InfluxDB. It listens on loopback only.
record OtherDatabase(Process process, String url) implements AutoCloseable {
    /// @param openMetrics its history
    static OtherDatabase prometheus(Path folder, String openMetrics)
            throws IOException, InterruptedException {
        var input = Files.writeString(folder.resolve("history.txt"), openMetrics).toString();
        var data = folder.resolve("data").toString();
        var blocks =
                start(folder, "promtool", "tsdb", "create-blocks-from", "openmetrics", input, data);
        assertThat(blocks.waitFor()).as("promtool; see %s", folder).isZero();
        var address = "127.0.0.1:" + Ports.free(1).getFirst();
        var process =
                start(
                        folder,
                        "prometheus",
                        "--config.file=" + Files.writeString(folder.resolve("empty.yml"), ""),
                        "--storage.tsdb.path=" + data,
                        "--storage.tsdb.retention.time=100y",
                        "--storage.remote.read-max-bytes-in-frame=512",
                        "--web.listen-address=" + address);
        return new OtherDatabase(process, "http://" + address).ready("/-/ready");
    }

    /// It takes native histograms and exemplars.
    ///
    /// @param settings its `prometheus.yml`
    static OtherDatabase scrapingPrometheus(Path folder, String settings) throws IOException {
        var address = "127.0.0.1:" + Ports.free(1).getFirst();
        var process =
                start(
                        folder,
                        "prometheus",
                        "--config.file="
                                + Files.writeString(folder.resolve("prometheus.yml"), settings),
                        "--storage.tsdb.path=" + folder.resolve("data"),
                        "--enable-feature=native-histograms,exemplar-storage",
                        "--web.listen-address=" + address);
        return new OtherDatabase(process, "http://" + address).ready("/-/ready");
    }

    /// It exports the series of one metric at a time, but not those of all.
    static OtherDatabase victoriaMetrics(Path folder) throws IOException {
        var address = "127.0.0.1:" + Ports.free(1).getFirst();
        var process =
                start(
                        folder,
                        "victoria-metrics",
                        "-storageDataPath=" + folder.resolve("data"),
                        "-retentionPeriod=100y",
                        "-search.maxExportSeries=5",
                        "-memory.allowedBytes=128MiB",
                        "-httpListenAddr=" + address);
        return new OtherDatabase(process, "http://" + address).ready("/health");
    }

    static OtherDatabase influx(Path folder) throws IOException {
        var ports = Ports.free(2);
        var settings =
                """
                # Debian's name of the setting, and InfluxData's.
                reporting-enabled = false
                reporting-disabled = true
                bind-address = "127.0.0.1:%2$d"
                [meta]
                dir = "%1$s/meta"
                [data]
                dir = "%1$s/data"
                wal-dir = "%1$s/wal"
                [monitor]
                store-enabled = false
                [http]
                bind-address = "127.0.0.1:%3$d"
                """
                        .formatted(folder, ports.get(0), ports.get(1));
        var file = Files.writeString(folder.resolve("influxdb.conf"), settings);
        var process = start(folder, "influxd", "-config", file.toString());
        return new OtherDatabase(process, "http://127.0.0.1:" + ports.get(1)).ready("/ping");
    }

    private static Process start(Path folder, String... words) throws IOException {
        return new ProcessBuilder(List.of(words))
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve(words[0] + ".log").toFile())
                .start();
    }

    private OtherDatabase ready(String path) {
        try {
            await().atMost(Duration.ofSeconds(90))
                    .ignoreExceptions()
                    .untilAsserted(() -> send(HttpRequest.newBuilder(URI.create(url + path))));
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    static JsonNode get(String url) throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(send(HttpRequest.newBuilder(URI.create(url))));
    }

    void post(String target, String body) throws IOException, InterruptedException {
        send(HttpRequest.newBuilder(URI.create(url + target)).POST(BodyPublishers.ofString(body)));
    }

    private static String send(HttpRequest.Builder builder)
            throws IOException, InterruptedException {
        try (var client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var request = builder.timeout(Duration.ofMinutes(2)).build();
            var reply = client.send(request, BodyHandlers.ofString());
            assertThat(reply.statusCode()).as("%s: %s", request, reply.body()).isBetween(200, 204);
            return reply.body();
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
