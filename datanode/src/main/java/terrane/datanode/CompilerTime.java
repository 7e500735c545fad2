package terrane.datanode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// Measures the processor time of the JVM's compilers, which take a third of a datanode's in its
/// first minutes of work. The JVM itself reports only their elapsed time, which on a busy machine
/// is much longer. So this asks Linux, and finds nothing on other systems. Not thread-safe.
final class CompilerTime {
    private static final Duration TICK = Duration.ofMillis(10);

    /// Among the fields behind a thread's name; its time in the kernel follows.
    private static final int USER_TIME = 11;

    private final Path threads;
    private Map<Path, Long> ticksByThread = Map.of();
    private long ticks;

    CompilerTime() {
        this(Path.of("/proc/self/task"));
    }

    /// @param threads has a folder for each thread
    CompilerTime(Path threads) {
        this.threads = threads;
    }

    /// Returns the time so far. It only grows, although idle compilers end.
    Duration total() {
        var now = new HashMap<Path, Long>();
        try (var folders = Files.newDirectoryStream(threads)) {
            folders.forEach(folder -> readTicks(folder).ifPresent(own -> now.put(folder, own)));
        } catch (IOException | DirectoryIteratorException e) {
            return TICK.multipliedBy(ticks);
        }
        now.forEach((thread, own) ->
                ticks += Math.max(0, own - ticksByThread.getOrDefault(thread, 0L)));
        ticksByThread = now;
        return TICK.multipliedBy(ticks);
    }

    /// Empty if the thread is no compiler, or has ended.
    private static Optional<Long> readTicks(Path thread) {
        String status;
        try {
            status = Files.readString(thread.resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return Optional.empty();
        }
        if (!status.contains(" (C1 CompilerThre) ") && !status.contains(" (C2 CompilerThre) ")) {
            return Optional.empty();
        }
        var fields = status.substring(status.lastIndexOf(')') + 2).split(" ", -1);
        return Optional.of(
                Long.parseLong(fields[USER_TIME]) + Long.parseLong(fields[USER_TIME + 1]));
    }
}
