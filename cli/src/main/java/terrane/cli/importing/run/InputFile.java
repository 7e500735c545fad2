package terrane.cli.importing.run;

import java.nio.file.Path;
import java.util.Optional;

/// A file or a folder that the user has named, or the saved content of a pipe.
///
/// @param name for messages
/// @param digest of a pipe's content, by which a repeated command knows it; empty for a file
public record InputFile(Path path, String name, Optional<String> digest) {
    public static InputFile of(Path path) {
        return new InputFile(path, path.toString(), Optional.empty());
    }
}
