package terrane.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// One role in its own process. It logs to a file, and ends with this process, which holds its
/// standard input.
public final class Child implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofSeconds(90);

    /// Time for an orderly shutdown; after that the process is killed.
    private static final Duration END_TIMEOUT = Duration.ofSeconds(60);

    private final String name;
    private final Path log;
    private final List<String> enter;
    private final String role;
    private final String[] heap;
    private final List<String> flags = new ArrayList<>();
    private @Nullable Process process;
    private Optional<String> release = Optional.empty();
    private long logBegan;
    private volatile boolean starting;

    /// @param enter first words of the command, see [Place]
    /// @param settings `key=value`
    Child(
            Path folder,
            String name,
            String role,
            int heapMegabytes,
            List<String> enter,
            List<String> settings) {
        this.name = name;
        this.log = folder.resolve(name + ".log");
        this.enter = List.copyOf(enter);
        this.role = role;
        // `bin/terrane` divides the heap of a small datanode so too.
        int ratio = role.equals("datanode") && heapMegabytes < 256 ? 5 : 2;
        this.heap = new String[] {"-Xmx" + heapMegabytes + "m", "-XX:NewRatio=" + ratio};
        settings.forEach(setting -> flags.addAll(List.of("--set", setting)));
    }

    /// Runs a role outside any cluster, which must end by itself with a failure.
    ///
    /// @param folder gets the log
    /// @param settings `key=value`
    /// @return its log
    public static String runRefused(Path folder, String role, List<String> settings)
            throws IOException, InterruptedException {
        try (var child = new Child(folder, "refused-" + role, role, 300, List.of(), settings)) {
            child.start();
            await("the " + role + " ends, see " + child.log)
                    .atMost(START_TIMEOUT.plus(END_TIMEOUT))
                    .until(() -> !child.isRunning());
            var output = child.output();
            assertThat(Objects.requireNonNull(child.process).exitValue()).as(output).isNotZero();
            return output;
        }
    }

    /// From its next start on, the process runs an earlier release.
    public void useRelease(String classPath) {
        release = Optional.of(classPath);
    }

    /// From its next start on, the process runs this build.
    public void useThisBuild() {
        release = Optional.empty();
    }

    private List<String> command() {
        var command = new ArrayList<>(enter);
        command.addAll(
                release.map(classPath -> JvmCommand.ofRelease(classPath, heap))
                        .orElseGet(() -> JvmCommand.of(heap)));
        command.addAll(List.of(role, "--with-parent"));
        command.addAll(flags);
        return command;
    }

    /// Returns the settings as flags for any `terrane` command.
    public List<String> flags() {
        return List.copyOf(flags);
    }

    public String name() {
        return name;
    }

    /// Starts the process without waiting; see [#awaitReady].
    void start() throws IOException {
        assertThat(isRunning()).as("%s runs already", name).isFalse();
        logBegan = Files.exists(log) ? Files.size(log) : 0;
        starting = true;
        process =
                new ProcessBuilder(command())
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
    }

    void awaitReady() {
        await(name + " is ready, see " + log)
                .atMost(START_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    var output = output();
                    assertThat(isRunning()).as("%s ended: %s", name, output).isTrue();
                    return output.contains("ready: ");
                });
        starting = false;
    }

    /// Whether the process was started, and nobody has seen it ready yet.
    boolean isStarting() {
        return starting;
    }

    /// Returns what the process has logged since its last start.
    public String output() throws IOException {
        var bytes = Files.readAllBytes(log);
        int from = (int) Math.min(logBegan, bytes.length);
        return new String(bytes, from, bytes.length - from, StandardCharsets.UTF_8);
    }

    /// Returns the id of the running process, or of the last one.
    public long pid() {
        var current = process;
        assertThat(current).as("%s was never started", name).isNotNull();
        return current.pid();
    }

    public boolean isRunning() {
        var current = process;
        return current != null && current.isAlive();
    }

    /// Kills the process (`kill -9`), and waits until it has ended.
    public void kill() throws InterruptedException {
        var current = process;
        if (current != null) {
            current.destroyForcibly();
            current.waitFor();
        }
    }

    /// Stops the process (`SIGSTOP`) until [#resume].
    public void pause() throws IOException, InterruptedException {
        signal("STOP");
    }

    public void resume() throws IOException, InterruptedException {
        signal("CONT");
    }

    private void signal(String signal) throws IOException, InterruptedException {
        var current = process;
        assertThat(current).as("%s was never started", name).isNotNull();
        int code =
                new ProcessBuilder("kill", "-" + signal, Long.toString(current.pid()))
                        .start()
                        .waitFor();
        assertThat(code).as("kill -%s %s", signal, name).isZero();
    }

    /// Asks the process to shut down (`SIGTERM`).
    void terminate() {
        var current = process;
        if (current != null) {
            current.destroy();
        }
    }

    /// Waits until the process has ended by itself.
    public void awaitEnd() throws InterruptedException {
        var current = process;
        if (current != null && !current.waitFor(END_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            current.destroyForcibly().waitFor();
            throw new AssertionError(name + " did not end in order within " + END_TIMEOUT);
        }
    }

    /// Kills the process in any state.
    @Override
    public void close() {
        var current = process;
        if (current != null) {
            current.destroyForcibly();
        }
    }
}
