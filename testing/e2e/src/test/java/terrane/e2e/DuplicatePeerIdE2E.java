package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;

import java.time.Duration;

/// Starts a second datanode with a peer id that is in use, once while the first is stopped and once
/// while it runs. The two never both lead, one of them says why it does not, and no row is lost or
/// doubled.
@Tag("soak")
class DuplicatePeerIdE2E {
    private static final int PEER = 1;

    /// Time for a start, and for the metasrv to wait before it refuses.
    private static final Duration REFUSED_MAX = Duration.ofMinutes(1);

    @Test
    void onlyTheIdOfAProcessThatIsSilentIsTakenAndThatOneEndsWhenItWakes() throws Exception {
        try (var cluster = TestCluster.start("taken-id", new StorageChoice.LocalFolder());
                var load = Load.start(cluster, "taken")) {
            load.awaitProgress();
            var asleep = cluster.datanode(PEER);
            asleep.pause();
            try (asleep) {
                cluster.replaceDatanode(PEER);
                load.awaitProgress();
                asleep.resume();
                asleep.awaitEnd();
                assertThat(asleep.output()).contains("was replaced");
            }
            load.awaitProgress();
            try (var second = cluster.claimDatanodeId(PEER)) {
                await("the second datanode logs that its peer id is in use")
                        .atMost(REFUSED_MAX)
                        .pollInterval(Duration.ofMillis(200))
                        .until(() -> second.output().contains("is in use by another datanode"));
                load.awaitProgress();
            }
            load.finishAndCheck();
        }
    }
}
