package terrane.fuzz;

import terrane.core.bytes.ByteWriter;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Jazzer calls this with every input. The property `terrane.fuzz.target` names the target. Without
/// it the first byte of an input chooses the target, so that one JVM searches them all.
public final class EntryPoint {
    static final String PROPERTY = "terrane.fuzz.target";

    private static final Optional<FuzzTarget> ONLY =
            Optional.ofNullable(System.getProperty(PROPERTY)).map(FuzzTarget::valueOf);

    private static final List<FuzzTarget> ALL = List.of(FuzzTarget.values());

    private EntryPoint() {}

    /// Reads the saved inputs before Jazzer limits the time of each. The first one makes its agent
    /// instrument hundreds of classes, which takes seconds on a busy machine.
    public static void fuzzerInitialize() throws IOException {
        for (var target : ONLY.map(List::of).orElse(ALL)) {
            target.search(new byte[0]);
            for (var input : FuzzInputs.of(target)) {
                target.search(Files.readAllBytes(input));
            }
        }
    }

    public static void fuzzerTestOneInput(byte[] input) {
        if (ONLY.isPresent()) {
            ONLY.get().search(input);
        } else if (input.length > 0) {
            targetOf(input).search(withoutTarget(input));
        }
    }

    static FuzzTarget targetOf(byte[] input) {
        return ALL.get(Byte.toUnsignedInt(input[0]) % ALL.size());
    }

    static byte[] withoutTarget(byte[] input) {
        return Arrays.copyOfRange(input, 1, input.length);
    }

    static byte[] withTarget(FuzzTarget target, byte[] input) {
        return new ByteWriter().u8(ALL.indexOf(target)).raw(input, 0, input.length).toBytes();
    }
}
