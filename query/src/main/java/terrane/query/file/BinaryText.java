package terrane.query.file;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// Reads the bytes of a BINARY column from text, by [FileOption#BINARY_FORMAT].
final class BinaryText {
    private BinaryText() {}

    static byte[] decode(byte[] text, FileOptions options) {
        var format = options.text(FileOption.BINARY_FORMAT).orElse("escape");
        var latin = new String(text, StandardCharsets.ISO_8859_1);
        try {
            return switch (format) {
                case "raw" -> text;
                case "hex" -> HexFormat.of().parseHex(latin.strip().replaceFirst("^[\\\\0]x", ""));
                default -> unescaped(latin);
            };
        } catch (IllegalArgumentException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.TYPE_MISMATCH,
                    "%s is not a Binary: write %s, or set %s to escape, hex or raw"
                            .formatted(
                                    TerraneException.quoted(
                                            new String(text, StandardCharsets.UTF_8)),
                                    format.equals("hex")
                                            ? "two hexadecimal digits for each byte"
                                            : "a backslash only as in \\x0A",
                                    options.label(FileOption.BINARY_FORMAT)),
                    e);
        }
    }

    private static byte[] unescaped(String text) {
        var bytes = new ByteArrayOutputStream(text.length());
        int at = 0;
        while (at < text.length()) {
            if (text.charAt(at) != '\\') {
                bytes.write(text.charAt(at++));
            } else if (text.startsWith("\\x", at) && at + 4 <= text.length()) {
                bytes.write(HexFormat.fromHexDigits(text, at + 2, at + 4));
                at += 4;
            } else {
                throw new IllegalArgumentException("a backslash without two digits");
            }
        }
        return bytes.toByteArray();
    }
}
