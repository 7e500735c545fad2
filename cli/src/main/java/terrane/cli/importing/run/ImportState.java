package terrane.cli.importing.run;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.Randomness;
import terrane.core.TerraneException;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;

/// The file that says how far an import is. It belongs to one source and one target, and one
/// process writes it at a time. Thread-safe.
final class ImportState implements AutoCloseable {
    private static final int FORM = 1;

    private final Path file;
    private final String source;
    private final String target;

    /// A part of every idempotency key, so that an import that begins again is not taken for a
    /// repetition: regions remember keys also after TRUNCATE.
    private String attempt = newAttempt();

    private @Nullable JsonNode position;
    private @Nullable FileChannel lock;

    private ImportState(Path file, String source, String target) {
        this.file = file.toAbsolutePath();
        this.source = source;
        this.target = target;
    }

    /// Reads the file if there is one. Writes nothing.
    ///
    /// @param isRestart whether a damaged file is disregarded
    static ImportState open(Path folder, String source, String target, boolean isRestart) {
        var file = folder.resolve(digest(source + "\n" + target) + ".json");
        var state = new ImportState(file, source, target);
        try {
            if (Files.exists(state.sibling(".lock"))) {
                state.lock();
            }
            state.read(isRestart);
            return state;
        } catch (IOException e) {
            state.close();
            throw new UncheckedIOException("cannot read the state of the import, " + file, e);
        } catch (TerraneException e) {
            state.close();
            throw e;
        }
    }

    static Path usualFolder() {
        var base =
                variable("XDG_STATE_HOME")
                        .orElseGet(() ->
                                variable("HOME")
                                        .orElse(Path.of(System.getProperty("user.home")))
                                        .resolve(".local/state"));
        return base.resolve("terrane/imports");
    }

    private static Optional<Path> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(t -> !t.isEmpty()).map(Path::of);
    }

    private static String digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)).toString();
    }

    private static String newAttempt() {
        return Randomness.system().nextUuid().toString();
    }

    private synchronized void read(boolean isRestart) throws IOException {
        JsonNode json;
        try {
            json = JsonMapper.shared().readTree(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            return;
        } catch (JacksonException e) {
            json = JsonMapper.shared().missingNode();
        }
        if (json.path("terrane_import").asInt(0) == FORM) {
            attempt = json.path("attempt").asString();
            position = json.get("position");
        } else if (!isRestart) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the state of the earlier import is damaged, or of a newer release; add"
                            + " --restart to send everything: state=%s",
                    file);
        }
    }

    private Path sibling(String suffix) {
        return file.resolveSibling(file.getFileName() + suffix);
    }

    /// The system releases the lock when the process ends, however it does.
    private synchronized void lock() throws IOException {
        var channel =
                FileChannel.open(
                        sibling(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() != null) {
                lock = channel;
                return;
            }
        } catch (OverlappingFileLockException _) {
            // Another import in this process has it.
        }
        channel.close();
        throw anotherProcess();
    }

    private TerraneException anotherProcess() {
        return TerraneException.unavailable(
                ErrorCode.NOT_READY,
                "another process imports the same source or into the same table; let it end, then"
                        + " repeat the command: state=%s",
                file);
    }

    synchronized String key(String at) {
        return "import-" + attempt + "-" + digest(at);
    }

    synchronized Optional<JsonNode> saved() {
        return Optional.ofNullable(position).map(JsonNode::deepCopy);
    }

    synchronized void forget() {
        position = null;
        attempt = newAttempt();
    }

    synchronized void save(JsonNode reached) {
        var json = JsonMapper.shared().createObjectNode().put("terrane_import", FORM);
        json.put("source", source).put("target", target).put("attempt", attempt);
        json.set("position", reached);
        try {
            if (lock == null) {
                lockFirst();
            }
            replace(JsonMapper.shared().writeValueAsBytes(json));
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "cannot note how far the import is in %s (--state names another folder)"
                            .formatted(file),
                    e);
        }
        position = reached.deepCopy();
    }

    /// There was no lock file when this process read the state. If there is one now, another
    /// process has begun the same import since.
    private void lockFirst() throws IOException {
        Files.createDirectories(file.resolveSibling(""));
        if (Files.exists(sibling(".lock"))) {
            throw anotherProcess();
        }
        lock();
    }

    private void replace(byte[] bytes) throws IOException {
        var next = sibling(".new");
        // Not a channel, which Ctrl-C would close with an error.
        try (var out = new FileOutputStream(next.toFile())) {
            out.write(bytes);
            out.getFD().sync();
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public synchronized void close() {
        try {
            if (lock != null) {
                lock.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot release " + sibling(".lock"), e);
        }
    }
}
