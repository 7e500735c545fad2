package terrane.duckdb;

import org.jspecify.annotations.Nullable;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ReadableByteChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/// A file of one query beside those that DuckDB spills. It has no name, so nothing is left of it
/// when it is closed or the process is killed.
public final class ScratchFile implements Closeable {
    /// It takes at most nine tenths of the space that was free, as DuckDB does.
    private static final int SPARED_SHARE = 10;

    private final FileChannel channel;
    private final FileStore disk;
    private final long sparedBytes;
    private @Nullable Arena mappings;

    ScratchFile(Path folder) throws IOException {
        this.disk = Files.getFileStore(Files.createDirectories(folder));
        this.sparedBytes = disk.getUsableSpace() / SPARED_SHARE;
        this.channel =
                FileChannel.open(
                        Files.createTempFile(folder, "rows", ""),
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
    }

    /// @return the size of the file
    /// @throws TerraneException.Rejected with code TOO_LARGE if the disk has no room
    public long append(List<ByteBuffer> parts) throws IOException {
        long bytes = parts.stream().mapToLong(ByteBuffer::remaining).sum();
        if (disk.getUsableSpace() - bytes < sparedBytes) {
            throw TerraneException.rejected(
                    ErrorCode.TOO_LARGE,
                    "the rows of the query do not fit on the disk of frontend.folder; select a"
                            + " shorter time or fewer columns: bytes=%d",
                    channel.size() + bytes);
        }
        for (var part : parts) {
            for (var left = part.duplicate(); left.hasRemaining(); ) {
                channel.write(left);
            }
        }
        return channel.position();
    }

    /// Reads some bytes, and then a range of the file. Closing the result leaves the file open.
    public ReadableByteChannel read(ByteBuffer first, long from, long to) {
        var head = first.duplicate();
        return new ReadableByteChannel() {
            private long position = from;

            @Override
            public int read(ByteBuffer into) throws IOException {
                long left = head.hasRemaining() ? head.remaining() : to - position;
                int count = (int) Math.min(into.remaining(), left);
                var part = into.slice(into.position(), count);
                if (head.hasRemaining()) {
                    part.put(0, head, head.position(), count);
                    head.position(head.position() + count);
                } else {
                    count = channel.read(part, position);
                    position += Math.max(0, count);
                }
                into.position(into.position() + Math.max(0, count));
                return left == 0 ? -1 : count;
            }

            @Override
            public boolean isOpen() {
                return channel.isOpen();
            }

            @Override
            public void close() {}
        };
    }

    /// All that it has now. Any thread may read that until the file is closed.
    @SuppressWarnings("MustBeClosedChecker") // with the file
    public MemorySegment map() throws IOException {
        mappings = mappings == null ? Arena.ofShared() : mappings;
        return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), mappings);
    }

    @Override
    public void close() throws IOException {
        if (mappings != null) {
            mappings.close();
            mappings = null;
        }
        channel.close();
    }
}
