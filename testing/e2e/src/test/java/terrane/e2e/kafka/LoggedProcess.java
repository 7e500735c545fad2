package terrane.e2e.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// A process that logs to a file. This process holds its standard input.
record LoggedProcess(Process process, Path log) implements AutoCloseable {
    static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    /// A start of several JVMs at once, on a busy machine.
    static final Duration TIMEOUT = Duration.ofMinutes(3);

    static LoggedProcess start(Path log, ProcessBuilder builder) throws IOException {
        return new LoggedProcess(
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), log);
    }

    /// Starts a small JVM that has the classes of the tests too.
    static LoggedProcess java(Path log, String mainClass, List<String> arguments)
            throws IOException {
        var command =
                new ArrayList<>(
                        List.of(
                                JAVA.toString(),
                                "-Xmx300m",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "--sun-misc-unsafe-memory-access=allow",
                                "--enable-native-access=ALL-UNNAMED",
                                "--add-opens=java.base/java.nio=ALL-UNNAMED",
                                "-cp",
                                System.getProperty("java.class.path"),
                                mainClass));
        command.addAll(arguments);
        return start(log, new ProcessBuilder(command));
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    void awaitOutput(String text) {
        await("'%s' in %s".formatted(text, log))
                .atMost(TIMEOUT)
                .until(() -> {
                    boolean isAlive = process.isAlive();
                    var output = output();
                    assertThat(isAlive || output.contains(text))
                            .as("it ended: %s", output)
                            .isTrue();
                    return output.contains(text);
                });
    }

    @Override
    public void close() {
        process.destroyForcibly();
    }
}
