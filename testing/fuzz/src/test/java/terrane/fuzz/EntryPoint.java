package terrane.fuzz;

import java.io.IOException;
import java.nio.file.Files;

/// Jazzer calls this with every input. The property `terrane.fuzz.target` names the target.
public final class EntryPoint {
    static final String PROPERTY = "terrane.fuzz.target";

    private static final FuzzTarget TARGET = FuzzTarget.valueOf(System.getProperty(PROPERTY, ""));

    private EntryPoint() {}

    /// Reads the saved inputs before Jazzer limits the time of each. The first one makes its agent
    /// instrument hundreds of classes, which takes seconds on a busy machine.
    public static void fuzzerInitialize() throws IOException {
        TARGET.search(new byte[0]);
        for (var input : FuzzInputs.of(TARGET)) {
            TARGET.search(Files.readAllBytes(input));
        }
    }

    public static void fuzzerTestOneInput(byte[] input) {
        TARGET.search(input);
    }
}
