package terrane.cli.process;

import terrane.core.ErrorCode;
import terrane.core.Secret;
import terrane.core.TerraneException;
import terrane.query.text.TextInput;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/// Reads passwords without showing them.
public final class PasswordReader {
    private PasswordReader() {}

    /// The first line of a file.
    public static Secret fromFile(Path file) {
        try {
            return checked(TextInput.read(file).lines().findFirst().orElse(""));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the password file " + file, e);
        }
    }

    /// From the terminal, or else the first line of standard input.
    @SuppressWarnings("SystemConsoleNull") // null if redirected, again since JDK 25 (tried)
    public static Secret ask(String prompt) {
        var console = System.console();
        if (console != null && console.isTerminal()) {
            char[] typed = console.readPassword("%s", prompt);
            return checked(typed == null ? "" : new String(typed));
        }
        try {
            var input = new BufferedReader(TextInput.of("the password").reader(System.in));
            var line = input.readLine();
            return checked(line == null ? "" : line);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read standard input", e);
        }
    }

    private static Secret checked(String text) {
        if (text.isEmpty()) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the password is empty; type it, or write it into a file and name that with"
                            + " --password-file");
        }
        return new Secret(text);
    }
}
