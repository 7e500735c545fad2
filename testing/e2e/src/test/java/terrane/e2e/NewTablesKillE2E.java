package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.cluster.UpProcess;
import terrane.engine.manifest.ManifestBundle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Kills a whole cluster while the first manifests of new tables lie in bundles. The short form is
/// `NewTablesSimulationTest`.
@Tag("soak")
class NewTablesKillE2E {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /// Unpacking so many takes half a minute.
    private static final int TABLES = 200;

    @Test
    void everyTableKeepsItsRowsAndGetsItsFolder() throws Exception {
        var data = TestCluster.emptyFolder("new-tables-kill").resolve("data");
        try (var up = UpProcess.start(data, "--metasrvs", "1", "--datanodes", "1")) {
            writeToEach(up, 1);
            up.kill();
        }
        assertThat(bundleCount(data)).isPositive();
        try (var up = UpProcess.start(data)) {
            writeToEach(up, 2);
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> bundleCount(data) == 0);
            up.kill();
        }
        try (var up = UpProcess.start(data)) {
            writeToEach(up, 4);
            for (int i = 0; i < TABLES; i++) {
                assertThat(up.sql("SELECT count(*), sum(v)::BIGINT FROM t" + i))
                        .contains("[[3,7]]");
            }
        }
    }

    private static void writeToEach(UpProcess up, int value) throws Exception {
        var lines =
                IntStream.range(0, TABLES)
                        .mapToObj(i -> "t%d,host=a v=%di %d".formatted(i, value, value))
                        .collect(Collectors.joining("\n"));
        try (var calls = new HttpCalls(TIMEOUT)) {
            var reply =
                    calls.post(
                            "http://" + up.frontend() + "/v1/influxdb/write?db=public",
                            lines,
                            Map.of());
            assertThat(reply.isSuccess()).as(reply.body()).isTrue();
        }
    }

    private static long bundleCount(Path data) throws IOException {
        var folder = data.resolve("storage").resolve(ManifestBundle.FOLDER);
        if (!Files.exists(folder)) {
            return 0;
        }
        try (var files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).count();
        }
    }
}
