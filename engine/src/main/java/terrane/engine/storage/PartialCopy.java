package terrane.engine.storage;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;

/// Some blocks of a data file, at their places in a local file with holes. The [FileCache] may
/// delete it at any time. Thread-safe.
public final class PartialCopy {
    /// About a page of a column.
    public static final int BLOCK_BYTES = 16 << 10;

    private final Path path;
    private final long sizeBytes;
    private final BitSet present = new BitSet();

    /// @param sizeBytes of the whole file
    PartialCopy(Path path, long sizeBytes, boolean isComplete) {
        this.path = path;
        this.sizeBytes = sizeBytes;
        present.set(0, blockCount(sizeBytes), isComplete);
    }

    public static int blockOf(long position) {
        return Math.toIntExact(position / BLOCK_BYTES);
    }

    public static int blockCount(long sizeBytes) {
        return Math.toIntExact(Math.ceilDiv(sizeBytes, BLOCK_BYTES));
    }

    /// Takes the numbers of its blocks out of a set.
    public synchronized void removeFrom(BitSet blocks) {
        blocks.andNot(present);
    }

    boolean isComplete() {
        return has(0, sizeBytes);
    }

    private synchronized boolean has(long position, long length) {
        return present.nextClearBit(blockOf(position)) >= blockCount(position + length);
    }

    /// How many bytes [#write] would add.
    synchronized long missingBytes(long position, int length) {
        long bytes = 0;
        for (int at = 0; at < length; at += BLOCK_BYTES) {
            bytes += present.get(blockOf(position + at)) ? 0 : Math.min(BLOCK_BYTES, length - at);
        }
        return bytes;
    }

    /// Never creates the file, because a new one would have zeros in place of the other blocks.
    ///
    /// @param bytes whole blocks
    void write(long position, byte[] bytes) throws IOException {
        try (var file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            var rest = ByteBuffer.wrap(bytes);
            while (rest.hasRemaining()) {
                file.write(rest, position + rest.position());
            }
        }
        synchronized (this) {
            present.set(blockOf(position), blockCount(position + bytes.length));
        }
    }

    /// @return false if it lacks a block, or the local file is gone or unreadable
    public boolean read(long position, byte[] target, int offset, int length) {
        if (!has(position, length)) {
            return false;
        }
        try (var file = new RandomAccessFile(path.toFile(), "r")) {
            file.seek(position);
            file.readFully(target, offset, length);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
