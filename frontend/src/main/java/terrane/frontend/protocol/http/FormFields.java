package terrane.frontend.protocol.http;

import terrane.core.ErrorCode;
import terrane.core.TerraneException;
import terrane.query.text.TextInput;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;

/// Decodes the fields of forms. A field often is a user's file, as with `curl --data-urlencode
/// sql@FILE`, so its bytes are read as [TextInput] reads files.
final class FormFields {
    private final TextInput body;

    FormFields(String contentType) {
        this.body = TextInput.ofBody(contentType);
    }

    /// A body with one character for each byte, to be cut into its fields.
    static String undecoded(byte[] bytes, int length) {
        return new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
    }

    /// @param encoded a part of [#undecoded]
    String urlEncoded(String name, String encoded) {
        try {
            return text(name, URLDecoder.decode(encoded, StandardCharsets.ISO_8859_1));
        } catch (IllegalArgumentException e) {
            throw new TerraneException.Rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "form field %s is not url-encoded".formatted(TerraneException.quoted(name)),
                    e);
        }
    }

    /// The first part of a form as `curl -F` sends it.
    static String firstPart(byte[] bytes) {
        var form = undecoded(bytes, bytes.length);
        var boundary = form.lines().findFirst().orElse("");
        int begin = form.indexOf("\r\n\r\n");
        int end = form.indexOf("\r\n" + boundary, begin + 4);
        if (begin < 0 || end < 0) {
            throw TerraneException.rejected(
                    ErrorCode.INVALID_ARGUMENT,
                    "the form has no file; with curl use -F file=@FILE");
        }
        var charset = TextInput.ofBody(form.substring(0, begin)).charset();
        return new TextInput("the file", charset, "").text(bytes, begin + 4, end - begin - 4);
    }

    private String text(String name, String bytes) {
        if (isPlain(bytes)) {
            return bytes;
        }
        return new TextInput(
                        "the field " + TerraneException.quoted(name), body.charset(), body.advice())
                .text(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static boolean isPlain(String bytes) {
        for (int i = 0; i < bytes.length(); i++) {
            if (bytes.charAt(i) >= 0x80) {
                return false;
            }
        }
        return true;
    }
}
