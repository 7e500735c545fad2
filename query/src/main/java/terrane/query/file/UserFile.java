package terrane.query.file;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.text.TextInput;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/// The bytes of a user's file, and the name by which the user knows it. Messages show only that
/// name.
public final class UserFile {
    private final String name;
    private final @Nullable Path path;
    private @Nullable InputStream stream;
    private long bytesRead;

    private UserFile(String name, @Nullable Path path, @Nullable InputStream stream) {
        this.name = name;
        this.path = path;
        this.stream = stream;
    }

    public static UserFile of(String name, Path path) {
        return new UserFile(name, path, null);
    }

    /// A stream can be read once, which is enough for lines of fields but not for JSON or Parquet.
    public static UserFile of(String name, InputStream stream) {
        return new UserFile(name, null, stream);
    }

    public String name() {
        return name;
    }

    /// The name for a message.
    String label() {
        return "'" + name + "'";
    }

    Optional<Path> path() {
        return Optional.ofNullable(path);
    }

    /// Of the file as it is stored, since it was last opened.
    long bytesRead() {
        return bytesRead;
    }

    /// The bytes as they are stored.
    InputStream open() throws IOException {
        var in = path == null ? stream : Files.newInputStream(path);
        if (in == null) {
            throw refusal("this format cannot be read from a stream; name a file");
        }
        stream = null;
        bytesRead = 0;
        return new CountingStream(in);
    }

    /// The unpacked text, as well-formed UTF-8 without a byte order mark.
    InputStream openText(FileOptions options) throws IOException {
        var advice =
                "name its encoding, as in " + options.example(FileOption.ENCODING, "windows-1252");
        var in = open();
        try {
            return new TextInput(label(), options.encoding(), advice)
                    .utf8(Compression.unpacked(in, this));
        } catch (IOException | TerraneException e) {
            in.close();
            throw e;
        }
    }

    TerraneException.Rejected refusal(String problem) {
        return TerraneException.rejected(ErrorCode.INVALID_ARGUMENT, "%s: %s", label(), problem);
    }

    /// The message of a file system's exception has a path of this machine, so it stays out.
    TerraneException unreadable(IOException e) {
        var problem =
                switch (e) {
                    case NoSuchFileException _ -> "there is no such file";
                    case AccessDeniedException _ -> "the file may not be read";
                    case FileSystemException other ->
                            "the file cannot be read: " + other.getReason();
                    default ->
                            "the file is damaged or cut off"
                                    + (e.getMessage() == null ? "" : ": " + e.getMessage());
                };
        return new TerraneException.Rejected(
                ErrorCode.INVALID_ARGUMENT, label() + ": " + problem, e);
    }

    private final class CountingStream extends FilterInputStream {
        CountingStream(InputStream in) {
            super(in);
        }

        @Override
        public int read() throws IOException {
            int next = in.read();
            bytesRead += next < 0 ? 0 : 1;
            return next;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            int count = in.read(into, from, length);
            bytesRead += Math.max(count, 0);
            return count;
        }
    }
}
