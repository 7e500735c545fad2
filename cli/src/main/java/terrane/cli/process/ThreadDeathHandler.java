package terrane.cli.process;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.Stream;

/// Ends the process when one of its threads dies. Without that thread it would keep its leases or
/// its leadership, and look healthy. Once it has ended, failover and its supervisor do their work.
///
/// It halts, as a `kill -9` would: an orderly shutdown may wait for the dead thread, and every role
/// survives a kill. A thread that serves one request of a client does not come here. It catches
/// everything and tells the client, so that no request can end a process.
public final class ThreadDeathHandler implements Thread.UncaughtExceptionHandler {
    private static final System.Logger LOG = System.getLogger(ThreadDeathHandler.class.getName());

    /// These libraries catch what ends a thread of theirs, and only log it.
    private static final List<LastWords> LIBRARIES =
            List.of(
                    new LastWords("org.apache.kafka.common.utils", "Uncaught exception in thread"),
                    new LastWords(
                            "io.netty.util.concurrent.SingleThreadEventExecutor",
                            "Unexpected exception from an event executor"),
                    new LastWords("io.helidon.webserver", "Got a throwable while listening"));

    /// The logging library holds loggers weakly and would lose their handlers.
    private static final List<Logger> WATCHED = new CopyOnWriteArrayList<>();

    private final BooleanSupplier isShuttingDown;

    private record LastWords(String logger, String text) {}

    private ThreadDeathHandler(BooleanSupplier isShuttingDown) {
        this.isShuttingDown = isShuttingDown;
    }

    /// For commands that run nodes.
    public static void install(ShutdownHandler shutdownHandler) {
        var handler = new ThreadDeathHandler(shutdownHandler::isRequested);
        Thread.setDefaultUncaughtExceptionHandler(handler);
        for (var library : LIBRARIES) {
            var logger = Logger.getLogger(library.logger());
            logger.addHandler(handler.new LibraryWatcher(library.text()));
            WATCHED.add(logger);
        }
    }

    @Override
    public void uncaughtException(Thread thread, @Nullable Throwable cause) {
        if (isShuttingDown.getAsBoolean()) {
            // What it used may be closed already, and the shutdown has a timeout of its own.
            LOG.log(
                    System.Logger.Level.WARNING,
                    "a thread has died during the shutdown: thread=" + thread.getName(),
                    cause);
            return;
        }
        try {
            var line =
                    ("a thread has died, so this process ends; start it again, and report this"
                                    + " with the log (TRN-099): thread=%s cause=%s")
                            .formatted(thread.getName(), cause);
            LOG.log(System.Logger.Level.ERROR, line, cause);
            if (Stream.of(Logger.getLogger("").getHandlers())
                    .noneMatch(ConsoleHandler.class::isInstance)) {
                System.err.println("terrane: " + line);
            }
        } finally {
            Runtime.getRuntime().halt(ExitCode.FAILED);
        }
    }

    private final class LibraryWatcher extends Handler {
        private final String text;

        LibraryWatcher(String text) {
            this.text = text;
        }

        @Override
        public void publish(LogRecord record) {
            if (String.valueOf(record.getMessage()).contains(text)) {
                uncaughtException(Thread.currentThread(), record.getThrown());
            }
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
