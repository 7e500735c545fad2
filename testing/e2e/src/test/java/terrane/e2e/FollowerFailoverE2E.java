package terrane.e2e;

import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.e2e.cluster.FaultCluster;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Load;

import java.time.Duration;

/// Kills datanodes under load while every region has a follower: no acknowledged row is lost or
/// doubled. The test prints, but does not check, how long their regions were not served.
@ExtendWith(FaultCluster.class)
class FollowerFailoverE2E {
    private static final Duration FOLLOWED_MAX = Duration.ofSeconds(30);
    private static final int REGIONS = 4;

    private static final int KILLS = 2;

    private static final String PROBE =
            "CREATE TABLE beacon (host STRING, ts TIMESTAMP(3) TIME INDEX, PRIMARY KEY (host))"
                    + " PARTITION ON COLUMNS (host) (host < 'm', host >= 'm') WITH (followers = 1)";

    private static void awaitFollowed(TestCluster cluster) {
        await("every region is followed")
                .atMost(FOLLOWED_MAX)
                .pollInterval(Duration.ofMillis(200))
                .until(() -> peers(cluster, "status = 'FOLLOWER'") >= REGIONS + 2);
    }

    private static long peers(TestCluster cluster, String condition) throws Exception {
        var answer =
                cluster.sql(
                        "SELECT 'n=' || count(*) FROM information_schema.region_peers WHERE "
                                + condition);
        var digits = answer.replaceAll("(?s).*n=(\\d+).*", "$1");
        return Long.parseLong(digits);
    }

    /// Returns the time until a write into both regions of a table is acknowledged.
    private static Duration untilAcknowledged(TestCluster cluster, int round) throws Exception {
        long began = System.nanoTime();
        cluster.sql(
                "INSERT INTO beacon (host, ts) VALUES ('a', %d), ('z', %d)"
                        .formatted(round, round));
        return Duration.ofNanos(System.nanoTime() - began);
    }

    @Tag("soak")
    @Test
    void followersTakeOverFromLeadersThatAreKilled(TestCluster cluster) throws Exception {
        cluster.sql(PROBE);
        try (var load = Load.start(cluster, "hot", 1)) {
            for (int peer = 0; peer < KILLS; peer++) {
                awaitFollowed(cluster);
                load.awaitProgress();
                cluster.datanode(peer).kill();
                System.out.println(
                        "kill -9 of a followed datanode: acknowledged again after "
                                + untilAcknowledged(cluster, peer));
                load.awaitProgress();
                cluster.restart(cluster.datanode(peer));
            }
            load.finishAndCheck();
        }
        cluster.sql("DROP TABLE beacon NOW");
    }
}
