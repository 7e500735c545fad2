package terrane.query.file;

import terrane.query.text.TextInput;

import java.io.IOException;
import java.io.InputStream;
import java.io.PushbackInputStream;
import java.nio.charset.StandardCharsets;

/// Unpacks a file by its first bytes, whatever its name says, and refuses what is no text.
final class Compression {
    private static final int HEAD_BYTES = 10;

    private Compression() {}

    static InputStream unpacked(InputStream in, UserFile source) throws IOException {
        var peeking = new PushbackInputStream(TextInput.unpacked(in), HEAD_BYTES);
        byte[] bytes = peeking.readNBytes(HEAD_BYTES);
        peeking.unread(bytes);
        var head = new String(bytes, StandardCharsets.ISO_8859_1);
        if (head.startsWith("PK\3\4") || head.startsWith("\u00d0\u00cf\u0011\u00e0")) {
            throw source.refusal(
                    "this is a workbook or a ZIP archive; save the sheet as CSV, or unpack it");
        }
        if (head.startsWith("PAR1\u0015")) {
            throw source.refusal(
                    "this is Parquet; read it as that format, and not packed as a whole");
        }
        if (head.matches("(?s)ORC[^ -~\\t\\r\\n].*")) {
            throw source.refusal("this is ORC; read it as that format, and not packed as a whole");
        }
        return peeking;
    }
}
