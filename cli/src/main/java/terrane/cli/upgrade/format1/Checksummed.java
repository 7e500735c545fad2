package terrane.cli.upgrade.format1;

import terrane.core.bytes.ByteReader;
import terrane.core.bytes.ByteWriter;

import java.util.function.Function;
import java.util.zip.CRC32C;

/// Bytes that end with the CRC-32C of everything before it.
final class Checksummed {
    private static final int CHECKSUM_BYTES = 4;

    private Checksummed() {}

    static byte[] seal(ByteWriter out) {
        return out.i32(checksum(out.toBytes(), out.size())).toBytes();
    }

    /// @throws TerraneException.Corrupt if the checksum is wrong, or `reader` leaves bytes unread
    static <T> T read(byte[] bytes, String what, Function<ByteReader, T> reader) {
        int length = Math.max(0, bytes.length - CHECKSUM_BYTES);
        var in = new ByteReader(bytes, 0, length);
        if (new ByteReader(bytes, length, bytes.length - length).i32() != checksum(bytes, length)) {
            throw in.corrupt("checksum of " + what);
        }
        T value = reader.apply(in);
        in.end(what);
        return value;
    }

    private static int checksum(byte[] bytes, int length) {
        var crc = new CRC32C();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
