package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.sun.jdi.ThreadReference;

import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.HttpCalls;
import terrane.e2e.cluster.Ports;
import terrane.e2e.cluster.SmallCluster;

import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/// An `Error` in any long-lived thread of any role ends the process.
class ThreadDeathE2E {
    /// Threads of libraries, and those that do one thing and may end before their turn. Every other
    /// virtual thread with a name is tried, also one that is added later.
    private static final Pattern SHORT_LIVED =
            Pattern.compile(
                    "|\\[.*|server-.*|SubPoller-.*|rpc-(serve|refuse|closed|accepted|receive)"
                            + "|nudge|instruction|procedure-.*|dependency-check|probe-cleaner"
                            + "|wal-close|(prefetch|prepare|backfill|tail)-.*|format-upgrade"
                            + "|wal-topics|transfer");

    /// Others end in order when these die, so they come last.
    private static final List<String> LAST =
            List.of("failover", "procedures", "heartbeats", "catalog-commits", "leadership");

    @Test
    void errorInEachLongLivedThreadEndsTheProcess() throws Exception {
        int port = Ports.free(1).getFirst();
        var settings = List.of("lease.duration=25s", "frontend.metrics.interval=1h");
        try (var cluster =
                        SmallCluster.start("thread-death", settings, ErrorInjector.options(port));
                var calls = new HttpCalls(Duration.ofSeconds(90))) {
            var write = "http://" + cluster.frontend() + "/api/v2/write";
            assertThat(calls.post(write, "cpu,host=a v=1", Map.of()).status()).isEqualTo(204);
            var injector = ErrorInjector.attach(port);
            var all = injector.threads();
            var ours =
                    all.stream()
                            .filter(ThreadDeathE2E::isOurs)
                            .sorted(Comparator.comparingInt(thread -> LAST.indexOf(thread.name())))
                            .toList();
            var names = ours.stream().map(ThreadReference::name).toList();
            assertThat(names)
                    .containsAll(LAST)
                    .contains("flusher", "compaction", "wal-pruning", "rule-scheduler")
                    .contains("catalog-watch", "rpc-keepalive", "postgres-listener")
                    .anyMatch(name -> name.startsWith("region-"));

            var sender = named(all, "kafka-producer-network-thread");
            injector.killAt(
                    sender,
                    injector.method(
                            "org.apache.kafka.clients.producer.internals.Sender", "runOnce", "()V"),
                    sender::interrupt);
            for (int i = 0; i < ours.size(); i++) {
                var thread = ours.get(i);
                assertThatCode(() -> kill(injector, thread, cluster))
                        .as(names.get(i))
                        .doesNotThrowAnyException();
            }

            injector.release(ours.get(names.indexOf("postgres-listener")));
            assertThat(cluster.process().waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(cluster.process().exitValue()).isEqualTo(1);
            var output = cluster.output();
            assertThat(output).contains("a thread has died, so this process ends");
            names.forEach(name -> assertThat(output).contains("thread=" + name + " cause="));
        }
    }

    /// A client wakes a listener. An interrupt would stay set on it, and the debugger cannot hold
    /// such a thread.
    private static void kill(ErrorInjector injector, ThreadReference thread, SmallCluster cluster)
            throws Exception {
        var port = Map.of("mysql-listener", 4002, "postgres-listener", 4003).get(thread.name());
        if (port == null) {
            injector.kill(thread);
        } else {
            injector.killAt(
                    thread,
                    injector.method("java.net.ServerSocket", "accept", "()Ljava/net/Socket;"),
                    () ->
                            new Socket(InetAddress.getLoopbackAddress(), port + cluster.offset())
                                    .close());
        }
    }

    private static boolean isOurs(ThreadReference thread) {
        try {
            return thread.name().equals("heartbeats")
                    || (thread.isVirtual() && !SHORT_LIVED.matcher(thread.name()).matches());
        } catch (com.sun.jdi.ObjectCollectedException e) {
            return false; // it has ended
        }
    }

    private static ThreadReference named(List<ThreadReference> threads, String prefix) {
        return threads.stream()
                .filter(thread -> !thread.isVirtual() && thread.name().startsWith(prefix))
                .findFirst()
                .orElseThrow();
    }
}
