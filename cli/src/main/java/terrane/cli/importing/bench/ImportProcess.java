package terrane.cli.importing.bench;

import terrane.cli.process.ResidentMemory;
import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.time.Clock;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// What `terrane import` has taken in a process of its own.
///
/// @param peakBytes its most resident memory; 0 without Linux' `/proc`
record ImportProcess(Duration elapsed, Duration processorTime, long peakBytes) {
    /// As in `bin/terrane`.
    private static final String JAVA_OPTIONS =
            "-Xms128m -Xmn64m -Xmx2g -XX:+UseSerialGC -XX:MetaspaceSize=128m"
                    + " --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED";

    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(20);

    /// @param log gets the output
    static ImportProcess run(List<String> arguments, Path log, Clock clock)
            throws IOException, InterruptedException {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(JAVA_OPTIONS.split(" ", -1)));
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(List.of("terrane.cli.Terrane", "import"));
        command.addAll(arguments);
        long began = clock.nanos();
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        var process = builder.redirectOutput(log.toFile()).start();
        var used = Duration.ZERO;
        long peak = 0;
        try {
            while (process.isAlive()) {
                used = process.info().totalCpuDuration().orElse(used);
                peak = Math.max(peak, ResidentMemory.peakBytes(process.pid()));
                clock.sleep(SAMPLE_INTERVAL);
            }
        } finally {
            process.destroy();
        }
        if (process.exitValue() != 0) {
            throw TerraneException.uncertain(
                    ErrorCode.INTERNAL, "the import failed: %s", Files.readString(log).strip());
        }
        return new ImportProcess(Duration.ofNanos(clock.nanos() - began), used, peak);
    }
}
