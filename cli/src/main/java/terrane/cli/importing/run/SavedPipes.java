package terrane.cli.importing.run;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// Saves standard input and pipes in temporary files, because an import reads its source more than
/// once. Closing deletes them.
public final class SavedPipes implements AutoCloseable {
    private static final String STANDARD_INPUT = "-";
    private static final int BUFFER_BYTES = 1 << 16;

    private final Path folder;
    private final List<Path> saved = new ArrayList<>();

    public SavedPipes(Path folder) {
        this.folder = folder;
    }

    /// `$TMPDIR`, which Java ignores, or else Java's folder.
    public static Path usualFolder() {
        return Path.of(
                Optional.ofNullable(System.getenv("TMPDIR"))
                        .filter(text -> !text.isEmpty())
                        .orElse(System.getProperty("java.io.tmpdir")));
    }

    public static boolean isPipe(Path path) {
        return path.toString().equals(STANDARD_INPUT)
                || (Files.exists(path) && !Files.isRegularFile(path) && !Files.isDirectory(path));
    }

    /// Reads each pipe to its end.
    public List<InputFile> take(List<Path> paths) throws InterruptedException {
        var files = new ArrayList<InputFile>();
        for (var path : paths) {
            files.add(isPipe(path) ? save(path) : InputFile.of(path));
        }
        return files;
    }

    private InputFile save(Path pipe) throws InterruptedException {
        boolean isStandard = pipe.toString().equals(STANDARD_INPUT);
        var name = isStandard ? "standard input" : pipe.toString();
        // Channels, because Ctrl-C wakes a thread that reads one.
        try (var in =
                isStandard
                        ? new FileInputStream(FileDescriptor.in).getChannel()
                        : FileChannel.open(pipe)) {
            var file = Files.createTempFile(folder, "terrane-import-", "");
            saved.add(file);
            return new InputFile(file, name, Optional.of(copy(in, file)));
        } catch (ClosedByInterruptException e) {
            var interrupted = new InterruptedException("interrupted while reading " + name);
            interrupted.initCause(e);
            throw interrupted;
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot save %s in %s ($TMPDIR names another folder)".formatted(name, folder),
                    e);
        }
    }

    /// @return the digest of the content
    private static String copy(FileChannel in, Path file) throws IOException {
        try (var out = Files.newOutputStream(file)) {
            var digest = MessageDigest.getInstance("SHA-256");
            var buffer = ByteBuffer.allocate(BUFFER_BYTES);
            while (in.read(buffer.clear()) >= 0) {
                digest.update(buffer.array(), 0, buffer.position());
                out.write(buffer.array(), 0, buffer.position());
            }
            return "pipe:" + HexFormat.of().formatHex(digest.digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    @Override
    public void close() {
        for (var file : saved) {
            try {
                Files.deleteIfExists(file);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot delete " + file, e);
            }
        }
    }
}
