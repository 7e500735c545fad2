package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.core.time.Clock;
import terrane.core.time.SystemClock;
import terrane.e2e.cluster.Admin;
import terrane.e2e.cluster.FaultCluster;
import terrane.e2e.cluster.TestCluster;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/// Drains a datanode that leads 64 regions, while clients write to all of them. No request may
/// fail. `terrane bench drain` measures the speed.
@ExtendWith(FaultCluster.class)
class DrainE2E {
    private static final int WRITERS = 4;

    /// Pause between two requests of a writer: about half of what two cores can take.
    private static final Duration REQUEST_INTERVAL = Duration.ofMillis(15);

    private static final Duration BUSY_MAX = Duration.ofSeconds(90);

    /// The ingest before the drain is measured for this long, after as much time to warm up.
    private static final Duration BEFORE = Duration.ofSeconds(2);

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Clock CLOCK = new SystemClock();

    /// @param ingestPercent the rows written in a second during the drain, compared with before
    /// @param longestMillis the longest write to each region during the drain, in ascending order
    /// @param quietMillis the same before the drain
    private record Drained(
            Duration took,
            long ingestPercent,
            List<Double> longestMillis,
            List<Double> quietMillis) {
        @Override
        public String toString() {
            return "drain of %d regions: %d ms, ingest %d %%, longest write %s, without a drain %s"
                    .formatted(
                            ManyRegions.REGIONS,
                            took.toMillis(),
                            ingestPercent,
                            text(longestMillis),
                            text(quietMillis));
        }

        private static String text(List<Double> millis) {
            return "p50 %.0f ms max %.0f ms"
                    .formatted(millis.get(millis.size() / 2), millis.getLast());
        }
    }

    @Test
    void manyRegionsLeaveADatanodeWithoutAFailedRequest(TestCluster cluster) throws Exception {
        var regions = new ManyRegions(cluster, cluster.folder(), 0);
        regions.createTableOnTheFirstDatanode();
        await("no drain is left").atMost(BUSY_MAX).until(() -> progress(cluster).isMissingNode());
        var writers = new Writers(regions);
        var drained = writers.writeDuring(() -> drain(cluster, writers));
        System.out.println(drained);
        assertThat(regions.rowCount()).isEqualTo(writers.rows.get());
        assertThat(new Admin(cluster).route("cpu"))
                .extracting(Admin.RegionAt::leader)
                .doesNotContain(Optional.of(0))
                .contains(Optional.of(1), Optional.of(2));
        assertThat(drained.took()).isLessThan(BUSY_MAX);
        cluster.sql("DROP TABLE cpu NOW");
        regions.order("undrain", 0);
        await("no drain is left").atMost(BUSY_MAX).until(() -> progress(cluster).isMissingNode());
    }

    /// Clients that write a row to one region after the other. A refused request fails the test.
    private static final class Writers {
        private final ManyRegions regions;
        private final AtomicBoolean isOver = new AtomicBoolean();
        private final AtomicLong rows = new AtomicLong();

        /// The longest that a write took, for each region.
        private final AtomicLongArray longestNanos = new AtomicLongArray(ManyRegions.REGIONS);

        Writers(ManyRegions regions) {
            this.regions = regions;
        }

        <T> T writeDuring(Callable<T> task) throws Exception {
            try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                var running = new ArrayList<Future<?>>();
                for (int i = 0; i < WRITERS; i++) {
                    int writer = i;
                    running.add(
                            threads.submit(() -> {
                                write(writer);
                                return null;
                            }));
                }
                T result;
                try {
                    result = task.call();
                } finally {
                    isOver.set(true);
                }
                for (var each : running) {
                    each.get();
                }
                return result;
            }
        }

        private void write(int writer) throws Exception {
            for (long row = 0; !isOver.get(); row++) {
                int region = (int) (row * WRITERS + writer) % ManyRegions.REGIONS;
                long began = System.nanoTime();
                regions.write(region, row, 1);
                longestNanos.accumulateAndGet(region, System.nanoTime() - began, Math::max);
                rows.incrementAndGet();
                CLOCK.sleep(REQUEST_INTERVAL);
            }
        }

        void forgetLongest() {
            for (int i = 0; i < longestNanos.length(); i++) {
                longestNanos.set(i, 0);
            }
        }

        List<Double> longestMillis() {
            return IntStream.range(0, longestNanos.length())
                    .mapToObj(i -> longestNanos.get(i) / 1e6)
                    .sorted()
                    .toList();
        }
    }

    private static Drained drain(TestCluster cluster, Writers writers) throws Exception {
        CLOCK.sleep(BEFORE);
        writers.forgetLongest();
        long rowsBefore = writers.rows.get();
        CLOCK.sleep(BEFORE);
        double before = (double) (writers.rows.get() - rowsBefore) / BEFORE.toNanos();
        var quiet = writers.longestMillis();
        writers.forgetLongest();
        long rowsAtBegin = writers.rows.get();
        var took = drain(cluster, writers.regions);
        double during = (double) (writers.rows.get() - rowsAtBegin) / took.toNanos();
        return new Drained(took, Math.round(100 * during / before), writers.longestMillis(), quiet);
    }

    private static Duration drain(TestCluster cluster, ManyRegions regions) throws Exception {
        long began = System.nanoTime();
        regions.order("drain", 0);
        await("the datanode is drained")
                .atMost(BUSY_MAX)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> progress(cluster).path("state").asString().equals("DRAINED"));
        return Duration.ofNanos(System.nanoTime() - began);
    }

    private static JsonNode progress(TestCluster cluster) throws IOException, InterruptedException {
        var leader = "http://" + cluster.metasrvHttp().get(cluster.metasrvLeader());
        var answer = cluster.calls().get(leader + "/admin/drains");
        return JSON.readTree(answer.body()).path("drains").path(0);
    }
}
