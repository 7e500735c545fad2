package terrane.metasrv.raft;

import terrane.core.ErrorCode;
import terrane.core.FormatLevel;
import terrane.core.IntegerParser;
import terrane.core.TerraneException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/// The format level of a metasrv's folder, in a file beside Raft's. A program reads it before it
/// opens the Raft log, which already changes the folder.
public final class FolderLevel {
    private static final String FILE = "format-level";

    private FolderLevel() {}

    /// @throws TerraneException.Rejected if this program does not know the folder's level
    public static FormatLevel read(Path directory) {
        var file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return FormatLevel.RELEASE_2;
        }
        try {
            var text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip();
            long number =
                    IntegerParser.find(text, Integer.MAX_VALUE)
                            .orElseThrow(() ->
                                    TerraneException.corrupt(
                                            ErrorCode.FOLDER_FAILED,
                                            "the file has no format level: %s",
                                            file));
            var level = new FormatLevel((int) number);
            level.checkKnown("the folder " + directory);
            return level;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /// Does nothing if the folder has this level or a higher one.
    static void raise(Path directory, FormatLevel level) throws IOException {
        if (!read(directory).isAtLeast(level)) {
            MemberFolder.replace(
                    directory.resolve(FILE), (level + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }
}
