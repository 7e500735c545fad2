package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;
import terrane.sim.history.History;
import terrane.sim.history.Span;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// Writes do not need the metasrv: writers do not notice when its leader is killed, and the next
/// leader renews the leases before they expire. [FaultTableE2E] kills the leader during migrations.
///
/// A write that waited for a metasrv would wait for an election. On a busy machine the test
/// therefore only checks that a kill adds less than an election to the longest write. With
/// `-Dterrane.soak=true`, on an idle machine, it must add less than 100 ms.
class MetasrvLeaderE2E {
    private static final int KILLS = 3;
    private static final Duration GAP_MAX = Duration.ofMillis(100);

    /// The shortest possible election.
    private static final Duration ELECTION = Duration.ofMillis(500);

    /// Longer than a lease, so that the leases of the dead leader have expired by the end.
    private static final Duration WATCHED = Duration.ofSeconds(5);

    @Tag("soak")
    @Test
    void writersDoNotNoticeThatTheLeaderDies() throws Exception {
        try (var cluster = TestCluster.start("metasrv", new StorageChoice.LocalFolder());
                var load = Load.startWriting(cluster, "metasrv")) {
            var withoutKill = new ArrayList<Span>();
            var withKill = new ArrayList<Span>();
            watch(); // a cluster that has just started compiles
            for (int i = 0; i < KILLS; i++) {
                withoutKill.add(watch());
                var leader = cluster.metasrv(cluster.metasrvLeader());
                long began = System.nanoTime();
                leader.kill();
                withKill.add(new Span(began, watch().endedNanos()));
                cluster.restart(leader);
            }

            load.finishAndCheck();
            checkGaps(longest(load.history(), withoutKill), longest(load.history(), withKill));
        }
    }

    private static Span watch() {
        long began = System.nanoTime();
        await().pollDelay(WATCHED).atMost(WATCHED.multipliedBy(2)).until(() -> true);
        return new Span(began, System.nanoTime());
    }

    private static List<Duration> longest(History history, List<Span> windows) {
        return windows.stream().map(history::longestWrite).toList();
    }

    private static void checkGaps(List<Duration> withoutKill, List<Duration> withKill) {
        System.out.printf(
                "longest writes: without a kill %s, with one %s%n", withoutKill, withKill);
        var added = Boolean.getBoolean("terrane.soak") ? GAP_MAX : ELECTION;
        var allowed = Collections.max(withoutKill).plus(added);
        assertThat(withKill.stream().sorted().toList().get(KILLS / 2))
                .as("longest writes: without a kill %s, with one %s", withoutKill, withKill)
                .isLessThan(allowed);
    }
}
