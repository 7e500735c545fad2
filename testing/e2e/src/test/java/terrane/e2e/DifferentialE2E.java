package terrane.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import terrane.core.time.SystemClock;
import terrane.e2e.cluster.SharedCluster;
import terrane.e2e.cluster.TestCluster;
import terrane.e2e.differential.RandomTable;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Random tables of every type live through writes, deletes, changes, flushes, compactions, moves,
/// splits, merges and the death of datanodes, and answer every query as a plain reference does.
///
/// Each table has a seed of its own, which a failure prints. `-Dterrane.seed=N` begins with that
/// table. With `-Dterrane.soak=true` the test takes twenty minutes.
@ExtendWith(SharedCluster.class)
class DifferentialE2E {
    private static final boolean LONG = Boolean.getBoolean("terrane.soak");
    private static final long SEED = Long.getLong("terrane.seed", System.nanoTime() % 1_000_000);
    private static final Duration DURATION = LONG ? Duration.ofMinutes(20) : Duration.ofSeconds(25);

    /// Tables at the same time.
    private static final int TABLES = 5;

    private static final Duration BETWEEN_DEATHS = Duration.ofSeconds(8);

    /// More of them would only repeat the same.
    private static final int FAILURES_MAX = LONG ? 30 : 3;

    private final AtomicLong seeds = new AtomicLong(SEED);
    private final AtomicInteger migrations = new AtomicInteger();
    private final AtomicInteger repartitions = new AtomicInteger();

    @Test
    void tablesAnswerAsTheReferenceDoes(TestCluster cluster) throws Exception {
        System.out.println("random tables: -Dterrane.seed=" + SEED);
        long end = System.nanoTime() + DURATION.toNanos();
        var failures = new ConcurrentLinkedQueue<String>();
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < TABLES; i++) {
                clients.execute(() -> {
                    while (System.nanoTime() < end && failures.size() < FAILURES_MAX) {
                        run(new RandomTable(cluster, seeds.getAndIncrement()), failures);
                    }
                });
            }
            killDatanodes(cluster, end);
        }
        System.out.printf(
                "tables=%d migrations=%s repartitions=%s%n",
                seeds.get() - SEED, migrations, repartitions);
        assertThat(failures).isEmpty();
        assertThat(migrations).hasPositiveValue();
        assertThat(repartitions).hasPositiveValue();
    }

    private void run(RandomTable table, Collection<String> failures) {
        try {
            migrations.addAndGet(table.run());
            repartitions.addAndGet(table.repartitions());
        } catch (AssertionError | IOException e) {
            System.out.println(e.getMessage());
            failures.add(e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Ends one datanode after the other, in order or not, and starts it again.
    private static void killDatanodes(TestCluster cluster, long end) throws Exception {
        var random = new Random(SEED);
        while (System.nanoTime() + BETWEEN_DEATHS.toNanos() < end) {
            new SystemClock().sleep(BETWEEN_DEATHS);
            var datanode = cluster.datanode(random.nextInt(TestCluster.DATANODES));
            if (random.nextBoolean()) {
                datanode.kill();
            } else {
                cluster.shutDown(datanode);
            }
            cluster.restart(datanode);
        }
    }
}
