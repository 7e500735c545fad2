package terrane.cli.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Reads how much memory a process has. All figures are 0 without Linux' `/proc`, and after the
/// process has ended.
public final class ResidentMemory {
    private ResidentMemory() {}

    public static long currentBytes(long pid) {
        return bytes(pid, "VmRSS:");
    }

    /// The most that was resident at a time.
    public static long peakBytes(long pid) {
        return bytes(pid, "VmHWM:");
    }

    private static long bytes(long pid, String field) {
        try {
            return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
                    .filter(line -> line.startsWith(field))
                    .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) << 10)
                    .sum();
        } catch (IOException e) {
            return 0;
        }
    }
}
