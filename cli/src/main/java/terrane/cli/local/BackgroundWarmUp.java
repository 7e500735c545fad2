package terrane.cli.local;

import terrane.core.table.TableSchema;
import terrane.core.time.Clock;
import terrane.core.time.Threads;
import terrane.datanode.Datanode;
import terrane.datanode.warmup.JvmWarmUp;
import terrane.engine.index.SeriesFilter;
import terrane.frontend.FrontendServer;
import terrane.frontend.read.QueryWarmUp;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.Predicate;

/// Repeats small queries of an imaginary table until the JVM has compiled their code, which it does
/// after 200 calls. The start waits only for the classes to be loaded.
///
/// Once the cluster has some data, it also runs ordinary statements or PromQL, whichever fits the
/// tables. Each takes about ten seconds of CPU time, so it uses only the moments without requests.
final class BackgroundWarmUp implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(BackgroundWarmUp.class.getName());
    private static final int ROUNDS = 256;

    /// With less, a scan is short also before its code is compiled.
    private static final long DATA_BYTES_MIN = 8 << 20;

    private static final Duration DATA_INTERVAL = Duration.ofSeconds(2);
    private static final Duration QUIET_TIME = Duration.ofMillis(250);

    private final CountDownLatch started = new CountDownLatch(1);
    private final Thread thread;

    record Cluster(List<Datanode> datanodes, FrontendServer frontend) {
        private boolean hasData(Predicate<TableSchema> isCounted) {
            return datanodes.stream().mapToLong(each -> each.dataBytes(isCounted)).sum()
                    >= DATA_BYTES_MIN;
        }
    }

    /// @param scratch a folder that is created, and deleted at the end
    BackgroundWarmUp(JvmWarmUp datanode, Path scratch, Cluster cluster, Clock clock) {
        thread = Threads.platform("warm-up", () -> run(datanode, scratch, cluster, clock));
        thread.start();
    }

    private void run(JvmWarmUp datanode, Path scratch, Cluster cluster, Clock clock) {
        JvmWarmUp.Pause untilQuiet =
                () -> {
                    while (!cluster.frontend().isQuietSince(clock.nanos() - QUIET_TIME.toNanos())) {
                        clock.sleepUntilTick(QUIET_TIME);
                    }
                };
        try {
            QueryWarmUp.repeatSmallQueries(ROUNDS);
            datanode.repeatSmallQueries(scratch, ROUNDS);
            started.countDown();
            boolean needsStatements = true;
            boolean needsMetrics = true;
            while (needsStatements || needsMetrics) {
                clock.sleepUntilTick(DATA_INTERVAL);
                if (needsMetrics && cluster.hasData(SeriesFilter::hasLabels)) {
                    needsMetrics = false;
                    untilQuiet.await();
                    datanode.repeatMetricQueries(scratch, untilQuiet);
                }
                if (needsStatements && cluster.hasData(schema -> !SeriesFilter.hasLabels(schema))) {
                    needsStatements = false;
                    untilQuiet.await();
                    datanode.repeatStatements(scratch, untilQuiet);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.INFO, "the warm-up has ended early", e);
        } finally {
            started.countDown();
        }
    }

    /// Blocks until the small queries have ended.
    void awaitStarted() throws InterruptedException {
        started.await();
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
