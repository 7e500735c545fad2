package terrane.engine.parquet;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdCompressCtx;

import java.io.Closeable;

/// Compresses the pages of all files that one thread writes at the same time. A flush of late rows
/// writes hundreds, and each would otherwise take some hundred kilobytes of native memory.
public final class PageCompressor implements Closeable {
    /// Higher levels take longer for hardly fewer bytes: the encodings have done most already.
    private static final int ZSTD_LEVEL = 1;

    private final ZstdCompressCtx zstd = new ZstdCompressCtx();

    /// The last page, until the next one.
    byte[] bytes = new byte[1 << 12];

    public PageCompressor() {
        zstd.setLevel(ZSTD_LEVEL);
    }

    /// @return the size of the result in [#bytes]
    int compress(PageBuffer raw) {
        int bound = Math.toIntExact(Zstd.compressBound(raw.size));
        if (bytes.length < bound) {
            bytes = new byte[bound + Math.min(bound / 2, PageBuffer.ROOM_BYTES_MAX)];
        }
        return zstd.compressByteArray(bytes, 0, bytes.length, raw.bytes, 0, raw.size);
    }

    /// Harmless when repeated.
    @Override
    public void close() {
        zstd.close();
    }
}
