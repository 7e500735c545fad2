package terrane.core.time;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;

/// Creates threads. Platform threads are for native calls (DuckDB, JNI), which pin virtual threads
/// and in one measurement stopped all others for 0.7 s, and for heartbeats, which must never wait.
public final class Threads {
    private static final int PRIO_PROCESS = 0;
    private static final int CALLING_THREAD = 0;
    private static final int BACKGROUND_NICE = 10;

    private static final MethodHandle SETPRIORITY =
            Linker.nativeLinker()
                    .downcallHandle(
                            Linker.nativeLinker().defaultLookup().find("setpriority").orElseThrow(),
                            FunctionDescriptor.of(
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT,
                                    ValueLayout.JAVA_INT));

    private Threads() {}

    /// A daemon platform thread, not yet started.
    public static Thread platform(String name, Runnable body) {
        return Thread.ofPlatform().name(name).daemon(true).unstarted(body);
    }

    /// Names threads `prefix-0`, `prefix-1`, …; all daemons.
    public static ThreadFactory platformFactory(String prefix) {
        return Thread.ofPlatform().name(prefix + "-", 0).daemon(true).factory();
    }

    /// A pool for blocking native work; more work than `threads` waits in the pool's queue, which
    /// its callers bound.
    public static ExecutorService nativePool(String prefix, int threads) {
        return Executors.newFixedThreadPool(threads, platformFactory(prefix));
    }

    /// A pool for work that can wait. While the machine is busy, Linux gives its threads about a
    /// tenth of the processor time that others get.
    public static ExecutorService backgroundPool(String prefix, int threads) {
        var factory = platformFactory(prefix);
        return Executors.newFixedThreadPool(
                threads,
                body ->
                        factory.newThread(() -> {
                            lowerPriority();
                            body.run();
                        }));
    }

    /// Java's own priorities have no effect on Linux without root.
    private static void lowerPriority() {
        try {
            int _ = (int) SETPRIORITY.invokeExact(PRIO_PROCESS, CALLING_THREAD, BACKGROUND_NICE);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("setpriority failed", e);
        }
    }

    /// Runs each request of a client on a virtual thread. What a request throws is logged, and does
    /// not end the process as the death of another thread does.
    public static ExecutorService requestExecutor(String name) {
        var log = System.getLogger(Threads.class.getName());
        return Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual()
                        .name(name)
                        .uncaughtExceptionHandler((_, e) ->
                                log.log(
                                        System.Logger.Level.ERROR,
                                        "a request failed unexpectedly: " + name,
                                        e))
                        .factory());
    }

    /// A started virtual thread.
    public static Thread virtual(String name, Runnable body) {
        return Thread.ofVirtual().name(name).start(body);
    }
}
