package terrane.query.export;

import terrane.query.text.Packing;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;

/// Names the files of COPY DATABASE after their tables, so that every storage takes the names and
/// no two tables share one.
public final class TableFileNames {
    /// File systems take 255 bytes, and an extension follows.
    private static final int STEM_CHARS_MAX = 200;

    private static final int KEPT_CHARS = 160;

    private TableFileNames() {}

    /// The name without an extension. Letters and digits of ASCII, `_`, `-` and single points
    /// within the name stay; each other byte becomes `=` and two hexadecimal digits.
    public static String stem(String table) {
        byte[] bytes = table.getBytes(StandardCharsets.UTF_8);
        var stem = new StringBuilder();
        for (int i = 0; i < bytes.length; i++) {
            byte each = bytes[i];
            boolean isInnerPoint =
                    each == '.' && i > 0 && i < bytes.length - 1 && bytes[i - 1] != '.';
            boolean isPlain =
                    each > 0 && (Character.isLetterOrDigit(each) || each == '_' || each == '-');
            if (isPlain || isInnerPoint) {
                stem.append((char) each);
            } else {
                stem.append('=').append(HexFormat.of().withUpperCase().toHexDigits(each));
            }
        }
        // No short name has two equals signs in a row and a hash behind them.
        return stem.length() <= STEM_CHARS_MAX
                ? stem.toString()
                : stem.substring(0, KEPT_CHARS) + "==" + UUID.nameUUIDFromBytes(bytes);
    }

    /// A file's name without the extensions of its format and its compression.
    public static String stemOfFile(String name) {
        return name.replaceFirst("(?i)\\.\\w+?(" + Packing.EXTENSIONS + ")?$", "");
    }
}
