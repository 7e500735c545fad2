package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/// Kills a datanode that leads 64 regions on 4 WAL topics with many unflushed rows. Measures how
/// long it takes until the last region acknowledges again, and how much of the log is read for
/// that. No row may be missing afterwards.
class ManyRegionsFailoverE2E {
    private static final long MIB = 1 << 20;

    private static final int HEAP_MIB = 200;

    /// A datanode flushes when its rows take a quarter of the heap, and the test needs them in the
    /// log.
    private static final int HEAP_FACTOR = 6;

    /// Limit for a busy machine in a build. The goal of the lease plus 3 s is for an idle one.
    private static final Duration BUSY_MAX = Duration.ofSeconds(60);

    /// The lease (3 s) and three seconds.
    private static final Duration FAILOVER_MAX = Duration.ofSeconds(3 + 3);

    /// Bytes read, as a multiple of the log. On a busy machine claims come far apart, and then a
    /// pass goes back up to three times. A separate pass for each region would read sixteen times
    /// the log.
    private static final double BUSY_READ_MAX = 4.4;

    private static final double READ_MAX = 1.1;

    /// Bytes read, as a multiple of the log. A follower that has read everything reads the fences
    /// and no rows again. The rest is for followers of the new leaders, which may begin before the
    /// last region has recovered.
    private static final double FOLLOWED_READ_MAX = 1.1;

    /// The lease (3 s) and half a second.
    private static final Duration FOLLOWED_FAILOVER_MAX = Duration.ofMillis(3_000 + 500);

    /// `WalEntryDistributorTest` is the short form.
    @Test
    @Tag("soak")
    void aKilledLeaderOfManyRegionsIsReplacedByOnePassOverTheLog() throws Exception {
        measure(16, 0, BUSY_MAX, BUSY_READ_MAX);
    }

    @Test
    @Tag("soak")
    void aKilledLeaderOfManyRegionsWithMuchUnflushedIsReplacedInTime() throws Exception {
        measure(256, 0, FAILOVER_MAX, READ_MAX);
    }

    @Test
    @Tag("soak")
    void aKilledLeaderOfManyFollowedRegionsIsReplacedWithoutReplay() throws Exception {
        measure(256, 1, FOLLOWED_FAILOVER_MAX, FOLLOWED_READ_MAX);
    }

    private static void measure(int unflushedMib, int followers, Duration atMost, double readMax)
            throws Exception {
        var name = "many-regions-" + unflushedMib + (followers > 0 ? "-followed" : "");
        var plan =
                ClusterPlan.usual(name, new StorageChoice.LocalFolder())
                        .withHeap("datanode", HEAP_MIB + HEAP_FACTOR * unflushedMib)
                        .with(
                                "datanode",
                                "datanode.memtable.size=50%",
                                "datanode.region.flush.size=1GiB");
        try (var cluster = TestCluster.start(plan)) {
            var regions = new ManyRegions(cluster, Path.of("target", "e2e", name), followers);
            regions.createTableOnTheFirstDatanode();
            long rows = regions.fill(unflushedMib * MIB);
            if (followers > 0) {
                regions.awaitFollowed();
            }
            long logBytes = regions.logBytes();
            long readBefore = regions.readBytes(1) + regions.readBytes(2);
            var took = regions.killFirstDatanode();
            long read = regions.readBytes(1) + regions.readBytes(2) - readBefore;
            report(took, logBytes, read);
            assertThat(regions.rowCount()).isEqualTo(rows + ManyRegions.REGIONS);
            if (followers == 0) {
                assertThat(read).as("the rows were not flushed").isGreaterThan(logBytes / 2);
            }
            assertThat(took.getLast()).isLessThan(atMost.toMillis());
            assertThat((double) read).isLessThanOrEqualTo(readMax * logBytes);
        }
    }

    private static void report(List<Long> took, long logBytes, long read) {
        System.out.printf(
                Locale.ROOT,
                "failover of %d regions, log %.1f MiB, read %.1f MiB (%.3f): first %d ms,"
                        + " median %d ms, last %d ms after the kill%n",
                ManyRegions.REGIONS,
                (double) logBytes / MIB,
                (double) read / MIB,
                (double) read / logBytes,
                took.getFirst(),
                took.get(ManyRegions.REGIONS / 2),
                took.getLast());
    }
}
