package terrane.cli.process;

import terrane.core.bytes.Utf8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/// Keeps the locale from changing the text that a command reads and writes.
public final class StandardText {
    private static final char REPLACEMENT = '\uFFFD';

    private StandardText() {}

    /// Makes standard output and standard error UTF-8.
    public static void install() {
        if (!System.out.charset().equals(StandardCharsets.UTF_8)) {
            System.setOut(utf8(FileDescriptor.out));
        }
        if (!System.err.charset().equals(StandardCharsets.UTF_8)) {
            System.setErr(utf8(FileDescriptor.err));
        }
    }

    private static PrintStream utf8(FileDescriptor stream) {
        return new PrintStream(new FileOutputStream(stream), true, StandardCharsets.UTF_8);
    }

    /// Says what to do if the JVM has replaced bytes of the arguments that it could not decode.
    public static Optional<String> damage(String[] arguments) {
        if (Stream.of(arguments).allMatch(argument -> argument.indexOf(REPLACEMENT) < 0)) {
            return Optional.empty();
        }
        if (!"UTF-8".equals(System.getProperty("sun.jnu.encoding"))) {
            return Optional.of(
                    "this locale cannot decode the arguments; set LC_ALL to one with UTF-8, or give"
                            + " statements on standard input");
        }
        return isCommandLineUtf8()
                ? Optional.empty()
                : Optional.of(
                        "the arguments are not UTF-8; save the script that has them as UTF-8");
    }

    private static boolean isCommandLineUtf8() {
        try {
            return Utf8.wellFormed(Files.readAllBytes(Path.of("/proc/self/cmdline")));
        } catch (IOException e) {
            return true; // only Linux tells
        }
    }
}
