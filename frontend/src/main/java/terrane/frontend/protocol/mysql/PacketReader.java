package terrane.frontend.protocol.mysql;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Reads the payload of a client's packet.
final class PacketReader {
    private final byte[] bytes;
    private int at;

    PacketReader(byte[] bytes) {
        this.bytes = bytes;
    }

    static TerraneException.Rejected malformed(String reason) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT, "malformed packet: %s", reason);
    }

    boolean hasMore() {
        return at < bytes.length;
    }

    /// An unsigned number of so many bytes, the lowest first.
    long number(int size) {
        byte[] digits = raw(size);
        long value = 0;
        for (int i = 0; i < size; i++) {
            value |= (digits[i] & 0xFFL) << (8 * i);
        }
        return value;
    }

    int u8() {
        return (int) number(1);
    }

    byte[] raw(long length) {
        if (length < 0 || length > bytes.length - at) {
            throw malformed("it ends too early");
        }
        at += (int) length;
        return Arrays.copyOfRange(bytes, at - (int) length, at);
    }

    /// Bytes behind their length.
    byte[] sized() {
        int first = u8();
        return raw(
                switch (first) {
                    case 0xFC -> number(2);
                    case 0xFD -> number(3);
                    case 0xFE -> number(8);
                    default -> first;
                });
    }

    byte[] rest() {
        return raw(bytes.length - at);
    }

    /// Text up to a zero byte, or to the end.
    String text() {
        int begin = at;
        while (hasMore() && bytes[at] != 0) {
            at++;
        }
        var text = new String(bytes, begin, at - begin, StandardCharsets.UTF_8);
        at = Math.min(at + 1, bytes.length);
        return text;
    }
}
