package terrane.engine.parquet;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;

/// Reads ranges of bytes of one data file, from any thread.
public interface RangeReader extends Closeable {
    /// For messages.
    String name();

    long sizeBytes() throws IOException;

    /// Reads exactly `length` bytes into the begin of `target`.
    ///
    /// @throws java.io.EOFException if the file is shorter
    void read(long position, byte[] target, int length) throws IOException;

    /// Says that these bytes will be read, so that they can come from shared storage together.
    default void prefetch(List<ParquetFooter.Extent> extents) throws IOException {}

    /// Reads a local file, or one that is [Served]. An interrupted thread does not close it for
    /// others, as it would a [java.nio.channels.FileChannel].
    static RangeReader open(Path path) throws IOException {
        var served = Served.READERS.get(path);
        if (served != null) {
            return served;
        }
        var file = new RandomAccessFile(path.toFile(), "r");
        return new RangeReader() {
            @Override
            public String name() {
                return path.toString();
            }

            @Override
            public long sizeBytes() throws IOException {
                return file.length();
            }

            @Override
            public void read(long position, byte[] target, int length) throws IOException {
                synchronized (file) {
                    file.seek(position);
                    file.readFully(target, 0, length);
                }
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    /// Paths that name no local file, and for which [RangeReader#open] returns another reader.
    /// Scans in Java so read a file in shared storage as they read a local one. DuckDB cannot open
    /// them.
    final class Served {
        private static final ConcurrentHashMap<Path, RangeReader> READERS =
                new ConcurrentHashMap<>();

        private Served() {}

        /// @param path one that no other caller uses
        /// @param reader is shared by all who open the path, so closing it must do nothing
        public static void add(Path path, RangeReader reader) {
            READERS.put(path, reader);
        }

        public static boolean has(Path path) {
            return READERS.containsKey(path);
        }

        public static void remove(Path path) {
            READERS.remove(path);
        }
    }
}
