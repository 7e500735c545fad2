package terrane.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// `terrane up` with all nodes in one process, on a folder that may have data.
public final class UpProcess implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration END_TIMEOUT = Duration.ofSeconds(90);

    /// Another build on this machine may have opened its copy of the same folder.
    private static final Duration PORTS_TIMEOUT = Duration.ofMinutes(10);

    private final Path data;
    private final Path output;
    private final int offset;
    private final Process process;

    private UpProcess(Path data, Path output, int offset, Process process) {
        this.data = data;
        this.output = output;
        this.offset = offset;
        this.process = process;
    }

    /// Starts the cluster, and waits until it is ready. Its output goes to `up.log` beside the
    /// folder.
    ///
    /// @param flags more flags of `terrane up`
    public static UpProcess start(Path data, String... flags) throws IOException {
        return start(data, List.of(), flags);
    }

    /// @param options more options of its JVM
    public static UpProcess start(Path data, List<String> options, String... flags)
            throws IOException {
        int offset = offset(data);
        var command =
                JvmCommand.of(
                        Stream.concat(Stream.of("-Xmx1g"), options.stream())
                                .toArray(String[]::new));
        command.addAll(List.of("up", "--with-parent", "--data", data.toString()));
        command.addAll(List.of("--port-offset", Integer.toString(offset)));
        command.addAll(List.of(flags));
        var output = data.resolveSibling("up.log");
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        var process = builder.redirectOutput(output.toFile()).start();
        boolean isReady = false;
        try {
            UpCluster.awaitReady(process, output, START_TIMEOUT);
            isReady = true;
        } finally {
            if (!isReady) {
                process.destroyForcibly();
            }
        }
        return new UpProcess(data, output, offset, process);
    }

    /// Returns the port offset that the folder remembers as soon as its ports are free, or any free
    /// one for a new folder.
    public static int offset(Path data) throws IOException {
        var shape = data.resolve("cluster.properties");
        if (!Files.exists(shape)) {
            return UpCluster.freeOffset();
        }
        var properties = new Properties();
        try (var in = Files.newBufferedReader(shape)) {
            properties.load(in);
        }
        int offset = Integer.parseInt(properties.getProperty("port-offset"));
        await("the ports with the offset " + offset + " are free")
                .atMost(PORTS_TIMEOUT)
                .until(() -> UpCluster.free(offset));
        return offset;
    }

    public Path data() {
        return data;
    }

    /// Returns this cluster's number for a port of the manual, such as 3002.
    public int port(int usual) {
        return usual + offset;
    }

    /// The same as `host:port`.
    public String address(int usual) {
        return "127.0.0.1:" + port(usual);
    }

    public String frontend() {
        return address(4000);
    }

    /// Returns what `terrane up` has printed.
    public String output() throws IOException {
        return Files.readString(output);
    }

    /// Runs statements that must succeed, and returns the reply.
    public String sql(String sql) throws IOException, InterruptedException {
        try (var calls = new HttpCalls(START_TIMEOUT)) {
            var answer = calls.sql(frontend(), sql, Map.of());
            assertThat(answer.status()).as("%s: %s", sql, answer.body()).isEqualTo(200);
            return answer.body();
        }
    }

    /// Kills the nodes and the broker, and waits until they are gone.
    public void kill() {
        var all = Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
        all.forEach(ProcessHandle::destroyForcibly);
        await().atMost(END_TIMEOUT).until(() -> !process.isAlive() && UpCluster.free(offset));
    }

    /// Shuts the cluster down in order.
    @Override
    public void close() {
        try {
            process.destroy();
            boolean ended = process.waitFor(END_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(ended).as("terrane up ends in order, see %s", output).isTrue();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            process.destroyForcibly();
        }
    }
}
