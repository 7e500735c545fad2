package terrane.frontend.protocol.postgres;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.core.bytes.Utf8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// Reads the parts of one message of a client.
final class MessageReader {
    private final ByteBuffer in;

    MessageReader(byte[] body) {
        this.in = ByteBuffer.wrap(body);
    }

    private void need(int bytes) {
        if (bytes < 0 || in.remaining() < bytes) {
            throw malformed("it ends too early");
        }
    }

    static TerraneException.Rejected malformed(String reason) {
        return TerraneException.rejected(
                ErrorCode.INVALID_ARGUMENT,
                "a message of the client is malformed: %s; is it a client for PostgreSQL?",
                reason);
    }

    int int8() {
        need(Byte.BYTES);
        return in.get();
    }

    int int16() {
        need(Short.BYTES);
        return in.getShort();
    }

    int int32() {
        need(Integer.BYTES);
        return in.getInt();
    }

    /// A number of things that follow.
    ///
    /// @param bytesEach that each of them takes at least
    int count(int bytesEach) {
        int count = int16() & 0xFFFF;
        need(count * bytesEach);
        return count;
    }

    /// A text with a zero at its end.
    String text() {
        return new String(terminated(), StandardCharsets.UTF_8);
    }

    /// As [#text], for one that may be stored.
    String statement() {
        return utf8(terminated(), "the statement");
    }

    /// @param what for the error message
    /// @throws TerraneException.Rejected if the bytes are in another encoding
    static String utf8(byte[] bytes, String what) {
        if (!Utf8.wellFormed(bytes)) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    what + " is not UTF-8; convert it, for example with iconv -f cp1252 -t utf-8",
                    new CharacterCodingException());
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private byte[] terminated() {
        int begin = in.position();
        int end = begin;
        while (end < in.limit() && in.get(end) != 0) {
            end++;
        }
        need(end + 1 - begin);
        in.position(end + 1);
        return Arrays.copyOfRange(in.array(), begin, end);
    }

    byte[] raw(int length) {
        need(length);
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    byte[] rest() {
        return raw(in.remaining());
    }

    boolean hasMore() {
        return in.hasRemaining();
    }
}
