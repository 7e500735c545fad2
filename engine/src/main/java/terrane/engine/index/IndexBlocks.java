package terrane.engine.index;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/// The unit in which an index is written and read: a CRC-32, and a frame of Zstandard.
public final class IndexBlocks implements AutoCloseable {
    /// Measured with labels: a sixth fewer bytes than level 3, in 28 instead of 17 ms for 100,000.
    private static final int ZSTD_LEVEL = 6;

    private final ZstdCompressCtx zstd = new ZstdCompressCtx().setLevel(ZSTD_LEVEL);
    private final List<byte[]> written = new ArrayList<>();

    /// Reads the blocks of one index.
    public interface Source {
        /// @param position counted from the begin of the index
        /// @return as [#unpack]; not to be changed
        /// @throws java.io.UncheckedIOException if the file cannot be read
        byte[] block(int position, int length);

        /// Whether blocks may have to come from shared storage.
        default boolean isRemote() {
            return false;
        }

        /// Says which blocks will be read, so that they can come together.
        ///
        /// @param places of each its position, and that behind it
        default void prefetch(int[] places) {}
    }

    IndexBlocks() {}

    /// @return the length of the block
    int add(ByteWriter content) {
        byte[] frame = zstd.compress(content.toBytes());
        written.add(new ByteWriter().i32(checksum(frame, 0)).raw(frame, 0, frame.length).toBytes());
        return Integer.BYTES + frame.length;
    }

    List<byte[]> written() {
        return written;
    }

    /// For [Source#prefetch].
    ///
    /// @param positions of each page, and of the end
    static IntStream places(int[] positions, IntStream pages) {
        return pages.flatMap(page -> IntStream.of(positions[page], positions[page + 1]));
    }

    private static int checksum(byte[] bytes, int from) {
        var checksum = new CRC32();
        checksum.update(bytes, from, bytes.length - from);
        return (int) checksum.getValue();
    }

    /// The content of a block.
    ///
    /// @throws TerraneException.Corrupt if it is damaged
    public static byte[] unpack(byte[] block, String file) {
        if (block.length <= Integer.BYTES
                || new ByteReader(block).i32() != checksum(block, Integer.BYTES)) {
            throw TerraneException.corrupt(
                    ErrorCode.CORRUPT_FILE, "damaged index of series file=%s", file);
        }
        byte[] frame = Arrays.copyOfRange(block, Integer.BYTES, block.length);
        return Zstd.decompress(frame, Math.toIntExact(Zstd.getFrameContentSize(frame)));
    }

    @Override
    public void close() {
        zstd.close();
    }
}
