package terrane.cli.local;

import terrane.core.time.Threads;
import terrane.datanode.warmup.JvmWarmUp;
import terrane.frontend.read.QueryWarmUp;

import java.nio.file.Path;

/// Repeats small queries of an imaginary table until the JVM has compiled their code, which it does
/// after 200 calls. The start waits only for the classes to be loaded.
final class BackgroundWarmUp implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(BackgroundWarmUp.class.getName());
    private static final int ROUNDS = 256;

    private final Thread thread;

    /// @param scratch a folder that is created, and deleted at the end
    BackgroundWarmUp(JvmWarmUp datanode, Path scratch) {
        thread = Threads.platform("warm-up", () -> run(datanode, scratch));
        thread.start();
    }

    private static void run(JvmWarmUp datanode, Path scratch) {
        try {
            QueryWarmUp.repeatSmallQueries(ROUNDS);
            datanode.repeatSmallQueries(scratch, ROUNDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.log(System.Logger.Level.INFO, "the warm-up has ended early", e);
        }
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
