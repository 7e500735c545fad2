package terrane.cli;

import terrane.cli.process.ShutdownHandler;
import terrane.core.time.SystemClock;
import terrane.e2e.cluster.Cli;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Runs short `terrane` commands in the JVM of the test, which saves a second for each.
public final class InProcessCli {
    private InProcessCli() {}

    /// Returns the exit code and the standard output. Errors go to the test's own.
    public static synchronized Cli.Outcome run(List<String> words) {
        var before = System.out;
        var output = new ByteArrayOutputStream();
        System.setOut(new PrintStream(output, true, StandardCharsets.UTF_8));
        try {
            var commands =
                    Terrane.commandsFor(words, ShutdownHandler.withoutSignals(new SystemClock()));
            int code = commands.execute(words.toArray(String[]::new));
            return new Cli.Outcome(code, output.toString(StandardCharsets.UTF_8));
        } finally {
            System.setOut(before);
        }
    }
}
