package terrane.query.text;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/// The bytes with which editors and spreadsheets on Windows begin a text.
public record ByteOrderMark(Charset charset, int sizeBytes) {
    /// @param head the first four bytes of a text, or more; all if it is shorter
    public static Optional<ByteOrderMark> of(byte[] head) {
        if (begins(head, 0xef, 0xbb, 0xbf)) {
            return Optional.of(new ByteOrderMark(StandardCharsets.UTF_8, 3));
        }
        if (begins(head, 0xff, 0xfe, 0, 0)) {
            return Optional.of(new ByteOrderMark(StandardCharsets.UTF_32LE, 4));
        }
        if (begins(head, 0, 0, 0xfe, 0xff)) {
            return Optional.of(new ByteOrderMark(StandardCharsets.UTF_32BE, 4));
        }
        if (begins(head, 0xff, 0xfe)) {
            return Optional.of(new ByteOrderMark(StandardCharsets.UTF_16LE, 2));
        }
        return begins(head, 0xfe, 0xff)
                ? Optional.of(new ByteOrderMark(StandardCharsets.UTF_16BE, 2))
                : Optional.empty();
    }

    /// Whether every second byte is zero, as in Latin letters in UTF-16.
    static boolean isUnmarkedUtf16(byte[] head) {
        return head.length >= 4
                && (head[0] == 0) == (head[2] == 0)
                && (head[1] == 0) == (head[3] == 0)
                && (head[0] == 0) != (head[1] == 0);
    }

    static boolean begins(byte[] head, int... bytes) {
        for (int i = 0; i < bytes.length; i++) {
            if (i >= head.length || (head[i] & 0xff) != bytes[i]) {
                return false;
            }
        }
        return true;
    }
}
