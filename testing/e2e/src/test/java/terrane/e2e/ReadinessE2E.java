package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.SmallCluster;

import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

/// `/ready` of each role while Kafka or the shared storage cannot work.
class ReadinessE2E {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @Test
    void nodesSayWhyTheyAreNotReadyAndRecoverByThemselves() throws Exception {
        try (var cluster = SmallCluster.start("readiness", List.of());
                var calls = new HttpCalls(TIMEOUT)) {
            var all = List.of(cluster.metasrv(), cluster.datanode(), cluster.frontend());
            awaitReply(calls, all, "/ready", 200, "OK");

            var storage = cluster.data().resolve("storage");
            var away = cluster.data().resolve("unmounted");
            Files.move(storage, away);
            awaitReply(calls, all.subList(0, 2), "/ready", 503, "TRN-051");
            awaitReply(calls, List.of(cluster.frontend()), "/ready", 200, "OK");

            signal("STOP", cluster.broker());
            Files.move(away, storage);
            awaitReply(calls, all, "/ready", 503, "TRN-050");
            awaitReply(calls, all, "/ready?local=true", 200, "OK");

            signal("CONT", cluster.broker());
            awaitReply(calls, all, "/ready", 200, "OK");
        }
    }

    private static void awaitReply(
            HttpCalls calls, List<String> nodes, String path, int status, String text) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .untilAsserted(() -> {
                    for (var node : nodes) {
                        var reply = calls.get("http://" + node + path);
                        assertThat(reply.body()).as(node).contains(text);
                        assertThat(reply.status()).as(node).isEqualTo(status);
                    }
                });
    }

    private static void signal(String signal, ProcessHandle process) throws Exception {
        var kill = new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid())).start();
        assertThat(kill.waitFor()).isZero();
    }
}
