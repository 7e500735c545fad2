package terrane.e2e.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// The cheapest whole cluster: `terrane up` with a metasrv, a datanode and a frontend in one
/// process, and its broker.
public record SmallCluster(Path folder, int offset, Process process) implements AutoCloseable {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

    /// Starts the cluster on an empty folder, and waits until it is ready.
    ///
    /// @param settings each as `key=value`
    public static SmallCluster start(String name, List<String> settings, String... jvmOptions)
            throws IOException {
        var folder = TestCluster.emptyFolder(name);
        int offset = UpCluster.freeOffset();
        var command = JvmCommand.of(jvmOptions);
        if (command.stream().anyMatch(option -> option.startsWith("-agentlib:"))) {
            command.removeIf(
                    option -> option.startsWith("-XX:AOTCache")); // they exclude each other
        }
        command.addAll(List.of("up", "--with-parent", "--metasrvs", "1", "--datanodes", "1"));
        command.addAll(List.of("--data", folder.resolve("data").toString()));
        command.addAll(List.of("--port-offset", Integer.toString(offset)));
        settings.forEach(setting -> command.addAll(List.of("--set", setting)));
        var output = folder.resolve("up.log");
        var process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        UpCluster.awaitReady(process, output, START_TIMEOUT);
        return new SmallCluster(folder, offset, process);
    }

    public Path data() {
        return folder.resolve("data");
    }

    /// What the process has printed.
    public String output() throws IOException {
        return Files.readString(folder.resolve("up.log"));
    }

    public String metasrv() {
        return "127.0.0.1:" + (3002 + offset);
    }

    public String datanode() {
        return "127.0.0.1:" + (4102 + offset);
    }

    public String frontend() {
        return "127.0.0.1:" + (4000 + offset);
    }

    public ProcessHandle broker() {
        return process.children().findFirst().orElseThrow();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }
}
