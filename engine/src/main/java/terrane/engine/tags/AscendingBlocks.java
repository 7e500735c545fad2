package terrane.engine.tags;

import terrane.core.HeapLimit;
import terrane.engine.index.IndexBlocks;
import terrane.engine.parquet.ParquetFooter;
import terrane.engine.parquet.RangeReader;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;

/// Reads many blocks of an index at once, because the file may be far away. For one thread.
final class AscendingBlocks implements IndexBlocks.Source {
    /// A merge has so many of each file.
    private static final int WINDOW_BYTES = (int) HeapLimit.of(1 << 20, 2_048);

    private final RangeReader file;
    private final ParquetFooter.IndexPlace index;
    private byte[] window = new byte[0];
    private int start;

    AscendingBlocks(RangeReader file, ParquetFooter.IndexPlace index) {
        this.file = file;
        this.index = index;
    }

    @Override
    public byte[] block(int position, int length) {
        if (position < start || position + length > start + window.length) {
            window = new byte[Math.max(length, Math.min(WINDOW_BYTES, index.length()))];
            start = Math.min(position, index.length() - window.length);
            try {
                file.read(index.position() + start, window, window.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return IndexBlocks.unpack(
                Arrays.copyOfRange(window, position - start, position - start + length),
                file.name());
    }
}
