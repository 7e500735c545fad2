package terrane.engine.wal.broker;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Starts a small JVM with the class path of this process, and stops it. The program in it must
/// exit when its standard input ends, because that happens when this process ends, also after a
/// crash.
///
/// @param name of the shell that starts the JVM; it appears in lists of processes
/// @param flags of the JVM, in addition to those that all child processes get
/// @param arguments the main class and its arguments
/// @param environment variables, in addition to those of this process
/// @param log the file to which the output of the process is appended
public record ChildJvm(
        String name,
        List<String> flags,
        List<String> arguments,
        Map<String, String> environment,
        Path log) {
    private static final System.Logger LOG = System.getLogger(ChildJvm.class.getName());

    /// On two cores, the serial collector pauses for less time than the default one (measured) and
    /// uses less memory. Classes take up to 64 MB. Without MetaspaceSize, loading classes would
    /// start a full collection, and would stop writes just when code runs for the first time, for
    /// example in a failover. Without SweeperThreshold, compiling would do the same: that stopped a
    /// metasrv with 100,000 regions for a second, and the others elected a new leader.
    private static final List<String> FLAGS =
            List.of(
                    "-Xss8m", // for deep queries; only the pages in use take memory
                    "-XX:+UseSerialGC",
                    "-XX:MinHeapFreeRatio=20",
                    "-XX:MaxHeapFreeRatio=40",
                    "-XX:MetaspaceSize=128m",
                    "-XX:SweeperThreshold=100",
                    "-XX:+ExitOnOutOfMemoryError",
                    "--sun-misc-unsafe-memory-access=allow",
                    "--enable-native-access=ALL-UNNAMED");

    public ChildJvm {
        flags = List.copyOf(flags);
        arguments = List.copyOf(arguments);
    }

    /// @throws TerraneException.Rejected if the process cannot be started
    public Process start() {
        try {
            var folder = log.toAbsolutePath().getParent();
            if (folder != null) {
                Files.createDirectories(folder);
            }
            var builder =
                    new ProcessBuilder(command())
                            .redirectErrorStream(true)
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
            builder.environment().putAll(environment);
            return builder.start();
        } catch (IOException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "a child process cannot be started: " + e.getMessage(),
                    e);
        }
    }

    private List<String> command() {
        var command = new ArrayList<String>();
        // Ctrl-C sends a signal to every process of a terminal at once, but `terrane up` must stop
        // them in order. A JVM ignores the signals that the shell before it has ignored.
        command.addAll(List.of("/bin/sh", "-c", "trap '' INT HUP; exec \"$@\"", name));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(FLAGS);
        command.addAll(compilerFlags());
        command.addAll(flags);
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(arguments);
        return command;
    }

    /// Returns the flags by which `bin/terrane` gave this JVM its AOT cache and told it what to
    /// compile; the child uses the same.
    private static List<String> compilerFlags() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(flag ->
                        flag.startsWith("-XX:AOTCache=")
                                || flag.startsWith("-Xlog:aot")
                                || flag.startsWith("-XX:+Unlock")
                                || flag.startsWith("-XX:Tier0")
                                || flag.startsWith("-XX:Tier4")
                                || flag.startsWith("-XX:FreqInlineSize=")
                                || flag.startsWith("-XX:InlineSmallCode="))
                .toList();
    }

    /// Asks the process to exit, and kills it after the timeout.
    public static void end(Process process, Clock clock, Duration timeout) {
        try {
            process.getOutputStream().close(); // the process exits when its standard input ends
        } catch (IOException e) {
            LOG.log(
                    System.Logger.Level.DEBUG,
                    "process has ended already: pid=" + process.pid(),
                    e);
        }
        try {
            clock.get(process.onExit(), timeout);
        } catch (ExecutionException | TimeoutException e) {
            process.destroyForcibly();
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
