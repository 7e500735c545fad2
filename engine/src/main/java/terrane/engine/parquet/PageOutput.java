package terrane.engine.parquet;

import terrane.core.bytes.ByteWriter;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32;

/// Compresses pages and writes them one behind the other.
final class PageOutput implements Closeable {
    private static final int BUFFER_BYTES = 1 << 18;

    static final int DATA_PAGE = 0;
    static final int DICTIONARY_PAGE = 2;

    /// Begins a frame of Zstandard that decoders skip (RFC 8878, 3.1.2). Its length follows.
    private static final int SKIPPABLE_FRAME = 0x184D_2A50;

    private final FileChannel file;
    private final PageCompressor compressor;
    private final CRC32 checksum = new CRC32();
    private final PageBuffer out = new PageBuffer();
    private final ThriftWriter header = new ThriftWriter(out);
    private long drainedBytes;

    /// What the next page carries behind its compressed content.
    private final List<byte[]> attachment = new ArrayList<>();

    private long attachmentPosition;

    /// @param compressor is closed with this
    PageOutput(Path path, PageCompressor compressor) throws IOException {
        this.compressor = compressor;
        file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        out.raw(FooterEncoder.MAGIC, FooterEncoder.MAGIC.length);
    }

    long position() {
        return drainedBytes + out.size;
    }

    /// Has the next page, which must be a dictionary, carry bytes that readers of Parquet skip.
    ///
    /// @return how many they are
    int attach(List<byte[]> parts) {
        int length = length(parts);
        attachment.add(new ByteWriter().i32(SKIPPABLE_FRAME).i32(length).toBytes());
        attachment.addAll(parts);
        return length;
    }

    /// Where the bytes of [#attach] stand, once that page is written.
    long attachmentPosition() {
        return attachmentPosition;
    }

    void dictionaryPage(ColumnChunk chunk, PageBuffer values, int count) throws IOException {
        chunk.dictionaryPosition = position();
        page(chunk, values, DICTIONARY_PAGE, ColumnChunk.Encoding.PLAIN, count);
    }

    /// @param firstRow of the page, counted from the begin of the row group
    void dataPage(ColumnChunk chunk, PageBuffer values, int firstRow, int rows) throws IOException {
        long start = position();
        int sizeBytes = page(chunk, values, DATA_PAGE, chunk.encoding, rows);
        chunk.addPage(start, sizeBytes, firstRow);
    }

    /// How many bytes a page would take.
    int compressedSize(PageBuffer values) {
        return compressor.compress(values);
    }

    /// If the first of some plain pages shrinks by less than an eighth, all stay uncompressed:
    /// numbers with all their digits shrink by 6 %, for 7 ns per value to write and 6 ns to read.
    private int page(
            ColumnChunk chunk, PageBuffer raw, int type, ColumnChunk.Encoding encoding, int count)
            throws IOException {
        int length = chunk.isCompressed ? compressor.compress(raw) : raw.size;
        boolean first = chunk.dictionaryPosition == 0 && chunk.pageCount == 0;
        if (first && encoding == ColumnChunk.Encoding.PLAIN && length > raw.size / 8 * 7) {
            chunk.isCompressed = false;
        }
        byte[] content = chunk.isCompressed ? compressor.bytes : raw.bytes;
        length = chunk.isCompressed ? length : raw.size;
        checksum.reset();
        checksum.update(content, 0, length);
        attachment.forEach(checksum::update);
        int total = Math.addExact(length, length(attachment));
        int start = out.size;
        header(header, type, raw.size, total, (int) checksum.getValue(), encoding, count);
        int headerBytes = out.size - start;
        write(content, length);
        if (!attachment.isEmpty()) {
            attachmentPosition = position() + attachment.getFirst().length;
            for (byte[] part : attachment) {
                write(part, part.length);
            }
            attachment.clear();
        }
        chunk.rawBytes += headerBytes + raw.size;
        chunk.compressedBytes += headerBytes + total;
        return headerBytes + total;
    }

    private static int length(List<byte[]> parts) {
        int length = 0;
        for (byte[] part : parts) {
            length = Math.addExact(length, part.length);
        }
        return length;
    }

    private void write(byte[] bytes, int length) throws IOException {
        out.raw(bytes, length);
        if (out.size >= BUFFER_BYTES) {
            drain();
        }
    }

    /// Writes the header of a page. It is in no checksum, so the reader compares every byte.
    static void header(
            ThriftWriter header,
            int type,
            int rawBytes,
            int length,
            int checksum,
            ColumnChunk.Encoding encoding,
            int count) {
        header.begin();
        header.i32(1, type);
        header.i32(2, rawBytes);
        header.i32(3, length);
        header.i32(4, checksum);
        header.begin(type == DATA_PAGE ? 5 : 7);
        header.i32(1, count);
        header.i32(2, encoding.tag);
        if (type == DATA_PAGE) {
            header.i32(3, ColumnChunk.Encoding.RLE.tag);
            header.i32(4, ColumnChunk.Encoding.RLE.tag);
        }
        header.end();
        header.end();
    }

    /// Writes bytes as they are.
    void raw(byte[] bytes, int length) throws IOException {
        out.raw(bytes, length);
        drain();
    }

    void sync() throws IOException {
        file.force(true);
    }

    private void drain() throws IOException {
        var bytes = ByteBuffer.wrap(out.bytes, 0, out.size);
        while (bytes.hasRemaining()) {
            file.write(bytes);
        }
        drainedBytes += out.size;
        out.clear();
    }

    @Override
    public void close() throws IOException {
        compressor.close();
        file.close();
    }
}
