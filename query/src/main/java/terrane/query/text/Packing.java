package terrane.query.text;

import com.github.luben.zstd.ZstdInputStream;
import com.github.luben.zstd.ZstdOutputStream;

import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorOutputStream;
import org.tukaani.xz.LZMA2Options;
import org.tukaani.xz.MemoryLimitException;
import org.tukaani.xz.XZInputStream;
import org.tukaani.xz.XZOutputStream;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/// The ways in which a whole file is compressed.
public enum Packing {
    NONE(""),
    GZIP(".gz"),
    ZSTD(".zst"),
    BZIP2(".bz2"),
    XZ(".xz");

    /// A regular expression for the end of a packed file's name, in lower case.
    public static final String EXTENSIONS = "\\.(gz|gzip|zstd?|bz2|xz)";

    /// Of the longest magic number, that of bzip2.
    static final int HEAD_BYTES = 10;

    private static final int BUFFER_BYTES = 1 << 16;

    /// Needs 31 MiB to pack; the usual level 6 needs 93 MiB.
    private static final int XZ_LEVEL = 3;

    private final String extension;

    Packing(String extension) {
        this.extension = extension;
    }

    /// By the name of the method, or by a file's extension without its point.
    public static Packing named(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "gz", "gzip" -> GZIP;
            case "zst", "zstd" -> ZSTD;
            case "bz2", "bzip2" -> BZIP2;
            case "xz" -> XZ;
            default -> NONE;
        };
    }

    /// By the first bytes of a file.
    public static Packing of(byte[] head) {
        if (ByteOrderMark.begins(head, 0x1f, 0x8b)) {
            return GZIP;
        }
        if (ByteOrderMark.begins(head, 0x28, 0xb5, 0x2f, 0xfd)
                || ByteOrderMark.begins(head, 0x50, 0x2a, 0x4d, 0x18)) { // a skippable frame
            return ZSTD;
        }
        if (ByteOrderMark.begins(head, 0xfd, '7', 'z', 'X', 'Z', 0)) {
            return XZ;
        }
        return isBzip2(head) ? BZIP2 : NONE;
    }

    /// A text may begin with `BZh` too, so the mark of a block or of the end must follow.
    private static boolean isBzip2(byte[] head) {
        int level = head.length > 3 ? head[3] : 0;
        return level >= '1'
                && level <= '9'
                && (ByteOrderMark.begins(head, 'B', 'Z', 'h', level, '1', 'A', 'Y', '&', 'S', 'Y')
                        || ByteOrderMark.begins(
                                head, 'B', 'Z', 'h', level, 0x17, 'r', 'E', '8', 'P', 0x90));
    }

    /// Such as `.gz`.
    public String extension() {
        return extension;
    }

    /// What [TextInput#unpackedRequest] may take of the heap, beyond small buffers.
    public int requestHeapBytes() {
        return this == BZIP2 || this == XZ ? TextInput.REQUEST_HEAP_BYTES_MAX : 0;
    }

    public OutputStream pack(OutputStream out) throws IOException {
        return switch (this) {
            case NONE -> out;
            case GZIP -> new GZIPOutputStream(out, BUFFER_BYTES);
            case ZSTD -> new ZstdOutputStream(out).setChecksum(true);
            case BZIP2 ->
                    new BZip2CompressorOutputStream(new BufferedOutputStream(out, BUFFER_BYTES));
            case XZ -> new XZOutputStream(out, new LZMA2Options(XZ_LEVEL));
        };
    }

    /// Reads all parts of a file that was packed in parallel, or joined with `cat`.
    ///
    /// @param heapBytesMax for xz, whose files say how much they need
    InputStream unpack(InputStream in, int heapBytesMax) throws IOException {
        return switch (this) {
            case NONE -> in;
            case GZIP -> new GZIPInputStream(in, BUFFER_BYTES);
            case ZSTD -> new ZstdInputStream(new LastByteAlone(in));
            case BZIP2 ->
                    new BZip2CompressorInputStream(new BufferedInputStream(in, BUFFER_BYTES), true);
            case XZ -> new LimitedXz(new BufferedInputStream(in, BUFFER_BYTES), heapBytesMax);
        };
    }

    /// zstd's library misses that a later frame is cut off if it has read the end of the file
    /// together with the end of the frame before.
    private static final class LastByteAlone extends PushbackInputStream {
        LastByteAlone(InputStream in) {
            super(in);
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            int count = super.read(into, from, length);
            if (count > 1) {
                unread(into[from + --count]);
            }
            return count;
        }
    }

    private static final class LimitedXz extends XZInputStream {
        LimitedXz(InputStream in, int heapBytesMax) throws IOException {
            super(in, heapBytesMax >> 10);
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            try {
                return super.read(into, from, length);
            } catch (MemoryLimitException e) {
                throw new TerraneException.Rejected(
                        ErrorCode.TOO_LARGE,
                        ("this xz needs too much memory; unpack it first, or pack it with xz -6:"
                                        + " neededKiB=%d maxKiB=%d")
                                .formatted(e.getMemoryNeeded(), e.getMemoryLimit()),
                        e);
            }
        }
    }
}
