package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.e2e.cluster.ClusterPlan;
import terrane.e2e.cluster.NetworkNamespaces;
import terrane.e2e.cluster.Place;
import terrane.e2e.cluster.StorageChoice;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.load.Footprint;
import terrane.e2e.load.Load;
import terrane.e2e.load.Mover;
import terrane.e2e.load.RandomFaults;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// Runs a cluster under load with random faults during migrations, and then without faults. In both
/// cases no row may be lost, and no process may grow.
///
/// Each part takes ten minutes. The test prints its seed; `-Dterrane.seed` repeats which process is
/// hit, how and when.
@Tag("soak")
class SoakE2E {

    private static final long SEED = Long.getLong("terrane.seed", System.nanoTime() % 1_000_000);
    private static final Duration FAULTS = Duration.ofMinutes(10);
    private static final Duration QUIET = Duration.ofMinutes(10);

    /// Of a table in [#checkExpiry], in milliseconds.
    private static final long TTL = 2_000;

    private static final List<String> HOSTS =
            Stream.concat(TestCluster.CHILDREN.stream(), Stream.of(S3Process.NAME)).toList();

    /// Time for resources that are closed with a delay, and for code that is compiled at first.
    private static final Duration SETTLE = Duration.ofSeconds(15);

    /// An idle machine takes 8 s for each fault. The number on a busy machine is not checked.
    private static final int FAULTS_MIN = 2;

    @Test
    void randomFaultsOfAllKindsLeaveNothingBehind() throws Exception {
        System.out.println("random faults: -Dterrane.seed=" + SEED);
        var name = "soak";
        var hosts = NetworkNamespaces.ifPossible(HOSTS);
        var place = hosts.<Place>map(each -> each).orElseGet(Place.OneHost::new);
        var server = new S3Process(TestCluster.emptyFolder(name + "-server"), place);
        var plan =
                ClusterPlan.usual(name, new StorageChoice.S3(server.config("cluster/"))).at(place);
        try (var cluster = TestCluster.start(plan);
                var load = Load.start(cluster, name)) {
            new SystemClock().sleep(SETTLE);
            var before = Footprint.of(cluster);

            int faults = new RandomFaults(cluster, load, storage(server), hosts, SEED).run(FAULTS);

            assertThat(faults).as("faults injected, seed=%d", SEED).isGreaterThan(FAULTS_MIN);
            new SystemClock().sleep(SETTLE);
            checkFlat(before, Footprint.of(cluster));
            System.out.println("faults=" + faults + " " + load.finishAndCheck());
        } finally {
            server.kill();
        }
    }

    @Test
    void healthyClusterLosesNothingEither() throws Exception {
        var name = "quiet";
        try (var cluster = TestCluster.start(name, new StorageChoice.LocalFolder());
                var load = Load.start(cluster, name)) {
            var clock = new SystemClock();
            clock.sleep(SETTLE);
            var before = Footprint.of(cluster);
            long began = System.nanoTime();
            checkExpiry(cluster, clock);
            var mover = new Mover(cluster);
            while (System.nanoTime() - began < QUIET.toNanos()) {
                mover.move(1);
                clock.sleep(Duration.ofSeconds(1));
            }
            checkFlat(before, Footprint.of(cluster));
            System.out.println("no faults: " + load.finishAndCheck());
        }
    }

    /// Reads a row until it has expired. This machine has one clock for all processes.
    private static void checkExpiry(TestCluster cluster, Clock clock)
            throws IOException, InterruptedException {
        cluster.sql("CREATE TABLE brief (ts TIMESTAMP(3) TIME INDEX, v BIGINT) WITH (ttl = '2s')");
        long written = System.currentTimeMillis();
        cluster.sql("INSERT INTO brief (ts, v) VALUES (%d, 4711)".formatted(written));
        boolean isThere = true;
        while (isThere) {
            long began = System.currentTimeMillis();
            isThere = cluster.sql("SELECT v FROM brief").contains("4711");
            if (isThere) {
                assertThat(began - written).as("age when it was read").isLessThanOrEqualTo(TTL);
            } else {
                assertThat(System.currentTimeMillis() - written).as("age").isGreaterThan(TTL);
            }
            clock.sleep(Duration.ofMillis(50));
        }
    }

    private static RandomFaults.Storage storage(S3Process server) {
        return new RandomFaults.Storage() {
            @Override
            public void killAndRestart() throws Exception {
                server.kill();
                server.restart();
            }

            @Override
            public void pause() throws Exception {
                server.pause();
            }

            @Override
            public void resume() throws Exception {
                server.resume();
            }
        };
    }

    private static void checkFlat(Footprint before, Footprint after) {
        System.out.println("before: " + before + "\nafter:  " + after);
        after.checkFlatSince(before);
    }
}
