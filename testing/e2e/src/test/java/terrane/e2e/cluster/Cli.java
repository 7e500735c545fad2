package terrane.e2e.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/// Runs `terrane` commands, each in its own process.
public final class Cli {
    private Cli() {}

    /// Runs a command that must succeed.
    ///
    /// @param words arguments of `terrane`
    /// @return the output
    public static String run(List<String> words) throws IOException, InterruptedException {
        var outcome = attempt(words);
        assertThat(outcome.exitCode()).as("terrane %s: %s", words, outcome.output()).isZero();
        return outcome.output();
    }

    /// How a command has ended, and what it has printed.
    public record Outcome(int exitCode, String output) {}

    /// Runs a command that may fail.
    public static Outcome attempt(List<String> words) throws IOException, InterruptedException {
        return attempt(words, Map.of());
    }

    /// Runs a command that may fail, with more variables in its environment.
    public static Outcome attempt(List<String> words, Map<String, String> environment)
            throws IOException, InterruptedException {
        var process = start(words, environment);
        var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Outcome(process.waitFor(), output);
    }

    /// Starts a command, whose errors are a part of its output.
    public static Process start(List<String> words, Map<String, String> environment)
            throws IOException {
        var command = JvmCommand.of();
        command.addAll(words);
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        var process = builder.start();
        process.getOutputStream().close();
        return process;
    }
}
