package terrane.cli.process;

import terrane.core.RepeatFilter;
import terrane.core.time.SystemClock;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.ConsoleHandler;
import java.util.logging.FileHandler;
import java.util.logging.Filter;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/// Configures where log lines go, and which: Terrane's own from INFO, those of libraries from
/// WARNING, and those of some noisy libraries from SEVERE.
public final class Logs {
    /// Three files of 16 MiB: days of a healthy cluster.
    private static final int FILE_BYTES_MAX = 16 << 20;

    private static final int FILES_MAX = 3;

    /// These warn about every refused connection while a server restarts.
    private static final List<String> NOISY =
            List.of(
                    "org.apache.kafka.clients.NetworkClient",
                    "org.apache.kafka.clients.Metadata",
                    "org.apache.ratis");

    /// The logging library holds loggers weakly and would lose their levels.
    private static final List<Logger> CONFIGURED = new CopyOnWriteArrayList<>();

    private Logs() {}

    /// Logs to standard error, for a role in the foreground.
    public static void toStandardError() {
        install(new ConsoleHandler());
    }

    /// Logs to a file, for commands that print for people.
    public static void toFile(Path file) {
        try {
            Files.createDirectories(file.toAbsolutePath().getParent());
            // FileHandler replaces placeholders that begin with a percent sign.
            var pattern = file.toAbsolutePath().toString().replace("%", "%%");
            install(new FileHandler(pattern + ".%g", FILE_BYTES_MAX, FILES_MAX, true));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the log file " + file, e);
        }
    }

    /// Logs nothing, for commands that print all their errors.
    public static void disable() {
        var root = Logger.getLogger("");
        removeHandlers(root);
        setLevel(root, Level.OFF);
    }

    private static void install(Handler handler) {
        handler.setFormatter(new LineFormatter());
        handler.setLevel(Level.ALL);
        handler.setFilter(withoutKafkaRepeats());
        var root = Logger.getLogger("");
        removeHandlers(root);
        setLevel(root, Level.WARNING);
        root.addHandler(handler);
        setLevel(Logger.getLogger("terrane"), Level.INFO);
        NOISY.forEach(name -> setLevel(Logger.getLogger(name), Level.SEVERE));
    }

    /// Kafka's clients log a refused login or request at each attempt, many times a second.
    private static Filter withoutKafkaRepeats() {
        var repeats = new RepeatFilter();
        var clock = new SystemClock();
        return record ->
                !String.valueOf(record.getLoggerName()).startsWith("org.apache.kafka.clients.")
                        || repeats.admit(String.valueOf(record.getMessage()), clock.nanos());
    }

    private static void removeHandlers(Logger root) {
        for (var handler : root.getHandlers()) {
            root.removeHandler(handler);
            handler.close();
        }
    }

    private static void setLevel(Logger logger, Level level) {
        logger.setLevel(level);
        CONFIGURED.add(logger);
    }

    /// Formats a record as one line, followed by its stack trace.
    static final class LineFormatter extends Formatter {
        @Override
        public String format(LogRecord record) {
            var line =
                    "%s %s %s %s%n"
                            .formatted(
                                    record.getInstant(),
                                    record.getLevel(),
                                    record.getLoggerName(),
                                    formatMessage(record));
            var thrown = record.getThrown();
            if (thrown == null) {
                return line;
            }
            var trace = new StringWriter();
            thrown.printStackTrace(new PrintWriter(trace));
            return line + trace;
        }
    }
}
