package terrane.cli.local;

import terrane.cli.process.FileErrors;
import terrane.core.ErrorCode;
import terrane.core.IntegerParser;
import terrane.core.TerraneException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Properties;

/// The folder of a local cluster. One process at a time can use it.
final class DataFolder implements AutoCloseable {
    static final String SHAPE = "cluster.properties";
    private static final String METASRVS = "metasrvs";
    private static final String DATANODES = "datanodes";
    private static final String PORT_OFFSET = "port-offset";

    private final Path root;
    private final FileChannel channel;

    private DataFolder(Path root, FileChannel channel) {
        this.root = root;
        this.channel = channel;
    }

    /// Creates the folder if necessary, and locks it.
    ///
    /// @throws TerraneException.Rejected if another process uses it, or it cannot be created
    static DataFolder open(Path root) {
        var lock = root.resolve("lock");
        try {
            Files.createDirectories(root);
            var channel =
                    FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (isLocked(channel)) {
                return new DataFolder(root, channel);
            }
            channel.close();
        } catch (IOException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "cannot use the folder %s: %s; choose another folder with --data"
                            .formatted(root, FileErrors.reason(e)),
                    e);
        }
        throw TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "the folder %s is in use by another 'terrane up'; stop that one, or choose another"
                        + " folder with --data",
                root);
    }

    private static boolean isLocked(FileChannel channel) throws IOException {
        try {
            FileLock lock = channel.tryLock();
            return lock != null;
        } catch (OverlappingFileLockException e) {
            return false; // by this process
        }
    }

    Path folder(String name) {
        return root.resolve(name);
    }

    /// Returns the shape of the cluster in this folder; empty for a new folder.
    Optional<ClusterShape> shape() {
        var properties = new Properties();
        try (var in = Files.newBufferedReader(root.resolve(SHAPE))) {
            properties.load(in);
            return Optional.of(
                    new ClusterShape(
                            number(properties, METASRVS, "3"),
                            number(properties, DATANODES, "3"),
                            number(properties, PORT_OFFSET, "0")));
        } catch (java.nio.file.NoSuchFileException e) {
            return Optional.empty();
        } catch (IOException e) {
            throw new TerraneException.Corrupt(
                    ErrorCode.INTERNAL, "cannot read " + root.resolve(SHAPE), e);
        }
    }

    private int number(Properties properties, String key, String example) {
        var parameter = "%s in %s".formatted(key, root.resolve(SHAPE));
        var text = properties.getProperty(key, "");
        return (int) IntegerParser.parse(parameter, text, Integer.MAX_VALUE, example);
    }

    void save(ClusterShape shape) {
        var text =
                "# The options of this cluster.%n%s = %d%n%s = %d%n%s = %d%n"
                        .formatted(
                                METASRVS,
                                shape.metasrvs(),
                                DATANODES,
                                shape.datanodes(),
                                PORT_OFFSET,
                                shape.portOffset());
        try {
            Files.writeString(root.resolve(SHAPE), text);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write into " + root, e);
        }
    }

    /// Unlocks the folder; its contents stay.
    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the lock of " + root, e);
        }
    }
}
